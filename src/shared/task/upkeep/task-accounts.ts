import { detectDelimiter, parseCsv, writeCsv } from '../../csv.ts'
import { msg } from '../../messages/en/upkeep.ts'
import { isPasswordName } from '../secret-names.ts'
import type { DataSpec, StepSpec, TaskSpec } from '../task.ts'
import { noteOf, type MergeNote } from './merge-types.ts'
import { groupOf, valueNamesIn } from './value-names.ts'
import { taskAndScenarios } from '../parts.ts'

/** The variables with which steps log in, such as `users.name` and `users.password`. */
export interface LoginValues {
  name: string
  password: string
}

/** The review adds at most the user of the replay to the recorded one. More accounts were given on purpose. */
const RECORDED_ACCOUNTS = 2

export function isPasswordValue(name: string): boolean {
  return !/^(?:step|draw)\./.test(name) && isPasswordName(name.slice(name.indexOf('.') + 1))
}

export function loginValues(steps: readonly StepSpec[], auth?: StepSpec['auth']): LoginValues | null {
  for (const holder of [...steps.map(({ request, auth: own }) => [{ ...request, url: '' }, own]), auth]) {
    const names = valueNamesIn(holder)
    const password = names.find(isPasswordValue)
    const name = names.find((one) => !isPasswordValue(one) && groupOf(one) === groupOf(password ?? ''))
    if (password !== undefined && name !== undefined) return { name, password }
  }
  return null
}

export interface ScenarioAccounts {
  /** The names that the recorded steps use instead of their own. */
  names: Map<string, string>
  data: Record<string, DataSpec>
  notes: MergeNote[]
}

/**
 * A further kind of user shares the task's accounts if it was recorded with one of them. A run then gives the users of
 * each scenario rows of their own. Other accounts may have other rights, so they stay in a file of their own.
 */
export function accountsOfScenario(task: TaskSpec, recorded: TaskSpec): ScenarioAccounts {
  const { data = {} } = recorded
  const own = loginValues(recorded.steps ?? [], recorded.auth)
  const file = own === null ? undefined : data[groupOf(own.name)]
  if (own === null || file === undefined) return { names: new Map(), data, notes: [] }
  const given = columnOf(file, own.name)
  for (const { steps = [], auth } of taskAndScenarios(task)) {
    const login = loginValues(steps, auth)
    const shared = login === null ? undefined : task.data?.[groupOf(login.name)]
    if (login === null || shared === undefined || shared.mode === 'unique') continue
    const taken = new Set(columnOf(shared, login.name) ?? given)
    const others = given?.filter((name) => !taken.has(name)) ?? []
    if (others.length === given?.length) continue
    if (others.length >= RECORDED_ACCOUNTS) {
      const left = withoutAccounts(file, own.name, taken)
      const note = noteOf(msg('merge.accountsTaken', { count: given!.length - others.length, file: fileOf(shared) }))
      return { names: new Map(), data: { ...data, [groupOf(own.name)]: left }, notes: [note] }
    }
    const names = new Map([
      [own.name, login.name],
      [own.password, login.password],
    ])
    return { names, data, notes: [noteOf(msg('merge.accountsShared', { file: fileOf(shared) }))] }
  }
  return { names: new Map(), data, notes: [] }
}

function fileOf({ csv, jsonl }: DataSpec): string {
  return csv ?? jsonl ?? ''
}

function rowsOf({ content = '', delimiter = detectDelimiter(content) }: DataSpec): string[][] {
  return parseCsv(content, delimiter).rows
}

/** Null if the rows are not known. */
function columnOf(file: DataSpec, variable: string): string[] | null {
  if (file.content === undefined || file.csv === undefined) return null
  const [first = [], ...rest] = rowsOf(file)
  const at = (file.columns ?? first).indexOf(variable.slice(variable.indexOf('.') + 1))
  return at < 0 ? null : (file.header === false ? [first, ...rest] : rest).map((row) => row[at] ?? '')
}

function withoutAccounts(file: DataSpec, variable: string, taken: ReadonlySet<string>): DataSpec {
  const { rows: _, bytes: __, hash: ___, ...rest } = file
  const names = columnOf(file, variable)!
  const rows = rowsOf(file).filter((_row, i) => i === 0 || !taken.has(names[i - 1]!))
  return { ...rest, content: writeCsv(rows, file.delimiter ?? ',') }
}

/** Two files of a task cannot have the same name. */
export function withFreeFileNames(added: Record<string, DataSpec>, { data = {} }: TaskSpec): Record<string, DataSpec> {
  const taken = new Set(Object.values(data).map((file) => fileOf(file).replace(/^.*[/\\]/, '')))
  const free = (file: DataSpec): DataSpec => {
    let csv = file.csv
    for (let n = 2; csv !== undefined && taken.has(csv); n++) csv = file.csv!.replace(/(\.\w+)?$/, `-${n}$1`)
    return csv === undefined ? file : { ...file, csv }
  }
  return Object.fromEntries(Object.entries(added).map(([name, file]) => [name, free(file)]))
}
