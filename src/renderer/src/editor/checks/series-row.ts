import { ROLES } from '../../../../shared/task/monitor.ts'
import { SIGNALS, type SeriesUnit } from '../../../../shared/task/signals.ts'
import { EXAMPLE_LIMITS } from '../../../../shared/task/thresholds/series-threshold.ts'
import { formatSeries, formatStat, type SeriesThreshold } from '../../../../shared/task/thresholds/threshold.ts'

/** What a threshold on a monitored series measures, as it is typed. An empty monitor or subject means all. */
export type SeriesParts = Record<'monitor' | 'series' | 'stat' | 'subject', string>

/** A monitor that thresholds can name, with its own series. */
export interface MonitorChoice {
  name: string
  series?: readonly { name: string; role?: string; unit?: string }[]
}

const UNIT_OF_ROLE = new Map<string | undefined, SeriesUnit>([
  ...Object.entries(SIGNALS),
  ...Object.entries(ROLES).map(([role, signal]) => [role, SIGNALS[signal]] as const),
])

export function seriesParts({ monitor = '', series, statistic, subject = '' }: SeriesThreshold): SeriesParts {
  return { monitor, series, stat: formatStat(statistic), subject }
}

export function seriesMetric({ monitor, series, stat, subject }: SeriesParts): string {
  const statistic = stat.startsWith('p') ? Number(stat.slice(1)) : (stat as SeriesThreshold['statistic'])
  return formatSeries({ ...(monitor && { monitor }), series, statistic, ...(subject && { subject }) })
}

/** A limit to begin with, in the unit of the series. */
export function exampleLimit(name: string, monitors: readonly MonitorChoice[]): string {
  const own = monitors.flatMap(({ series = [] }) => series).find((one) => one.name === name)
  return EXAMPLE_LIMITS[UNIT_OF_ROLE.get(own === undefined ? name : own.role) ?? ((own?.unit ?? '') as SeriesUnit)]
}

/** The unit of a limit that is typed as a number. Only signals have one. */
export function impliedUnit({ series }: SeriesParts, value: string): string {
  return Object.hasOwn(SIGNALS, series) && /^[\d.]*$/.test(value.trim())
    ? exampleLimit(series, []).replace(/^[\d.]+/, '')
    : ''
}
