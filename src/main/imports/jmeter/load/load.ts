import type { RateLimit, LoadSpec, StageSpec, UserStage } from '../../../../shared/task/task.ts'
import { compileLoad, isClosed, totalIterations, until, usersUntil } from '../../../../shared/task/load/load.ts'
import type { LoadPart } from '../../../../shared/imports/reasons.ts'
import type { PlanNotes } from '../document/plan-notes.ts'
import { rounded, constantRate } from '../../common/rounding.ts'
import type { GroupSize } from '../variables/data.ts'
import { loopsOf } from '../elements/loop-ends.ts'
import type { Sampler } from '../samplers/sampler.ts'
import type { PlanElement } from '../document/plan.ts'
import { waitForAll } from './timers.ts'
import { groupStages } from '../elements/user-stages.ts'
import type { PlanValues } from '../variables/values.ts'
import { limitsOf, peakOfLimit } from '../../../../shared/task/steps/rate-limits.ts'
import type { PlanLimits } from './rates.ts'

/** The load of a thread group. JMeter defines it by users and loops. Its timers limit the rate, see `rates.ts`. */

/** The duration that is used if the load of the plan has no end. */
const ENDLESS = '5m'

export interface GroupLoad extends GroupSize {
  load: LoadSpec
  /** Each user sends its requests once. */
  isOnce: boolean
  /** Each user executes the thread group once, with a loop inside. */
  isOneLoop: boolean
  /** A Runtime controller ends the load. It lets a request follow the pause that has begun. */
  isTimed?: boolean
  /** Time until the group starts, in seconds. */
  delay: number
}

/**
 * @param inside the requests of the thread group, and loops around all of them.
 * @param endsAfter the seconds after which a timer stops the thread group; Infinity if none does.
 */
export function threadGroupLoad(
  group: PlanElement,
  inside: { isEndless: boolean; seconds: number | undefined; loops: number; samplers: readonly Sampler[] },
  values: PlanValues,
  endsAfter: number,
  notes: PlanNotes,
): GroupLoad {
  const { properties } = group
  const setting = (name: string, otherwise = 0, part?: LoadPart): number =>
    Math.max(0, values.loadNumber(properties.text(`ThreadGroup.${name}`), otherwise, part))
  // Without the scheduler, these have no effect.
  properties.ignore('ThreadGroup.duration', 'ThreadGroup.delay')
  const shaped = groupStages(group, values, notes)
  if (shaped !== null) {
    properties.ignore('ThreadGroup.main_controller')
    const users = 'rate' in shaped || shaped.stages === undefined ? (shaped.connections ?? 1) : maxUsers(shaped.stages)
    return {
      load: endedAfter(shaped, endsAfter),
      users,
      iterations: Infinity,
      isOnce: false,
      isOneLoop: false,
      delay: setting('delay'),
    }
  }
  const written = values.changingLoadNumber(loopsOf(group), 1, 'length')
  const isEndless = written < 0 || inside.isEndless
  const rampTime = setting('ramp_time', 0, 'ramp')
  // A duration also cuts the ramp short, which a longer one from a flag would not undo.
  const scheduled = properties.flag('ThreadGroup.scheduler')
    ? setting('duration', 0, rampTime > 1 ? undefined : 'length')
    : 0
  const timed = inside.seconds ?? Infinity
  const seconds = Math.min(endsAfter, timed) < (scheduled || Infinity) ? Math.min(endsAfter, timed) : scheduled
  const planned = Math.max(1, Math.round(setting('num_threads', 1, 'users')))
  const users = seconds > 0 && seconds < rampTime ? Math.ceil((planned * seconds) / rampTime) : planned
  if (users < planned) notes.skip(`${group.name}: ${planned}`, 'late-users', { n: users })
  const delay = properties.flag('ThreadGroup.scheduler') ? setting('delay') : 0
  if (isEndless && seconds === 0) notes.skip(`${group.name}: ∞`, 'endless', { duration: ENDLESS })
  const iterations = isEndless ? Infinity : users * Math.max(1, Math.round(written)) * inside.loops
  const isOnce = iterations === users
  const isOneLoop = written === 1 && (inside.isEndless || inside.loops > 1)
  const whole = { users, iterations, isOnce, isOneLoop, delay, isTimed: seconds === timed }
  if (seconds === timed && users > 1 && rampTime > 0)
    return { load: endedAfter(inTurn(users, rampTime, timed), Math.min(endsAfter, scheduled || Infinity)), ...whole }
  const ramp = isOnce && waitForAll(inside.samplers[0], users, values) ? 0 : rampTime
  const load = {
    connections: users,
    ...(iterations === Infinity
      ? {}
      : users === 1
        ? { requests: iterations }
        : { iterationsPerUser: iterations / users }),
    ...(seconds > 0 ? { duration: inSeconds(seconds) } : iterations === Infinity ? { duration: ENDLESS } : {}),
    ...(ramp > 0 && users > 1
      ? { ramp: inSeconds(seconds > 0 ? rampWithin(seconds, users, ramp / planned) : ramp) }
      : {}),
  }
  return { load, ...whole }
}

/** Users that each run for the same time, and so leave as they have come. */
function inTurn(users: number, ramp: number, seconds: number): LoadSpec {
  const untilLast = (ramp * (users - 1)) / users
  const [duration, hold] = [inSeconds(untilLast), inSeconds(seconds - untilLast)]
  return {
    stages: [
      { duration, users },
      { duration: hold, users },
      { duration, users: 0 },
    ],
  }
}

