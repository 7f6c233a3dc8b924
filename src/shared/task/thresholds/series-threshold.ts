import { msg } from '../../messages/en/results.ts'
import { parseBytes, parseDecimal, parseTime } from '../../quantity.ts'
import { didYouMean, show } from '../../suggest.ts'
import { SIGNALS, type SeriesUnit, type Signal } from '../signals.ts'
import { parseStat, refuseThreshold, type Bound, type ParsedThreshold, type SeriesThreshold } from './threshold.ts'

/** Thresholds on the series of monitors: `db: monitor.pool.waiting.max{subject:shop}<5`. */

const QUOTED = `"[^"]{1,200}"|'[^']{1,200}'`
/** The lookahead leaves a step with a name such as `monitor.php` to the other thresholds. */
const START = new RegExp(`^(?:(${QUOTED}|[^"'<>={}]{1,200}):\\s*)?monitor\\.(?![^"'<>{]*:)`, 'i')
const CONDITION = new RegExp(
  `^(${QUOTED}|[^\\s"'<>={}]{1,200}?)\\.([a-z]+|p[\\d.()]{1,10})\\s*` +
    `(?:\\{\\s*subject\\s*:\\s*(${QUOTED}|[^\\s{}][^{}]{0,199})\\s*\\}\\s*)?(<=|>=|<|>)([^<>=]{1,40})$`,
  'i',
)
const SIZES = ['B', 'kB', 'MB', 'GB', 'KiB', 'MiB', 'GiB']
const UNITS = ['', '%', '/s', ...SIZES, ...SIZES.map((size) => `${size}/s`)]
const MAX_LIMIT = 1e15
/** A name that begins like a signal is a mistyped one, unless it is quoted. */
const GROUPS = Object.keys(SIGNALS).map((signal) => signal.replace(/\w+$/, ''))

export const EXAMPLE_LIMITS: Record<SeriesUnit, string> = {
  share: '80%',
  cores: '1.5',
  ms: '50ms',
  bytes: '512MB',
  'bytes/s': '10MB/s',
  '/s': '100/s',
  '': '10',
}

/** Null if the text is another kind of threshold. */
export function parseSeriesThreshold(text: string): ParsedThreshold | null {
  const [start, monitor] = START.exec(text.trim()) ?? []
  if (start === undefined) return null
  const [, name = '', stat = '', subject, operator, value = ''] = CONDITION.exec(text.trim().slice(start.length)) ?? []
  const statistic = stat.toLowerCase() === 'last' ? 'last' : parseStat(stat)
  if (statistic === null)
    return refuseThreshold(
      msg('monitored.thresholdInvalid', { threshold: show(text) }),
      msg('monitored.thresholdExample'),
    )
  const series = unquoted(name)
  const unit = Object.hasOwn(SIGNALS, series) ? SIGNALS[series as Signal] : null
  if (unit === null && series === name && GROUPS.some((group) => name.startsWith(group)))
    return refuseThreshold(msg('monitored.seriesUnknown', { name: show(name) }), didYouMean(name, Object.keys(SIGNALS)))
  const limit = parseLimit(value.trim())
  if (limit === null || (unit !== null && !fitsUnit(limit, unit)))
    return refuseThreshold(
      msg('monitored.limitInvalid', { value: show(value.trim()), series }),
      msg('monitored.limitExample', { example: EXAMPLE_LIMITS[unit ?? ''] }),
    )
  return {
    ok: true,
    threshold: {
      metric: 'monitor',
      ...(monitor === undefined ? {} : { monitor: unquoted(monitor) }),
      series,
      ...(subject === undefined ? {} : { subject: unquoted(subject) }),
      statistic,
      operator: operator as Bound,
      ...limit,
    },
  }
}

/** The threshold, if the text is a valid one on a monitored series. */
export function seriesThresholdOf(text: string): SeriesThreshold | null {
  const parsed = parseSeriesThreshold(text)
  return parsed?.ok === true && parsed.threshold.metric === 'monitor' ? parsed.threshold : null
}

function unquoted(text: string): string {
  return text.trim().replace(/^(["'])([^]+)\1$/, '$2')
}

type Limit = Pick<SeriesThreshold, 'limit' | 'unit'>

function parseLimit(text: string): Limit | null {
  // Sizes come first, because `10kB` could also be read as `10k` bytes.
  for (const unit of UNITS.toSorted((a, b) => b.length - a.length)) {
    if (!text.toLowerCase().endsWith(unit.toLowerCase())) continue
    const limit = parseDecimal(text.slice(0, text.length - unit.length))
    if (limit !== null) return limit > MAX_LIMIT ? null : { limit, unit }
  }
  const ms = parseTime(text)
  return ms === null ? null : { limit: ms, unit: 'ms' }
}

/** Whether the limit is written in a unit for this kind of series. */
export function fitsUnit({ unit }: Limit, ofSeries: SeriesUnit): boolean {
  if (unit.includes('B')) return ofSeries === (unit.endsWith('/s') ? 'bytes/s' : 'bytes')
  return unit === (ofSeries === 'share' ? '%' : ofSeries === 'cores' ? '' : ofSeries)
}

/** Converts a value of a series to the unit of the limit. */
export function inUnitOf({ unit }: Limit, value: number): number {
  return unit === '%' ? value * 100 : value / (parseBytes(`1${unit.replace('/s', '')}`) ?? 1)
}

type Series = Record<'monitor' | 'subject' | 'name', string> & { signal?: Signal; unit: SeriesUnit }

/** Whether the threshold limits this series. A plain number fits any unit that an own series turns out to have. */
export function isAbout(threshold: SeriesThreshold, { monitor, subject, name, signal, unit }: Series): boolean {
  return (
    (threshold.series === name || threshold.series === signal) &&
    (threshold.monitor ?? monitor) === monitor &&
    (threshold.subject ?? subject) === subject &&
    (threshold.unit === '' || fitsUnit(threshold, unit))
  )
}
