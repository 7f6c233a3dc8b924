import { isSecretVariable } from '../../../shared/task/secret-names.ts'
import { secretVariableName } from '../../../shared/task/secrets/system-variables.ts'
import { columnsOf } from '../common/data-sets.ts'
import { literally } from '../../../shared/task/expressions/template-text.ts'
import { encodeUrlText } from '../common/foreign.ts'
import { free } from '../common/names.ts'
import type { ImportNotes } from '../common/notes.ts'
import {
  looksLikeVariable,
  resolvedText,
  taskVariableName,
  variableNamesIn,
  type DeclaredValue,
  type DeclaredVariables,
  type RequestTexts,
} from './declared.ts'
import type { PlainValue } from './request.ts'

/** Those of Postman's variables that a task has too. The others, such as `$randomCity`, need Postman's library. */
const DYNAMIC: Readonly<Record<string, string>> = {
  // Not of Postman. Other readers use it for a literal `{{`, which Postman cannot escape.
  $openingBraces: literally('{{'),
  $guid: '{{uuid}}',
  $randomUUID: '{{uuid}}',
  $timestamp: '{{now s}}',
  $isoTimestamp: '{{now iso}}',
  $randomInt: '{{int 0 1000}}',
  $randomBoolean: '{{pick true false}}',
  $randomAlphaNumeric: '{{string 1 0-9a-z}}',
}

