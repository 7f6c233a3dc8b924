import { unsupportedIn } from '../../../java/foreseen.ts'
import {
  EARLIER_RESULT,
  isFunctionCall,
  LAST_SAMPLE_OK,
  PASTED_PREFIXES,
  resultVariable,
  SCRIPT_FUNCTIONS,
  type FunctionName,
} from '../../../java/jmeter-names.ts'
import { textParts, type Reference, type TextPart } from '../../../java/jmeter-text.ts'
import { TEXT_FUNCTIONS } from '../../../java/jmeter-text-functions.ts'
import { TIME_FUNCTIONS } from '../../../java/jmeter-time-functions.ts'
import { translate } from '../../../java/translate.ts'
import { arrowFunction, inTemplate, quoted, refusal, UnknownCode } from './written-code.ts'
import type { Code, CodeOptions, Uses, WrittenCode } from './written-code.ts'

/** A JavaScript expression for a text with `${…}`. */
export function codeOfText(text: string, options: CodeOptions = {}): WrittenCode {
  try {
    const writer = new CodeWriter(options)
    return writer.finish(writer.text(textParts(text)))
  } catch (error) {
    return refusal(error, text)
  }
}

/** What the first argument of a function names. */
const NAMED_FIRST: Partial<Record<FunctionName, keyof Uses>> = {
  __V: 'reads',
  __isVarDefined: 'reads',
  __isDefined: 'reads',
  __P: 'propertyReads',
  __property: 'propertyReads',
  __isPropDefined: 'propertyReads',
  __setProperty: 'propertyWrites',
}
/** These use names that their arguments do not show. */
const COMPUTED: Partial<Record<FunctionName, (keyof Uses)[]>> = {
  __eval: ['reads', 'propertyReads'],
  __evalVar: ['reads', 'propertyReads'],
  __RandomFromMultipleVars: ['reads'],
  __split: ['writes'],
}
const PLACE_NAMES = new Map<string, 'group' | 'sampler' | 'plan'>([
  ['__threadGroupName', 'group'],
  ['__samplerName', 'sampler'],
  ['__TestPlanName', 'plan'],
])
/** Their text is always the same for a user. */
const CONSTANT = new Set(['__setProperty', '__logn', '__threadNum', '__threadGroupName', '__char'])

