import { isSame } from '../../plain-input.ts'
import { isRecord, ofEach } from '../../records.ts'
import type { WithCode } from '../code.ts'
import { EXPRESSIONS, MASK } from '../masking.ts'
import type { DataSpec, ScenarioSpec, TaskSpec } from '../task.ts'
import { mentionsOf } from '../code/code-mentions.ts'
import { codeToCarry } from './carried-code.ts'

/**
 * Steps that go to another scenario or task take along what they use. Nothing here needs a valid task, so the editor can
 * pass the parts of its form.
 */

export const VALUE_GROUPS = ['vars', 'env', 'draw', 'data'] as const
export type ValueGroup = (typeof VALUE_GROUPS)[number]

/** What steps can use in their place. */
export type Surroundings = Pick<TaskSpec, ValueGroup | 'code'>

/** One thing that the steps use, and that their new place did not have in the same form. */
export interface CarriedValue {
  group: ValueGroup | 'code'
  /** In the place that they come from. For code: `shared`, or the name of a group, a module or a variable. */
  name: string
  /**
   * `added`: it came along. `renamed`: it came along under the name `as`, because its own means something else there.
   * `kept`: the steps use what the new place has under this name, although that differs, or may differ.
   */
  outcome: 'added' | 'renamed' | 'kept'
  as?: string
}

export interface Carried<Parts> {
  /** The parts, with the new names. */
  parts: Parts
  /** What the new place needs in addition. Each field of `code` replaces the one that it has. */
  added: Surroundings
  values: CarriedValue[]
}

/** What the steps of a scenario, or of a task without scenarios, can use. */
export function surroundingsOf(
  task: Surroundings,
  scenario: Pick<ScenarioSpec, 'vars' | 'draw' | 'code'> = {},
): Required<Surroundings> {
  return {
    vars: { ...task.vars, ...scenario.vars },
    env: { ...task.env },
    draw: { ...task.draw, ...scenario.draw },
    data: { ...task.data },
    code: { ...task.code, ...scenario.code },
  }
}

/**
 * Finds what some parts need in a new place, and adapts them to it.
 * @param parts `steps`, and any other fields with variables, such as `flow`, `checks` or `headers`. A whole scenario
 * also has its `code`.
 * @param keeps whether the parts shall use a value of the new place that has the same name, even if it differs.
 */
export function carryValues<Parts extends Pick<WithCode, 'steps' | 'flow' | 'code'>>(
  parts: Parts,
  from: Surroundings,
  to: Surroundings,
  keeps: (group: ValueGroup, name: string) => boolean = () => false,
): Carried<Parts> {
  const ofCode = codeToCarry(parts, from.code ?? {}, to.code ?? {})
  const readByCode = namesInCode({ steps: parts.steps, flow: parts.flow, code: parts.code ?? ofCode.used }, from)
  const carrier = new Carrier(from, to, (group, name) => keeps(group, name) || readByCode.has(`${group}.${name}`))
  for (const [group, name] of readByCode.values()) carrier.carry(group, name)
  const adapted = carrier.adapt({ ...parts, ...(parts.steps && { steps: ofCode.steps }) })
  const code = ofCode.added((values) => carrier.adapt(values))
  return {
    parts: adapted,
    added: { ...carrier.added, ...(Object.keys(code).length > 0 && { code }) },
    values: [...carrier.values, ...ofCode.values],
  }
}

/** Adds to a task what {@link carryValues} has found. @param name the scenario that has received the parts. */
export function withCarried(task: TaskSpec, added: Surroundings, name?: string): TaskSpec {
  const scenario = name === undefined ? undefined : task.scenarios?.[name]
  if (scenario === undefined) return merged(task, added)
  const { vars, draw, code, ...ofTask } = added
  const values = { ...(vars && { vars }), ...(draw && { draw }) }
  const isOwn = haveOwnValues(Object.values(task.scenarios!))
  const own = merged(scenario, { ...(isOwn && values), ...(code && { code }) })
  return { ...merged(task, { ...ofTask, ...(!isOwn && values) }), scenarios: { ...task.scenarios, [name!]: own } }
}

/** If so, new variables and drawn values belong to their scenario. In the task, those of a scenario could hide them. */
export function haveOwnValues(scenarios: readonly { vars?: object; draw?: object }[]): boolean {
  return scenarios.some(({ vars, draw }) => Object.keys({ ...vars, ...draw }).length > 0)
}

function merged<Holder extends Surroundings>(holder: Holder, added: Surroundings): Holder {
  const fields = Object.entries(added) as [keyof Surroundings, object][]
  return { ...holder, ...Object.fromEntries(fields.map(([key, more]) => [key, { ...holder[key], ...more }])) }
}

/** Carries each value when a text first names it. So a drawn value follows those from which it is made. */
class Carrier {
  readonly added: Surroundings = {}
  readonly values: CarriedValue[] = []
  readonly #names = new Map<string, string>()
  readonly #from: Surroundings
  readonly #to: Surroundings
  readonly #keeps: (group: ValueGroup, name: string) => boolean

