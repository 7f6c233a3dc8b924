import { msg } from '../../messages/en/upkeep.ts'
import { parseCsv } from '../../csv.ts'
import { withoutRepeatedScenario, workloadsIn } from '../scenarios/scenarios.ts'
import { requireParsed } from '../schema/task-schema.ts'
import type { ParseResult, ScenarioSpec, TaskSpec } from '../task.ts'
import { noteOf, type Merged } from './merge-types.ts'
import { loginValues, withFreeFileNames, type LoginValues } from './task-accounts.ts'
import { withValueNames } from './value-names.ts'
import { usersOfData } from './test-plan.ts'

/** The accounts with which a scenario logs in. */
export interface AccountUse {
  /** Undefined if the rows are not known. */
  count?: number
  /** The virtual users of all scenarios that take them. */
  users: number
  /** The task had them before the recording. */
  isOfTask: boolean
}

function loginOf(task: TaskSpec, scenario: string | undefined): LoginValues | null {
  const workloads = workloadsIn(task)
  const { steps = [], auth } = (workloads.find(({ name }) => name === scenario) ?? workloads[0]!).spec
  return loginValues(steps, auth)
}

const dataOf = ({ name }: LoginValues): string => name.split('.', 1)[0]!

/** Undefined if the scenario logs in with no data. @param before the task without the recording. */
export function accountUse(
  task: TaskSpec,
  scenario: string | undefined,
  before: TaskSpec | null,
): AccountUse | undefined {
  const login = loginOf(task, scenario)
  const name = login === null ? '' : dataOf(login)
  const { rows, content, csv, delimiter = ',', header } = task.data?.[name] ?? {}
  if (task.data?.[name] === undefined) return undefined
  const written = content === undefined || csv === undefined ? undefined : parseCsv(content, delimiter).rows
  const count = rows ?? (written && written.length - Number(header !== false))
  return {
    ...(count !== undefined && { count }),
    users: usersOfData(task, name),
    isOfTask: name in (before?.data ?? {}),
  }
}

/**
 * Lets a scenario log in with the accounts of a recording. The former ones stay in the task, because other scenarios may
 * use them, and because an editor could not bring back their passwords.
 */
export function withOtherAccounts(
  merged: Merged,
  before: TaskSpec,
  scenario: string | undefined,
  recorded: TaskSpec,
  parse: (task: unknown) => ParseResult<TaskSpec>,
): Merged {
  const { task, notes } = merged
  const [login, given] = [loginOf(task, scenario), loginOf(recorded, undefined)]
  // Otherwise the recording has brought its accounts along.
  const isOfTask = login !== null && (/^(?:vars|env)$/.test(dataOf(login)) || dataOf(login) in (before.data ?? {}))
  if (!isOfTask || given === null) return merged
  let name = dataOf(given)
  for (let n = 2; name in (task.data ?? {}); n++) name = `${dataOf(given)}${n}`
  const added = withFreeFileNames({ [name]: recorded.data![dataOf(given)]! }, task)
  const names = new Map(
    (['name', 'password'] as const).map((part) => [login[part], given[part].replace(/^[^.]+/, name)]),
  )
  const changed = ({ steps, draw, auth = task.auth }: ScenarioSpec): Partial<ScenarioSpec> =>
    withValueNames({ ...(steps && { steps }), ...(draw && { draw }), ...(auth && { auth }) }, (one) => names.get(one))
  const key = scenario ?? Object.keys(task.scenarios ?? {})[0]
  const part = key === undefined ? task : task.scenarios![key]!
  const { request: _, ...whole } = { ...part, ...changed(part) }
  const result =
    key === undefined ? whole : { ...withoutRepeatedScenario(task), scenarios: { ...task.scenarios, [key]: whole } }
  return {
    task: requireParsed(parse({ ...result, data: { ...task.data, ...added } })),
    notes: [...notes, noteOf(msg('merge.otherAccounts', { file: added[name]!.csv ?? '' }))],
  }
}
