/**
 * Formats numbers for screens, terminal and reports, so that they all show the same digits. A missing value is shown as
 * `–`, never as 0. Units and digits are the same in every language.
 */

type Figure = number | null

const MISSING = '–'
const MINUS = '−'
const THOUSANDS = ['', 'k', 'M', 'G', 'T', 'P']

/** Rounds to three significant digits, the precision of the histograms. Values are rounded once, in the summary. */
export function significant(value: number): number
export function significant(value: Figure): Figure
export function significant(value: Figure): Figure {
  return value === null || !Number.isFinite(value) ? null : Number(value.toPrecision(3))
}

/** Rounds a rate for summaries to one decimal place, or to three significant digits if it is below 100 in its period. */
export function roundedRate(perSecond: number, period: RatePeriod = 's'): number {
  const amount = perSecond * PERIOD_SECONDS[period]
  return (amount >= 100 ? Math.round(amount * 10) / 10 : significant(amount)) / PERIOD_SECONDS[period]
}

/** For example `84 µs`, `0.84 ms`, `4.21 ms`, `112 ms`, `1.24 s`, `2m 05s`. */
export function latency(ms: Figure): string {
  return present(ms) ? timeText(ms, 3) : MISSING
}

/** For estimates: `≈ 110 ms`, `≈ 6.1 ms`. */
export function latencyAbout(ms: Figure): string {
  return present(ms) ? `≈ ${timeText(ms, 2)}` : MISSING
}

function timeText(ms: number, digits: number): string {
  if (ms < 0) return MINUS + timeText(-ms, digits)
  const rounded = Number(ms.toPrecision(digits))
  const text = (value: number): string => (value >= 10 ** (digits - 1) ? String(value) : value.toPrecision(digits))
  if (rounded === 0) return '0 ms'
  if (rounded < 0.1) return `${Math.round(rounded * 1000)} µs`
  if (rounded < 1) return `${rounded} ms`
  if (rounded < 1000) return `${text(rounded)} ms`
  if (rounded < 60_000) return `${text(rounded / 1000)} s`
  const seconds = Math.round(rounded / 1000)
  return `${Math.floor(seconds / 60)}m ${two(seconds % 60)}s`
}

/** `iter/s` is used if an iteration can send several requests. */
export type RateUnit = 'req/s' | 'iter/s'

export const PERIOD_SECONDS = { s: 1, m: 60, h: 3600 }
export type RatePeriod = keyof typeof PERIOD_SECONDS

/** A unit for display. The rates themselves are always per second. */
export type ShownUnit = `${'req' | 'iter'}/${RatePeriod}`

export function unitPer(unit: RateUnit, period: RatePeriod = 's'): ShownUnit {
  return `${unit === 'req/s' ? 'req' : 'iter'}/${period}`
}

export function periodOf(unit: ShownUnit | `/${RatePeriod}`): RatePeriod {
  return unit.at(-1) as RatePeriod
}

/** For example `11,964 req/s`, `600 iter/h`; `500/s` if it is unknown what is counted. */
export function rate(perSecond: Figure, unit: ShownUnit | `/${RatePeriod}` = 'req/s'): string {
  if (!present(perSecond)) return MISSING
  return `${rateDigits(perSecond * PERIOD_SECONDS[periodOf(unit)])}${unit.startsWith('/') ? '' : ' '}${unit}`
}

/** A rate without a unit, as a whole number unless it is low: `1,200`, `19`, `2.5`, `0.25`. */
export function rateNumber(perSecond: Figure, period: RatePeriod = 's'): string {
  if (!present(perSecond)) return MISSING
  const amount = perSecond * PERIOD_SECONDS[period]
  return amount >= 10 ? count(amount) : amount >= 1 ? String(Number(amount.toFixed(1))) : rateDigits(amount)
}

/** `600/h`, but only the number for a rate per second: for places whose heading does not name the period. */
export function rateWithPeriod(perSecond: Figure, period: RatePeriod = 's'): string {
  return period === 's' ? rateNumber(perSecond) : rate(perSecond, `/${period}`)
}

/** For small spaces, without a unit: `12.0k`, `850`. */
export function rateShort(perSecond: Figure, period: RatePeriod = 's'): string {
  if (!present(perSecond)) return MISSING
  const amount = perSecond * PERIOD_SECONDS[period]
  return Math.round(amount) < 1000 ? rateDigits(amount) : short(amount)
}

/** For example `1,765,012`. */
export function count(n: Figure): string {
  return present(n) ? grouped(Math.round(n)) : MISSING
}

/** A number of unknown meaning, for example `1,765,012`, `12.35` or `0.953`. */
export function plainNumber(n: Figure): string {
  if (!present(n)) return MISSING
  return Number.isInteger(n) || Math.abs(n) >= 10_000 ? count(n) : String(Number(n.toPrecision(4)))
}

/** For example `1.77M`, `12.0k`, `999`. */
export function countShort(n: Figure): string {
  if (!present(n)) return MISSING
  return Math.round(n) < 1000 ? grouped(Math.round(n)) : short(n)
}

