import { isLongNumber } from '../../../shared/long-numbers.ts'
import { ofEach } from '../../../shared/records.ts'
import { msg } from '../../../shared/messages/en/code.ts'
import type { Text } from '../../../shared/messages/message.ts'
import type { Habits } from '../../../shared/task/code/habits.ts'
import { VALUE_TYPES } from '../../../shared/task/expressions/value-types.ts'
import type { SetupScope } from '../../../shared/task/values/setup-variables.ts'
import type { Flight } from '../iteration/state/flight.ts'
import type { Iteration } from '../iteration/state/iteration.ts'
import type { IterationSink } from '../iteration/state/iteration-sink.ts'
import { memberOf, parsedExactly, typeOfField, type UserValues } from '../iteration/state/user-values.ts'
import type { Column, Place, TaskVariables } from './task-variables.ts'
import { VariableScope, type CodeVariable, type InitialVariables, type ScopeOwner } from './variable-scopes.ts'
import { isJsonValue, textIfAny, textOfVariable } from './variable-texts.ts'

/**
 * The one store of a user with code. Scripts see it as the scopes of `pm`. Requests, checks and the flow see it as
 * `UserValues`: they read a variable when they need it, and what steps extract goes into `pm.environment`.
 */
export class UserVariables implements UserValues, ScopeOwner {
  readonly globals: VariableScope
  readonly collectionVariables: VariableScope
  readonly environment: VariableScope
  readonly iterationData: VariableScope
  readonly variables: VariableScope
  /** The step whose code is running, and its habits. */
  flight: Flight
  habits: Habits
  /** The data files with `mode: auto` whose row this user keeps. */
  readonly keptRows: string[] = []
  readonly #task: TaskVariables
  readonly #sink: Pick<IterationSink, 'variableSet' | 'variableChanged'>
  readonly #row: InitialVariables
  /** The iteration whose rows the user has. */
  #iteration: Iteration
  #onChange: (() => void) | undefined
  /** The JSON whose field was read last. */
  #parsed: { text: string; root: unknown } | null = null

