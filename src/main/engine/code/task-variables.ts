import { variableTextsIn } from '../../../shared/task/code-parts.ts'
import { textOfInitial, type InitialValue, type VariableScope as ScopeName } from '../../../shared/task/code.ts'
import { adaptersOf } from '../../../shared/task/code/code-mentions.ts'
import { habitsIn } from '../../../shared/task/code/habits.ts'
import { isField } from '../../../shared/task/expressions/field-names.ts'
import { DRAWN, parseTemplate, variablesOf } from '../../../shared/task/expressions/template-text.ts'
import { typeNameOf, valueNameOf, VALUE_TYPES } from '../../../shared/task/expressions/value-types.ts'
import { providedValues } from '../../../shared/task/steps/code-values.ts'
import { jsonColumnName } from '../../../shared/task/values/json-columns.ts'
import { DATE, parseScopedName, REMOVED, type SetupScope } from '../../../shared/task/values/setup-variables.ts'
import { writtenValueAt, type WrittenValue } from '../../../shared/task/values/changing-values.ts'
import { jsonCellOf, variableValue, type Rows, type ValueSources } from '../request/variables.ts'
import { typeOfTemplate, type TypeOf } from '../request/variable-types.ts'
import type { IterationValues } from '../iteration/flow/conditions.ts'
import { typedVariable, type CodeVariable } from './variable-scopes.ts'
import { valueOfJson } from './exact-json.ts'
import type { Workload } from '../../../shared/task/workload.ts'

/** What the variables of all users have in common: the values that they start with, and the columns of their rows. */

/** A text with the variables of a task, which are inserted as they are. */
export function compilePlainText(text: string, sources: ValueSources): (n: number) => string {
  const parsed = parseTemplate(text)
  const parts = (parsed.ok ? parsed.parts : [text]).map((part, i) =>
    typeof part === 'string' ? { text: () => part } : (jsonCellOf(part, sources) ?? variableValue(part, sources, i)),
  )
  return (n) => parts.reduce((whole, part) => whole + part.text(n), '')
}

export interface Column {
  at: (n: number) => CodeVariable
  /** The data files that it comes from. */
  files: readonly string[]
  /** Those of them with `mode: auto`. */
  undecided: readonly string[]
}

/** What a place of `UserValues` stands for. */
export interface Place {
  /** Of the variable. */
  name: string
  /** The way to a field of its value. */
  keys: readonly string[]
  /** It stands for the type of that value. */
  isType: boolean
  /** A step or the flow gives the variable its value, so no column stands in for it. */
  isProvided: boolean
  /** Only for `{{vars.NAME}}` and `{{env.NAME}}`. */
  written: WrittenValue | null
}

export class TaskVariables {
  readonly fixed: Record<SetupScope, Map<string, CodeVariable>>
  readonly data: Map<string, Column>
  /** Columns by their full names, such as `users.id`. They are not listed by `toObject`. */
  readonly columns = new Map<string, Column>()
  readonly places: readonly Place[]
  readonly sources: IterationValues
  /** See `Habits`. */
  readonly followsRows: boolean
  /** The data files of which each user has a row of its own. */
  readonly filesOfUsers: ReadonlySet<string>
  readonly #keepsTypes: boolean
  /** The names of the values that code gets as text, whatever they come from. */
  readonly #isText: (name: string) => boolean
  /** The names that the collection and the environment have from `vars` and `env`. */
  readonly #startsWith: Record<WrittenValue['kind'], Set<string>>

