import { drawnPerUser, drawTemplates } from '../draw.ts'
import { DRAWN, variablesOf, type Variable } from '../expressions/template-text.ts'
import { certificateData } from '../data/certificate-rows.ts'
import { isClosed, mostWrittenUsers } from '../load/load.ts'
import type { DataSpec, LoadSpec, TaskSpec } from '../task.ts'
import { dataUsed } from '../stored/large-texts.ts'
import { isLogin } from '../steps/steps.ts'
import { variablesNamed, variablesOfCode, variablesUsed } from '../values/template-problems.ts'
import { loopData, rowsPerUser } from '../steps/loop-rows.ts'
import { countersIn } from '../steps/flow.ts'
import type { Workload, WorkloadData } from '../workload.ts'

/** Which data files give each virtual user a row of its own. `workloads` are the scenarios of a task, or the task. */

/** Whether a virtual user executes more than one iteration. */
export function keepsUsers(load: LoadSpec): boolean {
  return isClosed(load) || load.userPool !== undefined
}

/** The highest number of virtual users. 0 for a rate without a pool, where each iteration is a new user. */
export function lastingUsers(load: LoadSpec): number {
  return isClosed(load) ? mostWrittenUsers(load) : (load.userPool ?? 0)
}

/** With `auto`, that shows only when a login reads the file. */
export function mayHaveUserRows({ mode }: { mode?: DataSpec['mode'] }): boolean {
  return mode === 'user' || mode === 'auto'
}

/** Whether a file is likely to hold the accounts of users, so that a lack of rows matters. */
export function holdsAccounts(workloads: readonly TaskSpec[], name: string, { mode }: DataSpec): boolean {
  return mode === 'user' || (mode === 'auto' && workloads.some((spec) => isReadAtLogin(spec, name)))
}

/** Whether the virtual users of a task may keep rows. */
export function hasUserRows(spec: TaskSpec): boolean {
  const names = Object.entries(spec.data ?? {}).flatMap(([name, file]) => (mayHaveUserRows(file) ? [name] : []))
  return names.some((name) => usersReading([spec], name) > 0)
}

/** The number of virtual users that read a data file. */
export function usersReading(workloads: readonly TaskSpec[], name: string): number {
  return workloads.reduce((sum, spec) => sum + (dataUsed(spec).includes(name) ? lastingUsers(spec.load) : 0), 0)
}

/** How many rows of a file with `mode: user` its users need. */
export function rowsOfUsers(workloads: readonly TaskSpec[], name: string): number {
  return usersReading(workloads, name) * rowsPerUser(workloads, name)
}

/**
 * Whether a step of the login reads a data file, or a value that each user draws once. A certificate is a login too.
 * @param usedIn by default, what its code may read counts too.
 */
export function isReadAtLogin(spec: TaskSpec, name: string, usedIn = variablesUsed): boolean {
  if (certificateData(spec.transport).includes(name)) return true
  const ofUser = drawnPerUser(spec.draw).map((column): Variable => ({ kind: 'data', data: DRAWN, column }))
  if (spec.steps !== undefined && leadToFile(ofUser, spec, name)) return true
  const { draw: _, steps = [], ...task } = spec
  const logins = steps.filter(isLogin)
  return logins.length > 0 && leadToFile(usedIn({ ...task, flow: [], steps: logins, onlyReached: true }), spec, name)
}

/** Whether the requests that are repeated read a data file, or their code may. */
export function isReadInIterations(spec: TaskSpec, name: string): boolean {
  const { draw: _, steps, ...task } = spec
  const repeated = steps && { steps: steps.filter(({ once }) => once === undefined) }
  return leadToFile(variablesUsed({ ...task, ...repeated, onlyReached: true }), spec, name)
}

/** Whether code may read a data file before the first repeated step of a user. */
function mayCodeKeep(spec: TaskSpec, name: string): boolean {
  const { steps = [], code: { shared } = {}, data, load } = spec
  const executed = steps.some(isLogin) ? spec : shared === undefined ? {} : { code: { shared } }
  return keepsUsers(load) && leadToFile(variablesOfCode(executed, data), spec, name)
}

/** Loops, counters and `draw` choose their rows before code has run. */
function isLeftToCode({ flow, draw }: TaskSpec, name: string): boolean {
  const drawn = Object.values(drawTemplates(draw)).flatMap(variablesOf)
  return ![
    ...loopData(flow),
    ...countersIn(flow).map(({ rowOf }) => rowOf),
    ...drawn.map((one) => one.kind === 'data' && one.data),
  ].includes(name)
}

function leadToFile(variables: readonly Variable[], { draw = {} }: TaskSpec, name: string): boolean {
  const followed = new Set<string>()
  const leadsToFile = (variable: Variable): boolean => {
    if (variable.kind !== 'data') return false
    if (variable.data === name) return true
    if (variable.data !== DRAWN || !Object.hasOwn(draw, variable.column) || followed.has(variable.column)) return false
    followed.add(variable.column)
    return variablesOf(drawTemplates(draw)[variable.column]!).some(leadsToFile)
  }
  return variables.some(leadsToFile)
}

/**
 * Gives `mode: user` to the files that a login reads, if no mode is written. If only its code may read one, the run
 * decides: the mode is `auto`. A `unique` file that only logins read gets `mode: user` too, because iterations that read no
 * row must not use one up.
 */
export function withUserModes(
  data: Record<string, DataSpec>,
  written: Record<string, { mode?: string | undefined }>,
  workloads: readonly TaskSpec[],
): Record<string, DataSpec> {
  const isUndecided = (name: string, { reuse }: DataSpec): boolean =>
    reuse !== false &&
    workloads.some((spec) => mayCodeKeep(spec, name)) &&
    workloads.every((spec) => isLeftToCode(spec, name) && !isReadAtLogin(spec, name, variablesNamed))
  const decide = (name: string, file: DataSpec): DataSpec => {
    const isWritten = (written[name]?.mode ?? 'auto') !== 'auto'
    if (!isWritten && isUndecided(name, file)) return { ...file, mode: 'auto' }
    if (!workloads.some((spec) => isReadAtLogin(spec, name))) return file
    if (!isWritten) return { ...file, mode: 'user', reuse: file.reuse ?? true }
    const isOnePerUser =
      file.mode === 'unique' &&
      (file.rows ?? 0) >= usersReading(workloads, name) &&
      !workloads.some((spec) => isReadInIterations(spec, name))
    return isOnePerUser ? { ...file, mode: 'user' } : file
  }
  return Object.fromEntries(Object.entries(data).map(([name, file]) => [name, decide(name, file)]))
}

/** Lets the users of a scenario take the rows after those of the scenarios before it. */
export function withRowOffsets(spec: Workload, scenarios: readonly Workload[], index: number): Workload {
  if (!hasUserRows(spec)) return spec
  const files = Object.entries(spec.data!).map(([name, file]): [string, WorkloadData] => {
    if (!mayHaveUserRows(file)) return [name, file]
    const each = rowsPerUser(scenarios, name)
    return [
      name,
      { ...file, rowOffset: usersReading(scenarios.slice(0, index), name), ...(each > 1 && { rowsPerUser: each }) },
    ]
  })
  return { ...spec, data: Object.fromEntries(files) }
}
