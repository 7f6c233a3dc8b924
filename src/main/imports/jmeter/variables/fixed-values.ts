import { crc32 } from 'node:zlib'
import type { LoadPart } from '../../../../shared/imports/reasons.ts'
import { fixedResult } from '../../../java/jmeter-text-functions.ts'
import type { PlanNotes } from '../document/plan-notes.ts'
import { expressionPieces, type Piece } from './expressions.ts'
import { functionValue, type FunctionContext } from './functions.ts'
import { languageNamed } from '../code/source.ts'
import { constantOf, type Surroundings } from '../code/constants.ts'

/** The variables and properties of a JMeter plan, and which of its texts are known at the import, such as hosts and loads. */

export const MAX_LEVELS = 10

/** Information from outside the plan's variable definitions. */
export interface PlanContext {
  /** Whether anything in the plan may set a variable, even if it cannot be imported. */
  isSet: (name: string) => boolean
  /** Properties and variables to which the user gives a value for this import. */
  given: ReadonlyMap<string, string>
  /** The properties in files beside the plan. */
  properties: ReadonlyMap<string, string>
  /** Whether a property must be given a value. */
  isRequired: (name: string) => boolean
  fileName?: string | undefined
  /** The text of a file beside the plan; empty if it cannot be read. */
  textOf: (path: string, encoding: string) => string
}

/** The variables that a thread group sets itself. They hide user defined ones. */
export interface ThreadValues {
  changing: Map<string, 'set' | 'extracted'>
  constants: Map<string, string>
}

export const NO_THREAD: ThreadValues = { changing: new Map(), constants: new Map() }

export class FixedValues {
  /** The variables that the run will set, always to the same value. */
  readonly foreseen = new Map<string, string>()
  /** The names by which the user has given values of the load that the plan computes or lacks. */
  readonly givenForLoad = new Set<string>()
  /** The properties that a script computes from their own earlier values. */
  readonly recomputed = new Set<string>()
  /** Only within `beforeRun`: the environment variables that it has taken as unset. */
  #unset: Set<string> | null = null
  /** Name in the plan → text as written. */
  protected readonly defined = new Map<string, string>()
  protected thread = NO_THREAD
  #isCallComputed: ((call: string, isInThread: boolean) => boolean) | undefined
  /** Whether a plan with code may ask for a variable of this name. */
  protected isRead: (name: string) => boolean = () => false
  protected readonly notes: PlanNotes
  protected readonly context: PlanContext

  constructor(notes: PlanNotes, context: PlanContext) {
    this.notes = notes
    this.context = context
  }

  /** Adds a user defined variable. A later one replaces one with the same name, except in the definitions so far. */
  define(written: string, text: string): void {
    const [name, defined] = [written.trim(), this.defined]
    if (name === '') return
    const [before, former] = [defined.get(name), `${name} ${defined.size}`]
    defined.set(name, this.context.given.get(name) ?? text)
    if (before === undefined) return
    for (const [other, value] of defined) defined.set(other, value.split(`\${${name}}`).join(`\${${former}}`))
    defined.set(former, before)
  }

  /** From now on, these calls are left to code. */
  leaveToCode(isComputed: (call: string, isInThread: boolean) => boolean, isRead: (name: string) => boolean): void {
    this.#isCallComputed = isComputed
    this.isRead = isRead
  }

  get hasCode(): boolean {
    return this.#isCallComputed !== undefined
  }

  get definitions(): ReadonlyMap<string, string> {
    return this.defined
  }

  /** The value of a user defined variable when a thread begins; null if it is not fixed. */
  initial(name: string): string | null {
    return this.within(NO_THREAD, () => this.fixedPiece({ variable: name }, 1))
  }

  isGiven(name: string): boolean {
    return this.context.given.has(name)
  }

  propertyNames(): string[] {
    return [...this.context.given.keys(), ...this.context.properties.keys()]
  }

