import { describe, expect, test } from 'vitest'
import { exportComparisonMarkdown, exportRun } from '../../../src/main/report/exports.ts'
import { whyNotCompared } from '../../../src/shared/compare/baseline.ts'
import { compareRuns, type ComparableRun, type Comparison } from '../../../src/shared/compare/compare.ts'
import { tolerated, withTolerances } from '../../../src/shared/compare/tolerate.ts'
import { TrendBuilder } from '../../../src/shared/compare/trend.ts'
import type { Summary } from '../../../src/shared/results/summary.ts'
import { service } from './simulated-service.ts'
import { runOfSteps, stepsOf, type StepBehaviour } from './simulated-steps.ts'

const STEADY = { perSecond: 100, spread: 0.02, swing: 0.005 }
const item = (medianMs: number, seed: number, more: Partial<StepBehaviour> = {}): Summary =>
  runOfSteps(stepsOf(1, { ...STEADY, medianMs, ...more }), seed)
const withRun = (summary: Summary, more: Partial<Summary['run']>): Summary => ({
  ...summary,
  run: { ...summary.run, ...more },
})
const runsOf = (summaries: Summary[], tolerances?: string[]): ComparableRun[] =>
  withTolerances(
    summaries.map((summary) => ({ summary, spec: null })),
    tolerances,
    '--tolerance',
  )
const compared = (summaries: Summary[], tolerances?: string[]): Comparison => compareRuns(runsOf(summaries, tolerances))
const worseSteps = ({ steps = [] }: Comparison) =>
  steps.flatMap(({ step, verdict }) => (verdict === 'worse' ? step : []))

test.each([
  [20.6, 22.7, undefined, 'tolerated'],
  [20.6, 22.7, ['0%'], 'worse'],
  [2, 4, undefined, 'tolerated'],
  [20, 30, undefined, 'worse'],
  [20, 60, ['20% and 50ms'], 'tolerated'],
  [20, 80, ['20% and 50ms'], 'worse'],
  [1000, 1150, ['20% and 50ms'], 'tolerated'],
  [1000, 1150, ['50ms'], 'worse'],
  [20, 30, ['s1: 100%'], 'tolerated'],
  [22.7, 20.6, undefined, 'better'],
])('%d ms → %d ms with the tolerances %j is %s', (from, to, tolerances, verdict) => {
  expect(compared([item(from, 1), item(to, 2)], tolerances).verdict).toBe(verdict)
})

test('no tolerance lets new errors through', () => {
  expect(compared([item(20, 1), item(20, 2, { errors: 0.02 })], ['1000% and 10s']).verdict).toBe('worse')
})

test('the later run brings its tolerances, and stays comparable with a baseline that had others', () => {
  const runs = runsOf([withRun(item(20, 1), { tolerances: ['0%'] }), withRun(item(30, 2), { tolerances: ['60%'] })])
  expect(whyNotCompared(runs[0]!, runs[1]!)).toBeNull()
  expect(compareRuns(runs)).toMatchObject({ verdict: 'tolerated', tolerances: [{ percent: 60, ms: 0 }] })
})

describe('the tolerance of a step', () => {
  const shop = (seed: number, first: number, last: number): Summary => {
    const run = runOfSteps(stepsOf(2, { ...STEADY, medianMs: first }, { medianMs: last }), seed)
    const [s1, s2] = run.steps
    return { ...run, steps: [s1!, { ...s2!, within: 'pay' }, { ...s2!, name: 'pay', transaction: true }] }
  }

  test('also spares the transaction and the run that contain it', () => {
    const runs = [shop(1, 20, 100), shop(2, 20, 140)]
    expect(worseSteps(compared(runs))).toEqual(['s2', 'pay'])
    expect(compared(runs, ['s2: 50%']).verdict).toBe('tolerated')
    expect(compared(runs, ['pay: 50%']).verdict).toBe('tolerated')
  })

  test.each([
    [['s2: 50%'], []],
    [['s1: 50%'], ['run', 's2', 'pay']],
  ])('has the same effect in a trend: %j', (tolerances, worse) => {
    const builder = new TrendBuilder()
    for (const run of runsOf([shop(1, 20, 100), shop(2, 20, 140)], tolerances)) builder.add(run)
    const { changes, partChanges = [] } = builder.result()
    expect([...new Set([...changes, ...partChanges].map(({ step = 'run' }) => step))]).toEqual(worse)
  })

  test('does not spare another step, and can be stricter than that of the run', () => {
    expect(worseSteps(compared([shop(1, 20, 100), shop(2, 30, 140)], ['s2: 50%']))).toEqual(['s1'])
    expect(worseSteps(compared([shop(1, 20, 100), shop(2, 30, 140)], ['100%', 's1: 10%']))).toEqual(['s1'])
  })

  test('does not hide that all other requests are slower, if it has few of them', () => {
    const run = (seed: number, others: number, rare: number): Summary =>
      runOfSteps(stepsOf(101, { perSecond: 0.1, spread: 0.1, medianMs: others }, { medianMs: rare }), seed)
    expect(compared([run(1, 20, 1000), run(2, 35, 1500)], ['s101: 100%']).verdict).toBe('worse')
    expect(compared([run(1, 20, 1000), run(2, 20, 1500)], ['s101: 100%']).verdict).not.toBe('worse')
  })

  test('is refused for a name that no run has', () => {
    expect(() => compared([shop(1, 20, 100), shop(2, 20, 100)], ['pey: 50%'])).toThrow(
      expect.objectContaining({ hint: expect.stringContaining('pay') }),
    )
  })
})

