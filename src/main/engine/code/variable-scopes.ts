import { randomUUID } from 'node:crypto'
import { inspect } from 'node:util'
import { cached } from '../../../shared/cached.ts'
import { isRecord } from '../../../shared/records.ts'
import type { Habits } from '../../../shared/task/code/habits.ts'
import type { SetupScope } from '../../../shared/task/values/setup-variables.ts'
import { parseForCode } from './exact-json.ts'
import { sdk } from './libraries.ts'
import { codeText, textIfAny, textOfVariable } from './variable-texts.ts'

/**
 * The variables of one virtual user, with the methods of Postman's `VariableScope`. That class would copy all initial
 * values for each user, which costs 0.8 ms for 100 of them. Here users share them, and keep only their changes.
 */

export interface CodeVariable {
  value: unknown
  /** All values of the variable are converted to it. */
  type?: string | undefined
  /** An object as it was when the script that has set it ended. See {@link VariableScope.endScript}. */
  saved?: string
  /** A number of a data file, with the digits that it has there. */
  text?: string | undefined
  /** `{{name}}` stays as it is, as for null in a data file. */
  isNotInserted?: true | undefined
  /** Who has set it in the run or its setup: code, or a step or the flow. */
  origin?: 'code' | 'step'
  /**
   * What a step has found, with its type in `VALUE_TYPES`, and the JSON of an object when code got it. Without a text,
   * the variable only hides those of other scopes, which must not be sent in its place.
   */
  found?: { text: string | null; type: string | null; json?: string | undefined }
  /** A step has replaced a value of code, so this one outlasts the iteration too. */
  lasts?: boolean
  /** The row whose column of the same name it hides, see {@link ScopeOwner.rowOf}. Default: all rows. */
  row?: string | undefined
}

/** The variables that a scope starts with. */
export interface InitialVariables {
  get(name: string): CodeVariable | undefined
  keys(): Iterable<string>
}

export interface ScopeOwner {
  readonly habits: Pick<Habits, 'passesAsJson' | 'prefersColumns'>
  changed(scope: SetupScope, name: string, value: unknown): void
  /** Tells the present row of a column from the next. Undefined if there is no such column, or if a value outlasts its rows. */
  rowOf(name: string): string | undefined
  /** Throws if code may not set or remove this variable. */
  checkChange(scope: VariableScope, name: string): void
  markRows(): () => string[]
  keepRows(files: readonly string[]): void
}

/** When a column counts for a name that the environment, the collection or the globals have too. */
type Columns = 'never' | 'unless set' | 'unless extracted'

const NO_SCOPES: readonly VariableScope[] = []
const NO_VARIABLES: InitialVariables = new Map<string, CodeVariable>()
const IN_BRACES = /\{\{([^{}]*?)\}\}/g
/** Insomnia's scripts write `{{ _.name }}`, and requests `{{step.name}}`. */
const WITH_PREFIX = /^\s*(?:_|step)\.(\S+)\s*$/
/** How often Postman replaces variables in the values of variables. */
const MAX_ROUNDS = 19

export function typedVariable(value: unknown, type: string | undefined): CodeVariable {
  switch (type) {
    case 'string':
      return { type, value: String(value) }
    case 'number':
      return { type, value: Number(value) }
    case 'boolean':
      return { type, value: Boolean(value) }
    case 'json':
    case 'object':
    case 'array':
      return { type: 'json', value: typeof value === 'string' ? value : JSON.stringify(value) }
    default:
      return { value }
  }
}

function valueOf(variable: CodeVariable | undefined): unknown {
  if (variable?.type !== 'json') return variable?.value
  try {
    return parseForCode(variable.value as string)
  } catch {
    return null
  }
}

/** @param isLocal Postman passes on `pm.variables` as a whole, and only the calls of `set` for the other scopes. */
function passAsJson(variable: CodeVariable, given: unknown, isLocal: boolean): void {
  if ((isLocal && given === undefined) || typeof given === 'bigint') return
  try {
    const json = variable.saved ?? JSON.stringify(given) ?? 'null'
    variable.value = typedVariable(JSON.parse(json), variable.type).value
    if (!isLocal && typeof variable.value === 'object' && variable.value !== null) variable.saved = json
  } catch {
    // Postman keeps an object that contains itself too.
  }
}

export class VariableScope {
  #initial: InitialVariables
  /** Null for a variable that was removed. */
  #own: Map<string, CodeVariable | null> | null = null
  /** The variables that the running script has set or read, unless to a text, with their values before conversion. */
  #used: Map<CodeVariable, unknown> | null = null
  readonly #outer: readonly VariableScope[]
  readonly #owner: ScopeOwner
  readonly #kind: SetupScope

  /** @param outer are searched in order for what this scope lacks. The first is the row. */
  constructor(owner: ScopeOwner, kind: SetupScope, initial: InitialVariables, outer = NO_SCOPES) {
    this.#owner = owner
    this.#kind = kind
    this.#initial = initial
    this.#outer = outer
  }