  constructor(from: Surroundings, to: Surroundings, keeps: (group: ValueGroup, name: string) => boolean) {
    this.#from = from
    this.#to = to
    this.#keeps = keeps
  }

  adapt<T>(value: T): T {
    return mapNames(value, '', (group, name) => this.carry(group, name)) as T
  }

  /** Returns the name in the new place. */
  carry(group: ValueGroup, name: string): string {
    const key = `${group}.${name}`
    if (!this.#names.has(key) && Object.hasOwn(this.#from[group] ?? {}, name)) {
      // A template can name itself while it is being typed.
      this.#names.set(key, name)
      this.#names.set(key, this.#place(group, name))
    }
    return this.#names.get(key) ?? name
  }

  #place(group: ValueGroup, name: string): string {
    const there: Record<string, unknown> = this.#to[group] ?? {}
    const written = this.#from[group]![name]
    const isTaken = Object.hasOwn(there, name)
    // A secret that is not known here cannot come along, and so cannot replace one that is there.
    if (isTaken && (this.#keeps(group, name) || written === MASK)) {
      if (!isSame(written, there[name]) || written === MASK) this.values.push({ group, name, outcome: 'kept' })
      return name
    }
    const value = group === 'vars' || group === 'draw' ? this.adapt(written) : written
    const isEqual = (other: unknown): boolean =>
      group === 'data' ? hasSameRows(value as DataSpec, other as DataSpec) : isSame(value, other)
    for (let n = 1; ; n++) {
      const as = n === 1 ? name : `${name.slice(0, 60)}_${n}`
      if (Object.hasOwn(there, as)) {
        if (isEqual(there[as])) return as
      } else if (n === 1 || !Object.hasOwn({ ...this.#from[group], ...this.added[group] }, as)) {
        Object.assign((this.added[group] ??= {}), { [as]: value })
        this.values.push(n === 1 ? { group, name, outcome: 'added' } : { group, name, outcome: 'renamed', as })
        return as
      }
    }
  }
}

/** A file is the same, whatever its name and whichever of its figures are known. */
function hasSameRows(one: DataSpec, other: DataSpec): boolean {
  const rows = ({ content, hash, csv, jsonl, mode = 'sequential', columns, reuse }: DataSpec): unknown[] => [
    content ?? hash ?? csv ?? jsonl,
    content?.includes(MASK) === true ? hash : null,
    mode,
    columns,
    reuse,
  ]
  return isSame(rows(one), rows(other))
}

/** Code finds values by their bare names, so these cannot be changed. */
function namesInCode(workload: WithCode, from: Surroundings): Map<string, [ValueGroup, string]> {
  const { names, readsColumn, readsAnyVariable } = mentionsOf(mapNames(workload, '', () => '_') as WithCode)
  const isRead = (group: ValueGroup, name: string): boolean =>
    group === 'data'
      ? (from.data![name]!.columns ?? []).some((column) => readsColumn(column) || readsColumn(`${name}.${column}`))
      : group !== 'draw' && (readsAnyVariable || names.has(name))
  const all = VALUE_GROUPS.flatMap((group) => Object.keys(from[group] ?? {}).map((name) => [group, name] as const))
  return new Map(all.filter((one) => isRead(...one)).map(([group, name]) => [`${group}.${name}`, [group, name]]))
}

type Rename = (group: ValueGroup, name: string) => string

/** Fields that begin with the name of a value, without braces. `subject` is that of a condition in the editor. */
const CONDITIONS: ReadonlySet<string> = new Set(['if', 'until', 'while', 'subject'])
const DATA_NAMES: ReadonlySet<string> = new Set(['nextRow', 'rowOf'])
/** A text in quotes, or a name with the name of its group or its data before it. */
const WORDS = /'[^']*'|"[^"]*"|(?<![^\s(])([A-Za-z_][\w-]*)\.([^\s()]+)/g

function mapNames(value: unknown, field: string, rename: Rename): unknown {
  if (Array.isArray(value)) return value.map((one) => mapNames(one, field, rename))
  if (isRecord(value)) return ofEach(value, (one, name) => mapNames(one, name, rename))
  if (typeof value !== 'string') return value
  if (DATA_NAMES.has(field) && !value.includes('{{')) return rename('data', value)
  const text = CONDITIONS.has(field) ? value.replace(/^[^\s{]+/, (subject) => mapWords(subject, rename)) : value
  return text.replace(EXPRESSIONS, (_, inner: string) => `{{${mapWords(inner, rename)}}}`)
}

function mapWords(expression: string, rename: Rename): string {
  if (/^\s*pm\s/.test(expression)) return expression
  return expression
    .replace(/(?<=^\s*json\s+)[\w-]+(?=\s*$)/, (data) => rename('data', data))
    .replace(WORDS, (whole, first: string | undefined, second: string) => {
      if (first === undefined) return whole
      return first === 'vars' || first === 'env' || first === 'draw'
        ? `${first}.${rename(first, second)}`
        : `${rename('data', first)}.${second}`
    })
}
