import { expect, test } from 'vitest'
import { shownVerdict } from '../../../src/shared/compare/cannot-tell.ts'
import { compareRuns, type Comparison } from '../../../src/shared/compare/compare.ts'
import { gateResultOf, isWeakBaseline } from '../../../src/shared/compare/gate.ts'
import { notJudged } from '../../../src/shared/compare/judge.ts'
import { partRows } from '../../../src/shared/compare/part-rows.ts'
import { fisher } from '../../../src/shared/compare/rank-test.ts'
import { distinctPartChanges, trendChangeText, undecidedTexts } from '../../../src/shared/compare/trend-text.ts'
import { TrendBuilder, type Trend } from '../../../src/shared/compare/trend.ts'
import { trendText } from '../../../src/shared/locales/trend.ts'
import { wordsIn } from '../../../src/shared/locales/words.ts'
import { changeOf } from '../../../src/shared/overview/change.ts'
import { differenceWords } from '../../../src/shared/overview/difference/wording.ts'
import type { Summary } from '../../../src/shared/results/summary.ts'
import { asReleased, runOfSteps, stepsOf, type StepBehaviour } from './simulated-steps.ts'
import { worseFigures } from './worse-figures.ts'

const words = wordsIn('en', trendText)
const compared = (...runs: Summary[]): Comparison => compareRuns(runs.map((summary) => ({ summary, spec: null })))
const worseSteps = ({ steps = [] }: Comparison) => steps.filter(({ verdict }) => verdict === 'worse')
/** The last step takes 20 ms, the others 300 ms, so that the figures of the whole run hide it. */
const shop = (count: number, seed: number, last: Partial<StepBehaviour> = {}): Summary =>
  runOfSteps(stepsOf(count, { medianMs: 300 }, { medianMs: 20, ...last }), seed)
const single = (seed: number, step: Partial<StepBehaviour>, seconds = 20): Summary =>
  runOfSteps(stepsOf(1, step), seed, seconds)
const inScenario = (run: Summary): Summary => ({
  ...run,
  points: run.points.map((point) => ({ ...point, steps: [point] })),
  scenarios: [{ ...run, name: 'buy' }],
})

function trendOf(runs: Summary[]): Trend {
  const builder = new TrendBuilder()
  for (const summary of runs) builder.add({ summary, spec: null })
  return builder.result()
}

test('Fisher’s test gives the exact probabilities', () => {
  expect(fisher(0, 4, 4, 4)).toBeCloseTo(1 / 70, 5)
  expect(fisher(1, 4, 3, 4)).toBeCloseTo(17 / 70, 4)
  expect(fisher(0, 10, 10, 10) * 184_756).toBeCloseTo(1, 4)
})

test.each([5, 30, 1000])(
  'one of %i steps that goes from 20 to 200 ms is named, also against an older baseline',
  (count) => {
    const [base, slow] = [shop(count, 1), shop(count, 2, { medianMs: 200 })]
    for (const comparison of [compared(base, slow), compared(asReleased(base), asReleased(slow))]) {
      expect(gateResultOf(comparison)).toBe('worse')
      expect(worseSteps(comparison)).toMatchObject([{ step: `s${count}` }])
      expect(worseFigures(comparison)).toEqual(expect.arrayContaining([`s${count} p50`, `s${count} p95`]))
      const { rows, note } = partRows(comparison.steps ?? [], words)
      expect([rows[0]?.label, note.includes('950 more')]).toEqual([`s${count}: p50`, count === 1000])
    }
  },
)

test('a transaction is not confused with a step of the same name, and the order does not matter', () => {
  const steps = (medianMs: number) => stepsOf(3, {}, { name: 's1', transaction: true, medianMs })
  const comparison = compared(runOfSteps(steps(100), 1), runOfSteps(steps(300).reverse(), 2))
  expect(worseSteps(comparison)).toMatchObject([{ step: 's1', transaction: true }])
})

test('a step of a scenario is judged in comparisons and trends', () => {
  const runs = [shop(5, 1), shop(5, 2, { medianMs: 100 })].map(inScenario)
  expect(compared(...runs).scenarios).toMatchObject([{ verdict: 'worse' }])
  expect(worseFigures(compared(...runs))).toEqual(['buy s5 p50', 'buy s5 p95', 'buy s5 p99'])
  expect(distinctPartChanges(trendOf(runs), 'p95')).toMatchObject([{ scenario: 'buy', step: 's5', verdict: 'worse' }])
})

