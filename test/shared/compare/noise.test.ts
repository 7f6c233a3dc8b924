import { expect, test } from 'vitest'
import { compareRuns, type Comparison } from '../../../src/shared/compare/compare.ts'
import type { Summary } from '../../../src/shared/results/summary.ts'
import { specOf } from '../../contract/fixtures.ts'
import { CALM, simulatedRun as run, type Behaviour } from './simulated-run.ts'
import { withTolerances } from '../../../src/shared/compare/tolerate.ts'

function compareSimulated(one: Behaviour, other: Behaviour, seed: number): Comparison {
  const runs = [run(one, seed * 2 + 1), run(other, seed * 2 + 2)].map((summary) => ({ summary, spec: specOf() }))
  return compareRuns(withTolerances(runs, ['0%'], ''))
}

/** Steady, slowly varying, short, with few requests, and very variable. */
const BEHAVIOURS: Behaviour[] = [
  CALM,
  { ...CALM, memory: 0.85, swing: 0.05 },
  { ...CALM, seconds: 15 },
  { ...CALM, perSecond: 30, seconds: 90 },
  { ...CALM, swing: 0.2 },
]
const PAIRS = 60

test('at least 95 % of run pairs with the same behaviour are within noise in all metrics', () => {
  const verdicts = BEHAVIOURS.flatMap((behaviour) =>
    Array.from({ length: PAIRS }, (_, seed) => compareSimulated(behaviour, behaviour, seed).verdict),
  )
  expect(verdicts.filter((verdict) => verdict === 'within-noise').length).toBeGreaterThanOrEqual(
    0.95 * BEHAVIOURS.length * PAIRS,
  )
})

test('a trend that both runs share, such as a ramp, does not count as noise', () => {
  const rising = (seed: number): Summary => {
    const [low, high] = [run({ ...CALM, seconds: 30 }, seed), run({ ...CALM, seconds: 30, medianMs: 200 }, seed + 1)]
    return {
      ...high,
      points: [...low.points, ...high.points.map((point) => ({ ...point, atMs: point.atMs + 30_000 }))],
    }
  }
  const { metrics } = compareRuns([rising(1), rising(3)].map((summary) => ({ summary, spec: null })))
  expect(metrics.find(({ metric }) => metric === 'p90')?.figures[1]?.noise).toBeLessThan(0.2)
})

test('a response time that is 20 % longer is detected in p50, p90 and p95', () => {
  const found = Array.from(
    { length: 20 },
    (_, seed) => compareSimulated(CALM, { ...CALM, medianMs: 1.2 * CALM.medianMs }, seed).metrics,
  )
  for (const name of ['p50', 'p90', 'p95']) {
    const verdicts = found.map((metrics) => metrics.find(({ metric }) => metric === name)?.figures[1]?.verdict)
    expect(verdicts.filter((verdict) => verdict === 'worse').length, name).toBeGreaterThanOrEqual(18)
  }
})

test('a p99 that is 20 % longer is detected if there are enough requests', () => {
  const busy = { ...CALM, perSecond: 600 }
  const found = Array.from(
    { length: 20 },
    (_, seed) =>
      compareSimulated(busy, { ...busy, medianMs: 24 }, seed).metrics.find(({ metric }) => metric === 'p99')?.figures[1]
        ?.verdict,
  )
  expect(found.filter((verdict) => verdict === 'worse').length).toBeGreaterThanOrEqual(18)
})

test('shorter response times are better, and more errors are worse', () => {
  expect(compareSimulated(CALM, { ...CALM, medianMs: 14 }, 1).verdict).toBe('better')
  const { metrics, verdict } = compareSimulated(CALM, { ...CALM, errors: 0.03 }, 2)
  expect(metrics.find(({ metric }) => metric === 'errors')?.figures[1]).toMatchObject({ verdict: 'worse' })
  expect(verdict).toBe('worse')
})

test('the same two runs always give the same result', () => {
  expect(compareSimulated(CALM, CALM, 5)).toEqual(compareSimulated(CALM, CALM, 5))
})

test('runs of a few seconds are not judged, with a warning', () => {
  const { metrics, warnings } = compareSimulated({ ...CALM, seconds: 3 }, { ...CALM, seconds: 3, medianMs: 40 }, 1)
  expect(metrics.every(({ figures }) => figures[1]?.verdict === 'not-judged')).toBe(true)
  expect(warnings).toEqual([{ key: 'compare.short', params: { seconds: '3' } }])
})

test('a target that breaks down during a run is worse', () => {
  const healthy = run({ ...CALM, seconds: 20, errors: 0 }, 1)
  const points = healthy.points.map((point, i) => ({ ...point, failed: i < 6 ? 0 : point.completed }))
  const failed = points.reduce((sum, point) => sum + point.failed, 0)
  const broken = { ...healthy, points, ledger: { ...healthy.ledger, failed } }
  expect(compareRuns([healthy, broken].map((summary) => ({ summary, spec: null }))).verdict).toBe('worse')
})
