import { describe, expect, test } from 'vitest'
import { RunAggregate } from '../../../../src/shared/results/counting/aggregate.ts'
import { Histogram } from '../../../../src/shared/results/histogram.ts'
import { noQueueCounts } from '../../../../src/shared/results/queue-counts.ts'
import type { Tally } from '../../../../src/shared/results/sample.ts'
import { summarize } from '../../../../src/shared/results/verdict/summarize.ts'
import type { Summary } from '../../../../src/shared/results/summary.ts'
import { compileLoad } from '../../../../src/shared/task/load/load.ts'
import type { TaskSpec } from '../../../../src/shared/task/task.ts'
import { sample, spec, times } from '../../samples.ts'
import { endingText } from '../ending-text.ts'
import { judgesErrors } from '../../../../src/shared/results/verdict/warnings.ts'
import { hasTeardown, lightSpec } from '../../../../src/shared/task/stored/large-texts.ts'
import { ScenarioRun } from '../../scenario-run.ts'

const LOAD = { rate: 1000, duration: '1s' }
const NO_TIMES = new Histogram().encode()
const { request } = spec(LOAD)

/** The result of 1,000 successful iterations. Its `reason` includes the warnings. */
function summaryOf(task: TaskSpec, more: Partial<Tally>): Summary {
  const run = new RunAggregate(task, compileLoad(LOAD))
  const second = sample(0, { response: times(1000, 5000) })
  run.add('a', { ...second, tally: { ...second.tally, ...more } })
  run.closeSecond(0)
  run.end(1000)
  const meta = { version: '1', lane: 'http1', status: 'finished' as const, nodes: [], events: [], points: [] }
  const summary = summarize(run, { ...meta, run: { id: 'R', taskId: 'T', taskName: 'shop', spec: task, startedAt: 0 } })
  return { ...summary, reason: endingText(summary) }
}

test.each([
  [['p95<500ms'], 1000, true],
  [['p95<500ms'], 50, false],
  [['p95<500ms', 'errors<50%'], 100, false],
  [[], 1000, true],
])('with thresholds %j and %i errors, a warning mentions the error rate: %s', (thresholds, count, isNamed) => {
  const errors = [{ kind: 'check' as const, status: 401, message: '401 Unauthorized', count }]
  const { reason, verdict } = summaryOf(spec(LOAD, thresholds), { failed: count, errors })
  expect(verdict).toBe(thresholds.length > 0 ? 'passed' : 'no-thresholds')
  expect(reason.includes(`The error rate was ${count / 10}%.`)).toBe(isNamed)
  expect(reason.includes('error rate')).toBe(isNamed)
})

test.each([
  ['sse', 0, ' No response contained an event. To count this as an error, set expect to "events 1".'],
  ['chunks', 0, ' No response contained a chunk. To count this as an error, set expect to "chunks 1".'],
  ['sse', 1000, ''],
] as const)('the warning on a stream (%s) with %i chunks', (stream, chunks, remark) => {
  const task = { ...spec(LOAD, ['errors<1%']), request: { ...request, stream } }
  expect(summaryOf(task, { stream: { chunks, firstChunk: NO_TIMES, gap: NO_TIMES } }).reason).toBe(
    `The threshold errors<1% is met.${remark}`,
  )
})

describe('a step with onFailure: continue', () => {
  function judged(failed: number, thresholds: string[]): Summary {
    const task: TaskSpec = { ...spec(LOAD, thresholds), steps: [{ name: 'Log in', request, onFailure: 'continue' }] }
    const step = { requests: 1000, failed, response: NO_TIMES, service: NO_TIMES }
    return summaryOf(task, { steps: [step], errors: [{ kind: 'check', status: 500, message: '500', count: failed }] })
  }

  test('is named in a warning, which suggests a threshold that would fail the run', () => {
    const { verdict, reason } = judged(50, ['errors<1%'])
    expect([verdict, reason]).toEqual(['passed', expect.stringMatching(/\(50\).* threshold “"Log in": errors<1%”/)])
    expect(judged(50, ['"Log in": errors<1%']).verdict).toBe('failed')
  })

  test('is compared with the limit that the task has for errors', () => {
    expect(judged(5, ['errors<0.1%']).reason).toContain('"Log in": errors<0.1%')
    expect(judged(5, ['errors<1%']).reason).toBe('The threshold errors<1% is met.')
  })

  test('is not named if it has a threshold', () => {
    expect(judged(50, ['errors<1%', '"Log in": errors<10%']).reason).toBe('All 2 thresholds are met.')
  })
})

