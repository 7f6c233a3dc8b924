import type { CodeSpec, InitialValue } from '../../../shared/task/code.ts'
import { isSecretVariable } from '../../../shared/task/secret-names.ts'
import { columnsOf } from '../common/data-sets.ts'
import { escaped } from '../common/extractions.ts'
import { literally } from '../../../shared/task/expressions/template-text.ts'
import type { ImportNotes } from '../common/notes.ts'
import {
  looksLikeVariable,
  resolvedText,
  variableNamesIn,
  type DeclaredVariables,
  type Lack,
  type RequestTexts,
} from './declared.ts'
import { InitialValues } from './initial-values.ts'
import { isNumberText } from './iteration-data.ts'
import type { AdapterCode } from './request.ts'

/**
 * The variables of a collection whose scripts are executed. Requests name them as `{{pm NAME}}`, and each keeps its
 * scope and type.
 */

const DYNAMIC = /^\$(?:guid|timestamp|isoTimestamp|random[A-Z]\w*)$/
/** A call that sets a variable, with its name, and with its value if that is a fixed text. */
const SETTING = /\bset(?:\w+Variable)?\s*\(\s*(["'`])([^"'`$]+)\1\s*,\s*(?:(["'`])([^"'`$\s]+)\3\s*\))?/g
/** How the scripts of httpyac set one. */
const EXPORTING = /(?:\bexports|\$global)(?:\.|\[["'])([\w$-]+)(?:["']\])?\s*=(?!=)/g
const SETS_ANY_NAME =
  /(?:(?:environment|variables|globals?)\s*\.\s*set|\bset\w+Variable)\s*\((?!\s*(["'`])[^"'`$]+\1\s*,)|\beval\s*\(|\bmodule\.exports\b|assign\(\s*exports\b/i

export class ExecutedVariables implements RequestTexts {
  /** Stands for a host that only the run will know. */
  server: string | null = null
  readonly values = new InitialValues()
  readonly #scopes: Record<string, Map<string, InitialValue>> = {}
  readonly #declared: DeclaredVariables
  readonly #notes: ImportNotes
  /** The scripts, and the values of variables, which scripts may evaluate. */
  readonly #code: string
  /** What scripts set, with the first fixed text that it gets. */
  readonly #set = new Map<string, string | undefined>()
  readonly #setsAnyName: boolean
  readonly #used = new Set<string>()
  /** The names in `env` of secret parts of URLs. */
  readonly #hidden = new Map<string, string>()

  constructor(declared: DeclaredVariables, scripts: readonly string[], notes: ImportNotes, adapter?: AdapterCode) {
    this.#declared = declared
    this.#notes = notes
    const values = Object.values(declared.scopes).flatMap((scope) => [...scope.values()].map(({ text }) => text))
    this.#code = [...scripts, ...values.filter((one) => /\b(?:pm|postman|insomnia)\./.test(one))].join('\n')
    for (const [, , name, , value] of this.#code.matchAll(SETTING)) this.#set.set(name!, this.#set.get(name!) ?? value)
    for (const [, name] of this.#code.matchAll(EXPORTING)) this.#set.set(name!, this.#set.get(name!))
    for (const name of adapter?.definedNames ?? []) this.#set.set(name, this.#set.get(name))
    for (const name of (adapter?.filledTexts ?? []).flatMap(variableNamesIn)) this.#use(name)
    this.#setsAnyName = adapter?.definesAnyName ?? SETS_ANY_NAME.test(this.#code)
    for (const [scope, variables] of Object.entries(declared.scopes)) {
      const entries = [...variables]
        .filter(([name]) => !declared.unnamed.has(name))
        .map(([name, one]) => [name, this.values.of(name, scope, one, this.#set.has(name))] as const)
      this.#scopes[scope] = new Map(entries)
    }
  }

  translated(written: string, encode: (text: string) => string = (one) => one): string {
    const pieces = written.split(/(\{\{[^{}]{1,200}\}\})/)
    return pieces.map((piece, i) => (i % 2 === 0 ? literally(encode(piece)) : this.#variable(piece))).join('')
  }

  /** The text is encoded after the scripts, so they see it as it is written. */
  inUrl(written: string): string {
    const pieces = written.split(/([ \\]+)(?![^{}]*\}\})/)
    const translated = pieces.map((piece, i) => (i % 2 === 0 ? this.translated(piece) : `{{'${piece}'}}`))
    return translated.join('').replace(/[^\S ]/g, encodeURIComponent)
  }

  hidden(name: string, text: string): string {
    return `{{raw env.${this.#hidden.getOrInsertComputed(text, () => this.values.add('env', name, text, true))}}}`
  }

  #variable(written: string): string {
    const name = written.slice(2, -2)
    if (name === '$openingBraces') return literally('{{')
    if (name.includes('"') && name.includes("'")) return literally(written)
    this.#use(name)
    if (name.startsWith('$') && !DYNAMIC.test(name) && !this.#declared.find(name) && !this.#isLate(name))
      this.#notes.skip(written, this.#declared.sendsPlaceholders ? 'no-such-variable' : 'dynamic')
    return `{{pm ${/^[\w$.-]+$/.test(name) ? name : name.includes('"') ? `'${name}'` : `"${name}"`}}}`
  }

  #use(name: string): void {
    if (this.#used.has(name)) return
    this.#used.add(name)
    for (const inner of variableNamesIn(this.#declared.find(name)?.text ?? '')) this.#use(inner)
  }

  resolved(written: string, isFinal = false): string {
    return resolvedText(written, (name) => {
      const initial = this.#declared.find(name)?.text
      return isFinal && initial && this.#set.has(name) ? undefined : initial || this.#set.get(name)
    })
  }

  laterServer(written: string): string | null {
    return this.isKnownLater(written) || this.failingHost(written) !== undefined ? this.server : null
  }

  /** See `DeclaredVariables.failingHost`. */
  failingHost(written: string): string | undefined {
    return this.isKnownLater(written) ? undefined : this.#declared.failingHost(this.resolved(written))
  }

  /** Whether scripts or rows of data give a value to all variables that have none. */
  isKnownLater(written: string): boolean {
    const names = variableNamesIn(this.resolved(written))
    return names.length > 0 && names.every((name) => this.#isLate(name))
  }

  /** Gives a value to a variable that has none. */
  define(name: string, text: string): void {
    const value = { text, value: text, type: undefined, isSecret: false }
    this.#declared.scopes.environment.set(name, value)
    this.#scopes['environment']!.set(name, this.values.of(name, 'environment', value, false))
  }

  /** For a text that is filled in before any script is executed. */
  initialText(written: string): string {
    return written.replace(/\{\{([^{}]{1,200})\}\}/g, (whole, name: string) => {
      const initial =
        Object.values(this.#scopes)
          .find((scope) => scope.has(name))
          ?.get(name) ?? this.#missing(name)
      const text = String(typeof initial === 'object' ? initial.value : initial)
      return this.#declared.find(name)?.text.includes('{{') === true ? literally(this.resolved(whole)) : text
    })
  }

  #isLate(name: string): boolean {
    return this.#isColumn(name) || this.#maySet(name)
  }

  #isColumn(name: string): boolean {
    return this.#declared.data?.samples.has(columnsOf([name])[0]!) === true
  }

  /** A name that is computed usually stands somewhere in the code. Insomnia also has paths such as `user.id`. */
  #maySet(name: string): boolean {
    if (this.#set.has(name) || this.#set.has(name.split('.')[0]!)) return true
    return this.#setsAnyName && new RegExp(`(?<![\\w{])${escaped(name)}(?![\\w}])`).test(this.#code)
  }

  /** Call it after the last request. Reports the variables of requests that nothing defines. */
  initial(): NonNullable<CodeSpec['variables']> {
    for (const name of this.#used) {
      const { text, isSecret } = this.#declared.find(name) ?? {}
      if (this.#isLate(name)) continue
      if (text === '' && isSecret === true)
        this.#notes.skip(`{{${name}}}`, 'empty-secret', { name: this.values.nameOf(name, true) })
      else if (text !== undefined || !looksLikeVariable(name)) continue
      else if (this.#setsAnyName) this.#notes.skip(`{{${name}}}`, 'perhaps-set')
      else if (!this.#scopes['environment']!.has(name)) this.#missing(name, this.#declared.lackOf(name))
    }
    this.#addUnnamed()
    const scopes = [...Object.entries(this.#scopes), ['data', this.#columns()] as const]
    return Object.fromEntries(
      scopes.flatMap(([scope, all]) => (all.size === 0 ? [] : [[scope, Object.fromEntries(all)]])),
    )
  }

  /** They come last, so that they take no name that a note has told the user. Scripts may compute theirs. */
  #addUnnamed(): void {
    for (const name of this.#declared.unnamed) {
      const value = this.#declared.scopes.environment.get(name)
      if (value !== undefined && !Object.hasOwn(this.values.env, name))
        this.#scopes['environment']!.set(name, this.values.of(name, 'environment', value, false))
    }
  }

  /** Its value comes from the environment. */
  #missing(name: string, lack: Lack = 'no-value'): string {
    const ours = this.values.add('env', name, '', isSecretVariable(name))
    if (lack !== 'no-value') this.values.defaults[ours] = `{{${name}}}`
    this.#notes.skip(`{{${name}}}`, lack, { name: ours })
    this.#scopes['environment']!.set(name, `{{env.${ours}}}`)
    return `{{env.${ours}}}`
  }

  /** The column `First_Name` of a task is the variable `First Name`. */
  #columns(): Map<string, InitialValue> {
    const { name: data, samples = new Map<string, readonly unknown[]>() } = this.#declared.data ?? {}
    const names = [...this.#used, ...[...this.#code.matchAll(/(["'`])([^"'`\n]{1,200})\1/g)].map((found) => found[2]!)]
    const entries = [...samples].map(([column, values]): [string, InitialValue] => {
      const name = names.find((one) => columnsOf([one])[0] === column) ?? column
      if (names.includes(name) && this.#declared.isShortened(name)) this.#notes.skip(name, 'number-shortened')
      const value = `{{${data}.${column}}}`
      if (values.every((one) => typeof one === 'string')) return [name, value]
      const isAuto = values.every((one) => typeof one === 'number' || (typeof one === 'string' && !isNumberText(one)))
      return [name, isAuto ? { value, type: 'auto' } : { value: `{{json ${data}.${column}}}`, type: 'json' }]
    })
    return new Map(entries)
  }
}