const MAX_NESTED = 10_000
const VARIABLE = /(\{\{[^{}]{1,200}\}\})/
const OF_TASK = /\{\{(?:raw )?([\w-]+)\.([\w-]+)\}\}/g
/** A task and Postman encode these characters differently. */
const ODD_IN_URL = /[\\^|`{}#]|%(?![\da-f]{2})/i

/**
 * The variables of a collection in plain steps. One with a value goes to `vars`, or to `env` if it looks like a secret. One
 * without a value also goes to `env`.
 */
export class PlainVariables implements RequestTexts {
  readonly vars: Record<string, string> = {}
  readonly env: Record<string, string> = {}
  readonly draw: Record<string, string> = {}
  /** The names in `env` that are empty in the collection. */
  readonly empty: string[] = []
  /** See `ImportRecord.defaults`. */
  readonly defaults: Record<string, string> = {}
  /** The extracted values that requests use. */
  readonly taken: Set<string> = new Set()
  /** False once a text has been found that a task would not send as Postman does. */
  isExact = true
  readonly #declared: DeclaredVariables
  readonly #notes: ImportNotes
  readonly #everSet: ReadonlySet<string>
  /** The templates of the variables that {@link set} has been given. */
  readonly #set = new Map<string, string>()
  /** The variables that stand for another at present. */
  readonly #others = new Map<string, string>()
  readonly #names = new Map<string, string>()
  /** Variables whose text is being translated. */
  readonly #open = new Set<string>()

  /** @param everSet the names that {@link set} will be given. */
  constructor(declared: DeclaredVariables, notes: ImportNotes, everSet: ReadonlySet<string> = new Set()) {
    this.#declared = declared
    this.#notes = notes
    this.#everSet = everSet
  }

  /** Gives values to variables for the requests that follow. Returns the `extract` of those that come from a response. */
  set(values: readonly PlainValue[]): Record<string, string> {
    const extract: Record<string, string> = {}
    for (const value of values) {
      const ours = this.#nameOf(value.name)
      if ('other' in value) this.#others.set(value.name, `{{${value.other}}}`)
      else if ('extract' in value) {
        extract[ours] = value.extract
        this.#set.set(value.name, `{{step.${ours}}}`)
      } else if (value.isDrawn === true) {
        const drawn = free(ours, (one) => Object.hasOwn(this.draw, one))
        this.draw[drawn] = value.template
        this.#set.set(value.name, `{{draw.${drawn}}}`)
      } else this.#set.set(value.name, value.template)
    }
    return extract
  }

  translated(written: string, encode: (text: string) => string = (one) => one): string {
    return written
      .split(VARIABLE)
      .map((piece, i) => (i % 2 === 0 ? literally(encode(piece)) : this.#variable(piece.slice(2, -2), encode)))
      .join('')
  }

  /** Postman inserts values without encoding `/`, `?`, `&` and the like. */
  inUrl(written: string): string {
    const text = this.translated(written, encodeUrlText).replace(OF_TASK, (whole, kind: string, name: string) => {
      const isKnown = kind === 'vars' && /^[\w.~-]+$/.test(this.vars[name]!)
      return isKnown ? whole : `{{raw ${kind}.${name}}}`
    })
    const [path = '', query = ''] = text.split(/\?(.*)/s)
    const fixed = this.resolved(written).replace(/\{\{[^{}]*\}\}/g, '')
    this.isExact &&=
      !/[\\^|`]|\/\.\.?(?:$|[/?])|\?.*[{}]/.test(fixed) &&
      !/\{\{(?:'|now iso|date [^{}]*(?:iso|[:,/]))/.test(text) &&
      this.valuesIn(path).every(
        (value) => !ODD_IN_URL.test(value.replace(/[{}`]/g, '')) && !/\?.*['{}`]/.test(value),
      ) &&
      this.valuesIn(query).every((value) => !ODD_IN_URL.test(value) && !value.includes("'"))
    return text
  }

  hidden(name: string, text: string): string {
    const value = encodeUrlText(text)
    const ours = free(secretVariableName(this.#nameOf(name)), (one) => (this.env[one] ?? value) !== value)
    this.env[ours] = value
    return `{{raw env.${ours}}}`
  }

  resolved(written: string): string {
    return resolvedText(
      written,
      (name) => this.#others.get(name) ?? (this.#isOfRun(name) ? undefined : this.#declared.find(name)?.text),
    )
  }

  /** The host of a step is fixed. */
  laterServer(written: string): null {
    this.isExact &&= !this.isOfRun(written) && this.#declared.failingHost(this.resolved(written)) === undefined
    return null
  }

  /** Whether a text contains a value that is only known during the run. */
  isOfRun(written: string): boolean {
    return variableNamesIn(this.resolved(written)).some((name) => this.#isOfRun(name))
  }

  /** What is known of the values in a text of the task. Of a column, these are its first cells. */
  valuesIn(text: string): string[] {
    return [...text.matchAll(OF_TASK)].flatMap(([, kind, name]) => this.#valuesOf(kind!, name!))
  }

  /** A text of the task with the values that it starts with. `0` stands for those that come later. */
  filled(text: string): string {
    return text.replace(OF_TASK, (_, kind: string, name: string) => this.#valuesOf(kind, name)[0] ?? '0')
  }

  #valuesOf(kind: string, name: string): string[] {
    if (kind === 'vars') return [this.vars[name]!]
    if (kind !== 'env') return kind === this.#declared.data?.name ? (this.#cellsOf(name)?.map(String) ?? []) : []
    const value = this.env[name] || this.defaults[name]
    return value === undefined && !this.empty.includes(name) ? [] : [value ?? '']
  }

  #isOfRun(name: string): boolean {
    return this.#everSet.has(name) || this.#cellsOf(name) !== undefined
  }

  /** In a task, the column `First Name` is called `First_Name`. */
  #cellsOf(name: string): readonly unknown[] | undefined {
    return this.#declared.data?.samples.get(columnsOf([name])[0]!)
  }

  #variable(name: string, encode: (text: string) => string): string {
    const other = this.#others.get(name)
    if (other !== undefined) return this.translated(other, encode)
    if (name.startsWith('$')) return this.#dynamic(name)
    this.isExact &&= name === name.trim()
    if (this.#everSet.has(name)) {
      this.isExact &&= this.#set.has(name)
      this.taken.add(this.#nameOf(name))
      return this.#set.get(name) ?? ''
    }
    const cells = this.#cellsOf(name)
    if (cells !== undefined) {
      const isText = (cell: unknown): boolean =>
        typeof cell === 'string' ? !cell.includes('{{') : typeof cell !== 'object'
      this.isExact &&= cells.every(isText) && !this.#declared.isShortened(name)
      return `{{${this.#declared.data!.name}.${columnsOf([name])[0]!}}}`
    }
    const known = this.#open.has(name) ? undefined : this.#declared.find(name)
    if (known === undefined) return looksLikeVariable(name) ? this.#stored(name, known, '') : literally(`{{${name}}}`)
    const value = this.resolved(known.text)
    if (!value.includes('{{')) return this.#stored(name, known, value)
    // A secret must stay in a variable, because reports could not mask it otherwise.
    this.isExact &&= !known.isSecret || this.isOfRun(value)
    // Variables that name each other several times grow without bounds.
    this.isExact &&= value.length < MAX_NESTED
    if (!this.isExact) return ''
    this.#open.add(name)
    const nested = this.translated(known.text, encode)
    this.#open.delete(name)
    return nested
  }

  #stored(name: string, known: DeclaredValue | undefined, value: string): string {
    const isSecret = known?.isSecret ?? isSecretVariable(name)
    const place = isSecret || value === '' ? 'env' : 'vars'
    const base = isSecret ? secretVariableName(this.#nameOf(name)) : this.#nameOf(name)
    const ours = free(base, (one) => (this[place][one] ?? value) !== value)
    this[place][ours] = value
    if (known === undefined) {
      const lack = this.#declared.lackOf(name)
      if (lack !== 'no-value') this.defaults[ours] = `{{${name}}}`
      this.#notes.skip(`{{${name}}}`, lack, { name: ours })
    } else if (value === '') {
      if (!this.empty.includes(ours)) this.empty.push(ours)
      if (isSecret) this.#notes.skip(`{{${name}}}`, 'empty-secret', { name: ours })
    }
    return `{{${place}.${ours}}}`
  }

  /** A name that Postman does not know stays text. */
  #dynamic(name: string): string {
    if (Object.hasOwn(DYNAMIC, name)) return DYNAMIC[name]!
    this.isExact &&= !/^\$random[A-Z]/.test(name)
    this.#notes.skip(`{{${name}}}`, this.#declared.sendsPlaceholders ? 'no-such-variable' : 'dynamic')
    return literally(`{{${name}}}`)
  }

  #nameOf(name: string): string {
    return this.#names.getOrInsertComputed(name, () => {
      const taken = new Set(this.#names.values())
      return free(taskVariableName(name), (one) => taken.has(one))
    })
  }
}
