import { isSecretVariable } from '../../../shared/task/secret-names.ts'
import { secretVariableName } from '../../../shared/task/secrets/system-variables.ts'
import type { ImportNotes } from '../common/notes.ts'
import { encoded, templateOf, type Part, hashed } from '../common/template-parts.ts'
import { VariableNames } from '../common/names.ts'
import { piecesOf, type Piece } from './expressions.ts'
import { functionValue, type FunctionContext, digestOf } from './functions.ts'
import { textOfExpression } from './script-values.ts'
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
  /** A property from a file beside the plan. */
  property: (name: string) => string | undefined
  /** The text of a file beside the plan; empty if it cannot be read. */
  textOf: (path: string) => string
}

/** Where a text is used. */
export interface Place extends FunctionContext {
  /** Translates a JMeter variable to a task variable, without braces. Null if it is not defined here. */
  variable: (name: string) => string | null
  /** Some values of a variable that comes from a data file. */
  examplesOf: (variable: string) => string | undefined
  /** The variable for a column of a CSV file, counted from 0; null if the file cannot be read. */
  column: (path: string, place: number) => string | null
}

export class PlanValues {
  readonly vars: Record<string, string> = {}
  readonly env: Record<string, string> = {}
  readonly draw: Record<string, string> = {}
  /** Name in the plan → text as written. */
  readonly #defined = new Map<string, string>()
  /** Maps each property that thread groups share to the variable stored in it. */
  readonly #shared = new Map<string, string>()
  /** Variables that scripts set to several values → the place of such a script. */
  readonly #several = new Map<string, string>()
  readonly #names = new VariableNames()
  readonly #notes: ImportNotes
  readonly #context: PlanContext

  constructor(notes: ImportNotes, context: PlanContext) {
    this.#notes = notes
    this.#context = context
  }

  /** Adds a user defined variable. A later one replaces one with the same name. */
  define(name: string, text: string): void {
    const { given } = this.#context
    if (name.trim() !== '') this.#defined.set(name.trim(), given.get(name.trim()) ?? text)
  }

  /**
   * Records that several scripts set this variable to different values.
   * @param place of the script, for a note.
   */
  defineSeveral(name: string, place: string): void {
    this.#several.set(name, place)
  }

  hasSeveral(name: string): boolean {
    return this.#several.has(name)
  }

  /** Records that a thread group stores a variable in a property, which other groups can read. */
  share(property: string, variable: string): void {
    this.#shared.set(property.trim(), variable.trim())
  }

  isDefined(name: string): boolean {
    return this.#defined.has(name)
  }

  /** Translates a variable that the plan defines to a task variable; null if there is none. */
  reference(name: string, place: Place): string | null {
    const [part, ...others] = this.isDefined(name) ? this.#variable(name, place, 0) : []
    return typeof part === 'object' && others.length === 0 ? part.variable : null
  }

  /** Adds a variable whose value is drawn in each iteration. */
  defineDrawn(name: string, template: string): void {
    this.draw[this.nameOf(name)] = template
  }

  /** The text with all variables replaced; null if a value is only known during the run, or never. */
  fixed(text: string, level = 0): string | null {
    if (level > MAX_LEVELS) return null
    const pieces = piecesOf(text).map((piece) =>
      typeof piece === 'string' ? piece : this.#fixedPiece(piece, level + 1),
    )
    return pieces.includes(null) ? null : pieces.join('')
  }

