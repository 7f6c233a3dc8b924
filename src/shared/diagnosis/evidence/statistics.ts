/**
 * Statistics over values with gaps. What is not known is NaN, so that every comparison with it is false, and a rule
 * cannot hold for lack of data.
 */

type Values = readonly (number | null | undefined)[]

export function known(values: Values): number[] {
  return values.filter((value): value is number => Number.isFinite(value))
}

export function sum(values: Values): number {
  return known(values).reduce((all, value) => all + value, 0)
}

export function mean(values: Values): number {
  return sum(values) / known(values).length
}

/** @param share from 0 (the lowest value) to 1 (the highest). */
export function quantile(values: Values, share: number): number {
  const sorted = Float64Array.from(known(values)).sort()
  return sorted[Math.round(share * (sorted.length - 1))] ?? NaN
}

export function median(values: Values): number {
  return quantile(values, 0.5)
}

export function highest(values: Values): number {
  return quantile(values, 1)
}

export function lowest(values: Values): number {
  return quantile(values, 0)
}

/** Each value becomes the mean of itself and of `reach` neighbours on each side. */
export function smoothed(values: Values, reach: number): number[] {
  return values.map((_, i) => mean(values.slice(Math.max(0, i - reach), i + reach + 1)))
}

/** Pearson's coefficient, over the places where both are known. */
export function correlation(one: readonly number[], other: readonly number[]): number {
  const both = one.flatMap((x, i) => (Number.isFinite(x + other[i]!) ? [{ x, y: other[i]! }] : []))
  const [meanX, meanY] = [mean(both.map(({ x }) => x)), mean(both.map(({ y }) => y))]
  const total = (term: (x: number, y: number) => number): number =>
    sum(both.map(({ x, y }) => term(x - meanX, y - meanY)))
  return total((x, y) => x * y) / Math.sqrt(total((x) => x * x) * total((_, y) => y * y))
}

export function shareOf<T>(items: readonly T[], test: (item: T) => boolean): number {
  return items.filter(test).length / items.length
}

/** Divides a list into parts of nearly equal length. */
export function split<T>(items: readonly T[], parts: number): T[][] {
  const border = (i: number): number => Math.round((i * items.length) / parts)
  return Array.from({ length: parts }, (_, i) => items.slice(border(i), border(i + 1)))
}
