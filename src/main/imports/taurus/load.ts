import { accounted } from '../common/accounting.ts'
import { record, text, type Foreign } from '../common/foreign.ts'
import type { UnknownValue } from '../common/notes.ts'
import { element, type Settings } from './elements.ts'
import { millisecondsOf } from './values.ts'

/** The load of an execution, as a thread group of JMeter. Taurus itself converts it in the same way. */
export interface ExecutionLoad {
  /** A string, because it can contain a variable. Undefined if it is not given. */
  users: string | undefined
  /** `ramp`, `hold` and `delay` are in seconds. */
  ramp: number
  hold: number
  delay: number
  iterations: string | undefined
  /** Requests per second. */
  throughput: number
  steps: number
  /** The settings whose values cannot be read, each with the variable or property that it lacks. */
  unknown: (UnknownValue & { setting: string })[]
}

export function unknownValue(written: string): UnknownValue {
  return { written, name: /\$\{(?:__P\()?([\w.-]+)\)?\}/.exec(written)?.[1] }
}

/** @param provisioning where Taurus executes the test. A setting can have a different value for each place. */
export function executionLoad(
  execution: Foreign,
  provisioning: string,
  resolve: (written: string) => string,
): ExecutionLoad {
  const setting = (name: string): string | undefined => {
    const value = execution[name]
    accounted(value)
    const written = text(
      typeof value === 'object' && value !== null ? (record(value)[provisioning] ?? Object.values(value)[0]) : value,
    )
    return written === undefined ? undefined : resolve(written)
  }
  const unknown: ExecutionLoad['unknown'] = []
  const number = (name: string, parse: (written: string) => number = Number): number => {
    const written = setting(name) || '0'
    const value = parse(written)
    if (Number.isNaN(value)) unknown.push({ setting: name, ...unknownValue(written) })
    return Math.max(0, value || 0)
  }
  const seconds = (name: string): number => number(name, (written) => (millisecondsOf(written) ?? NaN) / 1000)
  const given = (name: string): string | undefined => {
    const written = setting(name)?.trim()
    return written === undefined || written === '' || written === '0' ? undefined : written
  }
  return {
    users: setting('concurrency')?.trim() || undefined,
    ramp: seconds('ramp-up'),
    hold: seconds('hold-for'),
    delay: seconds('delay'),
    iterations: given('iterations'),
    throughput: number('throughput'),
    steps: Math.round(number('steps')),
    unknown,
  }
}

/** Whether the execution says anything about the load. */
export function isGiven({ users, ramp, hold, iterations }: ExecutionLoad): boolean {
  return users !== undefined || iterations !== undefined || ramp + hold > 0
}

/**
 * @param share the part of the throughput for this thread group.
 * @param common the settings that a thread group of a plan keeps.
 */
export function groupElement(
  name: string,
  load: ExecutionLoad,
  children: readonly string[],
  share = 1,
  common: Settings = {},
): string {
  const { users = '1', ramp, hold, delay, iterations, steps } = load
  const inside = [...children, ...shaperOf(load, share)]
  if (steps > 1 && ramp > 0 && iterations === undefined)
    return element(
      'ConcurrencyThreadGroup',
      name,
      { ...common, TargetLevel: users, RampUp: ramp, Steps: steps, Hold: hold, Unit: 'S', 'ThreadGroup.delay': delay },
      inside,
    )
  // Without hold-for, the users execute all their iterations, also after the ramp.
  const duration = iterations !== undefined && hold === 0 ? 0 : ramp + hold
  const loops = iterations ?? (ramp + hold > 0 ? '-1' : '1')
  return element(
    'ThreadGroup',
    name,
    {
      ...common,
      'ThreadGroup.num_threads': users,
      'ThreadGroup.ramp_time': ramp,
      'ThreadGroup.main_controller': { 'LoopController.loops': loops },
      'ThreadGroup.scheduler': duration + delay > 0,
      'ThreadGroup.duration': duration,
      'ThreadGroup.delay': delay,
    },
    inside,
  )
}

/** Builds a timer that limits the request rate, rising during the ramp-up. Only for a load with a duration. */
function shaperOf({ throughput, ramp, hold, steps }: ExecutionLoad, share: number): string[] {
  if (throughput === 0 || ramp + hold === 0) return []
  const rate = throughput * share
  const rows: (readonly string[])[] =
    ramp === 0
      ? []
      : steps > 1
        ? Array.from({ length: Math.min(steps, 100) }, (_, i) => rowOf((rate * (i + 1)) / steps, null, ramp / steps))
        : [rowOf(0, rate, ramp)]
  if (hold > 0) rows.push(rowOf(rate, null, hold))
  const settings: Settings = { load_profile: rows }
  return [element('VariableThroughputTimer', 'throughput', settings)]
}

/** A timer row: start rate, end rate and duration. @param to null for a constant rate. */
function rowOf(from: number, to: number | null, seconds: number): readonly string[] {
  return [from, to ?? from, seconds].map(String)
}
