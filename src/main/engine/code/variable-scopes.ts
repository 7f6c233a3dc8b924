import { isRecord } from '../../../shared/records.ts'
import type { SetupScope } from '../../../shared/task/workload/setup-variables.ts'
import { sdk } from './libraries.ts'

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
  /** `{{name}}` stays as it is, as for null in a data file. */
  isNotInserted?: true
}

/** The variables that a scope starts with. */
export interface InitialVariables {
  get(name: string): CodeVariable | undefined
  keys(): Iterable<string>
}

export interface ScopeOwner {
  changed(scope: SetupScope, name: string, value: unknown): void
}

const NO_SCOPES: readonly VariableScope[] = []
const NO_VARIABLES: InitialVariables = new Map<string, CodeVariable>()
const IN_BRACES = /\{\{([^{}]*?)\}\}/g
/** Insomnia's scripts write `{{ _.name }}`. */
const OF_INSOMNIA = /^\s*_\.(\S+)\s*$/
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
    return JSON.parse(variable.value as string)
  } catch {
    return null
  }
}

/** @param isLocal Postman passes on `pm.variables` as a whole, and only the calls of `set` for the other scopes. */
function passAsJson(variable: CodeVariable, given: unknown, isLocal: boolean): void {
  if (isLocal && given === undefined) return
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

  /** @param outer are searched in order for what this scope lacks. */
  constructor(owner: ScopeOwner, kind: SetupScope, initial: InitialVariables, outer = NO_SCOPES) {
    this.#owner = owner
    this.#kind = kind
    this.#initial = initial
    this.#outer = outer
  }

  has(name: unknown): boolean {
    return this.#find(String(name)) !== undefined
  }

  /** Without the outer scopes. Postman does not have it. */
  hasOwn(name: unknown): boolean {
    return this.#findHere(String(name)) !== undefined
  }

  get(name: unknown): unknown {
    const variable = this.#find(String(name))
    if (variable?.saved !== undefined) (this.#used ??= new Map()).set(variable, variable.value)
    return valueOf(variable)
  }

  set(key: unknown, value: unknown, type?: string): void {
    const name = String(key)
    refusePromise(value, `the variable ${name}`)
    // Postman has no type `json`. Here it only stands for an initial value that is no text.
    const former = this.#findHere(name)?.type
    const variable = typedVariable(value, type ?? (former === 'json' ? undefined : former))
    ;(this.#own ??= new Map()).set(name, variable)
    if (typeof value !== 'string') (this.#used ??= new Map()).set(variable, value)
    this.#owner.changed(this.#kind, name, variable.value)
  }

  /**
   * @param asJson Postman passes values on as JSON. So a date becomes its ISO text and `undefined` becomes null, and a
   * change within an object is lost unless the script sets the variable again.
   */
  endScript(asJson: boolean): void {
    if (this.#used === null) return
    if (asJson) for (const [variable, given] of this.#used) passAsJson(variable, given, this.#outer.length > 0)
    this.#used = null
  }

  /** Forgets what scripts have changed. */
  restore(initial: InitialVariables): void {
    this.#initial = initial
    this.#own = null
  }

  unset(key: unknown): void {
    const name = String(key)
    if (this.#initial.get(name) === undefined) this.#own?.delete(name)
    else (this.#own ??= new Map()).set(name, null)
    this.#owner.changed(this.#kind, name, undefined)
  }

  clear(): void {
    const names = this.#names()
    this.#initial = NO_VARIABLES
    this.#own = null
    for (const name of names) this.#owner.changed(this.#kind, name, undefined)
  }

  toObject(): Record<string, unknown> {
    const names = [...this.#outer.toReversed(), this].flatMap((scope) => scope.#names())
    return Object.fromEntries(names.map((name) => [name, this.get(name)]))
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
      text = text.replace(IN_BRACES, (written, name: string) => {
        const variable = this.#find(name) ?? this.#find(OF_INSOMNIA.exec(name)?.[1] ?? name)
        if (variable === undefined) return name.startsWith('$') ? dynamicValue(written) : written
        if (variable.isNotInserted) return written
        const value = valueOf(variable)
        return value === undefined ? '' : codeText(value)
      })
      if (text === before) break
    }
    return text
  }

  #find(name: string): CodeVariable | undefined {
    let found = this.#findHere(name)
    for (let i = 0; found === undefined && i < this.#outer.length; i++) found = this.#outer[i]!.#findHere(name)
    return found
  }

  #findHere(name: string): CodeVariable | undefined {
    const own = this.#own?.get(name)
    return own === undefined ? this.#initial.get(name) : (own ?? undefined)
  }

  #names(): string[] {
    const names = new Set([...this.#initial.keys(), ...(this.#own?.keys() ?? [])])
    return [...names].filter((name) => this.#findHere(name) !== undefined)
  }
}

/** Such as `{{$guid}}` or `{{$randomCity}}`. */
function dynamicValue(written: string): string {
  return sdk.Property.replaceSubstitutions(written, [] as never)
}

/** A forgotten `await` would otherwise be sent as `{}` or `[object Promise]`. */
export function refusePromise(value: unknown, place: string): void {
  if (value instanceof Promise || (typeof value === 'string' && value.includes('[object Promise]')))
    throw new TypeError(`${place} gets a promise instead of its result; add await`)
}

/** The text of a value that code has made. Objects such as the hashes of CryptoJS have a `toString` of their own. */
export function codeText(value: unknown): string {
  return String(value)
}
