import { javaScriptText } from '../../../shared/javascript-text.ts'
import { MASK, maskNamed } from '../../../shared/task/masking.ts'
import { isSecretVariable } from '../../../shared/task/secret-names.ts'
import { secretVariableName } from '../../../shared/task/secrets/system-variables.ts'
import { columnsOf } from '../common/data-sets.ts'
import { encodeUrlText, literally } from '../common/foreign.ts'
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
import { free } from '../common/names.ts'
import { DrawnValues } from './drawn-values.ts'
import {
  NOTHING,
  Untranslatable,
  type DrawnPart,
  type ScriptValue,
  type TextPart,
  type VariableScope,
} from './script-values.ts'

/**
 * The variables of a collection whose scripts are translated. A variable with a value goes to `vars`, or to `env` if it
 * looks like a secret. A variable without a value also goes to `env`. Variables that scripts set between requests go to
 * `extract` (response values) or `draw` (random values and dates).
 */

/** In the order in which a variable is looked for. */
const SCOPES: readonly VariableScope[] = ['local', 'data', 'environment', 'collection', 'globals']

type Entry =
  | DeclaredValue
  /** Set by a script: a mix of text in Postman's syntax and task variables. Or a column, with its first values. */
  | { parts: readonly (string | { variable: string })[]; samples?: readonly unknown[] }

export class PostmanVariables implements RequestTexts {
  readonly vars: Record<string, string> = {}
  readonly env: Record<string, string> = {}
  /** The names in `env` that are empty in the collection. */
  readonly empty: string[] = []
  /** See `ImportRecord.defaults`. */
  readonly defaults: Record<string, string> = {}
  readonly draw = new DrawnValues()
  /** What the current step extracts, by the name of the variable. */
  extract: Record<string, string> = {}
  /** The checks that must pass for each of these extractions. */
  conditions = new Map<string, readonly string[]>()
  readonly #scopes: Readonly<Record<VariableScope, Map<string, Entry>>>
  readonly #names = new Map<string, string>()
  readonly #notes: ImportNotes
  readonly #declared: DeclaredVariables
  /** Variables whose text is being translated. */
  readonly #open = new Set<string>()
  /** The variables that are read before they are set, with their initial values. Null for the others. */
  readonly #initial = new Map<string, string | null>()
  readonly #unset = new Set<string>()
  /** Variables without a value that scripts have read, and those that get theirs when the run starts. */
  readonly #readAsEmpty = new Set<string>()
  readonly #givenLater = new Set<string>()
  #isExact = true

