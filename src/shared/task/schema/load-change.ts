import { AppError } from '../../errors.ts'
import { count } from '../../format.ts'
import { msg } from '../../messages/en/api.ts'
import { amountAt, changedLoad } from '../workload/changed-load.ts'
import { isClosed, peakRate, peakUsers, plannedUserCount, totalIterations, type LoadPlan } from '../load/load.ts'
import { scaleOf } from '../load/scaled-load.ts'
import { MAX_USERS, parseRate } from './parts/load-schema.ts'
import { workloadsIn } from '../scenarios/scenarios.ts'
import type { LoadChange, Task, TaskEvent, TaskSpec } from '../task.ts'
import { taskLoad } from '../workload/task-load.ts'
import { sendingEndMs } from '../load/run-rates.ts'
import { unknownScenario, waitingChanges } from '../scenarios/scenario-rates.ts'
import { dividedUsers } from '../scenarios/scenario-users.ts'
import { missingAccounts, usersWithRows } from '../scenarios/user-numbers.ts'

/** A new number of virtual users or a factor, as in `task.setLoad`. */
export interface WantedLoad {
  users?: number | undefined
  scale?: number | undefined
  scenario?: string | undefined
}

/** How far the run has got: its time in ms, and the scenarios that have ended. */
interface Progress {
  elapsedMs: number
  ended: readonly string[]
}

interface LoadedWorkload {
  name: string
  spec: TaskSpec
  load: LoadPlan
}

/** The event that changes the load of a running task. Throws AppError if that load is not possible. */
export function loadChangeOf(
  task: Pick<Task, 'spec' | 'wantedLoads'>,
  { users, scale, scenario }: WantedLoad,
  { elapsedMs, ended }: Progress,
): Extract<TaskEvent, { type: 'change-load' }> {
  if ((users === undefined) === (scale === undefined)) throw new AppError('bad-input', msg('change.usersOrScale'))
  const all = workloadsIn(task.spec).map((one) => ({ ...one, load: taskLoad(one.spec).load }))
  const named = all.filter(({ name }) => name === (scenario ?? name))
  if (named.length === 0) throw unknownScenario(task.spec, scenario!)
  const possible = named.filter(({ load }) => users === undefined || load.model === 'closed')
  if (possible.length === 0)
    throw new AppError('conflict', msg('change.noUsers', { name: scenario ?? task.spec.name }), {
      hint: msg('change.useRate'),
    })
  const running = possible.filter(({ name, load }) => !ended.includes(name) && elapsedMs < sendingEndMs(load, null))
  if (running.length === 0) throw new AppError('conflict', msg('change.ended', { name: scenario ?? task.spec.name }))
  const loads: Record<string, LoadChange> =
    users === undefined
      ? Object.fromEntries(running.map(({ name }) => [name, { scale: scale! / scaleOf(task.spec) }]))
      : usersByScenario(task, running, users, elapsedMs)
  if (users !== undefined && scenario === undefined) {
    const amounts = Object.entries(loads).map(([name, change]) => [name, change.users!] as const)
    Object.assign(loads, waitingChanges(task.spec, 'closed', Object.fromEntries(amounts), elapsedMs))
  }
  checkLimits(all, loads, elapsedMs)
  return { type: 'change-load', loads }
}

/** Divides users in the present proportion. Scenarios without users at the moment are left out, unless all are so. */
function usersByScenario(
  { wantedLoads = {} }: Pick<Task, 'wantedLoads'>,
  workloads: readonly LoadedWorkload[],
  total: number,
  atMs: number,
): Record<string, LoadChange> {
  const planned = workloads.map(({ load }) => amountAt(load, atMs))
  const present = workloads.map(({ name, spec, load }) =>
    amountAt(Object.hasOwn(wantedLoads, name) ? changedLoad(spec, load, atMs, wantedLoads[name]!.change) : load, atMs),
  )
  const begun = workloads.map(({ load }) =>
    load.model === 'closed' && atMs >= (load.users?.waitMs ?? 0) ? plannedUserCount(load) : 0,
  )
  const peaks = workloads.map(({ load }) => (load.model === 'closed' ? plannedUserCount(load) : 0))
  // Small numbers only approximate a proportion, and the error must not grow with the next change.
  const sum = present.reduce((all, users) => all + users, 0)
  const exact = [begun, planned].find((mix) => dividedUsers(sum, mix).every((users, i) => users === present[i]))
  const weights = [exact ?? present, peaks].find((mix) => mix.some((users) => users > 0))!
  const divided = dividedUsers(total, weights)
  return Object.fromEntries(
    workloads.flatMap(({ name }, i) => (weights[i]! > 0 ? [[name, { users: divided[i]! }]] : [])),
  )
}

function checkLimits(all: readonly LoadedWorkload[], changes: Record<string, LoadChange>, atMs: number): void {
  const users = all.map(({ name, spec, load }) => {
    if (!Object.hasOwn(changes, name)) return 0
    if (isClosed(spec.load) && totalIterations(spec.load) !== undefined)
      throw new AppError('conflict', msg('change.counted', { name: name || spec.name }), {
        hint: msg('change.giveDuration'),
      })
    const changed = changedLoad(spec, load, atMs, changes[name]!)
    if (changed.model === 'closed') return peakUsers(changed)
    const rate = parseRate(Math.max(1, peakRate(changed.profile)))
    if (!rate.ok) throw new AppError('bad-input', msg('change.tooHigh'), { problems: [rate.problem] })
    return usersWithRows(spec, changed)
  })
  if (Math.max(...users) > MAX_USERS) throw new AppError('bad-input', msg('change.tooMany', { most: count(MAX_USERS) }))
  const missing = missingAccounts(
    all.map(({ spec }) => spec),
    users,
  )
  if (missing === null) return
  const { name, rows, needed } = missing
  throw new AppError('conflict', msg('change.accounts', { name, rows: count(rows), needed: count(needed) }), {
    hint: msg('change.addAccounts'),
  })
}
