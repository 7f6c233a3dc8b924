import { expect, test } from 'vitest'
import { compareRuns, type Comparison } from '../../../src/shared/compare/compare.ts'
import { comparedLines } from '../../../src/shared/compare/step-changes.ts'
import { comparisonText } from '../../../src/shared/locales/comparison.ts'
import { wordsIn } from '../../../src/shared/locales/words.ts'
import type { Distribution, MetricResult, Summary } from '../../../src/shared/results/summary.ts'
import { ValueHistogram } from '../../../src/shared/results/value-histogram.ts'
import { upgradeSummary } from '../../../src/shared/upgrade/run.ts'
import { random } from '../../renderer/synthetic-run.ts'
import { runOfSteps, stepsOf } from './simulated-steps.ts'
import { worseFigures } from './worse-figures.ts'

const RUN = runOfSteps(stepsOf(1), 1, 60)

/** 60 s of values. `valueOf` gets a factor that drifts from second to second. */
function trend(
  name: string,
  unit: 'ms' | '',
  count: number,
  seed: number,
  valueOf: (rand: () => number, drift: number) => number,
) {
  const [rand, values] = [random(seed), new ValueHistogram()]
  let deviation = 0
  for (let second = 0; second < 60; second++) {
    deviation = 0.8 * deviation + 0.2 * (rand() - 0.5)
    for (let i = Math.floor((second * count) / 60); i < Math.floor(((second + 1) * count) / 60); i++)
      values.record(valueOf(rand, Math.exp(deviation)))
  }
  const at = (percent: number): number => values.percentile(percent)!
  const { min, mean, max } = values
  const times = {
    min,
    mean,
    p50: at(50),
    p75: at(75),
    p90: at(90),
    p95: at(95),
    p99: at(99),
    'p99.9': max,
    'p99.99': max,
    max,
  }
  return { name, type: 'trend', unit, count, ...times, histogram: values.encode().toBase64() } satisfies MetricResult
}

const around = (name: string, unit: 'ms' | '', middle: number, seed = middle) =>
  trend(name, unit, 300, seed, (rand, drift) => middle * drift * (0.9 + 0.2 * rand()))
/** Two pauses of 1 to 9 s, and the responses. Only scripts store the histogram. */
function visits(responsesMs: number, count: number, seed: number): MetricResult {
  const { histogram: _, ...listed } = trend(
    'iteration_duration',
    'ms',
    count,
    seed,
    (rand, drift) => 2000 + 8000 * (rand() + rand()) + responsesMs * drift,
  )
  return listed
}
function chat(firstMs: number, seed = firstMs, gapMs = 10): Summary {
  const firstText: Distribution = { ...around('', 'ms', firstMs, seed), unit: 'ms' }
  return {
    ...RUN,
    stream: { chunks: 3000, answers: 300, firstChunk: firstText, gap: around('', 'ms', gapMs, seed), firstText },
  }
}
const withMetrics = (...metrics: MetricResult[]): Summary => ({ ...RUN, metrics })
const compare = (...summaries: Summary[]): Comparison =>
  compareRuns(summaries.map((summary) => ({ summary, spec: null })))
const figureOf = ({ metrics }: Pick<Comparison, 'metrics'>, name: string) =>
  metrics.find(({ metric }) => metric === name)?.figures[1]

test('a later first text is worse, though the answers take as long as before', () => {
  const comparison = compare(chat(55), chat(959))
  expect(worseFigures(comparison)).toEqual(['firstText.p50', 'firstText.p95'])
  expect(compare(chat(959), chat(55)).verdict).toBe('better')
  const { answers: _, ...older } = chat(55).stream!
  expect(
    compare(upgradeSummary({ ...RUN, stream: older, requests: { ...RUN.requests, succeeded: 300 } }, null), chat(959))
      .verdict,
  ).toBe('worse')
  expect(figureOf(compare(RUN, chat(959)), 'firstText.p50')).toMatchObject({ change: null, verdict: 'not-judged' })
})

test('slower answers are worse, also if they are shorter by as much', () => {
  const answering = (speed: number, length: number): Summary => {
    const tokensPerSecond = { min: 0.9 * speed, p5: 0.95 * speed, p50: speed, mean: speed, max: 1.1 * speed }
    return { ...runOfSteps(stepsOf(1), 1, 10), stream: { ...chat(55).stream!, tokens: 300 * length, tokensPerSecond } }
  }
  const comparison = compare(answering(100, 40), answering(33, 14))
  expect(worseFigures(comparison)).toEqual(['tokensPerSecond.p50', 'tokensPerSecond.p5'])
  expect(figureOf(comparison, 'tokensPerSecond.p50')).toMatchObject({ value: 33, change: expect.closeTo(-0.67) })
  expect(figureOf(comparison, 'answerTokens')).toMatchObject({ value: 14, unrated: true })
  expect(comparison.warnings.map(String)).toEqual(['The answers differ in length: 40 and 14 tokens on average.'])
  expect(compare(answering(33, 14), answering(100, 40)).verdict).toBe('better')
  expect(compare(answering(100, 40), answering(98, 41))).toMatchObject({ verdict: 'within-noise', warnings: [] })
})

