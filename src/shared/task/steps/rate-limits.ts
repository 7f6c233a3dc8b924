import { exact } from '../../quantity.ts'
import { compileLoad, durationInMs, profileDuration, type LoadProfile, type OpenLoad } from '../load/load.ts'
import { periodIn, perSecondOf, writtenRate } from '../load/rate-text.ts'
import type { RateLimit, TaskSpec } from '../task.ts'
import { blocksIn } from './flow.ts'

/** Limits on how often users may pass certain steps or places of a flow. A user who comes too early waits. */

export const LIMIT_SCOPES = ['run', 'scenario', 'user'] as const
export const LIMIT_MODES = ['steady', 'catch-up', 'lenient', 'equal-parts'] as const

/** What one node has of a limit. */
export interface LimitPart {
  /** The limit as a multiple of the written rate. */
  scale: number
  /** Other nodes take part in the run, so the turns come from the cluster. */
  isShared: boolean
  /** Its fraction of the active users. It has this fraction of the limit with `equal-parts`, and while it is cut off. */
  size: number
  /** So many nodes then have their first turn before this one. */
  rank: number
}

export const WHOLE_LIMIT: LimitPart = { scale: 1, isShared: false, size: 1, rank: 0 }

type WithLimits = Pick<TaskSpec, 'steps' | 'flow' | 'rateLimits'>

/** The names that a step or a part of the flow gives. */
export function limitsOf({ rateLimit = [] }: { rateLimit?: string | string[] }): string[] {
  return [rateLimit].flat()
}

/** The enabled limits at which the users of a task without scenarios can wait. */
export function usedLimits({ steps = [], flow, rateLimits = {} }: WithLimits): string[] {
  const named = [...steps, ...blocksIn(flow).filter((block) => 'rateLimit' in block)].flatMap(limitsOf)
  return Object.keys(rateLimits).filter((name) => named.includes(name) && rateLimits[name]!.disabled !== true)
}

/** Whether a limit is divided by the users of all scenarios, also of those that never wait at it. */
export function countsAllUsers({ per = 'run', mode, disabled }: RateLimit): boolean {
  return per === 'run' && mode === 'equal-parts' && disabled !== true
}

/** The limits whose rate depends on the users of a task without scenarios. */
export function sharedLimits(spec: WithLimits): string[] {
  const used = usedLimits(spec)
  return Object.entries(spec.rateLimits ?? {}).flatMap(([name, limit]) =>
    countsAllUsers(limit) || (used.includes(name) && limit.per !== 'user') ? name : [],
  )
}

/** Whether the users who share a limit begin at different times, so that it has no common start. */
export function hasSeveralStarts(name: string, workloads: readonly (WithLimits & Pick<TaskSpec, 'load'>)[]): boolean {
  const starts = workloads
    .filter((one) => usedLimits(one).includes(name) && (one.rateLimits![name]!.per ?? 'run') === 'run')
    .map(({ load }) => `${String(load.after ?? '')} ${durationInMs(load.startAfter)}`)
  return new Set(starts).size > 1
}

/** The constant or the highest rate, per second. */
export function peakOfLimit({ rate, stages }: RateLimit): number {
  if (stages !== undefined) return Math.max(...stages.map(({ target }) => target))
  return typeof rate === 'string' ? perSecondOf(rate)! : rate!
}

/** Longer than any run, ms. */
const ENDLESS_MS = 1e10

export function profileOfLimit(limit: RateLimit): LoadProfile {
  if (limit.stages !== undefined) return (compileLoad({ stages: limit.stages }) as OpenLoad).profile
  const rate = peakOfLimit(limit)
  return { startRate: rate, pieces: [{ durationMs: ENDLESS_MS, target: rate }] }
}

/** Infinity for a constant rate. */
export function stagesEndMs(limit: RateLimit): number {
  return limit.stages === undefined ? Infinity : profileDuration(profileOfLimit(limit))
}

export function scaledRateLimit(limit: RateLimit, factor: number): RateLimit {
  const { rate, stages } = limit
  if (stages !== undefined)
    return { ...limit, stages: stages.map((stage) => ({ ...stage, target: exact(stage.target * factor) })) }
  const perSecond = peakOfLimit(limit) * factor
  return { ...limit, rate: writtenRate(typeof rate === 'string' ? perSecond : exact(perSecond), periodIn(rate)) }
}

/** Changes each limit of a task. */
export function mapLimits(task: TaskSpec, change: (limit: RateLimit, name: string) => RateLimit): TaskSpec {
  if (task.rateLimits === undefined) return task
  const changed = Object.entries(task.rateLimits).map(([name, limit]) => [name, change(limit, name)] as const)
  return { ...task, rateLimits: Object.fromEntries(changed) }
}