  constructor(task: TaskVariables, flight: Flight, habits: Habits, sink: IterationSink) {
    this.#task = task
    this.#sink = sink
    this.flight = flight
    this.#iteration = flight.iteration
    this.habits = habits
    this.globals = new VariableScope(this, 'globals', task.fixed.globals)
    this.collectionVariables = new VariableScope(this, 'collection', task.fixed.collection)
    this.environment = new VariableScope(this, 'environment', task.fixed.environment)
    this.#row = { get: (name) => this.#cell(name), keys: () => task.data.keys() }
    this.iterationData = new VariableScope(this, 'local', this.#row)
    const outer = [this.iterationData, this.environment, this.collectionVariables, this.globals]
    this.variables = new VariableScope(this, 'local', task.fixed.local, outer)
  }

  /** Called when an iteration or a step begins. */
  follow(flight: Flight): void {
    this.#iteration = flight.iteration
  }

  /** Called before each script. */
  enter(flight: Flight, habits: Habits, onChange?: () => void): void {
    this.flight = flight
    this.habits = habits
    this.#onChange = onChange
  }

  /** See `VariableScope.endScript`. */
  endScript(): void {
    this.#onChange = undefined
    // A change within an object has not been reported yet.
    const reportsObjects = this.#sink.variableChanged !== undefined
    for (const scope of [this.globals, this.collectionVariables, this.environment, this.variables])
      scope.endScript(this.habits.passesAsJson, reportsObjects)
    // A change of the row lasts for one script. Otherwise it would hide the rows of later iterations.
    this.iterationData.endScript(false, false)
    this.iterationData.restore(this.#row)
  }

  changed(scope: SetupScope, name: string, value: unknown): void {
    this.#onChange?.()
    const text = textIfAny(value)
    if (text !== null) {
      this.#sink.variableSet?.(this.flight, name, text)
      this.#iteration.ledger?.provided(name)
    }
    const lostKind = text === null && value != null ? value.constructor?.name : undefined
    const isDate = value instanceof Date && !this.habits.passesAsJson
    this.#sink.variableChanged?.(this.flight, { scope, name, text, isJson: isJsonValue(value), isDate, lostKind })
  }

  rowOf(name: string): string | undefined {
    const files = this.#task.data.get(name)?.files
    // What shared code and the login set belongs to the user.
    if (files === undefined || !this.#task.followsRows || !this.#iteration.user.isPrepared) return undefined
    const rowIn = (file: string): string =>
      `${this.#task.filesOfUsers.has(file) || this.keptRows.includes(file) ? '' : this.#iteration.n}+${this.#iteration.roundOf(file)}`
    return files.map(rowIn).join()
  }

  checkChange(scope: VariableScope, name: string): void {
    if (this.habits.followsRows && (scope === this.iterationData || this.#task.columns.has(name)))
      throw new TypeError(`code cannot change the row; give pm.variables.set a name of its own for ${name}`)
  }

  get(place: number): string | null {
    try {
      return this.#textAt(this.#task.places[place])
    } catch {
      return null
    }
  }

  problemOf(place: number): Text | null {
    const at = this.#task.places[place]!
    try {
      const isRemoved = this.#textAt({ ...at, isType: false }) === null && at.written !== null
      return isRemoved ? msg('code.removed', { name: `${at.written!.kind}.${at.name}` }) : null
    } catch (error) {
      const name = [at.written?.kind ?? 'step', at.name, ...at.keys].join('.')
      return msg('code.noText', { name, problem: String((error as Error | null)?.message).split('\n', 1)[0]! })
    }
  }

  set(place: number, text: string | null): void {
    const { name, isType } = this.#task.places[place]!
    const former = VariableScope.find(this.variables, name, 'never')?.variable
    if (isType) {
      if (former?.found !== undefined && former.found.text !== null)
        this.#store(name, former.found.text, text, former.lasts)
    } else this.#store(name, text, null, former?.origin === 'code' || former?.lasts)
  }

  #store(name: string, text: string | null, type: string | null, lasts = false): void {
    // It would hide the newer value.
    VariableScope.store(this.variables, name, null)
    const variable = this.#task.extracted(name, text, type)
    variable.lasts = lasts
    if (lasts) variable.row = this.rowOf(name)
    VariableScope.store(this.environment, name, variable)
  }

  forget(isKept: readonly boolean[]): void {
    for (const [place, { name, keys, isType, isProvided }] of this.#task.places.entries()) {
      if (!isProvided || isType || keys.length > 0 || isKept[place] === true) continue
      const variable = VariableScope.find(this.environment, name, 'never')?.variable
      if (variable?.origin === 'step' && variable.lasts !== true) VariableScope.store(this.environment, name, undefined)
    }
  }

  isOfCode(place: number): boolean {
    const variable = this.#variableAt(this.#task.places[place]!)
    return variable?.origin !== 'step' || variable.lasts === true
  }

  /** Returns a function that takes back what the reading of rows has decided since, and gives the names of those files. */
  markRows(): () => string[] {
    const { length } = this.keptRows
    return () => {
      const files = this.keptRows.splice(length)
      for (const file of files) this.#task.sources.data.get(file)!.keep?.(this.#iteration.n, false)
      return files
    }
  }

  keepRows(files: readonly string[]): void {
    for (const file of files) {
      if (!this.keptRows.includes(file)) this.keptRows.push(file)
      this.#task.sources.data.get(file)!.keep?.(this.#iteration.n, true)
    }
  }

  #variableAt({ name, isProvided, written }: Place): CodeVariable | undefined {
    if (written === null) return VariableScope.find(this.variables, name, isProvided ? 'never' : 'unless set')?.variable
    const local = VariableScope.find(this.variables, name, 'never')
    if (local?.scope === this.variables) return local.variable
    const home = written.kind === 'env' ? this.environment : this.collectionVariables
    for (const scope of [this.environment, home]) {
      const variable = VariableScope.find(scope, name, 'never')?.variable
      if (variable?.origin === 'code') return variable
    }
    // Neither a column nor an extracted value of that name takes its place.
    const isRemoved = VariableScope.find(home, name, 'never') === undefined && this.#task.startsWith(written)
    return isRemoved ? undefined : this.#task.asWritten(written)
  }

  /** Throws if the value has no text. */
  #textAt(place: Place | undefined): string | null {
    const variable = place && this.#variableAt(place)
    if (place === undefined || variable === undefined) return null
    const { value, found, type } = variable
    const isAsFound = found !== undefined && found.json === undefined
    const text = isAsFound ? found.text : type === 'json' || typeof value === 'string' ? (value as string) : undefined
    if (place.keys.length > 0) {
      const root = typeof text === 'string' ? this.#exactly(text) : withOwnJson(value)
      let field = place.keys.reduce(memberOf, root)
      if (found?.json !== undefined) field = withDigits(field, place.keys.reduce(memberOf, this.#exactly(found.text!)))
      if (!place.isType) return textOfVariable(field)
      return field != null && !isJsonValue(field) ? VALUE_TYPES.string : typeOfField(field)
    }
    if (place.isType) {
      if (isAsFound || value == null) return found?.type ?? null
      return type === 'json' || isJsonValue(value) ? VALUE_TYPES.json : VALUE_TYPES.string
    }
    if (text !== undefined) return text
    if (variable.text !== undefined) return variable.text
    const now = textOfVariable(value)
    if (found === undefined) return now
    // What code has not changed keeps its spaces and digits.
    return now === found.json ? found.text : JSON.stringify(withDigits(value, this.#exactly(found.text!)))
  }

  #exactly(text: string): unknown {
    if (this.#parsed?.text !== text) this.#parsed = { text, root: parsedExactly(text) }
    return this.#parsed.root
  }

  #cell(name: string): CodeVariable | undefined {
    const column = this.#task.data.get(name) ?? this.#task.columns.get(name)
    return column && new RowCell(() => this.#read(column))
  }

  /** A row that is read before the repeated steps begin stays with its user. */
  #read({ at, undecided }: Column): CodeVariable {
    const { enter, entered } = this.#task.sources
    const [iteration, present] = [this.#iteration, entered?.()]
    if (!iteration.user.isPrepared) this.keepRows(undecided)
    enter?.(iteration)
    try {
      return at(iteration.n)
    } finally {
      if (present != null) enter?.(present)
    }
  }
}

/** The fields of a value that is no plain object are those of its text, as for a list of Java or a `Held` of JMeter. */
function withOwnJson(value: unknown): unknown {
  const isPlain = isJsonValue(value) && typeof (value as { toJSON?: unknown } | null)?.toJSON !== 'function'
  return isPlain && !(value instanceof Map) ? value : parsedExactly(textOfVariable(value) ?? 'null')
}

/** Gives the numbers that code has left alone the digits with which they were extracted. */
function withDigits(value: unknown, exact: unknown): unknown {
  if (isLongNumber(exact)) return Number(JSON.stringify(exact)) === value ? exact : value
  if (typeof exact !== 'object' || exact === null || typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map((one, i) => withDigits(one, memberOf(exact, String(i))))
  const isPlain = Object.getPrototypeOf(value) === Object.prototype
  return isPlain ? ofEach(value as Record<string, unknown>, (one, key) => withDigits(one, memberOf(exact, key))) : value
}

/** Only asking for its value reads the row. */
class RowCell implements CodeVariable {
  readonly #read: () => CodeVariable
  #known: CodeVariable | undefined

  constructor(read: () => CodeVariable) {
    this.#read = read
  }

  get value(): unknown {
    return (this.#known ??= this.#read()).value
  }

  get type(): string | undefined {
    return (this.#known ??= this.#read()).type
  }

  get text(): string | undefined {
    return (this.#known ??= this.#read()).text
  }

  get isNotInserted(): true | undefined {
    return (this.#known ??= this.#read()).isNotInserted
  }
}