  /** Static, so that scripts do not find it. The variable may be one without a text. */
  static find(
    scope: VariableScope,
    name: string,
    columns: Columns,
  ): { variable: CodeVariable; scope: VariableScope } | undefined {
    const [row] = scope.#outer
    const own = scope.#entry(name)
    if (own !== undefined && (row === undefined || !scope.#isOutdated(name, own))) return { variable: own, scope }
    let found: ReturnType<typeof VariableScope.find>
    for (let i = 1; found === undefined && i < scope.#outer.length; i++)
      found = VariableScope.find(scope.#outer[i]!, name, columns)
    const isOutdated = row !== undefined && found !== undefined && scope.#isOutdated(name, found.variable)
    if (isOutdated) found = undefined
    const cell = row === undefined || (columns === 'never' && !isOutdated && !own) ? undefined : row.#entry(name)
    if (cell === undefined) return found
    const origin = cell.origin === undefined ? found?.variable.origin : undefined
    return origin === 'step' || (origin === 'code' && columns === 'unless set')
      ? found
      : { variable: cell, scope: row! }
  }

  #isOutdated(name: string, { row }: CodeVariable): boolean {
    return row !== undefined && row !== this.#owner.rowOf(name)
  }

  /** For what steps extract. @param variable null removes it, and undefined brings back the initial one. */
  static store(scope: VariableScope, name: string, variable: CodeVariable | null | undefined): void {
    if (variable === undefined || (variable === null && scope.#initial.get(name) === undefined))
      scope.#own?.delete(name)
    else (scope.#own ??= new Map()).set(name, variable)
  }

  has(name: unknown): boolean {
    return this.#find(String(name)) !== undefined
  }

  /** Without the outer scopes. Postman does not have it. */
  hasOwn(name: unknown): boolean {
    return this.#findHere(String(name)) !== undefined
  }

  get(name: unknown): unknown {
    const found = this.#find(String(name))
    if (found === undefined) return undefined
    const { variable, scope } = found
    if (variable.saved !== undefined) (this.#used ??= new Map()).set(variable, variable.value)
    const value = valueOf(variable)
    if (variable.type !== 'json' || this.#owner.habits.passesAsJson || typeof value !== 'object') return value
    // The user gets its own copy of an initial object, which its code may change.
    const { origin, found: extracted, lasts, row } = variable
    const copy = {
      value,
      ...(origin && { origin }),
      ...(lasts && { lasts }),
      ...(row && { row }),
      ...(extracted && { found: { ...extracted, json: JSON.stringify(value) } }),
    }
    VariableScope.store(scope, String(name), copy)
    return value
  }

  set(key: unknown, value: unknown, type?: string): void {
    const name = String(key)
    refusePromise(value, `the variable ${name}`)
    this.#owner.checkChange(this, name)
    // Postman has no type `json`. Here it only stands for an initial value that is no text.
    const former = this.#findHere(name)
    const variable = typedVariable(value, type ?? (former?.type === 'json' ? undefined : former?.type))
    variable.origin = 'code'
    variable.row = this.#owner.rowOf(name)
    if (former?.found?.json !== undefined && former.value === value) variable.found = former.found
    ;(this.#own ??= new Map()).set(name, variable)
    if (typeof value !== 'string') (this.#used ??= new Map()).set(variable, value)
    this.#owner.changed(this.#kind, name, variable.value)
  }

  /**
   * @param asJson Postman passes values on as JSON. So a date becomes its ISO text and `undefined` becomes null, and a
   * change within an object is lost unless the script sets the variable again.
   * @param reportsObjects the owner learns how all objects are now.
   */
  endScript(asJson: boolean, reportsObjects: boolean): void {
    if (this.#used !== null)
      for (const [variable, given] of this.#used)
        if (asJson) passAsJson(variable, given, this.#outer.length > 0)
        else delete variable.saved
    this.#used = null
    if (!reportsObjects || asJson) return
    for (const [name, variable] of this.#own ?? []) {
      const text =
        typeof variable?.value === 'object' && !(variable.value instanceof Date) ? textIfAny(variable.value) : null
      if (text !== null && text !== variable!.found?.json) this.#owner.changed(this.#kind, name, variable!.value)
    }
  }

  /** Forgets what scripts have changed. */
  restore(initial: InitialVariables): void {
    this.#initial = initial
    this.#own = null
  }

  unset(key: unknown): void {
    this.#owner.checkChange(this, String(key))
    VariableScope.store(this, String(key), null)
    this.#owner.changed(this.#kind, String(key), undefined)
  }

  clear(): void {
    const names = this.#names()
    this.#initial = NO_VARIABLES
    this.#own = null
    for (const name of names) this.#owner.changed(this.#kind, name, undefined)
  }

  /** A row counts as read only when a script asks the object for one of its columns. */
  toObject(): Record<string, unknown> {
    const names = [...this.#outer.toReversed(), this].flatMap((scope) => scope.#names()).filter((one) => this.has(one))
    const filesOf = new Map<string, string[]>()
    const entryOf = (name: string): [string, unknown] => {
      const releaseRows = this.#owner.markRows()
      const [value, files] = [this.get(name), releaseRows()]
      if (files.length > 0) filesOf.set(name, files)
      return [name, value]
    }
    const all = Object.fromEntries(names.map(entryOf))
    if (filesOf.size === 0) return all
    const lazy = { ...all }
    for (const [name, files] of filesOf)
      Object.defineProperty(lazy, name, {
        get: () => (this.#owner.keepRows(files), all[name]),
        set(value: unknown) {
          Object.defineProperty(lazy, name, { value, writable: true })
        },
      })
    return Object.defineProperty(lazy, inspect.custom, { value: () => ({ ...lazy }) })
  }

  /** A copy, as Postman's `VariableList`. */
  get values(): object {
    return new sdk.VariableList(undefined as never, this.toJSON().values)
  }

  toJSON(): { values: { type: string; value: unknown; key: string }[] } {
    return {
      values: this.#names().map((key) => ({ type: this.#findHere(key)!.type ?? 'any', value: this.get(key), key })),
    }
  }

  /** Replaces `{{name}}` in a text, or in all texts of a list or an object. Unknown names stay as they are. */
  replaceIn<T>(template: T): T {
    if (typeof template === 'string') return this.#filled(template) as T
    if (Array.isArray(template)) return template.map((item: unknown) => this.replaceIn(item)) as T
    if (!isRecord(template)) return template
    return Object.fromEntries(Object.entries(template).map(([key, value]) => [key, this.replaceIn(value)])) as T
  }

  #filled(template: string): string {
    let text = template
    for (let round = 0; round < MAX_ROUNDS && text.includes('{{'); round++) {
      const before = text
      const pieces = piecesOf(before, round === 0)
      text = pieces[0]!
      for (let i = 1; i < pieces.length; i += 2) text += this.#textOf(pieces[i]!) + pieces[i + 1]!
      if (text === before) break
    }
    return text
  }

  #textOf(name: string): string {
    const variable = (this.#find(name) ?? this.#find(WITH_PREFIX.exec(name)?.[1] ?? name))?.variable
    if (variable === undefined) return name.startsWith('$') ? dynamicValue(name) : `{{${name}}}`
    if (variable.isNotInserted) return `{{${name}}}`
    const value = valueOf(variable)
    if (value === undefined) return ''
    return this.#owner.habits.passesAsJson ? codeText(value) : (textOfVariable(value) ?? 'null')
  }

  #find(name: string): ReturnType<typeof VariableScope.find> {
    const found = VariableScope.find(this, name, this.#owner.habits.prefersColumns ? 'unless extracted' : 'unless set')
    return found?.variable.found?.text === null ? undefined : found
  }

  #findHere(name: string): CodeVariable | undefined {
    const variable = this.#entry(name)
    return variable?.found?.text === null ? undefined : variable
  }

  #entry(name: string): CodeVariable | undefined {
    const own = this.#own?.get(name)
    return own === undefined ? this.#initial.get(name) : (own ?? undefined)
  }

  #names(): string[] {
    const names = new Set([...this.#initial.keys(), ...(this.#own?.keys() ?? [])])
    return [...names].filter((name) => this.#findHere(name) !== undefined)
  }
}

/** Scripts can make any number of texts. */
const KEPT = { texts: 2000, characters: 4096 }
const knownPieces = cached((text) => text.split(IN_BRACES), KEPT.texts)

/** The texts between the braces, with the names at the odd places. @param recurs it is likely to be filled again. */
function piecesOf(text: string, recurs: boolean): readonly string[] {
  return recurs && text.length <= KEPT.characters ? knownPieces(text) : text.split(IN_BRACES)
}

/** As Postman makes them. Its library takes several times as long to find their functions. */
const COMMON_VALUES = new Map<string, () => string>([
  ['$guid', () => randomUUID()],
  ['$randomUUID', () => randomUUID()],
  ['$timestamp', () => String(Math.round(Date.now() / 1000))],
  ['$isoTimestamp', () => new Date().toISOString()],
  ['$randomInt', () => String(Math.floor(Math.random() * 1001))],
])

/** Such as `$guid` or `$randomCity`. */
function dynamicValue(name: string): string {
  return COMMON_VALUES.get(name)?.() ?? sdk.Property.replaceSubstitutions(`{{${name}}}`, [] as never)
}

/** A forgotten `await` would otherwise be sent as `{}` or `[object Promise]`. */
export function refusePromise(value: unknown, place: string): void {
  if (value instanceof Promise || (typeof value === 'string' && value.includes('[object Promise]')))
    throw new TypeError(`${place} gets a promise instead of its result; add await`)
}
