import { javaScriptText } from '../../../shared/javascript-text.ts'
import type { VariableScope } from '../../../shared/task/code.ts'
import { isPasswordName, isSecretVariable } from '../../../shared/task/secret-names.ts'
import { accounted } from '../common/accounting.ts'
import { columnsOf } from '../common/data-sets.ts'
import { list, record, text, type Foreign } from '../common/foreign.ts'

/** The variables that a collection starts with. */

export interface DeclaredValue {
  text: string
  /** As in the file. */
  value: unknown
  /** A variable with a type converts all its values to that type. */
  type: 'string' | 'number' | 'boolean' | undefined
  isSecret: boolean
  /** See `CollectionVariable.isOfMachine`. */
  isOfMachine?: boolean
}

/** A data file, under its name in the task. */
export interface DeclaredData {
  name: string
  /** The first values of each column. */
  samples: ReadonlyMap<string, readonly unknown[]>
  /** The columns with numbers such as `007`, which newman reads as 7. */
  shortened: readonly string[]
}

/** A text with which a request logs in. Servers lock an account after wrong passwords; a wrong token names none. */
export interface Credential {
  written: string
  isPassword: boolean
}

/** What happens to a variable that nothing defines, as the reason of its note. With `no-value`, a run is refused. */
export type Lack = 'as-written' | 'secret-as-written' | 'no-value'

const OTHER_PASSWORD = /passw|client[-_]?secret/i

export class DeclaredVariables {
  readonly scopes: Record<Exclude<VariableScope, 'data'>, Map<string, DeclaredValue>> = {
    environment: new Map(),
    collection: new Map(),
    globals: new Map(),
  }
  data: DeclaredData | null = null
  environmentName: string | undefined
  /** The tool sends a variable without a value as it is written. The others refuse to send the request. */
  sendsPlaceholders = false
  /** The chosen environment has given some request its server. */
  hasServer = false
  /** Values of `--env` whose names the collection does not contain. They may mean a variable by its name in the task. */
  readonly unnamed: Set<string> = new Set()
  readonly #tokens = new Set<string>()
  readonly #passwords = new Set<string>()

  lackOf(name: string): Lack {
    const isPassword = this.#passwords.has(name) || isPasswordName(name) || OTHER_PASSWORD.test(name)
    if (isPassword || !this.sendsPlaceholders) return 'no-value'
    return this.#tokens.has(name) || isSecretVariable(name) ? 'secret-as-written' : 'as-written'
  }

  /**
   * The variable that a host lacks, if its request fails while the others are sent, as in its tool. Otherwise such a host
   * refuses the run.
   */
  failingHost(resolved: string): string | undefined {
    const [name] = this.hasServer && this.sendsPlaceholders ? variableNamesIn(resolved) : []
    return name !== undefined && this.find(name) === undefined && this.lackOf(name) !== 'no-value' ? name : undefined
  }

  /** The variables in a password, a token or a key are secrets whatever their names, and so are those in their values. */
  addCredential({ written, isPassword }: Credential): void {
    const names = isPassword ? this.#passwords : this.#tokens
    for (const name of variableNamesIn(written)) {
      if (names.has(name)) continue
      names.add(name)
      this.addCredential({ written: this.find(name)?.text ?? '', isPassword })
    }
  }

  /** The first variable in a text, or in the values of its variables, that has a value of the machine. */
  ofMachineIn(written: string): string | undefined {
    const isOfMachine = (name: string): boolean => this.find(name)?.isOfMachine === true
    const open = resolvedText(written, (name) => (isOfMachine(name) ? undefined : this.find(name)?.text))
    return variableNamesIn(open).find(isOfMachine)
  }

  find(name: string): DeclaredValue | undefined {
    const { environment, collection, globals } = this.scopes
    return environment.get(name) ?? collection.get(name) ?? globals.get(name)
  }

  isShortened(name: string): boolean {
    return this.data?.shortened.includes(columnsOf([name])[0]!) === true
  }

  /** Adds variables of an environment, a collection or a folder. Earlier ones take precedence. */
  add(scope: keyof DeclaredVariables['scopes'], variables: unknown): void {
    for (const variable of list(variables).map(record)) {
      const { key, id, value, disabled, enabled } = variable
      const name = text(key) ?? text(id) ?? ''
      accounted(value)
      if (name !== '' && disabled !== true && enabled !== false && !this.scopes[scope].has(name))
        this.scopes[scope].set(name, declaredValue(name, variable))
    }
  }
}

const CASTS = { string: javaScriptText, number: Number, boolean: Boolean }

function declaredValue(name: string, { value: written = '', type: kind, isOfMachine }: Foreign): DeclaredValue {
  const type = kind === 'string' || kind === 'number' || kind === 'boolean' ? kind : undefined
  const value = type === undefined ? written : CASTS[type](written)
  const isSecret = kind === 'secret' || isSecretVariable(name)
  return { text: javaScriptText(value), value, type, isSecret, ...(isOfMachine === true && { isOfMachine }) }
}

/** Converts the texts of a request, which contain the variables of a collection, to those of a task. */
export interface RequestTexts {
  /** @param encode encodes the text between the variables. */
  translated(written: string, encode?: (text: string) => string): string
  /** For a path and a query. */
  inUrl(written: string): string
  /** Puts a part of a URL into `env`, and returns the variable that stands for it. */
  hidden(name: string, text: string): string
  /**
   * Replaces the variables by their values, as far as they are known.
   * @param isFinal the run cannot change the result, so a variable stays if a script may change its value.
   */
  resolved(written: string, isFinal?: boolean): string
  /** For a host without a value: the server that stands for it if the run will know it, and otherwise null. */
  laterServer(written: string): string | null
}

const MAX_NESTING = 10

/** Replaces the variables in a text by their values, as far as they have one. */
export function resolvedText(written: string, valueOf: (name: string) => string | undefined): string {
  let result = written
  for (let depth = 0; depth < MAX_NESTING && result.length < 65_536; depth += 1) {
    const next = result.replace(/\{\{([^{}]{1,200})\}\}/g, (whole, name: string) => valueOf(name.trim()) || whole)
    if (next === result) return result
    result = next
  }
  return result
}

/** The names of the variables in a text. */
export function variableNamesIn(written: string): string[] {
  return [...written.matchAll(/\{\{([^{}]{1,200})\}\}/g)].map(([, name]) => name!.trim())
}

/** Other braces, such as `{{#each}}`, are templates of the target itself, unless a variable has that name. */
export function looksLikeVariable(name: string): boolean {
  return /^[\w.: -]+$/.test(name)
}

/** Names of task variables consist of letters, digits and _. Bruno's `process.env.NAME` is the machine's `NAME`. */
export function taskVariableName(name: string): string {
  return (
    name
      .replace(/^process\.env\./, '')
      .replace(/\W+/g, '_')
      .replace(/^(?=\d)/, '_')
      .slice(0, 60) || '_'
  )
}