test('a step that begins to fail is worse', () => {
  expect(worseFigures(compared(shop(30, 1), shop(30, 2, { errors: 0.6 })))).toContain('s30 errors')
})

test('a step is not worse if the delay of the generator explains the change', () => {
  const late = { ...shop(5, 2, { medianMs: 60 }), generatorDelay: { p50: 60, p90: 60, p95: 60, p99: 60 } }
  expect(shownVerdict(compared(shop(5, 1), late))).toBe('cannot-tell')
})

test.each([2, 0.4])('at %d/s for 20 s, a change from 60 to 987 ms is found', (perSecond) => {
  const [fast, slow] = [single(1, { perSecond, medianMs: 60 }), single(2, { perSecond, medianMs: 987 })]
  expect([compared(fast, slow).verdict, compared(slow, fast).verdict]).toEqual(['worse', 'better'])
})

test('three responses are too few, and the gate says so', () => {
  const comparison = compared(single(1, { perSecond: 0.15 }), single(2, { perSecond: 0.15, medianMs: 900 }))
  expect([comparison.cannotTell, gateResultOf(comparison)]).toEqual(['all', 'cannot-tell'])
})

test.each([
  [1, 'cannot-tell'],
  [2, 'cannot-tell'],
  [3, 'not-worse'],
])('if only %i of 4 equal steps are judged, and not the whole run, the gate says %s', (judged, result) => {
  const open = <Part extends Pick<Comparison, 'metrics'>>(part: Part): Part => ({
    ...part,
    metrics: part.metrics.map((one) => ({ ...one, figures: one.figures.map(({ value }) => notJudged(value)) })),
  })
  for (const runs of [[shop(4, 1), shop(4, 2)], [shop(4, 1), shop(4, 2)].map(inScenario)]) {
    const comparison = open(compared(...runs))
    const steps = comparison.steps!.map((step, i) => (i < judged ? step : open(step)))
    expect(gateResultOf({ ...comparison, steps, scenarios: (comparison.scenarios ?? []).map(open) })).toBe(result)
  }
})

test.each([
  ['rate', 'cannot-tell'],
  ['p90', 'cannot-tell'],
  ['p99', 'not-worse'],
])('if no step is judged and the %s of the run is unsteady, the gate says %s', (unsteady, result) => {
  const comparison = compared(shop(4, 1), shop(4, 2))
  const figures = [notJudged(1), { ...notJudged(1, 0), unsteady: true as const }]
  const metrics = comparison.metrics.map((one) => (one.metric === unsteady ? { ...one, figures } : one))
  const steps = comparison.steps!.map((step) => ({ ...step, metrics: [] }))
  expect(gateResultOf({ ...comparison, metrics, steps })).toBe(result)
  expect(gateResultOf({ ...comparison, metrics })).toBe('not-worse')
})

test('a run whose median is judged is named with the figure that is not', () => {
  const comparison = compared(shop(4, 1), shop(4, 2))
  const figures = [notJudged(1), { ...notJudged(1, 0), unsteady: true as const }]
  const metrics = comparison.metrics.map((one) => (one.metric === 'p99' ? { ...one, figures } : one))
  const wording = { words: differenceWords('en'), sentence: () => '' }
  const { note } = changeOf({ ...comparison, metrics, cannotTell: 'some' }, [], wording)
  expect(note).toMatch(/^Cannot tell for the run as a whole \(p99\)/)
})

test('an unsteady baseline is to blame only if the run is steady', () => {
  const [steady, unsteady] = [single(2, { perSecond: 50 }), single(1, { perSecond: 50, swing: 2, memory: 0.9 })]
  expect(isWeakBaseline(unsteady, steady)).toBe(true)
  expect([isWeakBaseline(steady, unsteady), isWeakBaseline(unsteady, unsteady)]).toEqual([false, false])
})

test('a step that is rare, or missing in one run, is not called unchanged', () => {
  const rare = compared(shop(5, 1, { perSecond: 0.1 }), shop(5, 2, { perSecond: 0.1, medianMs: 200 }))
  expect([rare.cannotTell, rare.steps?.[4]?.verdict, gateResultOf(rare)]).toEqual(['some', 'not-judged', 'not-worse'])
  expect(shownVerdict(compared(shop(5, 1), shop(5, 2, { name: 'new' })))).toBe('cannot-tell')
  expect(shownVerdict(compared(shop(5, 1), shop(5, 2)))).toBe('within-noise')
})