/**
 * For example `0.42%`, `4.2%`, `42%`, `99.7%`. Only exact values are shown as 0% or 100%; close ones are `<0.01%` or
 * `>99.99%`.
 */
export function percent(ratio: Figure): string {
  if (!present(ratio)) return MISSING
  const value = clean(ratio * 100)
  if (value < 0) return MINUS + percent(-ratio)
  if (value > 0 && value < 0.01) return '<0.01%'
  if (value > 99.99 && value < 100) return '>99.99%'
  if (value === 0 || value >= 100) return `${grouped(Math.round(value))}%`
  return `${value.toFixed(percentDigits(value))}%`
}

/** Decimal units: `512 B`, `4.21 kB`, `44.4 GB`. */
export function bytes(n: Figure): string {
  if (!present(n)) return MISSING
  if (Math.round(n) < 1000) return `${Math.round(n)} B`
  const [digits, unit] = scaled(n)
  return `${digits} ${unit}B`
}

export function bytesPerSecond(n: Figure): string {
  return present(n) ? `${bytes(n)}/s` : MISSING
}

/** For example `03:12`, or `1:03:12` from one hour on. */
export function elapsed(ms: Figure): string {
  if (!present(ms)) return MISSING
  const seconds = Math.max(0, Math.floor(ms / 1000))
  const hours = Math.floor(seconds / 3600)
  const rest = `${two(Math.floor(seconds / 60) % 60)}:${two(seconds % 60)}`
  return hours > 0 ? `${hours}:${rest}` : rest
}

/** A change from a baseline: `+31%`, `−4%`, `+0.4%`. A ratio of 0.31 means 31 % more. */
export function change(ratio: Figure): string {
  if (!present(ratio)) return MISSING
  const value = clean(Math.abs(ratio) * 100)
  const digits = value < 1 ? String(Number(value.toPrecision(1))) : grouped(Math.round(value))
  if (value < 0.05) return '0%'
  return `${ratio < 0 ? MINUS : '+'}${digits}%`
}

function present(value: Figure): value is number {
  return value !== null && Number.isFinite(value)
}

function rateDigits(perSecond: number): string {
  if (perSecond >= 100) return grouped(Math.round(perSecond))
  if (perSecond < 0.01) return String(Number(perSecond.toFixed(5)))
  return String(Number(perSecond.toFixed(perSecond >= 10 ? 1 : 2)))
}

/**
 * The number of decimal places that shows two significant digits. Near 100 %, the digits of the difference from 100
 * count instead.
 */
function percentDigits(value: number): number {
  if (value < 1 || value > 99.9) return 2
  return value < 9.95 || value > 90 ? 1 : 0
}

function short(n: number): string {
  return scaled(n).join('')
}

/** Scales to three significant digits and a unit prefix: 999,600 becomes 1.00M, not 1000k. */
function scaled(n: number): [digits: string, prefix: string] {
  let value = significant(n)
  let step = 0
  while (value >= 1000 && step < THOUSANDS.length - 1) {
    value /= 1000
    step++
  }
  return [value >= 1000 ? grouped(value) : value.toPrecision(3), THOUSANDS[step] ?? '']
}

function grouped(n: number): string {
  const text = String(Math.abs(n)).replace(/\B(?=(\d{3})+(?!\d))/g, ',')
  return n < 0 ? MINUS + text : text
}

function two(n: number): string {
  return String(n).padStart(2, '0')
}

/** Removes rounding errors of floating-point numbers: 0.07 × 100 is 7. */
function clean(value: number): number {
  return Number(value.toPrecision(12))
}

/** Labels for round axis values, without trailing zeros. For measured values, use the functions above. */

/** For example `0`, `500`, `1.5k`, `12k`, `2M`. */
export function shortTick(value: number): string {
  if (value >= 1e6) return `${String(Number((value / 1e6).toPrecision(4)))}M`
  if (value >= 1000) return `${String(Number((value / 1000).toPrecision(4)))}k`
  return String(Number(value.toPrecision(4)))
}

/** For example `10 µs`, `1 ms`, `250 ms`, `1 s`. */
export function timeTick(ms: number): string {
  if (ms === 0) return '0'
  if (ms < 0.1) return `${String(Number((ms * 1000).toPrecision(4)))} µs`
  if (ms < 1000) return `${String(Number(ms.toPrecision(4)))} ms`
  return `${String(Number((ms / 1000).toPrecision(4)))} s`
}

/**
 * Splits a formatted value into number and unit, so that the unit can be shown smaller. For example, `≈ 6.1 ms` becomes
 * `≈ 6.1` and `ms`.
 */
export function figureParts(text: string): { number: string; unit: string } {
  const match = /^([<>]?(?:[≈≤] )?[\d.,–−+]+)\s*(.*)$/.exec(text)
  return match === null ? { number: text, unit: '' } : { number: match[1] ?? text, unit: match[2] ?? '' }
}
