import type { LoadSpec, StageSpec, UserStage } from '../../../shared/task/task.ts'
import { isClosed } from '../../../shared/task/load/load.ts'
import type { ImportNotes } from '../common/notes.ts'
import { rounded, constantRate } from '../common/rounding.ts'
import type { GroupSize } from './data.ts'
import type { Sampler } from './sampler.ts'
import type { PlanElement } from './document/plan.ts'
import { waitForAll } from './timers.ts'
import { groupStages } from './user-stages.ts'
import type { PlanValues } from './values.ts'
import { MIN_RATE, writtenRate } from '../../../shared/task/load/rate-text.ts'

/** The load of a thread group. JMeter defines it by users and loops. It becomes a rate if a timer sets one. */

/** The duration that is used if the load of the plan has no end. */
const ENDLESS = '5m'
/** If users have their turn more often, one slow response makes a pool drop iterations, which JMeter only delays. */
const MAX_TURNS_PER_SECOND = 4

/** The highest rate of iterations that the timers allow. */
export interface TimedRate {
  /** A constant rate, or one that changes. */
  rate: number | StageSpec[]
  /** Each user sends its first iteration at once. The timers delay only the later ones. */
  isFirstFree: boolean
  /** The users log in once, or pause. */
  needsUsers: boolean
}

export interface GroupLoad extends GroupSize {
  load: LoadSpec
  pacing?: string
  /** Each user sends its requests once. */
  isOnce: boolean
  /** Each user executes the thread group once, with a loop inside. */
  isOneLoop: boolean
  /** Time until the group starts, in seconds. */
  delay: number
}

/** @param inside the requests of the thread group, and loops around all of them. */
export function threadGroupLoad(
  group: PlanElement,
  inside: { isEndless: boolean; loops: number; samplers: readonly Sampler[] },
  values: PlanValues,
  timed: TimedRate | null,
  notes: ImportNotes,
): GroupLoad {
  const { properties } = group
  const setting = (name: string, otherwise = 0): number =>
    Math.max(0, values.number(properties.text(`ThreadGroup.${name}`), otherwise))
  // Without the scheduler, these have no effect.
  properties.ignore('ThreadGroup.duration', 'ThreadGroup.delay')
  const shaped = groupStages(group, values, notes)
  if (shaped !== null) {
    properties.ignore('ThreadGroup.main_controller')
    const users = 'rate' in shaped || shaped.stages === undefined ? (shaped.connections ?? 1) : maxUsers(shaped.stages)
    const { load, seconds } = { load: shaped, seconds: secondsOf(shaped) }
    if (timed !== null && !isClosed(load)) notes.skip(`${group.name}: Throughput Timer`, 'unsupported')
    return {
      load:
        timed === null || !isClosed(load)
          ? load
          : rateLoad(timed, users, { seconds, ramp: load.stages ? seconds : parseFloat(load.ramp ?? '0') }, notes),
      users,
      iterations: Infinity,
      isOnce: false,
      isOneLoop: false,
      delay: setting('delay'),
    }
  }
  const controller = properties.inner('ThreadGroup.main_controller')
  const written = values.number(controller?.text('LoopController.loops') ?? '', 1)
  const isEndless = written < 0 || inside.isEndless
  const seconds = properties.flag('ThreadGroup.scheduler') ? setting('duration') : 0
  const [planned, rampTime] = [Math.max(1, Math.round(setting('num_threads', 1))), setting('ramp_time')]
  const users = seconds > 0 && seconds < rampTime ? Math.ceil((planned * seconds) / rampTime) : planned
  if (users < planned) notes.skip(`${group.name}: ${planned}`, 'late-users', { n: users })
  const delay = properties.flag('ThreadGroup.scheduler') || seconds > 0 ? setting('delay') : 0
  if (isEndless && seconds === 0 && !Array.isArray(timed?.rate))
    notes.skip(`${group.name}: ∞`, 'endless', { duration: ENDLESS })
  const iterations = isEndless ? Infinity : users * Math.max(1, Math.round(written)) * inside.loops
  const isOnce = iterations === users
  const isOneLoop = written === 1 && (inside.isEndless || inside.loops > 1)
  const whole = { users, iterations, isOnce, isOneLoop, delay }
  if (timed !== null && !(isOnce && timed.isFirstFree))
    return { load: rateLoad(timed, users, { seconds, iterations, ramp: rampTime }, notes), ...whole }
  const ramp = isOnce && waitForAll(inside.samplers[0], users, values) ? 0 : rampTime
  const load = {
    connections: users,
    ...(iterations === Infinity
      ? {}
      : users === 1
        ? { requests: iterations }
        : { iterationsPerUser: iterations / users }),
    ...(seconds > 0 ? { duration: inSeconds(seconds) } : iterations === Infinity ? { duration: ENDLESS } : {}),
    ...(ramp > 0 && users > 1 ? { ramp: inSeconds(seconds > 0 ? Math.min(ramp, seconds) : ramp) } : {}),
  }
  return { load, ...whole }
}