  /** Whether only code knows a text. A property that nothing sets is asked of the user instead. */
  isComputed(text: string): boolean {
    return (
      this.fixed(text) === null && (this.missingProperty(text) === null || this.#isCallComputed?.(text, true) === true)
    )
  }

  within<T>(thread: ThreadValues, translate: () => T): T {
    const around = this.thread
    this.thread = thread
    const result = translate()
    this.thread = around
    return result
  }

  isChanging(name: string): boolean {
    return this.thread.changing.has(name)
  }

  isSetByFlow(name: string): boolean {
    return this.thread.changing.get(name) === 'set'
  }

  isOnlyExtracted(name: string): boolean {
    return this.thread.changing.get(name) === 'extracted' && !this.isDefined(name)
  }

  isDefined(name: string): boolean {
    return this.defined.has(name)
  }

  /** The variables of a thread that a text reads, also through `__V` and `__eval`. */
  namesIn(text: string, level = 0): string[] {
    return (level > MAX_LEVELS ? [] : expressionPieces(text)).flatMap((piece): string[] => {
      if (typeof piece === 'string') return []
      if ('variable' in piece) return [piece.variable]
      const [first = ''] = piece.given
      const indirect =
        piece.call === 'V' ? `\${${this.fixed(first) ?? ''}}` : piece.call === 'eval' ? this.toEvaluate(first) : ''
      return this.namesIn([...piece.given, indirect ?? ''].join('\n'), level + 1)
    })
  }

  protected toEvaluate(text: string): string | null {
    const [, name = ''] = /^\$\{([^{}]+)\}$/.exec(text) ?? []
    return this.fixed(text) ?? (this.isChanging(name) ? null : (this.defined.get(name) ?? null))
  }

  /** The limits of a text that is nothing but `${__Random(…)}`. */
  range(text: string): { min: number; max: number } | null {
    const [piece, ...others] = expressionPieces(text.trim())
    if (typeof piece !== 'object' || !('call' in piece) || piece.call !== 'Random' || others.length > 0) return null
    if (this.#isCallComputed?.(piece.written, true)) return null
    const [min = NaN, max = NaN] = piece.given.map((one) => parseInt(this.fixed(one) ?? ''))
    return min <= max ? { min, max } : null
  }

  /** The text with all variables replaced; null if a value is only known during the run, or never. */
  fixed(text: string, level = 0): string | null {
    if (level > MAX_LEVELS) return null
    const pieces = expressionPieces(text).map((piece) =>
      typeof piece === 'string' ? piece : this.fixedPiece(piece, level + 1),
    )
    return pieces.includes(null) ? null : pieces.join('')
  }

  /** Like `fixed`, for what a task must know before the run: a host, a number, the name of a file. */
  beforeRun(text: string): string | null {
    const fixed = this.fixed(text)
    if (fixed !== null || this.#unset !== null) return fixed
    const unset = (this.#unset = new Set<string>())
    const found = this.fixed(text)
    this.#unset = null
    if (found !== null) for (const name of unset) this.notes.skip(name, 'taken-as-unset', { name })
    return found
  }

  #foreseenPiece(piece: Exclude<Piece, string>, level: number): string | null {
    if ('variable' in piece)
      return this.thread === NO_THREAD && this.isDefined(piece.variable)
        ? null
        : (this.foreseen.get(piece.variable) ?? null)
    const [name = '', , otherwise] = piece.given
    const environment = (one: string): string | null => {
      if (!this.context.given.has(one)) this.#unset?.add(one)
      return this.context.given.get(one) ?? null
    }

    if (piece.call === 'env') return environment(name) ?? (otherwise ? this.fixed(otherwise, level) : null)
    return this.textOfScript(piece, level, environment)
  }

  protected fixedPiece(piece: Exclude<Piece, string>, level: number): string | null {
    const foreseen = this.#unset && this.#foreseenPiece(piece, level)
    if (foreseen !== null) return foreseen
    if ('variable' in piece) {
      const written = this.defined.get(piece.variable)
      const constant = this.thread.constants.get(piece.variable)
      if (constant !== undefined || written === undefined || this.isChanging(piece.variable)) return constant ?? null
      return this.within(NO_THREAD, () => this.fixed(written, level))
    }
    if (this.#isCallComputed?.(piece.written, this.thread !== NO_THREAD)) return null
    if (piece.call === 'P' || piece.call === 'property') {
      const written = this.propertyOf(piece)
      return written === undefined ? null : this.fixed(written, level)
    }
    if (piece.call === 'V') return this.fixedPiece({ variable: this.fixed(piece.given[0] ?? '', level) ?? '' }, level)
    if (piece.call === 'eval') return this.fixed(this.fixed(piece.given[0] ?? '', level) ?? '', level)
    if (piece.call === 'FileToString') return this.textOfFile(piece.given, level)
    const scripted = this.textOfScript(piece, level)
    if (scripted !== null) return scripted
    if (/^(?:threadGroup|sampler)Name$/.test(piece.call) && this.thread !== NO_THREAD) return null
    const given = piece.given.map((one) => this.fixed(one, level))
    const found = functionValue(piece.call, given, NOWHERE)
    if (found !== null) return 'text' in found ? found.text : null
    const isBeforeRun = this.thread === NO_THREAD || this.#unset !== null
    return isBeforeRun && given.every((one) => one !== null) ? fixedResult(`__${piece.call}`, given) : null
  }

  /** The text that a property stands for; undefined if it has no value. */
  protected propertyOf({ call, given }: Extract<Piece, { call: string }>): string | undefined {
    const [name = ''] = given
    const { given: fromUser, properties } = this.context
    return fromUser.get(name) ?? properties.get(name) ?? (call === 'P' ? given[1] : given[2])
  }

  /** Returns a property that the text uses and that is unset or empty; null if there is none. */
  missingProperty(text: string, level = 0): string | null {
    for (const piece of level > MAX_LEVELS ? [] : expressionPieces(text)) {
      if (typeof piece === 'string') continue
      const isProperty = 'call' in piece && (piece.call === 'P' || piece.call === 'property')
      const written = 'variable' in piece ? this.defined.get(piece.variable) : this.propertyOf(piece)
      if (isProperty && (written ?? '') === '') return piece.given[0] ?? ''
      const inside = isProperty || 'variable' in piece ? this.missingProperty(written ?? '', level + 1) : null
      if (inside !== null) return inside
    }
    return null
  }

  /** The number that a setting holds; a property without a value counts as 1, as in JMeter. */
  number(text: string, otherwise = 0): number {
    const fixed = this.beforeRun(text.trim()) ?? this.#withGiven(text.trim())
    return fixed === null ? this.#one(text) : (numberIn(fixed) ?? otherwise)
  }

  /** Like `number`, for a setting that decides the load. One that is not known is a gap, unless JMeter takes 1 too. */
  loadNumber(written: string, otherwise = 0, part?: LoadPart): number {
    const text = written.trim()
    if (!text.includes('${')) return numberIn(text) ?? otherwise
    const fixed = this.beforeRun(text)
    const name = this.#nameForLoad(text, fixed !== null)
    const given = numberIn(this.context.given.get(name) ?? '')
    if (given !== null) {
      this.givenForLoad.add(name)
      return given
    }
    if (fixed !== null) return numberIn(fixed) ?? otherwise
    if (this.#isUnsetProperty(text)) return this.#one(text)
    if (this.hasCode) this.notes.unknownLoad(text, { written: text, name }, 1, part)
    else this.notes.needsCode(text)
    return 1
  }

  /** Like `loadNumber`, for a setting that JMeter reads again while the threads run, so that their code can change it. */
  changingLoadNumber(text: string, otherwise: number, part: LoadPart): number {
    return this.within({ ...NO_THREAD }, () => this.loadNumber(text, otherwise, part))
  }

  /**
   * The name by which the user can give a whole setting. What the plan computes gets a name of its own, because the plan
   * often computes it from an input of the same name, such as a rate per user from the total rate.
   */
  #nameForLoad(text: string, isFixed: boolean): string {
    const [, variable] = /^\$\{(?!__)([\w.-]+)\}$/.exec(text) ?? []
    const [, property] = /^\$\{__(?:P|property)\(([\w.-]+)(?:,[^(){}]*)?\)\}$/.exec(text) ?? []
    const computed = `computed_${variable ?? property ?? crc32(text).toString(36)}`
    if (isFixed) return computed
    if (property !== undefined) return this.recomputed.has(property) ? computed : property
    if (variable === undefined || this.isChanging(variable)) return computed
    return this.isDefined(variable) || this.isGiven(computed) ? computed : variable
  }

  /** Whether a text stands for nothing but a `${__P(name)}` that gets no value. */
  #isUnsetProperty(text: string, level = 0): boolean {
    const [piece, ...others] = expressionPieces(text.trim())
    if (typeof piece !== 'object' || others.length > 0 || level > MAX_LEVELS) return false
    if ('variable' in piece) {
      const written = this.isChanging(piece.variable) ? '' : (this.defined.get(piece.variable) ?? '')
      return this.within(NO_THREAD, () => this.#isUnsetProperty(written, level + 1))
    }
    if (piece.call !== 'P' || this.#isCallComputed?.(piece.written, this.thread !== NO_THREAD)) return false
    const written = this.propertyOf(piece)
    return written === undefined || this.#isUnsetProperty(written, level + 1)
  }

  /** A property that the plan changes has the value that the user has given it. */
  #withGiven(text: string): string | null {
    const given = text.replace(/\$\{__(?:P|property)\(([^,(){}]+)(?:,[^(){}]*)?\)\}/g, (call, name: string) => {
      return this.context.given.get(name) ?? call
    })
    return given === text ? null : this.beforeRun(given)
  }

  /** Resolves a text that must be fixed before the run. Each value that is not known yet counts as 1. */
  settled(text: string, valueOf = (unknown: string): number => this.#one(unknown)): string {
    return expressionPieces(text)
      .map((piece) => {
        if (typeof piece === 'string') return piece
        return this.fixedPiece(piece, 1) ?? valueOf('variable' in piece ? `\${${piece.variable}}` : piece.written)
      })
      .join('')
  }

  #one(text: string): 1 {
    const name = this.missingProperty(text)
    if (name !== null) this.notes.skip(`\${__P(${name})}`, 'no-number', { name, value: 1 })
    else if (this.hasCode) this.notes.skip(text, 'number-unknown', { value: 1 })
    else this.notes.needsCode(text)
    return 1
  }

  /** The text of a function with a script, such as `${__groovy(…)}`; null for other functions, and unless it is constant. */
  protected textOfScript(
    { call, given: [code = ''] }: Extract<Piece, { call: string }>,
    level: number,
    environment?: Surroundings['environment'],
  ): string | null {
    const [language, { fileName }] = [languageNamed(call), this.context]
    return language
      ? constantOf(code, { language, fileName, environment, fixed: (text) => this.fixed(text, level) })
      : null
  }

  protected textOfFile([path = '', encoding = '']: readonly string[], level: number): string | null {
    return this.context.textOf(this.fixed(path, level) ?? '', this.fixed(encoding, level) ?? '') || null
  }
}

function numberIn(text: string): number | null {
  const number = Number(text.trim().replace(',', '.'))
  return text.trim() === '' || !Number.isFinite(number) ? null : number
}

const NOWHERE: FunctionContext = { plan: '', group: '', sampler: '', userNumber: () => 'seq' }
