import { describe, expect, it } from 'vitest'
import { upgradeEnding } from '../../../../src/shared/upgrade/ending.ts'
import { NO_RESULTS, withLifecycleResults } from '../../../../src/main/app/lifecycle/lifecycle-results.ts'
import { ValueHistogram } from '../../../../src/shared/results/value-histogram.ts'
import { msg } from '../../../../src/shared/messages/en/results.ts'

/** A run with one threshold for its checks and one for its response times. */
function summary({ passed, failed, verdict = 'passed', sentence = msg('verdict.passed', { n: 2 }), ok = true }) {
  return {
    run: { durationMs: 5000 },
    ledger: { completed: 0 },
    events: [],
    steps: [{ name: 'GET /', requests: 3, failed: 0 }],
    verdict,
    reason: sentence.text,
    sentence,
    ending: upgradeEnding({ status: 'finished', verdict, sentence }),
    checks: [{ expression: 'is one', passed, failed }],
    thresholds: [
      {
        expression: 'checks>=90%',
        value: (passed / (passed + failed)) * 100,
        unit: '%',
        ok,
        failingSinceMs: ok ? null : 1000,
      },
      { expression: 'p95<1s', value: 20, unit: 'ms', ok: true, failingSinceMs: null },
    ],
  }
}

const stages = (setup, teardown = {}, ofScenario = []) => ({
  setup: { ...NO_RESULTS, ...setup },
  teardown: { ...NO_RESULTS, ...teardown },
  ofScenario,
})
const late = (passed, failed) => stages({ checks: [{ expression: 'setup: works', passed, failed }] })

describe('checks of setup() and teardown()', () => {
  it('count towards thresholds, and can make a run fail', () => {
    const { checks, thresholds, verdict, reason } = withLifecycleResults(summary({ passed: 9, failed: 0 }), late(0, 3))
    expect(checks.map(({ expression }) => expression)).toEqual(['is one', 'setup: works'])
    expect(thresholds).toMatchObject([
      { value: 75, ok: false, failingSinceMs: 5000 },
      { value: 20, ok: true },
    ])
    expect([verdict, reason]).toEqual(['failed', expect.stringContaining('75%')])
  })

  it('count towards thresholds, and can make a run pass', () => {
    const failed = {
      verdict: 'failed',
      ok: false,
      sentence: msg('verdict.failed', { name: '', value: '', expression: '' }),
    }
    const { thresholds, verdict } = withLifecycleResults(summary({ passed: 8, failed: 1, ...failed }), late(1, 0))
    expect(thresholds[0]).toMatchObject({ value: 90, ok: true, failingSinceMs: null })
    expect(verdict).toBe('passed')
  })

  it('do not change the verdict of a run that failed for another reason', () => {
    const ended = { verdict: 'failed', sentence: msg('verdict.script-ended', { reason: 'enough' }) }
    const before = summary({ passed: 9, failed: 0, ...ended })
    const { verdict, reason } = withLifecycleResults(before, late(0, 3))
    expect([verdict, reason]).toEqual(['failed', before.reason])
  })
})

describe('metrics of setup() and teardown()', () => {
  const unmeasured = (expression, ok = true) => ({ expression, value: null, unit: '', ok, failingSinceMs: null })
  const run = (thresholds, more = {}) => ({ ...summary({ passed: 1, failed: 0 }), thresholds, ...more })
  const failure = { verdict: 'failed', sentence: msg('verdict.failed.unmeasured', { expression: '' }) }
  const counted = { metrics: [{ name: 'logins', type: 'counter', sum: 1 }] }
  const values = (...numbers) => {
    const histogram = new ValueHistogram()
    for (const number of numbers) histogram.record(number)
    return histogram.encode()
  }

  it('are merged with those of the run, in the order of their execution', () => {
    const gauge = (name, last) => ({ name, type: 'gauge', last, atMs: 9000, min: last, max: last })
    const metrics = [
      { name: 'size', type: 'trend', unit: '', count: 2, histogram: values(20, 30).toBase64() },
      { name: 'stock', type: 'gauge', value: 5, min: 5, max: 6 },
      { name: 'left', type: 'gauge', value: 5, min: 5, max: 6 },
    ]
    const after = withLifecycleResults(
      run([unmeasured('size: p(50)<25')], { metrics }),
      stages(
        { metrics: [{ name: 'size', type: 'trend', values: values(90) }, gauge('stock', 9)] },
        { metrics: [gauge('left', 1)] },
      ),
    )
    expect(after.metrics).toMatchObject([{ count: 3, max: 90 }, { value: 5, max: 9 }, { value: 1 }])
    expect(after).toMatchObject({ verdict: 'failed', thresholds: [{ expression: 'size: p(50)<25', value: 30 }] })
  })

  it('include the share of failed requests only for a threshold', () => {
    const failed = stages({ metrics: [{ name: 'http_req_failed', type: 'rate', passed: 1, total: 1 }] })
    const after = withLifecycleResults(run([unmeasured('"http_req_failed": rate<=0')]), failed)
    expect(after).toMatchObject({ verdict: 'failed', thresholds: [{ value: 0.25, includes: 'setup' }] })
    expect(withLifecycleResults(run([]), failed).metrics).toBeUndefined()
  })

  it('do not count for a threshold of the scenario', () => {
    const after = withLifecycleResults(run([unmeasured('logins: count<=0')]), stages(counted, {}, ['logins: count<=0']))
    expect(after.verdict).toBe('passed')
  })

  it('make a run without responses pass', () => {
    const unanswered = { verdict: 'failed', sentence: msg('verdict.no-response.script.silent') }
    const before = run([unmeasured('logins: count>0', false)], unanswered)
    expect(withLifecycleResults(before, stages(counted)).verdict).toBe('passed')
  })

  it.each([msg('verdict.failed.unmeasured', { expression: '' }), msg('verdict.no-response.silent', { n: '1' })])(
    'do not make a run pass whose scenario has failed with $key',
    (sentence) => {
      const scenarios = [run([unmeasured('orders: count>0', false)], { name: 'buy', verdict: 'failed', sentence })]
      const before = run([unmeasured('logins: count>0', false)], { ...failure, scenarios })
      const { verdict, reason } = withLifecycleResults(before, stages(counted))
      expect([verdict, reason]).toEqual(['failed', expect.stringContaining('buy')])
    },
  )
})
