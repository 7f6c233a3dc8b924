import type { Slowdown } from './slowdown.ts'
import { highest, median } from './statistics.ts'
import type { Second } from './timeline.ts'

/** What happened after the load had fallen again. */
export interface Recovery {
  /** The seconds from the end of the overload until the target was healthy. It worked off its backlog in them. */
  seconds: Second[]
  /** From when the load was low. */
  tookMs: number
  /** False if the run ended first. */
  isOver: boolean
}

/** A load is low again at this share of the highest, and the target healthy after this many good seconds. */
const LOW = 0.75
const STEADY_SECONDS = 3

/** Null unless the load fell after the overload, and then stayed low. */
export function recoveryOf({ symptom, before, after }: Slowdown, all: readonly Second[]): Recovery | null {
  const peak = highest(after.map(({ load }) => load))
  const later = all.slice(all.indexOf(after.findLast(({ load }) => load >= 0.9 * peak)!) + 1)
  const isSteadyFrom = (i: number, test: (second: Second) => boolean): boolean =>
    i + STEADY_SECONDS <= later.length && later.slice(i, i + STEADY_SECONDS).every(test)
  const fallen = later.findIndex(
    ({ load }, i) => load <= LOW * peak && isSteadyFrom(i, (next) => Math.abs(next.load - load) <= 0.05 * load),
  )
  if (fallen < 0) return null
  const limit = symptom.limit(median(before.map(symptom.valueOf)))
  const isHealthy = (second: Second): boolean =>
    !(symptom.valueOf(second) > limit) && (second.p50 !== null || second.unanswered === undefined)
  const healthy = later.findIndex((second, i) => i >= fallen && second.p50 !== null && isSteadyFrom(i, isHealthy))
  const end = healthy < 0 ? later.length : healthy
  return {
    seconds: later.slice(0, end),
    tookMs: (later[end]?.atMs ?? later.at(-1)!.atMs + 1000) - later[fallen]!.atMs,
    isOver: healthy >= 0,
  }
}
