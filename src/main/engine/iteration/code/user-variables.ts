import type { InitialValue, VariableScope as ScopeName } from '../../../../shared/task/code.ts'
import { isField } from '../../../../shared/task/expressions/field-names.ts'
import { DRAWN, parseTemplate, variablesOf } from '../../../../shared/task/expressions/template-text.ts'
import { typeNameOf, valueNameOf, VALUE_TYPES } from '../../../../shared/task/expressions/value-types.ts'
import type { TaskSpec } from '../../../../shared/task/task.ts'
import { jsonColumnName } from '../../../../shared/task/workload/json-columns.ts'
import { variableValue, type ValueSources } from '../../request/variables.ts'
import type { IterationValues } from '../conditions.ts'
import type { Iteration } from '../iteration.ts'
import { fieldWriter, type WriteFields } from '../value-fields.ts'
import { codeText, typedVariable, VariableScope, type CodeVariable } from './variable-scopes.ts'

/** Fills the scopes of a user from its task, and keeps them in step with its values `{{step.NAME}}`. */

/** A text with the variables of a task, which are inserted as they are. */
export function compilePlainText(text: string, sources: ValueSources): (n: number) => string {
  const parsed = parseTemplate(text)
  const parts = (parsed.ok ? parsed.parts : [text]).map((part, i) =>
    typeof part === 'string' ? { text: () => part } : variableValue(part, sources, i),
  )
  return (n) => parts.reduce((whole, part) => whole + part.text(n), '')
}

type Initial = Map<string, (n: number) => CodeVariable>

interface StepValue {
  place: number
  /** −1 if the type of the value is not kept. */
  typeAt: number
  writeFields: WriteFields | undefined
}

/** What the variables of all users have in common. */
export class TaskVariables {
  readonly fixed: Record<Exclude<ScopeName, 'data'>, ReadonlyMap<string, CodeVariable>>
  readonly data: Initial
  /** Columns by their full names, such as `users.id`. They are not listed by `toObject`. */
  readonly columns: Initial = new Map()
  readonly stepValues: ReadonlyMap<string, StepValue>
  readonly enter: IterationValues['enter']

  constructor({ code: { variables = {} } = {}, vars = {}, env = {} }: TaskSpec, values: IterationValues) {
    const used = Object.values(variables)
      .flatMap((scope) => Object.values(scope))
      .flatMap((initial) => variablesOf(textOfInitial(initial) ?? ''))
    const unused = (kind: string, all: Record<string, string>): [string, CodeVariable][] =>
      Object.entries(all)
        .filter(([name]) => !used.some((one) => one.kind === kind && 'name' in one && one.name === name))
        .map(([name, value]) => [name, { value }])
    const scope = (name: ScopeName): Initial =>
      new Map(Object.entries(variables[name] ?? {}).map(([key, one]) => [key, compileInitial(one, values)]))
    const fixed = (name: ScopeName, defaults: [string, CodeVariable][] = []): Map<string, CodeVariable> =>
      new Map([...defaults, ...[...scope(name)].map(([key, at]): [string, CodeVariable] => [key, at(1)])])
    this.fixed = {
      globals: fixed('globals'),
      collection: fixed('collection', unused('vars', vars)),
      environment: fixed('environment', unused('env', env)),
    }
    this.data = scope('data')
    for (const [name, rows] of values.data) {
      const isListed = name !== DRAWN && !used.some((one) => one.kind === 'data' && one.data === name)
      for (const [at, column] of rows.columns.entries()) {
        if (column === '' || rows.columns.some((other) => jsonColumnName(other) === column)) continue
        const cell = (n: number): CodeVariable => ({ value: rows.row(n)[at] ?? '' })
        this.columns.set(`${name}.${column}`, cell)
        if (isListed && !this.data.has(column)) this.data.set(column, cell)
      }
    }
    const names = values.stepNames ?? []
    this.stepValues = new Map(
      names.flatMap((name, place): [string, StepValue][] =>
        isField(name) || valueNameOf(name) !== name
          ? []
          : [[name, { place, typeAt: names.indexOf(typeNameOf(name)), writeFields: fieldWriter(names, name) }]],
      ),
    )
    this.enter = values.enter
  }
}

function textOfInitial(initial: InitialValue): string | null {
  return typeof initial === 'string' ? initial : typeof initial === 'object' ? (initial?.value ?? null) : null
}

const NUMBER = /^[-+]?(?:\d+(?:\.\d+)?|\.\d+)(?:e[-+]?\d+)?$/i

