/** Dates in Postman scripts. Only the current time plus a fixed offset is supported. */
export interface Time {
  shiftMs: number
  /** A task's date format, such as `ms`, `s`, `iso` or `yyyy-MM-dd`. Also `date` and `moment` for these objects, and `seconds` for seconds with a fraction. */
  format: string
}

const UNITS: readonly (readonly [sign: string, ms: number])[] = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['m', 60_000],
  ['s', 1000],
]

/** The variable of a task, for example `{{date +1d yyyy-MM-dd}}`. Null if there is none. */
export function timeTemplate({ shiftMs, format }: Time): string | null {
  if (['date', 'moment', 'seconds'].includes(format) || shiftMs % 1000 !== 0) return null
  if (shiftMs === 0 && ['ms', 's', 'iso'].includes(format)) return format === 'ms' ? '{{now}}' : `{{now ${format}}}`
  let left = Math.abs(shiftMs)
  const distance = UNITS.map(([sign, ms]) => {
    const n = Math.floor(left / ms)
    left -= n * ms
    return n === 0 ? '' : `${n}${sign}`
  }).join('')
  const moved = distance === '' ? '' : `${shiftMs < 0 ? '-' : '+'}${distance} `
  return `{{date ${moved}${/\s/.test(format) ? `"${format}"` : format}}}`
}

/** The offset of a call such as `moment().add(2, 'days')`, in ms. Null for months and years, whose length varies. */
export function distanceOf(amount: unknown, unit: unknown): number | null {
  // In moment.js, M is a month and m is a minute.
  if (unit === 'M') return null
  const name = String(unit)
    .replace(/^(?!ms$)(.{2,})s$/, '$1')
    .toLowerCase()
  const ms = {
    week: 7 * 86_400_000,
    w: 7 * 86_400_000,
    day: 86_400_000,
    d: 86_400_000,
    hour: 3_600_000,
    h: 3_600_000,
    minute: 60_000,
    m: 60_000,
    second: 1000,
    s: 1000,
    millisecond: 1,
    ms: 1,
  }[name]
  const number = Number(amount)
  return ms === undefined || !Number.isFinite(number) ? null : number * ms
}

/** Converts a moment.js format to a task's date format. Returns null if a field is unknown. */
export function momentFormat(pattern: string): string | null {
  const fields: Readonly<Record<string, string>> = {
    YYYY: 'yyyy',
    YY: 'yy',
    MMM: 'MMM',
    MM: 'MM',
    M: 'M',
    DD: 'dd',
    D: 'd',
    HH: 'HH',
    mm: 'mm',
    ss: 'ss',
    SSS: 'SSS',
    ddd: 'EEE',
    T: 'T',
    Z: "'+00:00'",
    ZZ: "'+0000'",
  }
  if (pattern === 'X') return 's'
  if (pattern === 'x') return 'ms'
  let isKnown = !pattern.includes("'") && !pattern.includes('"')
  const written = pattern.replace(/\[([^\]]*)\]|([A-Za-z])\2*/g, (field, quoted?: string) => {
    if (quoted !== undefined) return `'${quoted}'`
    isKnown &&= Object.hasOwn(fields, field)
    return fields[field] ?? field
  })
  return isKnown ? written : null
}

/** The part of an ISO date that remains after `.slice(from, to)`, as a format; null if there is none. */
export function partOfIso(from: number, to: number | undefined): string | null {
  const formats: Readonly<Record<string, string>> = {
    '0-10': 'yyyy-MM-dd',
    '0-16': 'yyyy-MM-ddTHH:mm',
    '0-19': 'yyyy-MM-ddTHH:mm:ss',
    '11-19': 'HH:mm:ss',
    '0-4': 'yyyy',
    '0-7': 'yyyy-MM',
  }
  return formats[`${from}-${to}`] ?? null
}