/** Plans switch a thread group off by giving it no users or no loops, often through a property. */
export function isIdleGroup({ properties }: PlanElement, values: PlanValues): boolean {
  const loops = properties.inner('ThreadGroup.main_controller')?.text('LoopController.loops') ?? ''
  const sizes = [properties.text('ThreadGroup.num_threads'), properties.text('TargetLevel'), loops]
  return sizes.some((one) => values.fixed(one)?.trim() === '0')
}

/** Reports a thread group that becomes the setup or the teardown, although it has several iterations. */
export function noteRepeated({ name, properties }: PlanElement, values: PlanValues, notes: ImportNotes): void {
  const loops = properties.inner('ThreadGroup.main_controller')?.text('LoopController.loops') ?? ''
  if ([properties.text('ThreadGroup.num_threads'), loops].some((one) => values.number(one, 1) !== 1))
    notes.skip(name, 'setup-once')
  const ofLoad = ['ramp_time', 'scheduler', 'duration', 'delay', 'same_user_on_next_iteration', 'on_sample_error']
  properties.ignore(...ofLoad.map((one) => `ThreadGroup.${one}`))
}

function rateLoad(
  { rate, needsUsers }: TimedRate,
  users: number,
  { seconds, ramp, iterations = Infinity }: { seconds: number; ramp: number; iterations?: number },
  notes: ImportNotes,
): LoadSpec {
  if (Array.isArray(rate) && (iterations !== Infinity || (seconds > 0 && seconds < secondsOf({ stages: rate }) - 1)))
    notes.skip('Throughput Shaping Timer', 'timer-length')
  const peak = Array.isArray(rate) ? Math.max(...rate.map(({ target }) => target)) : rate
  const limit = needsUsers || peak / users <= MAX_TURNS_PER_SECOND ? { userPool: users } : { connections: users }
  if (Array.isArray(rate)) return { ...withoutStages(rate), ...limit }
  if (users > 1 && Math.abs(ramp - users / rate) > 1) notes.skip('Ramp-up', 'timer-ramp')
  if (rate < MIN_RATE) notes.skip(`${rounded(rate * 60)}/min`, 'least-rate', { least: writtenRate(MIN_RATE, 'h') })
  const constant = constantRate(Math.max(MIN_RATE, rate))
  if (iterations !== Infinity && (seconds === 0 || iterations / constant.rate <= seconds))
    return { ...constant, requests: iterations, ...limit }
  return { ...constant, duration: seconds > 0 ? inSeconds(seconds) : ENDLESS, ...limit }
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

function secondsOf({ stages, duration }: LoadSpec): number {
  return [...(stages ?? []).map((stage) => stage.duration), duration ?? '0s'].reduce(
    (sum, one) => sum + parseFloat(one),
    0,
  )
}

export function inSeconds(seconds: number): string {
  return `${Number(seconds.toFixed(3))}s`
}