/**
 * JMeter starts each user at the beginning of its part of the ramp, a task in the middle. If that would lose more than 2 %
 * of the users' time, the ramp ends where JMeter starts its last user, which gives them the same time in all.
 * @param interval the seconds between two users.
 */
function rampWithin(seconds: number, users: number, interval: number): number {
  const untilLast = (users - 1) * interval
  return interval / 2 > 0.02 * (seconds - untilLast / 2) ? untilLast : Math.min(users * interval, seconds)
}

/**
 * How long each user runs if a Runtime controller is all that it executes; Infinity if it is repeated without end. Null if a
 * load cannot express that.
 */
export function secondsOfUsers(group: PlanElement, written: string, values: PlanValues): number | null {
  const [seconds, loops] = [written, loopsOf(group)].map((text) => Number(values.fixed(text) ?? NaN)) as [
    number,
    number,
  ]
  if (group.type !== 'ThreadGroup' || Number.isNaN(seconds + loops)) return null
  const all = loops < 0 ? Infinity : seconds * Math.max(1, loops)
  return values.loadNumber(group.properties.text('ThreadGroup.ramp_time'), 0, 'ramp') <= all ? all : null
}

/** Plans switch a thread group off by giving it no users or no loops, often through a property. */
export function isIdleGroup({ properties }: PlanElement, values: PlanValues): boolean {
  const loops = properties.inner('ThreadGroup.main_controller')?.text('LoopController.loops') ?? ''
  const sizes = [properties.text('ThreadGroup.num_threads'), properties.text('TargetLevel'), loops]
  return sizes.some((one) => values.fixed(one)?.trim() === '0')
}

/** A setUp or tearDown group with several iterations must become a scenario, which it does in a task with code. */
export function noteRepeated({ name, properties }: PlanElement, values: PlanValues, notes: PlanNotes): void {
  const loops = properties.inner('ThreadGroup.main_controller')?.text('LoopController.loops') ?? ''
  if ([properties.text('ThreadGroup.num_threads'), loops].some((one) => values.loadNumber(one, 1) !== 1))
    notes.needsCode(name)
  const ofLoad = ['ramp_time', 'scheduler', 'duration', 'delay', 'same_user_on_next_iteration', 'on_sample_error']
  properties.ignore(...ofLoad.map((one) => `ThreadGroup.${one}`))
}

/**
 * A Throughput Shaping Timer stops the thread group at the end of its schedule. Where users may never get to it, the load
 * keeps a length of its own.
 */
export function scheduleEnd(samplers: readonly Sampler[], limits: PlanLimits, hasLength: boolean): number {
  const ends = samplers.flatMap(({ scope, perIteration }) =>
    perIteration >= 1 || !hasLength ? limitsOf(limits.of(scope) ?? {}).map((name) => secondsOf(limits.all[name]!)) : [],
  )
  return Math.min(...ends.filter((seconds) => seconds > 0))
}

function endedAfter(load: LoadSpec, seconds: number): LoadSpec {
  if (secondsOf(load) <= seconds) return load
  if (load.stages === undefined && parseFloat(load.ramp ?? '0') <= seconds)
    return { ...load, duration: inSeconds(seconds) }
  const plan = compileLoad(load)
  const whole = plan.model === 'open' ? plan.profile : usersUntil(plan, 1000 * seconds)
  const stages = until(whole, 1000 * seconds).pieces.map(({ durationMs, target }) => ({
    duration: inSeconds(durationMs / 1000),
    ...(plan.model === 'open' ? { target: rounded(target) } : { users: Math.round(target) }),
  }))
  return { ...(load.arrivals && { arrivals: load.arrivals }), stages: stages as NonNullable<LoadSpec['stages']> }
}

/** A task over TCP has no steps to wait at, so the rate of its timer becomes its load. */
export function loadAtLimit({ load, users }: GroupLoad, limit: RateLimit): LoadSpec {
  if (!isClosed(load)) return load
  if (limit.stages !== undefined) return { ...withoutStages(limit.stages), connections: users }
  const [rate, requests] = [peakOfLimit(limit) * (limit.per === 'user' ? users : 1), totalIterations(load)]
  const isCounted = requests !== undefined && requests / rate <= (secondsOf(load) || Infinity)
  const end = isCounted ? { requests } : { duration: inSeconds(secondsOf(load)) }
  return { ...constantRate(rate), ...end, connections: users }
}

/** A single rate that does not change is not written as stages. */
function withoutStages(stages: StageSpec[]): LoadSpec {
  const [jump, hold, ...others] = stages
  return jump?.duration === '0s' && hold !== undefined && hold.target === jump.target && others.length === 0
    ? { rate: hold.target, duration: hold.duration }
    : { stages }
}

function maxUsers(stages: readonly (StageSpec | UserStage)[]): number {
  return Math.max(1, ...stages.map((stage) => ('users' in stage ? stage.users : 1)))
}

function secondsOf({ stages, duration }: Pick<LoadSpec, 'stages' | 'duration'>): number {
  return [...(stages ?? []).map((stage) => stage.duration), duration ?? '0s'].reduce(
    (sum, one) => sum + parseFloat(one),
    0,
  )
}

export function inSeconds(seconds: number): string {
  return `${Number(seconds.toFixed(3))}s`
}
