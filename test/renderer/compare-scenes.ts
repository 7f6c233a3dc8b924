import { compareRuns, type ComparableRun } from '../../src/shared/compare/compare.ts'
import { withResults } from '../../src/shared/overview/difference/results.ts'
import type { FullComparison } from '../../src/shared/compare/comparison.ts'
import type { Trend, TrendRun } from '../../src/shared/compare/trend.ts'
import type { Run } from '../../src/shared/results/run.ts'
import { binHighMs, binLowMs } from '../../src/shared/results/heat.ts'
import { Histogram } from '../../src/shared/results/histogram.ts'
import type { Point, Summary } from '../../src/shared/results/summary.ts'
import { summaryOf } from '../contract/fixtures.ts'
import type { Scene } from './scenes.ts'
import type { Script } from './scripted-bridge.ts'
import { points, random, runView, SPEC } from './synthetic-run.ts'

/** Two compared runs of one task, and a live and a finished run of a task with a baseline. */
export function compareScenes(now: number, withTasks: () => Script, done: () => Scene): Record<string, () => Scene> {
  return {
    compare: () => {
      const script = withTasks()
      const results = [resultOf('r8', 100), resultOf('r9', 192)]
      script.comparison = compared(results.map((summary) => ({ summary, spec: SPEC })))
      script.summaries = new Map(results.map((summary) => [summary.run.id, summary]))
      return { path: '/compare/r8,r9', script }
    },
    share: () => ({
      ...done(),
      act: (page) => {
        page.querySelector<HTMLElement>('[data-testid="share-button"]')?.click()
        setTimeout(() => page.querySelector<HTMLElement>('[data-testid="share-create"]')?.click(), 200)
      },
    }),
    trend: () => {
      const script = withTasks()
      script.tasks = script.tasks.slice(2, 3)
      script.runs = script.runs.filter(({ taskId }) => taskId === 't3')
      script.trend = trendOf(now)
      return { path: '/history', script }
    },
    baseline: () => ({ path: '/runs/r1', script: withBaseline(withTasks(), now) }),
    'baseline-done': () => {
      const { path, script } = done()
      withBaseline(script, now)
      script.comparison = compared(['r8', 'r1'].map((id, i) => ({ summary: resultOf(id, 100 + 92 * i), spec: SPEC })))
      return { path, script }
    },
  }
}

function compared(runs: ComparableRun[]): FullComparison {
  return withResults(compareRuns(runs), runs)
}

/** Thirty runs. From the twentieth on they are slower, with a new release; three in between had another load. */
function trendOf(now: number): Trend {
  const rand = random(5)
  const runs = Array.from({ length: 30 }, (_, i): TrendRun => {
    const other = i > 8 && i < 12
    const p50 = (other ? 24 : i < 20 ? 12 : 18) * (1 + (rand() - 0.5) * 0.12)
    return {
      id: `t3-r${29 - i}`,
      startedAt: new Date(now - (30 - i) * 7_200_000).toISOString(),
      verdict: 'passed',
      release: `1.${Math.floor(i / 6) + 2}.0`,
      series: other ? 1 : i === 15 ? null : 0,
      values: { p50, p95: p50 * 7.2, p99: p50 * 11, rate: 1996, errors: 0.0004 * rand() },
      unit: 'req/s',
    }
  })
  const ids = { since: 't3-r9', before: 't3-r29' }
  return {
    schema: 'stampede.trend/1',
    runs,
    changes: [
      { metric: 'p50', verdict: 'worse', ...ids, from: 12.1, to: 18.3 },
      { metric: 'p95', verdict: 'worse', ...ids, from: 86.4, to: 131 },
    ],
  }
}

function withBaseline(script: Script, now: number): Script {
  const view = runView(now)
  const run: Run = {
    ...view.run,
    id: 'r8',
    status: 'finished',
    verdict: 'passed',
    ending: { outcome: 'passed', cause: 'thresholds-met', warnings: [] },
    startedAt: now - 86_400_000,
    endedAt: now - 86_100_000,
    baseline: true,
  }
  const totals = { ...view.totals, achievedRate: 11_980, p50: 5.8, p95: 40.2, p99: 85.5, errorRate: 0.0038 }
  script.runs = [...script.runs, run]
  script.views.set(run.id, { view: { ...view, run, totals, recent: totals }, points: [] })
  return script
}

function resultOf(id: string, seconds: number): Summary {
  const all = points(seconds)
  const histogram = histogramOf(all)
  const at = (p: number): number => (histogram.percentile(p) ?? 0) / 1000
  const [completed, failed] = [
    all.reduce((sum, point) => sum + point.completed, 0),
    all.reduce((sum, point) => sum + point.failed, 0),
  ]
  const base = summaryOf(id, 't1', {
    points: all,
    histogram: histogram.encode().toBase64(),
    rate: { target: 8000, achieved: completed / seconds },
  })
  return {
    ...base,
    run: {
      ...base.run,
      name: SPEC.name,
      target: SPEC.request.url,
      method: SPEC.request.method,
      durationMs: seconds * 1000,
    },
    ledger: { ...base.ledger, planned: completed, started: completed, completed, failed },
    responseTime: {
      unit: 'ms',
      min: at(0),
      mean: (histogram.mean ?? 0) / 1000,
      p50: at(50),
      p75: at(75),
      p90: at(90),
      p95: at(95),
      p99: at(99),
      'p99.9': at(99.9),
      'p99.99': at(99.99),
      max: at(100),
    },
  }
}

/** Builds a histogram from the heat maps, with one value for every hundred responses. */
function histogramOf(seconds: readonly Point[]): Histogram {
  const [histogram, rand] = [new Histogram(), random(3)]
  for (const { heat } of seconds)
    for (let i = 0; i + 1 < heat.length; i += 2) {
      const [low, high] = [binLowMs(heat[i] ?? 0), binHighMs(heat[i] ?? 0)]
      for (let n = 0; n < (heat[i + 1] ?? 0); n += 100) histogram.record(1000 * low * (high / low) ** rand())
    }
  return histogram
}
