import { signalText, type SignalTextKey } from '../locales/signals.ts'
import type { Language } from '../messages/message.ts'
import type { SeriesInfo } from '../results/monitoring.ts'
import { recognizedSignal, seriesName } from '../results/views/series-text.ts'
import type { SeriesUnit, Signal } from '../task/signals.ts'

/** Series of the target that are read together, on one axis. Title, monitor, subject and names are not escaped. */
export interface SeriesChart {
  /** The same in every run and language. */
  key: string
  title: string
  monitor: string
  subject: string
  unit: SeriesUnit
  /** At most three, and a limit. */
  lines: SeriesLine[]
}

export interface SeriesLine {
  /** In `Monitoring.series` and `Point.monitored`. */
  index: number
  name: string
  /** A size or limit, which is drawn dashed. */
  isLimit: boolean
}

interface Group {
  title?: SignalTextKey
  signals: Signal[]
  limit?: Signal
}

/** In the order of the charts: first what most often explains a slow target. Other signals follow, each by itself. */
const GROUPS: Group[] = [
  { title: 'signals.pool', signals: ['pool.used', 'pool.waiting'], limit: 'pool.size' },
  { title: 'signals.workers', signals: ['workers.busy', 'workers.waiting'], limit: 'workers.size' },
  { title: 'signals.proxy', signals: ['proxy.used', 'proxy.waiting'], limit: 'proxy.size' },
  { title: 'signals.model', signals: ['model.running', 'model.waiting'] },
  { signals: ['model.cache'] },
  { signals: ['model.tokens'] },
  { signals: ['process.cpu'], limit: 'process.cpu_limit' },
  { signals: ['host.cpu', 'host.busiest_core', 'host.steal'] },
  {
    title: 'signals.database',
    signals: ['db.connections', 'db.active', 'db.lock_waits'],
    limit: 'db.connections_limit',
  },
  { signals: ['db.query_time'] },
  { signals: ['downstream.time'] },
  { signals: ['queue.length'] },
  { signals: ['runtime.loop_lag'] },
  { signals: ['process.memory'], limit: 'process.memory_limit' },
  { signals: ['host.memory'] },
  { signals: ['runtime.heap'], limit: 'runtime.heap_limit' },
  { title: 'signals.server', signals: ['server.rate', 'server.refused'] },
  { signals: ['process.files'], limit: 'process.files_limit' },
]

/** Every series is in exactly one chart. The user's own series come first, and those found during the run last. */
export function seriesCharts(series: readonly SeriesInfo[], language: Language): SeriesChart[] {
  const placed = series
    .map((info, index) => ({ info, index, ...placeOf(info) }))
    .sort((a, b) => a.rank - b.rank || a.line - b.line)
  const charts = new Map<string, SeriesChart>()
  for (const { info, index, group } of placed) {
    const { monitor, subject, unit } = info
    const name = seriesName(info, language)
    const key = JSON.stringify([monitor, subject, group?.signals[0] ?? info.name, unit])
    const title = group?.title === undefined ? name : signalText[group.title][language]
    const chart = charts.get(key) ?? { key, title, monitor, subject, unit, lines: [] }
    chart.lines.push({ index, name, isLimit: group?.limit === info.name })
    charts.set(key, chart)
  }
  return [...charts.values()]
}

function placeOf(info: SeriesInfo): { rank: number; line: number; group?: Group } {
  const signal = recognizedSignal(info)
  if (signal === null) return { rank: info.usual === undefined ? -1 : GROUPS.length + 1, line: 0 }
  for (const [rank, group] of GROUPS.entries()) {
    const line = [...group.signals, group.limit].indexOf(signal)
    if (line >= 0) return { rank, line, group }
  }
  return { rank: GROUPS.length, line: 0 }
}

/** A limit further above the values than this is left off the axis: a million allowed files would flatten the line. */
const NEAR_LIMIT = 5

/** The axis of a chart. It includes 0, and 100 % for shares. Lines above `max` are limits that are not to be drawn. */
export function seriesRange(
  unit: SeriesUnit,
  lines: readonly { isLimit: boolean; values: readonly (number | null)[] }[],
): { min: number; max: number } {
  let [min, highest, limit] = [0, 0, 0]
  for (const { isLimit, values } of lines)
    for (const value of values) {
      min = Math.min(min, value ?? 0)
      if (isLimit) limit = Math.max(limit, value ?? 0)
      else highest = Math.max(highest, value ?? 0)
    }
  if (highest === 0 || limit <= NEAR_LIMIT * highest) highest = Math.max(highest, limit)
  if (unit === 'share') highest = Math.max(highest, 1)
  return { min: min * 1.1, max: (highest || 1) * 1.1 }
}