function compileInitial(initial: InitialValue, sources: ValueSources): (n: number) => CodeVariable {
  const written = textOfInitial(initial)
  if (written === null) return () => ({ value: initial })
  const textFor = compilePlainText(written, sources)
  const type = typeof initial === 'object' ? initial?.type : undefined
  return (n) => {
    const text = textFor(n)
    if (type === 'auto') return { value: NUMBER.test(text) ? Number(text) : text }
    return typedVariable(type === 'boolean' ? text !== '' && text !== 'false' : text, type)
  }
}

export class UserVariables {
  readonly globals: VariableScope
  readonly collectionVariables: VariableScope
  readonly environment: VariableScope
  readonly iterationData: VariableScope
  readonly variables: VariableScope
  /** The iteration, or the parallel request, whose code is running. */
  iteration: Iteration
  readonly #task: TaskVariables
  readonly #onSet: (iteration: Iteration, name: string, value: string) => void
  /** The values of the steps when they last agreed with the variables, by their place. */
  readonly #agreed: (string | null | undefined)[] = []
  #isTaking = false

  constructor(
    task: TaskVariables,
    iteration: Iteration,
    onSet: (iteration: Iteration, name: string, value: string) => void,
  ) {
    this.#task = task
    this.#onSet = onSet
    this.iteration = iteration
    const changed = (name: string, value: unknown): void => this.#changed(name, value)
    this.globals = new VariableScope(changed, task.fixed.globals)
    this.collectionVariables = new VariableScope(changed, task.fixed.collection)
    this.environment = new VariableScope(changed, task.fixed.environment)
    this.iterationData = new VariableScope(changed, { get: (name) => this.#cell(name), keys: () => task.data.keys() })
    const outer = [this.iterationData, this.environment, this.collectionVariables, this.globals]
    this.variables = new VariableScope(changed, undefined, outer)
  }

  /** Values that code may change start with the variable of their name, if there is one. */
  giveInitial(names: readonly string[]): void {
    for (const name of names) {
      const value = this.#task.stepValues.get(name)
      if (value !== undefined && this.iteration.values[value.place] === null) this.#give(name, value)
    }
  }

  /** Called before each script. What steps have extracted since the last one goes into `pm.environment`. */
  enter(iteration: Iteration): void {
    this.iteration = iteration
    const { values } = iteration
    this.#isTaking = true
    for (const [name, { place, typeAt }] of this.#task.stepValues) {
      const text = values[place] ?? null
      if (text === (this.#agreed[place] ?? null)) continue
      this.#agreed[place] = text
      if (text === null) this.environment.unset(name)
      else this.environment.set(name, values[typeAt] === VALUE_TYPES.json ? parsedOrText(text) : text)
    }
    this.#isTaking = false
  }

  #cell(name: string): CodeVariable | undefined {
    const cell = this.#task.data.get(name) ?? this.#task.columns.get(name)
    if (cell === undefined) return undefined
    this.#task.enter?.(this.iteration)
    return cell(this.iteration.n)
  }

  #changed(name: string, value: unknown): void {
    if (this.#isTaking) return
    const text = textOfVariable(value)
    if (text !== null) this.#onSet(this.iteration, name, text)
    const stepValue = this.#task.stepValues.get(name)
    if (stepValue !== undefined) this.#give(name, stepValue)
  }

  #give(name: string, { place, typeAt, writeFields }: StepValue): void {
    const { values } = this.iteration
    const value = this.variables.get(name)
    const text = textOfVariable(value)
    this.#agreed[place] = values[place] = text
    if (typeAt >= 0) values[typeAt] = text === null ? null : isJsonValue(value) ? VALUE_TYPES.json : VALUE_TYPES.string
    writeFields?.(values)
  }
}

function isJsonValue(value: unknown): boolean {
  if (typeof value !== 'object') return typeof value !== 'string'
  return Array.isArray(value) || typeof value?.toString !== 'function' || value.toString === Object.prototype.toString
}

/** Lists and plain objects are JSON. Others, such as a hash of CryptoJS, have a text of their own. Null: no value. */
function textOfVariable(value: unknown): string | null {
  if (value == null || typeof value === 'function') return null
  if (value instanceof Date) return value.toJSON()
  if (typeof value !== 'object' || !isJsonValue(value)) return codeText(value)
  try {
    return JSON.stringify(value)
  } catch {
    return null
  }
}

function parsedOrText(text: string): unknown {
  try {
    const value: unknown = JSON.parse(text)
    // A long number would lose digits.
    return typeof value === 'number' && String(value) !== text ? text : value
  } catch {
    return text
  }
}
