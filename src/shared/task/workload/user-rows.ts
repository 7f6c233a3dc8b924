import { drawnPerUser, drawTemplates } from '../draw.ts'
import { DRAWN, variablesOf, type Variable } from '../expressions/template-text.ts'
import { isClosed, mostWrittenUsers } from '../load/load.ts'
import type { DataSpec, LoadSpec, StepSpec, TaskSpec } from '../task.ts'
import { dataUsed } from './large-texts.ts'
import { isLogin } from './steps.ts'
import { variablesUsed } from './template-problems.ts'
import { rowsPerUser } from './loop-rows.ts'

/** Which data files give each virtual user a row of its own. `workloads` are the scenarios of a task, or the task. */

/** Whether a virtual user executes more than one iteration. */
export function keepsUsers(load: LoadSpec): boolean {
  return isClosed(load) || load.userPool !== undefined
}

/** The highest number of virtual users. 0 for a rate without a pool, where each iteration is a new user. */
export function lastingUsers(load: LoadSpec): number {
  return isClosed(load) ? mostWrittenUsers(load) : (load.userPool ?? 0)
}

/** Whether the virtual users of a task keep rows. */
export function hasUserRows(spec: TaskSpec): boolean {
  const names = Object.entries(spec.data ?? {}).flatMap(([name, { mode }]) => (mode === 'user' ? [name] : []))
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

/** Whether a step of the login reads a data file, or a value that each user draws once. */
export function isReadAtLogin(spec: TaskSpec, name: string): boolean {
  const ofUser = drawnPerUser(spec.draw).map((column): Variable => ({ kind: 'data', data: DRAWN, column }))
  if (spec.steps !== undefined && leadToFile(ofUser, spec, name)) return true
  const logins = spec.steps?.filter(isLogin) ?? []
  // The functions of shared code may be meant for the other steps.
  const { shared: _, groups = {}, ...code } = spec.code ?? {}
  const ofLogins = Object.entries(groups).filter(([group]) => logins.some((step) => step.groups?.includes(group)))
  const atLogin = { ...spec, flow: [], ...(spec.code && { code: { ...code, groups: Object.fromEntries(ofLogins) } }) }
  return logins.length > 0 && reads(atLogin, logins, name)
}

/** Whether the requests that are repeated read a data file. */
export function isReadInIterations(spec: TaskSpec, name: string): boolean {
  const repeated = spec.steps?.filter(({ once }) => once === undefined)
  return reads(spec, repeated, name)
}

function reads(spec: TaskSpec, steps: StepSpec[] | undefined, name: string): boolean {
  const { draw: _, ...rest } = spec
  return leadToFile(variablesUsed(steps === undefined ? rest : { ...rest, steps }), spec, name)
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
 * Gives `mode: user` to the files that a login reads, if no mode is written. A `unique` file that only logins read gets
 * it too, because iterations that read no row must not use one up.
 */
export function withUserModes(
  data: Record<string, DataSpec>,
  written: Record<string, { mode?: string | undefined }>,
  workloads: readonly TaskSpec[],
): Record<string, DataSpec> {
  const decide = (name: string, file: DataSpec): DataSpec => {
    if (!workloads.some((spec) => isReadAtLogin(spec, name))) return file
    if (written[name]?.mode === undefined) return { ...file, mode: 'user', reuse: file.reuse ?? true }
    const isOnePerUser =
      file.mode === 'unique' &&
      (file.rows ?? 0) >= usersReading(workloads, name) &&
      !workloads.some((spec) => isReadInIterations(spec, name))
    return isOnePerUser ? { ...file, mode: 'user' } : file
  }
  return Object.fromEntries(Object.entries(data).map(([name, file]) => [name, decide(name, file)]))
}

/** Lets the users of a scenario take the rows after those of the scenarios before it. */
export function withRowOffsets(spec: TaskSpec, scenarios: readonly TaskSpec[], index: number): TaskSpec {
  if (!hasUserRows(spec)) return spec
  const files = Object.entries(spec.data!).map(([name, file]): [string, DataSpec] => {
    if (file.mode !== 'user') return [name, file]
    const each = rowsPerUser(scenarios, name)
    return [
      name,
      { ...file, rowOffset: usersReading(scenarios.slice(0, index), name), ...(each > 1 && { rowsPerUser: each }) },
    ]
  })
  return { ...spec, data: Object.fromEntries(files) }
}
