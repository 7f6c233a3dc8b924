import { variableTextsIn } from '../../../shared/task/code-parts.ts'
import { textOfInitial, type InitialValue, type VariableScope as ScopeName } from '../../../shared/task/code.ts'
import { isField } from '../../../shared/task/expressions/field-names.ts'
import { DRAWN, parseTemplate, variablesOf } from '../../../shared/task/expressions/template-text.ts'
import { typeNameOf, valueNameOf, VALUE_TYPES } from '../../../shared/task/expressions/value-types.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { jsonColumnName } from '../../../shared/task/workload/json-columns.ts'
import { parseScopedName, REMOVED, type SetupScope } from '../../../shared/task/workload/setup-variables.ts'
import { jsonCellOf, variableValue, type ValueSources } from '../request/variables.ts'
import type { IterationValues } from '../iteration/conditions.ts'
import type { Iteration, IterationSink } from '../iteration/iteration.ts'
import { fieldWriter, type WriteFields } from '../iteration/value-fields.ts'
import { codeText, typedVariable, VariableScope, type CodeVariable, type InitialVariables } from './variable-scopes.ts'

/** Fills the scopes of a user from its task, and keeps them in step with its values `{{step.NAME}}`. */

/** A text with the variables of a task, which are inserted as they are. */
export function compilePlainText(text: string, sources: ValueSources): (n: number) => string {
  const parsed = parseTemplate(text)
  const parts = (parsed.ok ? parsed.parts : [text]).map((part, i) =>
    typeof part === 'string' ? { text: () => part } : (jsonCellOf(part, sources) ?? variableValue(part, sources, i)),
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
  readonly fixed: Record<SetupScope, Map<string, CodeVariable>>
  /** The names that the code of the setup was the last to set. */
  readonly ofSetup: readonly string[]
  readonly data: Initial
  /** Columns by their full names, such as `users.id`. They are not listed by `toObject`. */
  readonly columns: Initial = new Map()
  readonly stepValues: ReadonlyMap<string, StepValue>
  readonly enter: IterationValues['enter']

  constructor(spec: TaskSpec, values: IterationValues) {
    const { code: { variables = {} } = {}, vars = {}, env = {}, setupValues = {} } = spec
    const used = variableTextsIn({ code: { variables } }).flatMap(({ text }) => variablesOf(text))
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
      local: new Map(),
    }
    this.ofSetup = addSetupVariables(this.fixed, setupValues)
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
        isField(name) || valueNameOf(name) !== name || parseScopedName(name) !== null
          ? []
          : [[name, { place, typeAt: names.indexOf(typeNameOf(name)), writeFields: fieldWriter(names, name) }]],
      ),
    )
    this.enter = values.enter
  }
}

