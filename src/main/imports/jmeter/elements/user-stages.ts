import type { LoadSpec, StageSpec, UserStage } from '../../../../shared/task/task.ts'
import type { PlanNotes } from '../document/plan-notes.ts'
import { rounded } from '../../common/rounding.ts'
import type { PlanElement } from '../document/plan.ts'
import type { PlanValues } from '../variables/values.ts'

/** Thread groups of plugins, whose number of users or rate changes over time. */

/** The number of users at a time in s. Between two points, it changes linearly. */
interface Point {
  at: number
  value: number
}

const MAX_STAGES = 1000

/** Null for an ordinary thread group, and for one without stages. All durations are in seconds. */
export function groupStages(group: PlanElement, values: PlanValues, notes: PlanNotes): LoadSpec | null {
  const load = courseOf(group, values)
  if (load?.stages?.length !== 0) return load
  notes.skip(group.name, 'no-schedule')
  return null
}

function courseOf(group: PlanElement, values: PlanValues): LoadSpec | null {
  const { type, properties } = group
  const part = /Arrivals|OpenModel/.test(type) ? 'rate' : 'users'
  const number = (name: string, otherwise = 0): number =>
    Math.max(0, values.loadNumber(properties.text(name), otherwise, part))
  const level = (): number => Math.max(0, values.changingLoadNumber(properties.text('TargetLevel'), 1, part))
  const unit = properties.text('Unit') === 'M' ? 60 : 1
  switch (type) {
    case 'UltimateThreadGroup':
      return usersOver(ultimateCourse(properties.rows('ultimatethreadgroupdata'), values))
    case 'SteppingThreadGroup':
      return usersOver(steppingCourse(number))
    case 'ConcurrencyThreadGroup': {
      const [target, steps] = [level(), Math.round(number('Steps'))]
      return usersOver(inSteps(target, steps, number('RampUp') * unit, number('Hold') * unit))
    }
    case 'ArrivalsThreadGroup': {
      const [target, steps] = [level() / unit, Math.round(number('Steps'))]
      return ratesOver(inSteps(target, steps, number('RampUp') * unit, number('Hold') * unit))
    }
    case 'OpenModelThreadGroup':
      return openModel(
        values.settled(properties.text('OpenModelThreadGroup.schedule'), (text) => values.loadNumber(text, 1, part)),
      )
    case 'FreeFormArrivalsThreadGroup':
      return { stages: rateStagesOf(properties.rows('Schedule'), values, unit, 1 / unit, part) }
  }
  return null
}

/** Seconds in the units of a schedule, by their first letter. */
const UNITS: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600, d: 86_400 }

/** `5/min` and `5 per minute` as a rate per second; `1 min 30 sec` in seconds. NaN for anything else. */
function amountOf(written: string, isRate: boolean): number {
  let sum = 0
  const rest = written.replace(/([\d.]+)\s*(?:\/|per\b)?\s*([a-z]*)/g, (_, number: string, unit: string) => {
    const seconds = unit === 'ms' ? 0.001 : (UNITS[unit[0] ?? 's'] ?? NaN)
    sum += isRate ? Number(number) / seconds : Number(number) * seconds
    return ''
  })
  return rest.trim() === '' ? sum : NaN
}

/**
 * Converts a schedule such as `rate(1/sec) random_arrivals(2 min) rate(3/sec) pause(10 sec)`. The rate changes linearly
 * from one `rate` to the next.
 */
function openModel(schedule: string): LoadSpec {
  const written = schedule.replace(/\/\*[^]*?\*\/|\/\/[^\n]*/g, ' ').toLowerCase()
  const commands = [...written.matchAll(/\b(\w+)\s*\(([^()]*)\)/g)].map(([, name, inside]) => ({
    name,
    amount: amountOf(inside!, name === 'rate'),
  }))
  if (commands.some(({ amount }) => Number.isNaN(amount))) return { stages: [] }
  const points: Point[] = [{ at: 0, value: 0 }]
  let [at, rate] = [0, 0]
  for (const [i, { name, amount }] of commands.entries()) {
    const next = commands[i + 1]
    if (name === 'rate') rate = amount
    else if (name === 'pause') points.push({ at, value: 0 }, { at: (at += amount), value: 0 })
    else {
      const last = next?.name === 'rate' ? next.amount : rate
      points.push({ at, value: rate }, { at: (at += amount), value: last })
    }
  }
  return { ...ratesOver(points), ...(written.includes('random_arrivals') ? { arrivals: 'poisson' } : {}) }
}

/**
 * Converts rows of start rate, end rate and duration to stages.
 * @param unit the unit of the durations, in seconds.
 * @param factor multiplies the rates.
 */
export function rateStagesOf(
  rows: readonly string[][],
  values: PlanValues,
  unit = 1,
  factor = 1,
  part?: 'rate' | 'users',
): StageSpec[] {
  const stages: StageSpec[] = []
  for (const [first = '', last = '', duration = ''] of rows) {
    const [from, to] = [first, last].map((one) => rounded(Math.max(0, values.loadNumber(one, 0, part)) * factor)) as [
      number,
      number,
    ]
    if ((stages.at(-1)?.target ?? 0) !== from) stages.push({ duration: '0s', target: from })
    stages.push({ duration: `${Math.max(0, values.loadNumber(duration, 0, part)) * unit}s`, target: to })
  }
  return stages.slice(0, MAX_STAGES)
}

