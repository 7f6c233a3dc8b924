import type { Share } from './cluster.ts'

/**
 * Set operations on shares. All borders created here are multiples of 2^-32, the grid on which arrivals are placed
 * (`positionOf` in `split.ts`). Doubles represent and add these numbers exactly, so parts never overlap through
 * rounding, and a sum of 1 is exactly 1.
 */
export const GRID: number = 2 ** 32

export const WHOLE: Share = [{ from: 0, to: 1 }]

/** Rounds to the nearest position on the grid. */
export function onGrid(place: number): number {
  return Math.round(place * GRID) / GRID
}

/** Rounds down to the grid. */
export function floorOnGrid(part: number): number {
  return Math.floor(part * GRID) / GRID
}

/** The union of all shares, sorted, with adjacent intervals joined. */
export function union(shares: readonly Share[]): Share {
  const sorted = shares
    .flat()
    .filter(({ from, to }) => from < to)
    .sort((a, b) => a.from - b.from)
  const joined: Share = []
  for (const { from, to } of sorted) {
    const last = joined.at(-1)
    if (last === undefined || from > last.to) joined.push({ from, to })
    else last.to = Math.max(last.to, to)
  }
  return joined
}

/**
 * The part of `share` that is not in `other`. Runs in linear time, because shares can have thousands of intervals after
 * many nodes were lost.
 */
export function without(share: Share, other: Share): Share {
  const taken = union([other])
  const left: Share = []
  let next = 0
  for (const { from, to } of union([share])) {
    while (next < taken.length && taken[next]!.to <= from) next++
    let at = from
    for (let k = next; k < taken.length && taken[k]!.from < to; k++) {
      const hole = taken[k]!
      if (hole.from > at) left.push({ from: at, to: hole.from })
      at = hole.to
    }
    if (at < to) left.push({ from: at, to })
  }
  return left
}

/** The intersection of two shares. */
export function common(share: Share, other: Share): Share {
  return without(share, without(share, other))
}

/** Splits a share: the first part has the wanted size, rounded to the grid. */
export function cut(share: Share, wanted: number): [taken: Share, rest: Share] {
  const taken: Share = []
  const rest: Share = []
  let left = onGrid(wanted)
  for (const { from, to } of share) {
    const border = Math.min(to, from + Math.max(0, left))
    if (from < border) taken.push({ from, to: border })
    if (border < to) rest.push({ from: border, to })
    left -= border - from
  }
  return [taken, rest]
}

export function isSame(one: Share, other: Share): boolean {
  return (
    one.length === other.length &&
    one.every(({ from, to }, index) => from === other[index]?.from && to === other[index]?.to)
  )
}
