import { isSecretVariable } from '../../../shared/task/secret-names.ts'
import { secretVariableName } from '../../../shared/task/secrets/system-variables.ts'
import type { ImportNotes } from '../common/notes.ts'
import { encoded, templateOf, type Part, hashed } from '../common/template-parts.ts'
import { VariableNames } from '../common/names.ts'
import { expressionPieces, type Piece } from './expressions.ts'
import { functionValue, type FunctionContext, digestOf, randomShift } from './functions.ts'
import { textOfExpression, type Surroundings } from './plain/evaluator.ts'
import { languageNamed, variablesReadBy } from './plain/source.ts'
import { markedText } from '../common/check-variables.ts'

/**
 * The variables of a JMeter plan. User defined variables become `vars`, or are inserted where a task needs a fixed text:
 * in the host, and in the load.
 */

const MAX_LEVELS = 10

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
  textOf: (path: string) => string
}

/** Where a text is used. */
export interface Place extends FunctionContext {
  /** Translates a JMeter variable, or a call that stores its result, to a task variable without braces. Null if it is not defined here. */
  variable: (name: string) => string | null
  /** In a plan with code: the value that code gives to a piece of a text. Null if it needs none. */
  computed?: (piece: Exclude<Piece, string>, text: string) => Part | null
  /** Whether a variable that is not defined here has no value in JMeter either. */
  isUnset?: (name: string) => boolean
  /** Some values of a variable that comes from a data file. */
  examplesOf: (variable: string) => string | undefined
  /** The variable for a column of a CSV file, counted from 0; null if the file cannot be read. */
  column: (path: string, place: number) => string | null
}

/** The variables that a thread group sets itself. They hide user defined ones. */
export interface ThreadValues {
  changing: Map<string, 'set' | 'extracted'>
  constants: Map<string, string>
}

const NO_THREAD: ThreadValues = { changing: new Map(), constants: new Map() }

export class PlanValues {
  readonly vars: Record<string, string> = {}
  readonly env: Record<string, string> = {}
  /** See `ImportRecord.defaults`. */
  readonly defaults: Record<string, string> = {}
  readonly draw: Record<string, string> = {}
  /** What the run will set, always to the same value. */
  readonly foreseen = { variables: new Map<string, string>(), properties: new Map<string, string>() }
  /** Only within `beforeRun`: the environment variables that it has taken as unset. */
  #unset: Set<string> | null = null
  /** Name in the plan → text as written. */
  readonly #defined = new Map<string, string>()
  /** Maps each property that thread groups share to the variable stored in it. */
  readonly #shared = new Map<string, string>()
  /** User defined variables with functions, translated. */
  readonly #evaluated = new Map<string, Part[]>()
  #thread = NO_THREAD
  #isCallComputed: ((call: string, isInThread: boolean) => boolean) | undefined
  /** The user defined variable that is being translated. */
  #defining: string | null = null
  readonly #names = new VariableNames()
  readonly #notes: ImportNotes
  readonly #context: PlanContext

  constructor(notes: ImportNotes, context: PlanContext) {
    this.#notes = notes
    this.#context = context
  }

