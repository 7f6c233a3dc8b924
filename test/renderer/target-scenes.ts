import { compareSeries } from '../../src/shared/compare/series.ts'
import type { Diagnosis } from '../../src/shared/results/diagnosis.ts'
import type { Monitoring } from '../../src/shared/results/monitoring.ts'
import type { Point } from '../../src/shared/results/summary.ts'
import { SIGNALS, type Signal } from '../../src/shared/task/signals.ts'
import type { Scene } from './scenes.ts'

const NAMES = ['shop', 'orders', 'payment', 'search', 'accounts']
const MONITORING: Monitoring = {
  series: NAMES.flatMap((monitor) =>
    (Object.keys(SIGNALS) as Signal[]).map((signal) => ({
      monitor,
      subject: signal.startsWith('pool.') ? 'main' : '',
      name: signal,
      signal,
      unit: SIGNALS[signal],
    })),
  ),
  monitors: [
    ...NAMES.map((name, i) => ({ name, recognized: ['JVM', 'HikariCP'], reads: 300, failedReads: i === 0 ? 12 : 0 })),
    { name: 'db', recognized: [], reads: 300, failedReads: 300 },
  ],
}
const TYPICAL = { share: 0.5, cores: 1, ms: 12, bytes: 4e8, 'bytes/s': 2e6, '/s': 900, '': 8 }

export const DIAGNOSIS: Diagnosis = {
  curve: {
    unit: 'req/s',
    levels: [2000, 4000, 6000, 8000, 9000, 10_000, 11_000, 12_000].map((load) => {
      const p50 = 6 + Math.max(load - 9000, 0) / 8
      return { load, throughput: Math.min(load, 9400), p50, p95: 3 * p50, errors: 0 }
    }),
    knee: { load: 9000, atMs: 120_000 },
  },
  findings: [
    {
      rule: 'pool',
      text: 'Response times rise from 9,000 req/s. All connections of the pool were in use, while queries stayed at 12 ms.',
      sentence: { key: 'of.a.newer.version', params: {} },
      series: ['pool.used', 'db.query_time'].map((signal) => Object.keys(SIGNALS).indexOf(signal)),
      fromMs: 120_000,
      toMs: 300_000,
    },
  ],
}

function withValues(point: Point, second: number): Point {
  const monitored = MONITORING.series.map(({ monitor, name, unit }, i) => {
    if (monitor === 'shop' && second > 60 && second < 73) return null
    return TYPICAL[unit] * (/limit|size/.test(name) ? 1.5 : 1 + Math.round(4 * Math.sin(i + second / 20)) / 8)
  })
  return { ...point, monitored }
}

/** Adds 200 series to the runs of a scene, and a finding to those that have ended. */
export function withTarget(scene: Scene): Scene {
  const { views, summaries, comparison, searches } = scene.script
  for (const entry of views.values()) {
    entry.view = { ...entry.view, monitoring: MONITORING, ...(entry.view.run.endedAt && { diagnosis: DIAGNOSIS }) }
    entry.points = entry.points.map(withValues)
  }
  const results = [...(summaries?.values() ?? [])]
  for (const [run, summary] of results.entries()) {
    summary.monitoring = MONITORING
    summary.points = summary.points.map((point, i) => withValues(point, i + 30 * run))
  }
  if (comparison) comparison.series = compareSeries(results)
  if (searches?.[0]) searches[0].diagnosis = { ...DIAGNOSIS, runId: 'r1' }
  return scene
}