test.each([
  ['the throughput of users who wait 1 ms longer', 'rate', '/s', 'closed', 3333, -1 / 3, 'tolerated'],
  ['the throughput of users who wait 100 ms longer', 'rate', '/s', 'closed', 33, -1 / 3, 'worse'],
  ['falling behind a target rate', 'rate', '/s', 'open', 95, -0.05, 'worse'],
  ['a tenth fewer tokens per second', 'tokensPerSecond.p50', '', 'open', 90, -0.1, 'tolerated'],
  ['a third of the tokens per second', 'tokensPerSecond.p50', '', 'open', 33, -2 / 3, 'worse'],
  ['20 ms more between tokens', 'tokenGap.p50', 'ms', 'open', 30, 2, 'worse'],
] as const)('with 20 %% and 50 ms, %s', (_, metric, unit, model, value, change, verdict) => {
  const run = withRun(item(20, 1, { perSecond: 1 }), { model, users: 10 })
  const summary = { ...run, requests: { ...run.requests, perSecond: value } }
  const figure = { value, change, noise: 0.01, verdict: 'worse' } as const
  expect(tolerated(figure, { metric, unit }, { percent: 20, ms: 50 }, summary).verdict).toBe(verdict)
})

test('a trend reports small changes once they add up to more than the tolerance', () => {
  const trend = new TrendBuilder()
  for (const [i, ms] of [100, 110, 118, 130].entries()) trend.add({ summary: item(ms, i + 1), spec: null })
  expect(trend.result().changes.find(({ metric }) => metric === 'p50')).toMatchObject({
    before: 'run-1',
    since: 'run-4',
  })
})

test('reports name the release of the baseline, the tolerance, and what it has let through', async () => {
  const [baseline, run] = runsOf([withRun(item(20.6, 1), { release: '1.4.2' }), item(22.7, 2)])
  for (const format of ['html', 'md'] as const) {
    const text = await exportRun(format, { ...run!, baseline: baseline! }, { language: 'en' })
    expect(text).toContain('Since the baseline, release 1.4.2')
    expect(text).toMatch(/Within the tolerance: Response time: .* ms → .* ms\. Tolerance: 20% and 5 ms\./)
  }
  const markdown = await exportComparisonMarkdown([baseline!, run!], { language: 'en' })
  expect(markdown).toContain('Nothing got worse by more than the tolerance.')
  expect(markdown).toContain('**Tolerance**: 20% and 5 ms')
  expect(markdown).toMatch(/Before \(run A\).*1\.4\.2/)
})

describe('a gate on 100 steps with few requests each', () => {
  /** As `--fail-on worse`, which needs three worse runs in a row. The steps that are worse in the last one. */
  const gate = (seed: number, slower?: Parameters<typeof service>[1]): (string | undefined)[] | null => {
    const run = service(seed, slower)
    const baseline = run(0)
    let last: Comparison | undefined
    const fails = [1, 2, 3].every(
      (i) => (last = compared([baseline, run(i, slower !== undefined)])).verdict === 'worse',
    )
    return fails ? worseSteps(last!) : null
  }
  const seeds = (count: number): number[] => Array.from({ length: count }, (_, i) => i + 1)

  test('fails at most 1 of 20 times without a change', () => {
    expect(seeds(20).filter((seed) => gate(seed) !== null).length).toBeLessThanOrEqual(1)
  })

  test('fails 10 of 10 times, and names the step, if one is 30 % and 60 ms slower', () => {
    for (const seed of seeds(10))
      expect(gate(seed, { medianMs: 10 * seed, requests: 2.5 + 1.5 * seed }), String(seed)).toContain('s1')
  })
})