  #fixedPiece(piece: Exclude<Piece, string>, level: number): string | null {
    if ('variable' in piece) {
      const written = this.#defined.get(piece.variable)
      return written === undefined ? null : this.fixed(written, level)
    }
    if (piece.call === 'P' || piece.call === 'property') {
      const written = this.#shared.has(piece.given[0] ?? '') ? undefined : this.#propertyOf(piece)
      return written === undefined ? null : this.fixed(written, level)
    }
    if (piece.call === 'V') return this.#fixedPiece({ variable: this.fixed(piece.given[0] ?? '', level) ?? '' }, level)
    if (piece.call === 'eval') return this.fixed(this.fixed(piece.given[0] ?? '', level) ?? '', level)
    if (piece.call === 'FileToString') return this.#textOfFile(piece.given[0] ?? '', level)
    const scripted = textOfScript(piece)
    if (scripted !== null) return this.fixed(scripted, level)
    const given = piece.given.map((one) => this.fixed(one, level))
    const found = functionValue(piece.call, given, NOWHERE)
    return found !== null && 'text' in found.value ? found.value.text : null
  }

  /** The text that a property stands for; undefined if it has no value. */
  #propertyOf({ call, given }: Extract<Piece, { call: string }>): string | undefined {
    const [name = ''] = given
    const { given: fromUser, property } = this.#context
    return fromUser.get(name) ?? property(name) ?? (call === 'P' ? given[1] : given[2])
  }

  /** Returns a property that the text uses and that is unset or empty; null if there is none. */
  missingProperty(text: string, level = 0): string | null {
    for (const piece of level > MAX_LEVELS ? [] : piecesOf(text)) {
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
    const fixed = this.fixed(text.trim())
    if (fixed === null) return this.#one(text)
    const number = Number(fixed.trim().replace(',', '.'))
    return fixed.trim() === '' || !Number.isFinite(number) ? otherwise : number
  }

  /** Resolves a text that must be fixed before the run. Each value that is not known yet counts as 1. */
  settled(text: string): string {
    return piecesOf(text)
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
    return piecesOf(text).flatMap((piece) =>
      typeof piece === 'string' ? [piece] : this.#parts(piece, place, level + 1),
    )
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
      piecesOf(text).map((piece) => {
        if (typeof piece === 'string') return piece
        if ('call' in piece) return this.#fixedPiece(piece, 1)
        if (isUnknown(piece.variable)) return null
        const drawn = this.nameOf(piece.variable)
        const variable = place.variable(piece.variable) ?? (Object.hasOwn(this.draw, drawn) ? `draw.${drawn}` : null)
        return variable === null ? this.#fixedPiece(piece, 1) : { variable }
      }),
    )
  }

  #parts(piece: Exclude<Piece, string>, place: Place, level: number): Part[] {
    if (level > MAX_LEVELS) return []
    if ('variable' in piece) return this.#variable(piece.variable, place, level)
    const { call, given, written } = piece
    if (call === 'P' || call === 'property') {
      const shared = place.variable(this.#shared.get(given[0] ?? '') ?? '')
      if (shared !== null) return [{ variable: shared }]
      if (this.#shared.has(given[0] ?? '')) this.#notes.skip(written, 'other-group')
      const otherwise = this.#propertyOf(piece)
      return otherwise === undefined || this.#context.given.has(given[0] ?? '')
        ? [this.#fromUser(given[0] ?? '')]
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
    const evaluated = call === 'eval' ? this.fixed(given[0] ?? '') : null
    if (evaluated !== null) return this.parts(evaluated, place, level)
    const content = call === 'FileToString' ? this.#textOfFile(given[0] ?? '', level) : null
    if (content !== null) return this.#stored([content], given[2])
    if (call === 'eval' || (call === 'urlencode' && this.fixed(given[0] ?? '') === null))
      return this.parts(given[0] ?? '', place, level)
    if (call === 'base64Encode' && this.fixed(given[0] ?? '') === null) {
      const inside = this.parts(given[0] ?? '', place, level).map((part) => this.#named(part))
      return this.#stored([encoded(inside, 'base64')], given[1])
    }
    const digest = digestOf(call, given, (text) => this.fixed(text))
    if (digest !== null) return this.#hashed(this.parts(digest.text, place, level), digest)
    const scripted = textOfScript(piece)
    if (scripted !== null) return this.#stored(this.parts(scripted, place, level), given[1])
    const found = functionValue(
      call,
      given.map((one) => this.fixed(one)),
      place,
    )
    if (found === null) return this.#unknown(written)
    const { value, storedAs } = found
    if ('text' in value) return [value.text]
    if (value.variable.startsWith('env.')) this.env[value.variable.slice(4)] ??= ''
    return this.#stored([value], storedAs)
  }

  #hashed(parts: readonly Part[], { name, storedAs }: { name: string; storedAs: string }): Part[] {
    const hash = [hashed(parts, name)]
    // `draw` cannot use extracted values.
    const isExtracted = parts.some((part) => typeof part === 'object' && /\bstep\./.test(part.variable))
    return isExtracted ? hash : this.#stored(hash, storedAs)
  }

  /** Moves a generated value to `draw`, because a task only accepts named values within other variables. */
  #named(part: Part): Part {
    if (typeof part === 'string' || /^\w+\./.test(part.variable)) return part
    const name = `random ${Object.keys(this.draw).length + 1}`
    this.defineDrawn(name, `{{${part.variable}}}`)
    return { variable: `draw.${this.nameOf(name)}` }
  }

  /** @param name the variable in which the plan also stores the value. */
  #stored(parts: Part[], name = ''): Part[] {
    if (name === '' || parts.every((part) => typeof part === 'string')) return parts
    this.defineDrawn(name, templateOf(parts))
    return [{ variable: `draw.${this.nameOf(name)}` }]
  }

  #textOfFile(path: string, level: number): string | null {
    return this.#context.textOf(this.fixed(path, level) ?? '') || null
  }

  #variable(name: string, place: Place, level: number): Part[] {
    const bound = place.variable(name)
    if (bound !== null) {
      const examples = place.examplesOf(bound)
      return [{ variable: bound, ...(examples === undefined ? {} : { examples }) }]
    }
    // Outside the scope of the scripts, the variable's value depends on which script ran last, so report it.
    const script = this.#several.get(name)
    if (script !== undefined) this.#notes.skip(script, 'script')
    const ours = this.nameOf(name)
    if (Object.hasOwn(this.draw, ours)) return [{ variable: `draw.${ours}` }]
    const written = this.#defined.get(name)
    if (written === undefined) {
      // JMeter sends a variable that the plan does not define as it is written.
      if (this.#context.isSet(name)) return this.#unknown(`\${${name}}`)
      this.#notes.skip(`\${${name}}`, 'undefined')
      return [`\${${name}}`]
    }
    const value = this.fixed(written)
    if (value !== null) {
      this.vars[ours] = value
      return [{ variable: `vars.${ours}`, value }]
    }
    const parts = this.parts(written, place, level)
    const [only] = parts
    if (parts.length === 1 && typeof only === 'object' && /^\w+\./.test(only.variable)) return parts
    // A function in a user defined variable is evaluated once, so it has the same value wherever it is used.
    this.draw[ours] = templateOf(parts)
    return [{ variable: `draw.${ours}` }]
  }

  /** A property that the user sets when starting JMeter. */
  #fromUser(name: string): Part {
    const ours = this.nameOf(isSecretVariable(name) ? secretVariableName(name) : name)
    const value = this.#context.given.get(name)
    if (value === undefined) this.#notes.skip(`\${__P(${name})}`, 'no-property', { name: ours })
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

/** Translates a function with a script, such as `${__groovy(…)}`; null for other functions and complex scripts. */
function textOfScript({ call, given }: Extract<Piece, { call: string }>): string | null {
  if (!/^(?:groovy|javaScript|BeanShell)$/.test(call)) return null
  const [code = ''] = given
  return textOfExpression((code.includes('${') ? code.replace(/\\([,\\$])/g, '$1') : code).replace(/;\s*$/, ''))
}

const NOWHERE: FunctionContext = {
  plan: '',
  group: '',
  sampler: '',
  userNumber: () => 'seq',
  userIteration: () => 'seq',
}
