import { record, text, type Foreign } from '../common/foreign.ts'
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
}

/** @param provisioning where Taurus executes the test. A setting can have a different value for each place. */
export function loadOf(execution: Foreign, provisioning: string): ExecutionLoad {
  const setting = (name: string): unknown => {
    const value = execution[name]
    return typeof value === 'object' && value !== null
      ? (record(value)[provisioning] ?? Object.values(value)[0])
      : value
  }
  const seconds = (name: string): number => (millisecondsOf(setting(name)) ?? 0) / 1000
  const number = (name: string): number => Math.max(0, Number(text(setting(name)) ?? 0) || 0)
  const given = (name: string): string | undefined => {
    const written = text(setting(name))?.trim()
    return written === undefined || written === '' || written === '0' ? undefined : written
  }
  return {
    users: given('concurrency'),
    ramp: seconds('ramp-up'),
    hold: seconds('hold-for'),
    delay: seconds('delay'),
    iterations: given('iterations'),
    throughput: number('throughput'),
    steps: Math.round(number('steps')),
  }
}

/** Whether the execution says anything about the load. */
export function isGiven({ users, ramp, hold, iterations }: ExecutionLoad): boolean {
  return users !== undefined || iterations !== undefined || ramp + hold > 0
}

/** @param groups number of thread groups that share the throughput. */
export function groupElement(name: string, load: ExecutionLoad, children: readonly string[], groups = 1): string {
  const { users = '1', ramp, hold, delay, iterations, steps } = load
  const inside = [...children, ...shaperOf(load, groups)]
  const common = { 'ThreadGroup.on_sample_error': 'continue' }
  if (steps > 1 && ramp > 0 && iterations === undefined)
    return element(
      'ConcurrencyThreadGroup',
      name,
      { ...common, TargetLevel: users, RampUp: ramp, Steps: steps, Hold: hold, Unit: 'S' },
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
function shaperOf({ throughput, ramp, hold, steps }: ExecutionLoad, groups: number): string[] {
  if (throughput === 0 || ramp + hold === 0) return []
  const rate = throughput / groups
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