/** Ramps up to the target in equal steps, or linearly if `steps` is 0, and then holds it. */
function inSteps(target: number, steps: number, ramp: number, hold: number): Point[] {
  const points: Point[] = [{ at: 0, value: 0 }]
  const count = ramp === 0 ? 0 : Math.min(steps, MAX_STAGES / 2 - 2)
  for (let step = 1; step <= count; step += 1) {
    const value = (target * step) / count
    points.push({ at: (ramp * (step - 1)) / count, value }, { at: (ramp * step) / count, value })
  }
  return [...points, { at: ramp, value: target }, { at: ramp + hold, value: target }]
}

/** Adds up the rows of an Ultimate Thread Group. Each has users, initial delay, startup, hold and shutdown time. */
function ultimateCourse(rows: readonly string[][], values: PlanValues): Point[] {
  const courses = rows.map((row): Point[] => {
    const [users = 0, delay = 0, startup = 0, hold = 0, shutdown = 0] = row.map((one) =>
      Math.max(0, values.loadNumber(one, 0, 'users')),
    )
    const end = delay + startup + hold
    // A single user stops at the beginning of the shutdown.
    return [
      { at: delay, value: 0 },
      { at: delay + startup, value: users },
      { at: end, value: users },
      { at: end + (users > 1 ? shutdown : 0), value: 0 },
    ]
  })
  const times = [...new Set([0, ...courses.flat().map(({ at }) => at)])].sort((a, b) => a - b)
  const total = (at: number, side: 'before' | 'after'): number =>
    courses.reduce((sum, course) => sum + valueAt(course, at, side), 0)
  return times.flatMap((at) => [
    { at, value: total(at, 'before') },
    { at, value: total(at, 'after') },
  ])
}

/** @param side which value counts if the number jumps at this time. */
function valueAt(course: readonly Point[], at: number, side: 'before' | 'after'): number {
  const next = course.findIndex((point) => (side === 'before' ? point.at >= at : point.at > at))
  const [from, to] = [course[next - 1], course[next]]
  if (next === -1) return course.at(-1)!.value
  if (from === undefined || to === undefined) return 0
  return to.at === from.at ? to.value : from.value + ((to.value - from.value) * (at - from.at)) / (to.at - from.at)
}

/** Starts a first batch of users, then further batches at intervals, and stops them in batches too. */
function steppingCourse(number: (name: string, otherwise?: number) => number): Point[] {
  const all = number('ThreadGroup.num_threads', 1)
  const [batch, period, ramp] = [number('Start users count', all), number('Start users period'), number('rampUp')]
  let at = number('Threads initial delay')
  let users = 0
  const points: Point[] = [{ at, value: 0 }]
  const move = (seconds: number, value: number): void =>
    void points.push({ at: (at += seconds), value: (users = value) })
  move(ramp, Math.min(all, number('Start users count burst') || batch))
  while (users < all && batch > 0 && points.length < MAX_STAGES / 3) {
    move(period, users)
    move(ramp, Math.min(all, users + batch))
  }
  move(number('flighttime'), users)
  const [leaving, interval] = [number('Stop users count', all), number('Stop users period')]
  while (users > 0 && leaving > 0 && points.length < MAX_STAGES - 2) {
    move(0, Math.max(0, users - leaving))
    if (users > 0) move(interval, users)
  }
  return points
}

/** Converts points to stages. A constant number of users, with or without a ramp-up, needs no stages. */
function usersOver(points: readonly Point[]): LoadSpec {
  const stages = stagesOf(points).map(({ seconds, value }): UserStage => ({
    duration: `${seconds}s`,
    users: Math.round(value),
  }))
  const [first, second, third] = stages
  if (
    first !== undefined &&
    second !== undefined &&
    third === undefined &&
    first.users === second.users &&
    first.users > 0
  )
    return first.duration === '0s'
      ? { connections: first.users, duration: second.duration }
      : {
          connections: first.users,
          duration: `${parseFloat(first.duration) + parseFloat(second.duration)}s`,
          ramp: first.duration,
        }
  return { stages }
}

function ratesOver(points: readonly Point[]): LoadSpec {
  const stages = stagesOf(points).map(({ seconds, value }): StageSpec => ({
    duration: `${seconds}s`,
    target: rounded(value),
  }))
  const [first, second, third] = stages
  return first?.duration === '0s' && second !== undefined && third === undefined && first.target === second.target
    ? { rate: first.target, duration: second.duration }
    : { stages }
}

function stagesOf(points: readonly Point[]): { seconds: number; value: number }[] {
  const stages: { seconds: number; value: number }[] = []
  let [at, value] = [0, 0]
  for (const point of points) {
    const seconds = Number((point.at - at).toFixed(3))
    if (seconds === 0 && point.value === value) continue
    const last = stages.at(-1)
    // Merge consecutive stages that hold the same number.
    if (last !== undefined && last.value === value && point.value === value && last.seconds > 0 && isFlat(stages))
      last.seconds += seconds
    else stages.push({ seconds, value: point.value })
    ;[at, value] = [point.at, point.value]
  }
  // A jump to 0 at the end changes nothing.
  if (stages.at(-1)?.seconds === 0 && stages.at(-1)?.value === 0) stages.pop()
  return stages
}

/** Whether the last stage has the same value as the stage before it. */
function isFlat(stages: readonly { value: number }[]): boolean {
  return (stages.at(-2)?.value ?? 0) === stages.at(-1)?.value
}