test.each([
  ['"http_req_failed": rate<0.5', 0.2, true],
  ['"http_req_failed": rate<0.01', 0, false],
  ['"http_req_failed": rate<0.01', 0.001, false],
  ['login: errors<1%', 0, false],
  ['login: errors<1%', 0.1, false],
  ['checks>99%', 99.9, false],
  ['requests{status:5xx}<1%', 0.1, false],
  ['requests{status:500}<1000', 40, false],
  ['failures: count<1000', 40, false],
  ['logins_ok: rate>0.99', 0.999, false],
  ['errors<5%', 2, true],
  ['checks>50%', 80, true],
  ['orders: count>10', 20, false],
])('the threshold %s with the value %d has judged the errors: %s', (expression, value, hasJudged) => {
  expect(judgesErrors({ expression, value, ok: true })).toBe(hasJudged)
})

test.each([
  [{ 301: 500, 302: 500 }, [], true],
  [{ 200: 500, 302: 500 }, [], false],
  [{ 304: 1000 }, [], false],
  [{ 302: 1000 }, ['status == 302'], false],
])('the statuses %j with the checks %j give a warning about redirects: %s', (statuses, checks, hasWarning) => {
  expect(summaryOf({ ...spec(LOAD), checks }, { statuses }).reason.includes('redirects')).toBe(hasWarning)
})

test.each([
  ['export async function teardown() {}', true],
  ['export { a as teardown }', true],
  ['// no teardown is needed', false],
])('the master knows whether a script with "%s" has a teardown, also if it is large', (text, expected) => {
  const task = { ...spec(LOAD), script: { file: 'a.js', modules: { 'a.js': text.padEnd(70_000) } } }
  expect([hasTeardown(task), hasTeardown(lightSpec(task, () => 'hash'))]).toEqual([expected, expected])
})

test.each([
  [50, []],
  [51, ['cut-short']],
])('%i cancelled iterations of 1,000 give the warnings %j', (cancelled, kinds) => {
  const { warnings } = summaryOf(spec(LOAD, ['p95<500ms']), { completed: 1000 - cancelled, cancelled }).ending
  expect(warnings.map(({ kind }) => kind).filter((kind) => kind !== 'rate-not-reached')).toEqual(kinds)
})

test('cancelled iterations are reported for each scenario, even if they are few among all', () => {
  const scenario = (rate: number, cancelled: number) => ({
    load: { rate, duration: '2s' },
    each: () => ({ response: times(rate - cancelled, 5000), cancelled }),
  })
  const run = new ScenarioRun({ browse: scenario(1000, 0), buy: scenario(10, 2), pay: scenario(10, 3) })
  const found = run
    .until(2)
    .end()
    .ending.warnings.filter(({ kind }) => kind === 'cut-short')
  expect(found.map(({ text }) => text)).toEqual([
    expect.stringMatching(/^buy: 4 of 20 /),
    expect.stringMatching(/^pay: 6 of 20 /),
  ])
})

test.each([
  [['p95<500ms'], ['The error rate was 40%. To fail such a run, add a threshold such as errors<1%.']],
  [['errors<50%'], []],
])('with %j, iterations without a request neither hide errors nor give a warning', (thresholds, texts) => {
  const errors = [{ kind: 'check' as const, status: 500, message: '500', count: 40 }]
  const { ending } = summaryOf(spec(LOAD, thresholds), { failed: 40, emptyIterations: 900, errors })
  expect(ending.warnings.map(({ text }) => text)).toEqual(texts)
  expect(ending.remarks).toMatchObject([{ text: expect.stringMatching(/^900 of 1,000 .* Of the others, 40% failed/) }])
})

test.each([
  [{}, 960],
  [{ emptyIterations: 900 }, 60],
  [{ queues: [{ ...noQueueCounts('tickets'), givenUp: 900 }] }, 60],
  [{ queues: [{ ...noQueueCounts('tickets'), givenUp: 900 }], emptyIterations: 900 }, 60],
])('with %j, a threshold sees %i iterations that have succeeded', (counts, value) => {
  const { thresholds } = summaryOf(spec(LOAD, ['succeeded>=100']), { failed: 40, ...counts })
  expect(thresholds).toMatchObject([{ value, ok: value >= 100 }])
})