  constructor(declared: DeclaredVariables, notes: ImportNotes) {
    const { scopes, data, hasOneScope } = declared
    this.#declared = declared
    this.#notes = notes
    const environment = new Map<string, Entry>(scopes.environment)
    const columns = [...(data?.samples ?? [])].map(([column, samples]): [string, Entry] => [
      column,
      { parts: [{ variable: `${data!.name}.${column}` }], samples },
    ])
    this.#scopes = {
      local: new Map(),
      data: new Map(columns),
      environment,
      collection: hasOneScope ? environment : new Map(scopes.collection),
      globals: new Map(scopes.globals),
    }
  }

  beginStep(): void {
    this.extract = {}
    this.conditions = new Map()
  }

  /**
   * Call it after the last request. Throws {@link Untranslatable} if a request needs a value that a task does not have,
   * or if Postman would hand one from an iteration to the next.
   */
  finish(): void {
    const isCarriedOver = [...this.#initial].some(([name, first]) => first !== null && first !== this.#stateOf(name))
    const isReadTooEarly = [...this.#readAsEmpty].some((name) => this.#givenLater.has(name))
    if (isCarriedOver || isReadTooEarly || !this.#isExact) throw new Untranslatable()
  }

  /** The value that a script reads. @param scope null to search all scopes. */
  get(scope: VariableScope | null, name: string): ScriptValue {
    this.#noteRead(name)
    const entry = scope === null ? this.#find(name) : this.#entry(scope, name)
    const found = this.#find(name) ?? { text: '' }
    if ('text' in found && found.text === '') this.#readAsEmpty.add(name)
    if (entry === undefined) return NOTHING
    return 'value' in entry
      ? { is: 'fixed', value: entry.value }
      : { is: 'text', parts: entry.parts.map((part) => this.#withOrigin(part)) }
  }

  #noteRead(name: string): void {
    if (this.#declared.isShortened(name)) this.#notes.skip(name, 'number-as-written')
    if (!this.#initial.has(name)) this.#initial.set(name, this.#stateOf(name))
  }

  #stateOf(name: string): string {
    const entry = this.#find(name)
    return JSON.stringify(entry === undefined ? null : 'value' in entry ? [entry.text] : entry)
  }

  #withOrigin(part: string | { variable: string }): TextPart {
    if (typeof part === 'string') return part
    return { ...part, isOfResponse: Object.hasOwn(this.extract, part.variable.replace(/^step\./, '')) }
  }

  /** Stores a value that a script sets. Values of the response are extracted by the current step. */
  set(scope: VariableScope, name: string, parts: readonly TextPart[], typed?: unknown): void {
    const isText = parts.every((part) => typeof part === 'string')
    if (!this.#initial.has(name)) this.#initial.set(name, null)
    const before = this.#scopes[scope].get(name)
    const type = before !== undefined && 'type' in before ? before.type : undefined
    if (scope === 'data' || (type !== undefined && type !== 'string')) throw new Untranslatable()
    if (!isText)
      return void this.#scopes[scope].set(name, { parts: this.#stored(name, this.#withFallback(name, parts)) })
    const text = parts.join('')
    const value = typed === undefined || type === 'string' ? text : typed
    this.#scopes[scope].set(name, { text, value, type, isSecret: isSecretVariable(name) })
  }

  /** If an optional value is missing, later requests are sent with the one that the variable had before. */
  #withFallback(name: string, parts: readonly TextPart[]): readonly TextPart[] {
    const [part, ...others] = parts
    if (typeof part !== 'object' || !('extract' in part) || part.isOptional !== true || others.length > 0) return parts
    const known = this.#find(name)
    if (known === undefined || / or "/.test(part.extract)) return parts
    const isEmpty = 'value' in known && known.text === ''
    const before = isEmpty ? '' : this.translated(`{{${name}}}`)
    if (before === `{{step.${this.#nameOf(name)}}}` && !Object.hasOwn(this.extract, this.#nameOf(name)))
      return [{ ...part, extract: `${part.extract} or keep` }]
    return /^(?:\{\{(?!step\.)[\w-]+\.[\w-]+\}\})?$/.test(before)
      ? [{ ...part, extract: `${part.extract} or "${before}"` }]
      : parts
  }

  unset(scope: VariableScope, name: string): void {
    if (!this.#initial.has(name)) this.#initial.set(name, null)
    this.#unset.add(name)
    this.#scopes[scope].delete(name)
  }

  /** Converts a text from a script for use in a request. @param name the variable name for values that are drawn. */
  written(name: string, parts: readonly TextPart[]): string {
    return this.#stored(name, parts)
      .map((part) => (typeof part === 'string' ? this.translated(part) : `{{${part.variable}}}`))
      .join('')
  }

  #stored(name: string, parts: readonly TextPart[]): (string | { variable: string })[] {
    const isDrawn = parts.every((part) => typeof part === 'string' || 'template' in part)
    if (isDrawn && parts.some((part) => typeof part !== 'string')) return [this.#drawn(name, parts)]
    return parts.map((part) => {
      if (typeof part === 'string' || 'variable' in part) return part
      if ('template' in part) return this.#drawn(name, [part])
      return { variable: `step.${this.#extracted(name, part.extract, part.checks)}` }
    })
  }

  #drawn(name: string, parts: readonly (string | DrawnPart)[]): { variable: string } {
    const pieces = parts.map((part) => (typeof part === 'string' ? this.translated(part) : part))
    return { variable: `draw.${this.draw.add(this.#nameOf(name), pieces)}` }
  }

  #extracted(name: string, expression: string, checks: readonly string[] = []): string {
    const isTaken = (one: string): boolean => Object.hasOwn(this.extract, one) && this.extract[one] !== expression
    const ours = free(this.#nameOf(name), isTaken)
    this.extract[ours] = expression
    this.conditions.set(ours, checks)
    return ours
  }

  /** Replaces the variables in a text, as scripts do with `pm.variables.replaceIn`. */
  filled(written: string): readonly TextPart[] {
    return written.split(/(\{\{[^{}]{1,200}\}\})/).flatMap((piece, index): readonly TextPart[] => {
      if (index % 2 === 0) return piece === '' ? [] : [piece]
      const name = piece.slice(2, -2).trim()
      if (name.startsWith('$')) return [{ template: this.#dynamic(name) }]
      const value = this.get(null, name)
      if (value.is === 'text') return value.parts
      const text = value.is === 'fixed' && value !== NOTHING ? javaScriptText(value.value) : piece
      this.#isExact &&= !text.includes('{{')
      return [text]
    })
  }

  /** Postman inserts values without encoding `/`, `?` and `&`. */
  inUrl(written: string): string {
    return this.translated(written, encodeUrlText).replace(
      /\{\{([\w-]+)\.([\w-]+)\}\}/g,
      (whole, kind: string, name: string) => {
        const known =
          kind === 'vars' || kind === 'env' || kind === 'draw' ? this.valuesOf(`${kind}.${name}`) : undefined
        return known && !/[/?&%=+]/.test(known.replace(/\{\{date [-+\w ]+/g, '')) ? whole : `{{raw ${kind}.${name}}}`
      },
    )
  }

  hidden(name: string, text: string): string {
    const value = encodeUrlText(text)
    const ours = free(secretVariableName(this.#nameOf(name)), (one) => (this.env[one] ?? value) !== value)
    this.env[ours] = value
    return `{{raw env.${ours}}}`
  }

  /** The value of a task variable such as `vars.city`, or the first values of a column. */
  valuesOf(variable: string): string | undefined {
    const [kind, name = ''] = variable.split('.')
    if (kind === 'vars' || kind === 'env') return this[kind][name]
    if (kind === 'draw') return this.draw.templateOf(name)
    const column = kind === 'step' ? undefined : this.#scopes.data.get(name)
    return column && 'parts' in column ? column.samples?.filter((one) => typeof one === 'string').join('\n') : undefined
  }

  translated(written: string, encode: (text: string) => string = (one) => one): string {
    return written
      .split(/(\{\{[^{}]{1,200}\}\})/)
      .map((piece, index) =>
        index % 2 === 0 ? literally(encode(piece)) : this.#variable(piece.slice(2, -2).trim(), encode),
      )
      .join('')
  }

  resolved(written: string): string {
    return resolvedText(written, (name) => {
      this.#noteRead(name)
      const entry = this.#find(name)
      return entry !== undefined && 'value' in entry ? entry.text : undefined
    })
  }

  /** Whether a text contains a value that is only known during the run. */
  isScripted(written: string): boolean {
    return variableNamesIn(this.resolved(written)).some((name) => 'parts' in (this.#find(name) ?? {}))
  }

  /** The host of a step is fixed. */
  laterServer(written: string): null {
    this.#isExact &&= !this.isScripted(written)
    return null
  }

  #find(name: string): Entry | undefined {
    return SCOPES.map((scope) => this.#entry(scope, name)).find((entry) => entry !== undefined)
  }

  /** In a task, the column `First Name` is called `First_Name`. */
  #entry(scope: VariableScope, name: string): Entry | undefined {
    return this.#scopes[scope].get(scope === 'data' ? columnsOf([name])[0]! : name)
  }

  #variable(name: string, encode: (text: string) => string): string {
    if (name.startsWith('$')) return this.#dynamic(name)
    this.#noteRead(name)
    const known = this.#find(name)
    if (known === undefined && !looksLikeVariable(name)) return literally(`{{${name}}}`)
    this.#isExact &&= known !== undefined || !this.#unset.has(name)
    if (known !== undefined && 'parts' in known) {
      if (known.samples?.includes(null) === true) this.#notes.skip(`${name}: null`, 'null-in-data')
      if (known.samples?.some((one) => typeof one === 'object' && one !== null))
        this.#notes.skip(name, 'object-in-data')
      return this.#nested(name, known.parts, encode)
    }
    const value = known === undefined ? '' : this.resolved(known.text)
    const hasOthers = value.includes('{{$') || (this.#declared.sendsPlaceholders && this.#lacksOnlyValues(value))
    if (
      known !== undefined &&
      !this.#open.has(name) &&
      (this.isScripted(value) || (hasOthers && !isSecret(name, known)))
    )
      return this.#nested(name, [known.text], encode)
    const isKnown = value !== '' && !value.includes('{{')
    const place = known !== undefined && !known.isSecret && isKnown ? 'vars' : 'env'
    const fixed = isKnown ? value : ''
    const base =
      (known?.isSecret ?? isSecretVariable(name)) ? secretVariableName(this.#nameOf(name)) : this.#nameOf(name)
    // A script can give a variable another value later.
    const ours = free(base, (one) => (this[place][one] ?? fixed) !== fixed)
    if (!isKnown) this.#givenLater.add(name)
    const isEmpty = known?.text === ''
    if (isEmpty && !this.empty.includes(ours)) this.empty.push(ours)
    const lack = known === undefined ? this.#declared.lackOf(name) : 'no-value'
    if (lack !== 'no-value') this.defaults[ours] = `{{${name}}}`
    if (!isKnown && (!isEmpty || known.isSecret))
      this.#notes.skip(`{{${name}}}`, isEmpty ? 'empty-secret' : lack, { name: ours })
    this[place][ours] = fixed
    return `{{${place}.${ours}}}`
  }

  /** Whether a text is unresolved because its variables have no value, and not because they refer to each other. */
  #lacksOnlyValues(text: string): boolean {
    const entries = variableNamesIn(text).map((name) => this.#find(name))
    return entries.length > 0 && entries.every((one) => one === undefined || ('text' in one && one.text === ''))
  }

  #nested(name: string, parts: readonly (string | { variable: string })[], encode: (text: string) => string): string {
    if (this.#open.has(name)) return ''
    this.#open.add(name)
    const written = parts.map((part) =>
      typeof part === 'string' ? this.translated(part, encode) : `{{${part.variable}}}`,
    )
    this.#open.delete(name)
    return written.join('')
  }

  /** Values such as `$randomJobTitle` need Postman's library. A name that Postman does not know stays text. */
  #dynamic(name: string): string {
    if (Object.hasOwn(DYNAMIC, name)) return DYNAMIC[name]!
    this.#isExact &&= !/^\$random[A-Z]/.test(name)
    this.#notes.skip(`{{${name}}}`, 'dynamic')
    return literally(`{{${name}}}`)
  }

  #nameOf(name: string): string {
    const before = this.#names.get(name)
    if (before !== undefined) return before
    const base = taskVariableName(name)
    const taken = new Set(this.#names.values())
    const ours = free(base, (one) => taken.has(one))
    this.#names.set(name, ours)
    return ours
  }
}

/** A secret must stay in a variable, because reports could not mask it otherwise. */
function isSecret(name: string, value: DeclaredValue): boolean {
  return value.isSecret || maskNamed(name, '') === MASK
}

/**
 * Translates Postman's random variables, such as `{{$randomInt}}`, to task variables. Names and places are chosen from
 * a short list.
 */
const DATE_FORMAT = `EEE MMM dd yyyy HH:mm:ss 'GMT+0000'`
const FIRST_NAME = 'pick Ada Ben Carla David Emma Felix Grace Hugo Ines Jonas'
const LAST_NAME = 'pick Smith Jones Miller Garcia Novak Rossi Silva Schmidt Martin Chen'

export const DYNAMIC: Readonly<Record<string, string>> = {
  // Not a real Postman variable. Insomnia imports use it for a literal `{{`, which Postman cannot escape.
  $openingBraces: literally('{{'),
  $guid: '{{uuid}}',
  $randomUUID: '{{uuid}}',
  $timestamp: '{{now s}}',
  $isoTimestamp: '{{now iso}}',
  $randomInt: '{{int 0 1000}}',
  $randomBoolean: '{{pick true false}}',
  $randomAlphaNumeric: '{{string 1}}',
  $randomPassword: '{{string 15}}',
  $randomColor: '{{pick red green blue yellow orange purple black white}}',
  $randomHexColor: '#{{digits 6}}',
  $randomIP: '{{int 1 223}}.{{int 0 255}}.{{int 0 255}}.{{int 1 254}}',
  $randomDateFuture: `{{date +1d +365d "${DATE_FORMAT}"}}`,
  $randomDatePast: `{{date -365d -1d "${DATE_FORMAT}"}}`,
  $randomDateRecent: `{{date -24h +0s "${DATE_FORMAT}"}}`,
  $randomWeekday: '{{pick Monday Tuesday Wednesday Thursday Friday Saturday Sunday}}',
  $randomMonth: '{{pick January February March April May June July August September October November December}}',
  $randomFirstName: `{{${FIRST_NAME}}}`,
  $randomLastName: `{{${LAST_NAME}}}`,
  $randomFullName: `{{${FIRST_NAME}}} {{${LAST_NAME}}}`,
  $randomUserName: '{{string 10}}',
  $randomEmail: '{{string 10}}@example.com',
  $randomExampleEmail: '{{string 10}}@example.com',
  $randomPhoneNumber: '{{digits 3}}-{{digits 3}}-{{digits 4}}',
  $randomCity: '{{pick Berlin Lagos Lima Madrid "New York" Osaka Paris Rome Sydney Toronto}}',
  $randomCountry: '{{pick Australia Brazil Canada France Germany India Italy Japan Nigeria Spain}}',
  $randomCountryCode: '{{pick AU BR CA DE ES FR IN IT JP NG}}',
  $randomCurrencyCode: '{{pick AUD BRL CAD CHF EUR GBP INR JPY NGN USD}}',
  $randomBankAccount: '{{digits 8}}',
  $randomCreditCardMask: '{{digits 4}}',
  $randomPrice: '{{int 0 999}}.{{digits 2}}',
}
