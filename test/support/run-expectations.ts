import { expect } from 'vitest'
import type { RunEvent, Summary } from '../../src/shared/results/summary.ts'
import { arrivedBetween, mostWithin } from './arrivals.ts'
import { startedByNodes } from './cluster-runs.ts'

/**
 * Checks that all counts add up: over the nodes in each second, over the seconds, and in the ledger, with each second
 * exactly once. Requests in flight on a lost node count as lost.
 * @param options `late`: a node was silent for so long that its results are only in the ledger, not in the points
 */
export function expectBalanced({ points, ledger, imbalance, nodes }: Summary, { late = false } = {}): void {
  expect(imbalance).toBeNull()
  expect(points.map(({ atMs }) => atMs)).toEqual(points.map((_, i) => (i + 1) * 1000))
  for (const point of points) expect(startedByNodes(point), `nodes in the second to ${point.atMs}`).toBe(point.started)
  const inPoints = points.reduce((sum, { started }) => sum + started, 0)
  const inFlight =
    Math.max(0, ...points.map((point) => point.inFlight)) * nodes.filter(({ lostAtMs }) => lostAtMs !== null).length
  expect(inPoints).toBeLessThanOrEqual(ledger.started + inFlight)
  if (!late) expect(inPoints).toBeGreaterThanOrEqual(ledger.started)
  expect(ledger.planned).toBe(ledger.started + ledger.dropped + ledger.lost)
}

/** Returns the share of a node in this second of the run, from 0 to 1, according to the iterations it started. */
export function shareIn({ points, nodes }: Summary, name: string, atMs: number): number {
  const id = nodes.find((node) => node.name === name)?.id
  const point = points.find((one) => one.atMs === atMs)
  return (point?.nodes.find((node) => node.id === id)?.started ?? 0) / (point?.started ?? 1)
}

/**
 * The number of arrivals above the rate in a period. Those that are missing in the two seconds before do not count:
 * they are only late, because a busy machine has stalled a node or the target.
 */
function excess(rate: number, arrivals: readonly number[], from: number, to: number): number {
  return Math.min(
    ...[from, from - 1000, from - 2000].map((at) => arrivedBetween(arrivals, at, to) - (rate * (to - at)) / 1000),
  )
}

/** Checks every period of 3 s, in steps of 100 ms. */
export function expectNeverAbove(rate: number, arrivals: readonly number[]): void {
  const seconds = Map.groupBy(arrivals, (at) => Math.floor((at - arrivals[0]!) / 1000))
  const course = [...seconds].map(([second, { length }]) => `${second}: ${length}`).join(', ')
  for (let from = arrivals[0] ?? 0; from < (arrivals.at(-1) ?? 0); from += 100)
    expect(excess(rate, arrivals, from, from + 3000), `arrivals by second (${course})`).toBeLessThan(rate * 3 * 0.15)
}

/** Checks that arrivals missed during a pause are not sent afterwards. */
export function expectNoBurst(rate: number, arrivals: readonly number[], wokenAt: number): void {
  expect(arrivedBetween(arrivals, wokenAt, wokenAt + 2000)).toBeLessThan(rate * 2 * 1.2)
}

/** Whether the target has received the rate for 2 s, at any time from `from` on. */
export function hasReached(rate: number, arrivals: readonly number[], from: number): boolean {
  return (
    mostWithin(
      arrivals.filter((at) => at >= from),
      2000,
    ) >
    rate * 2 * 0.95
  )
}

/** Checks that the load has continued throughout a period. Its last requests may be up to 750 ms late. */
export function expectRateKept(rate: number, arrivals: readonly number[], from: number, to: number): void {
  expect(arrivedBetween(arrivals, from, to)).toBeGreaterThan((rate * (to - from - 750)) / 1000)
}

/** Returns the nodes named in the events of this kind, in order. */
export function namesIn(events: readonly RunEvent[], kind: string): unknown[] {
  return events.filter((event) => event.kind === kind).map(({ detail }) => detail['node'])
}