  /** Adds a user defined variable. A later one replaces one with the same name, except in the definitions so far. */
  define(written: string, text: string): void {
    const [name, defined] = [written.trim(), this.#defined]
    if (name === '') return
    const [before, former] = [defined.get(name), `${name} ${defined.size}`]
    defined.set(name, this.#context.given.get(name) ?? text)
    if (before === undefined) return
    for (const [other, value] of defined) defined.set(other, value.split(`\${${name}}`).join(`\${${former}}`))
    defined.set(former, before)
  }

  /** From now on, these calls are left to code. */
  leaveToCode(isComputed: (call: string, isInThread: boolean) => boolean): void {
    this.#isCallComputed = isComputed
  }

  get hasCode(): boolean {
    return this.#isCallComputed !== undefined
  }

  get definitions(): ReadonlyMap<string, string> {
    return this.#defined
  }

  /** The value of a user defined variable when a thread begins; null if it is not fixed. */
  initial(name: string): string | null {
    return this.within(NO_THREAD, () => this.#fixedPiece({ variable: name }, 1))
  }

  propertyNames(): string[] {
    return [...this.#context.given.keys(), ...this.#context.properties.keys()]
  }

  /** The variable of the task with the value that a property has when the run begins; null if it has none. */
  initialProperty(name: string): string | null {
    if (this.#context.given.has(name) || this.#context.isRequired(name)) return this.#fromUser(name, 'P').variable
    const value = this.#context.properties.get(name)
    return value === undefined ? null : this.constant(name, value)
  }

  /** The variable of the task for an environment variable, which may be missing. */
  ofMachine(name: string): string {
    this.env[name] ??= this.#context.given.get(name) ?? ''
    this.defaults[name] ??= ''
    return `env.${name}`
  }

  /** Makes a secret a user defined variable, so that it does not stand in code. Returns the text that gives it. */
  withoutSecret(name: string, text: string): string {
    if (!isSecretVariable(name) || text === '' || text.includes('${')) return text
    const hidden = this.constant(`initial ${name}`, text).slice('vars.'.length)
    this.rename(hidden, hidden)
    this.#defined.set(hidden, text)
    return `\${${hidden}}`
  }

  /** Whether only code knows a text. A property that nothing sets is asked of the user instead. */
  isComputed(text: string): boolean {
    return (
      this.fixed(text) === null && (this.missingProperty(text) === null || this.#isCallComputed?.(text, true) === true)
    )
  }

  within<T>(thread: ThreadValues, translate: () => T): T {
    const around = this.#thread
    this.#thread = thread
    const result = translate()
    this.#thread = around
    return result
  }

  isChanging(name: string): boolean {
    return this.#thread.changing.has(name)
  }

  isSetByFlow(name: string): boolean {
    return this.#thread.changing.get(name) === 'set'
  }

  isOnlyExtracted(name: string): boolean {
    return this.#thread.changing.get(name) === 'extracted' && !this.isDefined(name)
  }

  /** Records that a thread group stores a variable in a property, which other groups can read. */
  share(property: string, variable: string): void {
    this.#shared.set(property.trim(), variable.trim())
  }

  isDefined(name: string): boolean {
    return this.#defined.has(name)
  }

  /** What a variable holds until its thread sets it. The flow gives it this value. */
  firstValue(name: string, place: Place): string {
    this.#thread.changing.set(name, 'set')
    if (name.endsWith(' all')) return '[]'
    return templateOf(this.isDefined(name) ? this.#variable(name, place, 0) : [`\${${name}}`])
  }

  /** Returns a new variable whose value is drawn in each iteration. */
  drawn(name: string, template: string): string {
    return `draw.${this.#add(this.draw, name, template, false)}`
  }

  constant(name: string, text: string): string {
    return `vars.${this.#add(this.vars, name, text, true)}`
  }

  #add(values: Record<string, string>, name: string, text: string, mayShare: boolean): string {
    let ours = this.nameOf(name)
    for (let n = 2; Object.hasOwn(values, ours) && !(mayShare && values[ours] === text); n++)
      ours = this.nameOf(`${name} ${n}`)
    values[ours] = text
    return ours
  }

  /** The variables of a thread that a text reads, also through `__V` and `__eval`. */
  namesIn(text: string, level = 0): string[] {
    const inScripts = variablesReadBy(text, 'javascript')
    const found = (level > MAX_LEVELS ? [] : expressionPieces(text)).flatMap((piece): string[] => {
      if (typeof piece === 'string') return []
      if ('variable' in piece) return [piece.variable]
      const [first = ''] = piece.given
      const indirect =
        piece.call === 'V' ? `\${${this.fixed(first) ?? ''}}` : piece.call === 'eval' ? this.#toEvaluate(first) : ''
      return this.namesIn([...piece.given, indirect ?? ''].join('\n'), level + 1)
    })
    return [...inScripts, ...found]
  }

  #toEvaluate(text: string): string | null {
    const [, name = ''] = /^\$\{([^{}]+)\}$/.exec(text) ?? []
    return this.fixed(text) ?? (this.isChanging(name) ? null : (this.#defined.get(name) ?? null))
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
      typeof piece === 'string' ? piece : this.#fixedPiece(piece, level + 1),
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
    if (found !== null) for (const name of unset) this.#notes.skip(name, 'taken-as-unset', { name })
    return found
  }

  #foreseenPiece(piece: Exclude<Piece, string>, level: number): string | null {
    if ('variable' in piece)
      return this.#thread === NO_THREAD && this.isDefined(piece.variable)
        ? null
        : (this.foreseen.variables.get(piece.variable) ?? null)
    const [name = '', , otherwise] = piece.given
    const environment = (one: string): string | null => {
      if (!this.#context.given.has(one)) this.#unset?.add(one)
      return this.#context.given.get(one) ?? null
    }
    if (piece.call === 'P' || piece.call === 'property') return this.foreseen.properties.get(name) ?? null
    if (piece.call === 'env') return environment(name) ?? (otherwise ? this.fixed(otherwise, level) : null)
    const scripted = this.#textOfScript(piece, level, environment)
    return scripted === null ? null : this.fixed(scripted, level)
  }

  #fixedPiece(piece: Exclude<Piece, string>, level: number): string | null {
    const foreseen = this.#unset && this.#foreseenPiece(piece, level)
    if (foreseen !== null) return foreseen
    if ('variable' in piece) {
      const written = this.#defined.get(piece.variable)
      const constant = this.#thread.constants.get(piece.variable)
      if (constant !== undefined || written === undefined || this.isChanging(piece.variable)) return constant ?? null
      return this.within(NO_THREAD, () => this.fixed(written, level))
    }
    if (this.#isCallComputed?.(piece.written, this.#thread !== NO_THREAD)) return null
    if (piece.call === 'P' || piece.call === 'property') {
      const written = this.#shared.has(piece.given[0] ?? '') ? undefined : this.#propertyOf(piece)
      return written === undefined ? null : this.fixed(written, level)
    }
    if (piece.call === 'V') return this.#fixedPiece({ variable: this.fixed(piece.given[0] ?? '', level) ?? '' }, level)
    if (piece.call === 'eval') return this.fixed(this.fixed(piece.given[0] ?? '', level) ?? '', level)
    if (piece.call === 'FileToString') return this.#textOfFile(piece.given[0] ?? '', level)
    const scripted = this.#textOfScript(piece, level)
    if (scripted !== null) return this.fixed(scripted, level)
    if (/^(?:threadGroup|sampler)Name$/.test(piece.call) && this.#thread !== NO_THREAD) return null
    const given = piece.given.map((one) => this.fixed(one, level))
    const found = functionValue(piece.call, given, NOWHERE)
    return found !== null && 'text' in found ? found.text : null
  }

  /** The text that a property stands for; undefined if it has no value. */
  #propertyOf({ call, given }: Extract<Piece, { call: string }>): string | undefined {
    const [name = ''] = given
    const { given: fromUser, properties } = this.#context
    return fromUser.get(name) ?? properties.get(name) ?? (call === 'P' ? given[1] : given[2])
  }

  /** Returns a property that the text uses and that is unset or empty; null if there is none. */
  missingProperty(text: string, level = 0): string | null {
    for (const piece of level > MAX_LEVELS ? [] : expressionPieces(text)) {
      if (typeof piece === 'string') continue
      const isProperty = 'call' in piece && (piece.call === 'P' || piece.call === 'property')
      const written = 'variable' in piece ? this.#defined.get(piece.variable) : this.#propertyOf(piece)
      if (isProperty && (written ?? '') === '' && !this.#shared.has(piece.given[0] ?? '')) return piece.given[0] ?? ''
      const inside = isProperty || 'variable' in piece ? this.missingProperty(written ?? '', level + 1) : null
      if (inside !== null) return inside
    }
    return null
  }

  /** The number that a setting holds; a property without a value counts as 1, as in JMeter. */
  number(text: string, otherwise = 0): number {
    const fixed = this.beforeRun(text.trim())
    if (fixed === null) return this.#one(text)
    const number = Number(fixed.trim().replace(',', '.'))
    return fixed.trim() === '' || !Number.isFinite(number) ? otherwise : number
  }

  /** Resolves a text that must be fixed before the run. Each value that is not known yet counts as 1. */
  settled(text: string): string {
    return expressionPieces(text)
      .map((piece) => {
        if (typeof piece === 'string') return piece
        return this.#fixedPiece(piece, 1) ?? this.#one('variable' in piece ? `\${${piece.variable}}` : piece.written)
      })
      .join('')
  }

  #one(text: string): 1 {
    const name = this.missingProperty(text)
    if (name === null) this.#notes.skip(text, 'number-unknown', { value: 1 })
    else this.#notes.skip(`\${__P(${name})}`, 'no-number', { name, value: 1 })
    return 1
  }

  /** Translates a text for the place where it is used. */
  parts(text: string, place: Place, level = 0): Part[] {
    return expressionPieces(text).flatMap((piece) => {
      if (typeof piece === 'string') return [piece]
      return (this.#defining === null ? place.computed?.(piece, text) : null) ?? this.#parts(piece, place, level + 1)
    })
  }

  /** Translates a text without any encoding, as in headers and bodies. */
  template(text: string, place: Place): string {
    return templateOf(this.parts(text, place))
  }

  /**
   * Translates a text of an assertion, see `markedText`. Null if a check cannot know one of its values.
   * @param isUnknown whether a variable has a value in JMeter that the check does not have.
   */
  asserted(text: string, place: Place, isUnknown: (name: string) => boolean): string | null {
    return markedText(
      expressionPieces(text).flatMap((piece): Part[] | Part | null => {
        if (typeof piece === 'string') return piece
        if ('call' in piece) return this.#fixedPiece(piece, 1)
        if (isUnknown(piece.variable)) return null
        const variable = place.variable(piece.variable)
        if (variable !== null) return { variable }
        if (this.isChanging(piece.variable) || !this.isDefined(piece.variable)) return null
        return this.#fixedPiece(piece, 1) ?? this.#variable(piece.variable, place, 1)
      }),
    )
  }

  #parts(piece: Exclude<Piece, string>, place: Place, level: number): Part[] {
    if (level > MAX_LEVELS) return []
    if ('variable' in piece) return this.#variable(piece.variable, place, level)
    const { call, given, written } = piece
    const result = this.#defining === null ? place.variable(written) : null
    if (result !== null) return [{ variable: result }]
    if (call === 'P' || call === 'property') {
      const shared = place.variable(this.#shared.get(given[0] ?? '') ?? '')
      if (shared !== null) return [{ variable: shared }]
      if (this.#shared.has(given[0] ?? '')) this.#notes.skip(written, 'other-group')
      const otherwise = this.#propertyOf(piece)
      return otherwise === undefined || this.#context.given.has(given[0] ?? '')
        ? [this.#fromUser(given[0] ?? '', call)]
        : this.parts(otherwise, place, level)
    }
    if (call === 'CSVRead') {
      const [path = '', column = ''] = given.map((one) => this.fixed(one) ?? '')
      if (column === 'next') return []
      const variable = /^\d+$/.test(column) ? place.column(path, Number(column)) : null
      return variable === null ? this.#unknown(written) : [{ variable }]
    }
    const named = call === 'V' ? this.fixed(given[0] ?? '') : null
    if (named !== null) return this.#variable(named, place, level)
    const evaluated = call === 'eval' ? this.#toEvaluate(given[0] ?? '') : null
    if (evaluated !== null) return this.parts(evaluated, place, level)
    const content = call === 'FileToString' ? this.#textOfFile(given[0] ?? '', level) : null
    if (content !== null) return [content]
    if (call === 'eval' || (call === 'urlencode' && this.fixed(given[0] ?? '') === null)) {
      const parts = this.parts(given[0] ?? '', place, level)
      const hasMore = parts.some((part) => typeof part === 'object' && part.examples?.includes('${'))
      if (call === 'eval' && hasMore) this.#notes.skip(written, 'unsupported')
      return parts
    }
    if (call === 'base64Encode' && this.fixed(given[0] ?? '') === null) {
      const inside = this.parts(given[0] ?? '', place, level).map((part) => this.#named(part))
      return [encoded(inside, 'base64')]
    }
    const digest = digestOf(call, given, (text) => this.fixed(text))
    if (digest !== null) return [hashed(this.parts(digest.text, place, level), digest.name)]
    const scripted = this.#textOfScript(piece, level)
    if (scripted !== null) return this.parts(scripted, place, level)
    const fixed = given.map((one) => this.fixed(one))
    const found = functionValue(call, fixed, place) ?? (call === 'timeShift' ? randomShift(fixed, given[2]) : null)
    if (found === null) return this.#unknown(written)
    if ('text' in found) return [found.text]
    if (found.variable.startsWith('env.')) this.env[found.variable.slice(4)] ??= ''
    if (this.#defining === null || /^\w+\./.test(found.variable)) return [found]
    return [{ variable: `vars.${this.#add(this.vars, this.#defining, `{{once ${found.variable}}}`, false)}` }]
  }

  /** Moves a generated value to `draw`, because a task only accepts named values within other variables. */
  #named(part: Part): Part {
    if (typeof part === 'string' || /^\w+\./.test(part.variable)) return part
    return { variable: this.drawn('random', `{{${part.variable}}}`) }
  }

  /** Translates a function with a script, such as `${__groovy(…)}`; null for other functions and complex scripts. */
  #textOfScript(
    { call, given: [code = ''] }: Extract<Piece, { call: string }>,
    level: number,
    environment?: Surroundings['environment'],
  ): string | null {
    const [language, { fileName }] = [languageNamed(call), this.#context]
    return language
      ? textOfExpression(code, { language, fileName, environment, fixed: (text) => this.fixed(text, level) })
      : null
  }

  #textOfFile(path: string, level: number): string | null {
    return this.#context.textOf(this.fixed(path, level) ?? '') || null
  }

  #variable(name: string, place: Place, level: number): Part[] {
    const bound = this.#defining === null ? place.variable(name) : null
    if (bound !== null) {
      if (bound.startsWith('vars.')) return [{ variable: bound, value: this.vars[bound.slice(5)]! }]
      const examples = place.examplesOf(bound)
      return [{ variable: bound, ...(examples === undefined ? {} : { examples }) }]
    }
    const written = this.#defined.get(name)
    if (written === undefined) {
      // JMeter sends a variable that the plan does not define as it is written.
      if (place.isUnset?.(name) === true) return [`\${${name}}`]
      if (this.#context.isSet(name)) return this.#unknown(`\${${name}}`)
      this.#notes.skip(`\${${name}}`, 'undefined')
      return [`\${${name}}`]
    }
    const value = this.within(NO_THREAD, () => this.fixed(written))
    if (value !== null) return [{ variable: this.constant(name, value), value }]
    // JMeter evaluates a user defined variable once, before any thread starts.
    const around = this.#defining
    this.#defining = name
    const parts = this.#evaluated.get(name) ?? this.within(NO_THREAD, () => this.parts(written, place, level))
    this.#defining = around
    if (templateOf(parts).includes('vars.')) this.#evaluated.set(name, parts)
    return parts
  }

  /** A property that the user sets when starting JMeter. Without a value, `__P` gives 1 and `__property` the name. */
  #fromUser(name: string, call: 'P' | 'property'): { variable: string } {
    const ours = this.nameOf(isSecretVariable(name) ? secretVariableName(name) : name)
    const value = this.#context.given.get(name)
    const what = `\${__${call}(${name})}`
    if (value === undefined && (this.#shared.has(name) || this.#context.isRequired(name)))
      this.#notes.skip(what, 'no-property', { name: ours })
    else if (value === undefined) {
      this.defaults[ours] ??= call === 'P' ? '1' : name
      this.#notes.skip(what, 'default-property', { name: ours, value: this.defaults[ours] })
    }
    this.env[ours] ??= value ?? ''
    return { variable: `env.${ours}` }
  }

  #unknown(written: string): Part[] {
    this.#notes.skip(written, 'dynamic')
    return [written]
  }

  rename(name: string, ours: string): void {
    this.#names.set(name, ours)
  }

  /** The name of a variable in the task. */
  nameOf(name: string): string {
    return this.#names.of(name)
  }
}

const NOWHERE: FunctionContext = { plan: '', group: '', sampler: '', userNumber: () => 'seq' }