test.each([1, 5, 25])('with %i steps, a step differs in at most 2 of 100 pairs of equal runs', (count) => {
  const kinds = [
    {},
    { perSecond: 2 },
    { spread: 0.5, errors: 0.01 },
    { misses: 0.5 },
    { swing: 0.2, memory: 0.85, spread: 0.1 },
  ]
  const alarms = Array.from({ length: 100 }, (_, i) => {
    const steps = stepsOf(count, kinds[i % kinds.length])
    const comparison = compared(runOfSteps(steps, 2 * i + 1), runOfSteps(steps, 2 * i + 2))
    return (comparison.steps ?? [comparison]).some(({ verdict }) => verdict === 'worse' || verdict === 'better')
  })
  expect(alarms.filter(Boolean).length).toBeLessThanOrEqual(2)
})

test('a rate so unsteady that it could have halved is not called unchanged', () => {
  const open = single(1, { perSecond: 30 })
  const steady: Summary = { ...open, run: { ...open.run, model: 'closed' } }
  const points = steady.points.map((point, i) => (i >= 10 && i < 15 ? { ...point, completed: 8 } : point))
  const [rate] = compared({ ...steady, points }, steady).metrics
  expect(rate?.figures[1]).toMatchObject({ verdict: 'not-judged', unsteady: true })
  expect(rate?.figures[1]?.noise).toBeLessThan(1)
})

test('a trend names the step that became slower', () => {
  const trend = trendOf([20, 20, 100, 100].map((medianMs, i) => shop(5, i + 1, { medianMs })))
  const texts = distinctPartChanges(trend, 'p50').map((one) => trendChangeText(one, trend, ({ id }) => id, words))
  expect(texts).toEqual([expect.stringMatching(/^Slower since run-3: s5 p50 [\d.]+ ms → [\d.]+ ms$/)])
})

test('a trend finds 33 to 410 ms in small runs, also after a first run that is too short', () => {
  const trend = trendOf([33, 33, 33, 410, 410].map((medianMs, i) => single(i + 1, { medianMs }, i === 0 ? 1 : 20)))
  expect(trend.changes.filter(({ metric }) => metric === 'p95')).toMatchObject([{ verdict: 'worse', since: 'run-4' }])
})

test('a trend says which figures it could not judge', () => {
  const trend = trendOf([1, 2, 3].map((seed) => shop(2, seed, { perSecond: 0.1 })))
  expect(undecidedTexts(trend, ['p50', 'p99'], words)).toEqual([
    'p99: cannot tell for 2 of 3 runs (too little data, too unsteady, or more errors)',
    'Some steps or scenarios: cannot tell for 2 of 3 runs (too little data, too unsteady, or more errors)',
  ])
})

test('a step that is quick because it fails is not better, and its repair is not slower', () => {
  const [works, refused] = [{ medianMs: 200 }, { medianMs: 5, errors: 0.9 }]
  const runs = [works, refused, refused, works].map((last, seed) => shop(3, seed + 1, last))
  const { metrics } = compared(runs[0]!, runs[1]!).steps!.at(-1)!
  expect(metrics.slice(0, 2).map(({ figures }) => figures[1])).toMatchObject([
    { verdict: 'worse' },
    { verdict: 'not-judged', moreErrors: true },
  ])
  expect(trendOf(runs).partChanges).toMatchObject([
    { metric: 'errors', verdict: 'worse' },
    { metric: 'errors', verdict: 'better' },
  ])
})

test.each([
  [
    { medianMs: 5, errors: 0.9 },
    { verdict: 'not-judged', fewerErrors: true },
  ],
  [{ medianMs: 5, errors: 0.3 }, { verdict: 'worse' }],
])('a repaired step is slower only if its former failures cannot explain that: %j', (before, expected) => {
  const { metrics } = compared(shop(3, 1, before), shop(3, 2, { medianMs: 200 })).steps!.at(-1)!
  expect(metrics.slice(0, 2).map(({ figures }) => figures[1])).toMatchObject([{ verdict: 'better' }, expected])
})

test('a transaction is not compared with a run that measured it without its pauses', () => {
  const withLast = (run: Summary, more: object): Summary => ({
    ...run,
    steps: run.steps.with(-1, { ...run.steps.at(-1)!, transaction: true, ...more }),
  })
  const [fast, slow, marked] = [shop(3, 1), shop(3, 2, { medianMs: 200 }), { includesPauses: true }]
  expect(worseSteps(compared(withLast(fast, {}), withLast(slow, marked)))).toEqual([])
  expect(worseSteps(compared(withLast(fast, marked), withLast(slow, marked)))).toMatchObject([marked])
})