test('answers that report no tokens are rated by the time between their pieces', () => {
  expect(worseFigures(compare(chat(55), chat(55, 55, 30)))).toEqual(['messageGap.p50', 'messageGap.p95'])
})

test('the time between tokens is rated, unless the baseline has not measured it', () => {
  const spaced = (ms: number): Summary => ({ ...RUN, stream: { ...chat(55).stream!, tokenGap: around('', 'ms', ms) } })
  expect(worseFigures(compare(spaced(10), spaced(30)))).toEqual(['tokenGap.p50', 'tokenGap.p95'])
  expect(compare(chat(55), spaced(30))).toMatchObject({ comparable: true, verdict: 'within-noise' })
})

test('a step whose answers are slower is worse, though the mixture and all response times are the same', () => {
  const turns = runOfSteps(stepsOf(2), 1, 60)
  const answering = (speed: number, length: number) => ({
    ...chat(55).stream!,
    tokens: 300 * length,
    tokensPerSecond: { min: 0.9 * speed, p5: 0.95 * speed, p50: speed, mean: speed, max: 1.1 * speed },
  })
  const run = (...streams: Summary['stream'][]): Summary => ({
    ...turns,
    stream: answering(100, 40),
    steps: turns.steps.map((step, i) => ({ ...step, ...(streams[i] && { stream: streams[i] }) })),
  })
  const slower = run(answering(100, 40), answering(33, 14))
  const comparison = compare(run(answering(100, 40), answering(100, 40)), slower)
  expect([comparison.verdict, ...comparison.steps!.map(({ verdict }) => verdict)]).toEqual([
    'worse',
    'within-noise',
    'worse',
  ])
  expect(figureOf(comparison.steps![1]!, 'answerTokens')).toMatchObject({ value: 14, unrated: true })
  expect(comparedLines(comparison, 1, wordsIn('en', comparisonText))[0]!.cells.at(-1)!.text).toMatch(
    /^✕ Tokens per second p50 −67%/,
  )
  // The steps of an earlier release have no figures of streams.
  expect(compare(run(), slower).verdict).toBe('within-noise')
})

test('longer visits are worse, unless they have other steps', () => {
  const [short, long] = [withMetrics(visits(500, 200, 1)), withMetrics(visits(10_000, 200, 2))]
  expect(figureOf(compare(short, long), 'iteration.p50')?.verdict).toBe('worse')
  const other = { ...long, steps: [{ ...RUN.steps[0]!, name: 'other' }] }
  expect(figureOf(compare(short, other), 'iteration.p50')).toMatchObject({ verdict: 'not-judged', unrated: true })
})

test.each([
  ['checkout', 'ms', '', 'worse'],
  ['waitingTime', '', '', 'worse'],
  ['basket_size', '', '', 'not-judged'],
  ['items', '', 'items: min>0', 'not-judged'],
  ['backlog', '', 'backlog: p(95)<500', 'worse'],
  ['speed', '', 'speed: p(50)>20', 'better'],
] as const)('a higher trend %s (%j, %j) is %s', (name, unit, expression, verdict) => {
  const thresholds = expression ? [{ expression, value: 1, unit: '' as const, ok: true, failingSinceMs: null }] : []
  const comparison = compare(withMetrics(around(name, unit, 50)), {
    ...withMetrics(around(name, unit, 400)),
    thresholds,
  })
  expect(figureOf(comparison, `trend.${name}.p95`)?.verdict).toBe(verdict)
  expect(comparison.cannotTell).toBeUndefined()
})

test('each scenario is judged by itself', () => {
  const whole = (firstMs: number): Summary => ({
    ...RUN,
    scenarios: [
      { ...RUN, name: 'browse' },
      { ...chat(firstMs), name: 'ask' },
    ],
  })
  expect(worseFigures(compare(whole(55), whole(959)))).toEqual(['ask firstText.p50', 'ask firstText.p95'])
})

test('equal runs cause no alarms, also with few visits that are mostly random pauses', () => {
  const runOf = (seed: number, count: number): Summary => ({
    ...chat(55, seed),
    metrics: [
      visits(500, count, seed + 1),
      around('steady', 'ms', 80, seed + 2),
      trend('cached', 'ms', count, seed + 3, (rand, drift) => drift * (rand() < 0.5 ? 5 : 300) * (1 + rand())),
    ],
  })
  const verdicts = Array.from({ length: 200 }, (_, i) => {
    const count = [8, 20, 60, 600][i % 4]!
    return compare(runOf(10 * i, count), runOf(10 * i + 5, count)).verdict
  })
  expect(verdicts.filter((verdict) => verdict !== 'within-noise')).toEqual([])
})
