import { describe, expect, it } from 'vitest'
import { RunAggregate } from '../../../../src/shared/results/counting/aggregate.ts'
import { judgeLive } from '../../../../src/shared/results/verdict/summarize.ts'
import { k6DataOf } from '../../../../src/main/report/k6-data.ts'
import type { StepTally } from '../../../../src/shared/results/sample.ts'
import { thresholdValue } from '../../../../src/shared/results/views/labels.ts'
import { compileLoad } from '../../../../src/shared/task/load/load.ts'
import { thresholdProblems } from '../../../../src/shared/task/schema/rules/threshold-problems.ts'
import { histogramOf, sample, spec, times, type Counts } from '../../samples.ts'
import { ScenarioRun, steady } from '../../scenario-run.ts'
import { achievedRate } from '../../../../src/shared/task/load/run-rates.ts'

const load = { rate: 2, duration: '10s' }
const { request } = spec(load)
const visit = {
  steps: ['list', 'post'].map((name) => ({ name, request })),
  flow: [
    { transaction: 'List', do: ['list'] },
    { transaction: 'Save', do: ['post'] },
  ],
}

function step(ms: number, failed: number): StepTally {
  const response = histogramOf(times(2, ms * 1000)).encode()
  return { requests: 2, failed, response, service: response }
}

/** Two visits, whose orders take 2 s. */
function second(failed = 0): Counts {
  const steps = [step(10, 0), step(2000, failed)]
  const errors = failed === 0 ? [] : [{ kind: 'check' as const, status: 500, message: '500', count: failed }]
  return { response: [10_000, 2_000_000], errors, steps: [...steps, ...steps] }
}

function shop(ofRun: string[], thresholds = ['errors<60%'], failed = 0) {
  const browsing = { load: { ...load, rate: 100 }, request, thresholds: ['errors<1%'], each: steady(100, 10) }
  const writing = { load, ...visit, thresholds, each: () => second(failed) }
  return new ScenarioRun({ browsing, writing }, ofRun).until(10).end()
}

describe('goals per hour', () => {
  it('keep their unit, also in the measured value', () => {
    const { thresholds } = shop([], ['Save: requests >= 600/h', 'iterations > 200 / min']).scenarios![1]!
    expect(thresholds.map((one) => [one.expression, thresholdValue(one), one.ok])).toEqual([
      ['Save: requests>=600/h', '7,200/h', true],
      ['iterations>200/m', '120/m', false],
    ])
  })

  it('can count only what has succeeded', () => {
    const own = ['Save: succeeded>=5000/h', 'list: succeeded>=20', 'succeeded>=1/s']
    const summary = shop(['writing: succeeded>=10', 'each transaction: succeeded>=60/m'], own, 1)
    expect(summary.thresholds.map(thresholdValue)).toEqual(['10', '60/m (writing › Save)'])
    expect(summary.scenarios![1]!.thresholds.map(thresholdValue)).toEqual(['3,600/h', '20', '1/s'])
    expect(summary.reason).toContain('Save: The number of successes was 3,600/h')
  })

  it('are not missed because the last visits end after the load', () => {
    const task = { ...spec({ connections: 8, duration: '10s' }, ['Save: succeeded>=7200/h']), ...visit }
    const run = new RunAggregate(task, compileLoad(task.load))
    for (let at = 3; at < 13; at++) run.add('node', sample(at, second()))
    run.end(13_000)
    expect(run.figures.thresholds()).toMatchObject([{ value: 7200, ok: true }])
  })

  it('agree with the achieved rate if visits reach over both ends of the measurement', () => {
    const paced = compileLoad({ connections: 6, duration: '144s', warmup: '36s' })
    const basis = { load: paced, stopAtMs: null, atMs: 190_000, ended: true, trend: null, minMs: 14_000, late: 2 }
    expect(3600 * achievedRate({ ...basis, answered: 27, carriedOver: 3 })).toBeCloseTo(600)
  })
})