const ENVIRONMENT_READ = /\b(System\.getenv|__env)\((?:['"](\w+)['"][,)])?/g
const PASTED_VARIABLE = /\b(in(?:Groovy|Java|Jexl|JavaScript))\.(string|value)\(variable\(('[^'\\]*')\)/g

type ScriptOptions = Parameters<typeof translate>[1]

/** These refuse some patterns, locales, algorithms and characters. */
const PARTIAL: Partial<Record<FunctionName, (...given: string[]) => string>> = {
  ...TIME_FUNCTIONS,
  __digest: TEXT_FUNCTIONS.__digest,
  __escapeHtml: (text) => TEXT_FUNCTIONS.__escapeHtml(text),
}

/** Refuses a call that would be refused during the run, whichever values its other arguments get. */
function tryFunction(name: FunctionName, fixed: readonly (string | null)[]): void {
  const [first, second] = ['1', '2'].map((any) =>
    unsupportedIn(() => PARTIAL[name]?.(...fixed.map((one) => one ?? any))),
  )
  if (first != null && first === second) throw new UnknownCode(first)
}

/** Writes the JavaScript for texts and scripts, and collects what it uses. Throws `UnknownCode`. */
export class CodeWriter {
  readonly #options: CodeOptions
  readonly #imports = new Set<string>()
  readonly #uses: Uses = { reads: [], writes: [], propertyReads: [], propertyWrites: [] }
  readonly #frozen = new Set<string>()
  #keys = 0
  #usesRequestHeaders = false

  constructor(options: CodeOptions) {
    this.#options = options
  }

  /** Whether the code so far sleeps. */
  get waits(): boolean {
    return this.#imports.has('sleep')
  }

  finish(code: string): Code {
    const needsPrevious = [EARLIER_RESULT, 'reviousResult', LAST_SAMPLE_OK, 'lastSampleOk('].some((text) =>
      code.includes(text),
    )
    const reads = this.#uses.reads?.filter((name) => name !== LAST_SAMPLE_OK) ?? null
    const [imports, frozen] = [[...this.#imports], [...this.#frozen]]
    const environment = [...code.matchAll(ENVIRONMENT_READ)].map(([, call, name]) => {
      if (name === undefined) throw new UnknownCode(`${call}(…)`)
      return name
    })
    const usesRequestHeaders = this.#usesRequestHeaders
    return { ok: true, code, imports, ...this.#uses, reads, needsPrevious, usesRequestHeaders, frozen, environment }
  }

  /** A name of the adapter. */
  name(name: string): string {
    this.#imports.add(name)
    return name
  }

  call(name: string, ...given: string[]): string {
    return `${this.name(name)}(${given.join(', ')})`
  }

  text(written: readonly TextPart[]): string {
    const parts = this.#withFixed(written)
    const [first = ''] = parts
    if (parts.length <= 1) return typeof first === 'string' ? quoted(first) : this.#reference(first)
    const texts = parts.map((part) => (typeof part === 'string' ? inTemplate(part) : `\${${this.#reference(part)}}`))
    return `\`${texts.join('')}\``
  }

  /** Null if a part is known only during the run. */
  fixed(written: readonly TextPart[]): string | null {
    const parts = this.#withFixed(written)
    return parts.every((part) => typeof part === 'string') ? parts.join('') : null
  }

  /** @param isCached JMeter keeps the script as each thread has first compiled it. */
  script(written: readonly TextPart[], options: ScriptOptions, isCached = false): string {
    let line = 1
    const ofVariables = new Map<string, string>()
    const source = this.#withFixed(written).map((part) => {
      const start = line
      line += (typeof part === 'string' ? part : part.written).split('\n').length - 1
      if (typeof part === 'string') return part
      // No variable has such a name, so JMeter leaves the expression to Groovy.
      if (part.given === null && /[("']/.test(part.name)) return `\${${part.name}}`
      try {
        const code = ofVariables.get(part.written) ?? this.#insertion(part, isCached)
        if (part.given === null) ofVariables.set(part.written, code)
        return { written: part.written, code }
      } catch (error) {
        if (error instanceof UnknownCode) error.line += start - 1
        throw error
      }
    })
    const translated = translate(source, options)
    if (!translated.ok) throw new UnknownCode(translated.unknown, translated.line)
    this.#usesRequestHeaders ||= translated.usesRequestHeaders
    for (const name of translated.imports) this.#imports.add(name)
    for (const kind of Object.keys(this.#uses) as (keyof Uses)[])
      for (const name of translated[kind] ?? [null]) this.#use(kind, name)
    return translated.code.replace(PASTED_VARIABLE, (all, reader: string, method: string, name: string) => {
      const short = PASTED_PREFIXES[reader] + (method === 'string' ? 'String' : 'Value')
      const isTaken = source.some((part) => typeof part === 'string' && part.includes(short))
      return isTaken ? all : `${this.name(short)}(${name}`
    })
  }

  /** A function that gives the value of a script. */
  valueFunction(parts: readonly TextPart[], options: Omit<ScriptOptions, 'as'>): string {
    const body = this.script(parts, { ...options, as: 'body' }).trim()
    if (this.waits) throw new UnknownCode('sleep')
    const [, constants = '', value] =
      /^((?:const \w+(?:Value|Text)\d* = [^;\n]*\)\n)*)return ([^{\n].*)$/.exec(body) ?? []
    if (value === undefined || /\/\/|;$/.test(body)) return arrowFunction(body)
    return `(${constants
      .trimEnd()
      .replace(/^const /gm, '')
      .replaceAll('\n', ', ')}) => ${value}`
  }

  #insertion(reference: Reference, isCached: boolean): string {
    const code = this.#reference(reference)
    if (!isCached || CONSTANT.has(reference.name)) return code
    this.#frozen.add(`\${${reference.name}}`)
    return this.call('firstValue', this.#key(), code)
  }

  #key(): string {
    return quoted(`${this.#options.key}#${++this.#keys}`)
  }

  #withFixed(written: readonly TextPart[]): TextPart[] {
    const parts: TextPart[] = []
    for (const one of written) {
      const part = typeof one === 'string' ? one : (this.#options.fixed?.(one.written) ?? this.#placeName(one) ?? one)
      const last = parts.at(-1)
      if (typeof part === 'string' && typeof last === 'string') parts[parts.length - 1] = last + part
      else parts.push(part)
    }
    return parts
  }

  #placeName({ name, given }: Reference): string | undefined {
    const place = PLACE_NAMES.get(name)
    const text = place !== undefined && given?.length === 0 ? this.#options[place] : undefined
    return text?.includes('${') === true ? undefined : text
  }

  #reference({ name, given, isMalformed }: Reference): string {
    if (given === null) {
      this.#use('reads', name)
      return this.call('variable', quoted(name))
    }
    if (isMalformed === true) throw new UnknownCode(`\${${name}(…`)
    const [first = [], second = []] = given
    const hasOneOrTwo = given.length === 1 || given.length === 2
    if (hasOneOrTwo && Object.hasOwn(SCRIPT_FUNCTIONS, name)) {
      const options = SCRIPT_FUNCTIONS[name as keyof typeof SCRIPT_FUNCTIONS]
      const wrapper = `${options.language}Text`
      return this.call(wrapper, this.valueFunction(first, options), ...this.#resultName(second))
    }
    if (hasOneOrTwo && name === '__counter' && this.#options.key !== undefined)
      return this.call('counter', this.#key(), this.text(first), ...this.#resultName(second))
    if (!isFunctionCall(name, given.length)) throw new UnknownCode(`${name}(${given.map(() => '…').join(',')})`)
    const fixed = given.map((parts) => this.fixed(parts))
    tryFunction(name, fixed)
    const named = NAMED_FIRST[name]
    if (named !== undefined) this.#use(named, fixed[0] ?? null)
    for (const kind of COMPUTED[name] ?? []) this.#use(kind, null)
    this.#use('writes', resultVariable(name, fixed))
    const isChoice = (i: number): boolean =>
      name === '__if' ? i === 2 || i === 3 : name === '__chooseRandom' && i < given.length - 1
    return this.call(
      name,
      ...given.map((parts, i) => (isChoice(i) && fixed[i] === null ? '() => ' : '') + this.text(parts)),
    )
  }

  #resultName(parts: readonly TextPart[]): string[] {
    const name = this.fixed(parts)?.trim() ?? null
    this.#use('writes', name)
    return name === '' ? [] : [this.text(parts)]
  }

  #use(kind: keyof Uses, name: string | null): void {
    const names = this.#uses[kind]
    if (name === null) this.#uses[kind] = null
    else if (name !== '' && names?.includes(name) === false) names.push(name)
  }
}
