const BARS = '▁▂▃▄▅▆▇█'

/** One character for each of the last `width` values, scaled from 0 to the largest. A missing value is a space. */
export function sparkline(values: readonly (number | null)[], width: number): string {
  const shown = values.slice(-width)
  const top = Math.max(...shown.map((value) => value ?? 0), Number.MIN_VALUE)
  return shown.map((value) => (value === null ? ' ' : BARS[Math.min(7, Math.floor((value / top) * 7.999))])).join('')
}