describe('a slow login, which is no transaction', () => {
  function warningsOf(ofRun: string[], thresholds: string[] = []) {
    const login = ['login', 'settings'].map((name) => ({ name, request, once: 'user' as const }))
    const each = () => ({ ...second(), steps: [600, 700, 10, 10, 10, 10].map((ms) => step(ms, 0)) })
    const writing = { load, ...visit, steps: [...login, ...visit.steps], thresholds, each }
    const { ending } = new ScenarioRun({ writing }, ofRun).until(10).end()
    return ending!.warnings.map(({ text }) => text)
  }
  const limit = ['each transaction: p95<1s']

  it('is one warning, whether the run or the scenario limits each transaction', () => {
    for (const warnings of [warningsOf(limit), warningsOf([], limit), warningsOf(limit, limit)])
      expect(warnings).toEqual([expect.stringMatching(/writing.*took 1\.30 s per user.*slowest is settings/)])
  })

  it('is none within that limit, or with a limit of its own', () => {
    expect(warningsOf(['each transaction: p95<2s'])).toEqual([])
    expect(warningsOf(limit, ['settings: p95<5s'])).toEqual([])
  })
})

describe('a step that runs once per user', () => {
  function runWith(ofRun: string[], thresholds: string[] = []) {
    const login = { name: 'login', request, once: 'user' as const }
    const each = () => ({ ...second(), steps: [3000, 10, 10, 10, 10].map((ms, i) => step(ms, i === 0 ? 1 : 0)) })
    const writing = { load, ...visit, steps: [login, ...visit.steps], thresholds, each }
    return new ScenarioRun({ writing }, ofRun).until(10).end()
  }
  const limit = ['each transaction: p95<1s']

  it('fails a time limit on each transaction, of the run or of its scenario', () => {
    const summary = runWith(limit)
    expect(summary.reason).toBe('"writing › login": p95 was 3.00 s, the threshold is each transaction: p95<1s.')
    expect(JSON.stringify(summary)).not.toContain('ofLogin')
    expect(runWith([], limit).scenarios![0]!.thresholds).toMatchObject([{ ok: false, worst: { transaction: 'login' } }])
  })

  it('counts for no threshold on a number', () => {
    expect(runWith(['each transaction: succeeded>=20']).thresholds).toMatchObject([{ ok: true }])
  })

  it('is left to its own threshold on the same metric', () => {
    expect(runWith(limit, ['login: p95<5s']).thresholds).toMatchObject([{ ok: true }])
    expect(runWith(limit, ['login: errors<=100%']).thresholds).toMatchObject([{ ok: false }])
  })

  it('is covered by the spelling of 0.5.0', () => {
    expect(runWith(['each transaction and login: p95<1s']).thresholds).toMatchObject([{ ok: false }])
  })
})

describe('a slow transaction that the whole run hides', () => {
  it('is a warning, also for its scenario', () => {
    const { ending, scenarios } = shop(['p95<1s'])
    expect(ending).toMatchObject({ outcome: 'passed-with-warnings', warnings: [{ kind: 'slow-part' }] })
    expect(ending!.warnings[0]!.text).toContain('writing › Save (2.00 s)')
    expect(scenarios!.map((one) => one.ending!.outcome)).toEqual(['passed', 'passed-with-warnings'])
  })

  it('fails a threshold on each transaction, which names it', () => {
    const summary = shop(['each transaction: p95<1s'])
    expect(summary.reason).toBe('"writing › Save": p95 was 2.00 s, the threshold is each transaction: p95<1s.')
    expect(summary.scenarios![1]!.ending!.outcome).toBe('passed-with-warnings')
    expect(JSON.stringify(k6DataOf(summary, null))).toContain('"each transaction: p95<1s":{"ok":false}')
  })

  it.each([
    ['errors<1%', 'warn'],
    ['Save: p95<3s', 'ok'],
    ['each transaction: max<3s', 'ok'],
  ])('beside %s makes the live verdict %s', (other, tone) => {
    const run = new RunAggregate({ ...spec(load, ['p40<1s', other]), ...visit }, compileLoad(load))
    run.add('a', sample(0, second()))
    run.closeSecond(0)
    expect(judgeLive(run, { nodes: [], events: [] }, 0).tone).toBe(tone)
  })

  it('cannot be limited in a task without transactions, or by status', () => {
    const task = spec(load, ['each transaction: p95<1s', 'each transaction: p95{status:200}<1s'])
    expect(thresholdProblems(task)).toHaveLength(2)
    expect(thresholdProblems({ ...task, ...visit })).toMatchObject([{ path: 'thresholds[1]' }])
  })
})

it('failed iterations and failed requests are both named', () => {
  expect(shop([], ['errors<1%'], 1).reason).toContain('The error rate was 50% of iterations and 25% of requests')
  expect(shop([], ['p95<9s'], 1).ending!.warnings[0]!.text).toContain('50% of iterations and 25% of requests')
})