  constructor(spec: Workload, sources: IterationValues) {
    ;({ followsRows: this.followsRows, keepsTypes: this.#keepsTypes } = habitsIn(spec)())
    const hasAdapter = adaptersOf(spec).length > 0
    this.#isText = (name) => hasAdapter || spec.code?.asText?.includes(name) === true
    this.filesOfUsers = new Set(Object.keys(spec.data ?? {}).filter((name) => spec.data![name]!.mode === 'user'))
    const { code: { variables = {} } = {}, vars = {}, env = {}, setupValues = {} } = spec
    const used = variableTextsIn({ code: { variables } }).flatMap(({ text }) => variablesOf(text))
    const unused = (kind: string, all: Record<string, string>): [string, CodeVariable][] =>
      Object.entries(all)
        .filter(([name]) => !used.some((one) => one.kind === kind && 'name' in one && one.name === name))
        .map(([name, value]) => [name, { value }])
    const fixed = (scope: ScopeName, defaults: [string, CodeVariable][] = []): Map<string, CodeVariable> => {
      const declared = Object.entries(variables[scope] ?? {})
      return new Map([...defaults, ...declared.map(([name, one]) => [name, compileInitial(one, sources)(1)] as const)])
    }
    this.fixed = {
      globals: fixed('globals'),
      collection: fixed('collection', unused('vars', vars)),
      environment: fixed('environment', unused('env', env)),
      local: new Map(),
    }
    this.#startsWith = { vars: new Set(this.fixed.collection.keys()), env: new Set(this.fixed.environment.keys()) }
    this.#addSetupVariables(setupValues)
    const undecidedOf = (files: string[]): string[] => files.filter((name) => spec.data?.[name]?.mode === 'auto')
    this.data = new Map(
      Object.entries(variables.data ?? {}).map(([name, one]) => {
        const files = variablesOf(textOfInitial(one)).flatMap((part) => (part.kind === 'data' ? part.data : []))
        return [name, { at: compileInitial(one, sources), files, undecided: undecidedOf(files) }]
      }),
    )
    for (const [name, rows] of sources.data) {
      const isListed = name !== DRAWN && !used.some((one) => one.kind === 'data' && one.data === name)
      for (const [at, column] of rows.columns.entries()) {
        if (column === '' || rows.columns.some((other) => jsonColumnName(other) === column)) continue
        const isTyped = this.#keepsTypes && !this.#isText(name === DRAWN ? `${name}.${column}` : column)
        const cell =
          isTyped && name === DRAWN
            ? compileDrawn(rows, at, typeOfTemplate(sources.draw?.[column] ?? '', sources))
            : compileCell(name, rows, at, isTyped ? rows.columns.indexOf(jsonColumnName(column)) : -1)
        this.columns.set(`${name}.${column}`, { at: cell, files: [name], undecided: undecidedOf([name]) })
        if (isListed && !this.data.has(column)) this.data.set(column, this.columns.get(`${name}.${column}`)!)
      }
    }
    const provided = providedValues(spec)
    this.places = (sources.stepNames ?? []).map((whole) => {
      const written = writtenValueAt(valueNameOf(whole))
      const [name = '', ...keys] = written === null ? valueNameOf(whole).split('.') : [written.name]
      const isProvided = written === null && provided.includes(name)
      return { name, keys, isType: valueNameOf(whole) !== whole, isProvided, written }
    })
    this.sources = sources
  }

  /** The variable for what a step has found, or the flow has set. @param type one of `VALUE_TYPES`. */
  extracted(name: string, text: string | null, type: string | null): CodeVariable {
    const variable = type === VALUE_TYPES.json && !this.#isText(name) ? this.#ofJson(text!) : { value: text }
    return Object.assign(variable, { origin: 'step' as const, found: { text, type } })
  }

  asWritten({ kind, name }: WrittenValue): CodeVariable {
    return { value: this.sources[kind][name], found: { text: this.sources[kind][name] ?? null, type: null } }
  }

  /** False for a value that only feeds `code.variables`. */
  startsWith({ kind, name }: WrittenValue): boolean {
    return this.#startsWith[kind].has(name)
  }

  /** An object stays JSON until code asks for it, so users do not share it. */
  #ofJson(json: string, type?: string): CodeVariable {
    if (type === undefined && /^\s*[[{]/.test(json)) return { type: 'json', value: json }
    if (json.startsWith(DATE)) return typedVariable(new Date(JSON.parse(json.slice(DATE.length)) as string), type)
    return typedVariable(valueOfJson(json, this.#keepsTypes), type)
  }

  /** First what the code of the setup has set, then what a step of it has extracted after that. */
  #addSetupVariables(values: Record<string, string | null>): void {
    const ofCode = new Set<string>()
    for (const [key, json] of Object.entries(values)) {
      const scoped = parseScopedName(key)
      if (scoped === null || json === null) continue
      const [{ name }, scope] = [scoped, this.fixed[scoped.scope]]
      if (json === REMOVED) scope.delete(name)
      else scope.set(name, { ...this.#ofJson(json, scope.get(name)?.type), origin: 'code' })
      if (
        values[name] === json ||
        JSON.stringify(values[name]) === (json.startsWith(DATE) ? json.slice(DATE.length) : json)
      )
        ofCode.add(name)
    }
    for (const [name, text] of Object.entries(values)) {
      if (text === null || ofCode.has(name) || isField(name) || name.includes(':')) continue
      this.fixed.local.delete(name)
      this.fixed.environment.set(name, this.extracted(name, text, values[typeNameOf(name)] ?? null))
    }
  }
}

/** @param jsonAt the index of the cell that has the column as JSON; −1 if it is a text. */
function compileCell(file: string, rows: Rows, at: number, jsonAt: number): Column['at'] {
  return (n) => {
    if (n > rows.last) throw new RangeError(`all rows of ${file} are used, and it has mode: unique`)
    const row = rows.row(n)
    const json = row[jsonAt]
    if (json === undefined || json.startsWith('"')) return { value: row[at] ?? '' }
    return { value: valueOfJson(json, true), text: json === 'null' ? row[at] : json }
  }
}

function compileDrawn(rows: Rows, at: number, typeOf: TypeOf): Column['at'] {
  return (n) => {
    const text = rows.row(n)[at] ?? ''
    const type = typeOf(text, n)
    if (type === VALUE_TYPES.string) return { value: text }
    return { value: type === VALUE_TYPES.null ? null : valueOfJson(text, true), text }
  }
}

const NUMBER = /^[-+]?(?:\d+(?:\.\d+)?|\.\d+)(?:e[-+]?\d+)?$/i

function compileInitial(initial: InitialValue, sources: ValueSources): (n: number) => CodeVariable {
  if (initial === null || typeof initial === 'number' || typeof initial === 'boolean') return () => ({ value: initial })
  const textFor = compilePlainText(textOfInitial(initial), sources)
  const type = typeof initial === 'object' ? initial.type : undefined
  return (n) => {
    const text = textFor(n)
    if (type === 'json' && text === 'null') return { value: null, isNotInserted: true }
    if (type === 'auto') return { value: NUMBER.test(text) ? Number(text) : text }
    return typedVariable(type === 'boolean' ? text !== '' && text !== 'false' : text, type)
  }
}