/** Returns the names whose variables no later step of the setup has extracted again. */
function addSetupVariables(scopes: TaskVariables['fixed'], values: Record<string, string | null>): string[] {
  return Object.entries(values).flatMap(([key, json]) => {
    const scoped = parseScopedName(key)
    if (scoped === null || json === null) return []
    const { name, scope } = scoped
    const type = scopes[scope].get(name)?.type
    if (json === REMOVED) scopes[scope].delete(name)
    else if (type !== undefined) scopes[scope].set(name, typedVariable(parsedOrText(json), type))
    else
      scopes[scope].set(name, {
        // Users must not share an object.
        get value() {
          return parsedOrText(json)
        },
      })
    return values[name] === json || JSON.stringify(values[name]) === json ? [name] : []
  })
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

type VariableSink = Pick<IterationSink, 'variableSet' | 'variableChanged'>

/** The data of the present iteration of a user. */
class RowVariables implements InitialVariables {
  readonly #task: TaskVariables
  readonly #user: UserVariables

  constructor(task: TaskVariables, user: UserVariables) {
    this.#task = task
    this.#user = user
  }

  get(name: string): CodeVariable | undefined {
    const cell = this.#task.data.get(name) ?? this.#task.columns.get(name)
    if (cell === undefined) return undefined
    const { iteration } = this.#user
    this.#task.enter?.(iteration)
    return cell(iteration.n)
  }

  keys(): Iterable<string> {
    return this.#task.data.keys()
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
  readonly #sink: VariableSink
  readonly #row: InitialVariables
  /** The values of the steps when they last agreed with the variables, by their place. */
  readonly #agreed: (string | null)[]
  /** Whether code was the last to set a value of the steps, by its place. */
  readonly #isOfCode: boolean[]
  #isTaking = false

  constructor(task: TaskVariables, iteration: Iteration, sink: VariableSink) {
    this.#task = task
    this.#sink = sink
    this.iteration = iteration
    this.#agreed = iteration.values.map(() => null)
    this.#isOfCode = iteration.values.map(() => false)
    this.globals = new VariableScope(this, 'globals', task.fixed.globals)
    this.collectionVariables = new VariableScope(this, 'collection', task.fixed.collection)
    this.environment = new VariableScope(this, 'environment', task.fixed.environment)
    this.#row = new RowVariables(task, this)
    this.iterationData = new VariableScope(this, 'local', this.#row)
    const outer = [this.iterationData, this.environment, this.collectionVariables, this.globals]
    this.variables = new VariableScope(this, 'local', task.fixed.local, outer)
    // Otherwise they would count as extracted, and so hide the variables of other scopes from `pm.variables`.
    for (const name of task.ofSetup) this.#give(name, task.stepValues.get(name))
  }

  /** Values that code may change start with the variable of their name, if there is one. */
  giveInitial(names: readonly string[]): void {
    for (const name of names) {
      const value = this.#task.stepValues.get(name)
      if (value !== undefined && this.iteration.values[value.place] === null) this.#give(name, value)
    }
  }

  /** Called after each step, which may have extracted a value that code had set. */
  noteReplaced({ values }: Iteration): void {
    for (let place = 0; place < values.length; place++)
      if (values[place] !== this.#agreed[place]) this.#isOfCode[place] = false
  }

  /** A new iteration forgets extracted values, but not what code has put in their place. @param kept by place. */
  giveAgain(iteration: Iteration, kept: readonly boolean[] = []): void {
    this.iteration = iteration
    for (const [name, value] of this.#task.stepValues)
      if (this.#isOfCode[value.place] && kept[value.place] !== true) this.#give(name, value)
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
      this.#isOfCode[place] = false
      // It would hide the newer value.
      this.variables.unset(name)
      if (text === null) this.environment.unset(name)
      else this.environment.set(name, values[typeAt] === VALUE_TYPES.json ? parsedOrText(text) : text)
    }
    this.#isTaking = false
  }

  /** See `VariableScope.endScript`. */
  endScript(asJson: boolean): void {
    for (const scope of [this.globals, this.collectionVariables, this.environment, this.variables])
      scope.endScript(asJson)
    // A change of the row lasts for one script. Otherwise it would hide the rows of later iterations.
    this.iterationData.endScript(false)
    this.iterationData.restore(this.#row)
  }

  /** Called by the scopes. */
  changed(scope: SetupScope, name: string, value: unknown): void {
    if (this.#isTaking) return
    const text = textOfVariable(value)
    if (text !== null) this.#sink.variableSet?.(this.iteration, name, text)
    const lostKind = [Date, Map, Set].find((kind) => value instanceof kind)?.name
    this.#sink.variableChanged?.(this.iteration, { scope, name, text, isJson: isJsonValue(value), lostKind })
    this.#give(name, this.#task.stepValues.get(name))
  }

  #give(name: string, stepValue: StepValue | undefined): void {
    if (stepValue === undefined) return
    const { place, typeAt, writeFields } = stepValue
    const { values } = this.iteration
    const value = this.variables.get(name)
    const text = textOfVariable(value)
    this.#agreed[place] = values[place] = text
    this.#isOfCode[place] = true
    if (typeAt >= 0) values[typeAt] = text === null ? null : isJsonValue(value) ? VALUE_TYPES.json : VALUE_TYPES.string
    writeFields?.(values)
  }
}

export function isJsonValue(value: unknown): boolean {
  if (typeof value !== 'object') return typeof value !== 'string'
  return Array.isArray(value) || typeof value?.toString !== 'function' || value.toString === Object.prototype.toString
}

/** Lists and plain objects are JSON. Others, such as a hash of CryptoJS, have a text of their own. Null: no value. */
export function textOfVariable(value: unknown): string | null {
  if (value == null || typeof value === 'function') return null
  if (value instanceof Date) return value.toJSON()
  if (typeof value !== 'object' || !isJsonValue(value)) return codeText(value)
  try {
    return JSON.stringify(value)
  } catch {
    return null
  }
}

export function parsedOrText(text: string): unknown {
  try {
    const value: unknown = JSON.parse(text)
    // A long number would lose digits.
    return typeof value === 'number' && String(value) !== text ? text : value
  } catch {
    return text
  }
}
