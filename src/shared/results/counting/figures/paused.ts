import { elapsed, percent } from '../../../format.ts'
import { msg } from '../../../messages/en/results.ts'
import type { Message } from '../../../messages/message.ts'
import { coveredMs, type HealthRange } from '../../health-ranges.ts'
import { pauseLength } from '../../pauses.ts'

/** The problems of the generators, and the evaluated part of the run. */
interface Problems {
  health: readonly HealthRange[]
  fromMs: number
  toMs: number
}

/** With a changing rate, a pause can cost several times more of the load than of the time. */
const PEAK_TO_MEAN = 4

/** Says who was paused, when and for how long. Null if there was no pause after the warm-up. */
export function pauseText(problems: Problems): Message | null {
  const pauses = pausesOf(problems)
  const [first] = pauses
  if (first === undefined) return null
  const others = new Set(pauses.map(({ node }) => node)).size - 1
  const figures = {
    node: others === 0 ? first.node : `${first.node} (+${others})`,
    time: pauseLength(coveredMs(pauses, 0, Infinity)),
    at: elapsed(first.atMs),
  }
  return pauses.length === 1 ? msg('pause.one', figures) : msg('pause.several', { ...figures, n: pauses.length })
}

export function pauseWarning(problems: Problems): Message | null {
  const pause = pauseText(problems)
  return pause === null ? null : msg('warning.paused', { pause })
}

/** Names the pauses as the reason why a share of the load is missing. Null if they are too short to explain it. */
export function missedInPause(problems: Problems, missing: number): Message | null {
  const pause = pauseText(problems)
  if (pause === null || PEAK_TO_MEAN * pausedShare(problems) < missing) return null
  return msg('verdict.paused', { pause, part: percent(missing) })
}

/** The share of the evaluated time in which a generator was paused, 0–1. */
export function pausedShare(problems: Problems): number {
  const { fromMs, toMs } = problems
  return toMs > fromMs ? coveredMs(pausesOf(problems), fromMs, toMs) / (toMs - fromMs) : 0
}

function pausesOf({ health, fromMs }: Problems): HealthRange[] {
  return health.filter(({ paused, untilMs }) => paused === true && untilMs > fromMs)
}
