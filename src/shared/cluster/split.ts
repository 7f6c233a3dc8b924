import { sum } from '../sum.ts'
import type { Interval, Share } from './cluster.ts'

/**
 * Divides work into parts that always add up to the whole.
 *
 * Numbers are split by the largest remainder method. Arrivals are divided by position: arrival n has the position
 * {@link positionOf}(n) in [0, 1) and belongs to the node or thread whose share contains it. So every arrival is
 * executed exactly once, without communication. Consecutive positions differ by the golden ratio (Knuth's
 * multiplicative hash, a Weyl sequence), which spreads any sequence of arrivals almost evenly over all intervals.
 */

/**
 * Splits `total` into whole numbers in proportion to the weights. If all weights are 0, the parts are equal. If two
 * remainders are equal, the earlier part is rounded up first.
 */
export function split(total: number, weights: readonly number[]): number[] {
  const usable = orEqual(weights)
  const whole = sum(usable)
  const fractions = usable.map((weight) => weight / whole)
  const parts = fractions.map((fraction) => Math.floor(total * fraction))
  const order = fractions.map((fraction, index) => ({ index, rest: total * fraction - (parts[index] ?? 0) }))
  order.sort((a, b) => b.rest - a.rest || a.index - b.index)
  distributeRemainder(
    parts,
    order.map(({ index }) => index),
    total - sum(parts),
  )
  return parts
}

/**
 * Adjacent intervals that cover [0, 1) exactly, in proportion to the weights. A weight of 0 gives an empty interval; if
 * all are 0, the intervals are equal.
 */
export function intervals(weights: readonly number[]): Interval[] {
  const usable = orEqual(weights)
  const total = sum(usable)
  let running = 0
  return usable.map((weight) => {
    const from = running / total
    running += weight
    return { from, to: running / total }
  })
}

/** Divides a share into `parts` disjoint shares of equal size, which together are exactly the original. */
export function subdivide(share: Share, parts: number): Share[] {
  const result: Share[] = []
  let rest = share
  for (let left = parts; left > 1; left--) {
    const [taken, remaining] = take(rest, measure(rest) / left)
    result.push(taken)
    rest = remaining
  }
  result.push(rest.filter(({ from, to }) => from < to))
  return result
}

/** Size of a share: its part of all arrivals, 0–1. */
export function measure(share: Share): number {
  return share.reduce((size, { from, to }) => size + (to - from), 0)
}

/** Position of arrival n (1, 2, …) in [0, 1). */
export function positionOf(arrival: number): number {
  return (Math.imul(arrival, 0x9e3779b9) >>> 0) / 4_294_967_296
}

export function owns(share: Share, arrival: number): boolean {
  const position = positionOf(arrival)
  for (const { from, to } of share) {
    if (position >= from && position < to) return true
  }
  return false
}

function orEqual(weights: readonly number[]): readonly number[] {
  return weights.some((weight) => weight > 0) ? weights : weights.map(() => 1)
}

/**
 * Adds 1 to each part in the given order until the remainder is used up. A negative remainder, caused by rounding, is
 * subtracted in reverse order.
 */
function distributeRemainder(parts: number[], order: readonly number[], remainder: number): void {
  for (let k = 0; k < remainder; k++) {
    const index = order[k % order.length]
    if (index === undefined) return
    parts[index] = (parts[index] ?? 0) + 1
  }
  for (let k = order.length - 1; remainder < 0 && k >= 0; k--) {
    const index = order[k] ?? 0
    if ((parts[index] ?? 0) === 0) continue
    parts[index] = (parts[index] ?? 0) - 1
    remainder++
  }
}

/** Splits `wanted` off the start of a share. Both parts use the same number as their border, so there is no gap. */
function take(share: Share, wanted: number): [Share, Share] {
  const taken: Share = []
  const rest: Share = []
  for (const { from, to } of share) {
    const cut = Math.min(to, Math.max(from, from + wanted))
    if (from < cut) taken.push({ from, to: cut })
    if (cut < to) rest.push({ from: cut, to })
    wanted -= cut - from
  }
  return [taken, rest]
}
