import { isSecretVariable } from '../../../../shared/task/secret-names.ts'
import { secretVariableName } from '../../../../shared/task/secrets/system-variables.ts'
import { encoded, templateOf, type Part, hashed } from '../../common/template-parts.ts'
import { VariableNames } from '../../common/names.ts'
import { expressionPieces, type Piece } from './expressions.ts'
import { functionValue, type FunctionContext, digestOf, randomShift } from './functions.ts'
import { markedText } from '../../common/check-variables.ts'
import { FixedValues, MAX_LEVELS, NO_THREAD } from './fixed-values.ts'
import { languageNamed } from '../code/source.ts'
import { codeOfText } from '../code/text-code.ts'
import { shorten } from '../../common/notes.ts'

/** Translates the texts of a JMeter plan to templates, and collects the `vars`, `env` and `draw` that these need. */

/** Where a text is used. */
export interface Place extends FunctionContext {
  /** Translates a JMeter variable, or a call that stores its result, to a task variable without braces. Null if it is not defined here. */
  variable: (name: string) => string | null
  /** In a plan with code: the value that code gives to a piece of a text. Null if it needs none. */
  computed?: (piece: Exclude<Piece, string>, text: string, isInUrl: boolean) => Part | null
  /** Whether a variable that is not defined here has no value in JMeter either. */
  isUnset?: (name: string) => boolean
  /** The text goes into a URL without being encoded. */
  isInUrl?: true
  /** Some values of a variable that comes from a data file. */
  examplesOf: (variable: string) => string | undefined
  /** The variable for a column of a CSV file, counted from 0; null if the file cannot be read. */
  column: (path: string, place: number) => string | null
}

export class PlanValues extends FixedValues {
  readonly vars: Record<string, string> = {}
  readonly env: Record<string, string> = {}
  /** See `ImportRecord.defaults`. */
  readonly defaults: Record<string, string> = {}
  readonly draw: Record<string, string> = {}
  /** User defined variables with functions, translated. */
  readonly #evaluated = new Map<string, Part[]>()
  /** The user defined variable that is being translated. */
  #defining: string | null = null
  readonly #names = new VariableNames()

  /** The variable of the task with the value that a property has when the run begins; null if it has none. */
  initialProperty(name: string): string | null {
    if (this.context.given.has(name) || this.context.isRequired(name)) return this.#fromUser(name, 'P').variable
    const value = this.context.properties.get(name)
    return value === undefined ? null : this.constant(name, value)
  }

  /** The variable of the task for an environment variable, which may be missing. */
  ofMachine(name: string): string {
    this.env[name] ??= this.context.given.get(name) ?? ''
    this.defaults[name] ??= ''
    return `env.${name}`
  }

  /** Makes a secret a user defined variable, so that it does not stand in code. Returns the text that gives it. */
  withoutSecret(name: string, text: string): string {
    if (!isSecretVariable(name) || text === '' || text.includes('${')) return text
    const hidden = this.constant(`initial ${name}`, text).slice('vars.'.length)
    this.rename(hidden, hidden)
    this.defined.set(hidden, text)
    return `\${${hidden}}`
  }

  /** What a variable holds until its thread sets it. The flow gives it this value. */
  firstValue(name: string, place: Place): string {
    this.thread.changing.set(name, 'set')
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

  /** Translates a text for the place where it is used. */
  parts(text: string, place: Place, level = 0): Part[] {
    return expressionPieces(text).flatMap((piece) => {
      if (typeof piece === 'string') return [piece]
      return (
        (this.#defining === null ? place.computed?.(piece, text, place.isInUrl === true) : null) ??
        this.#parts(piece, place, level + 1)
      )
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
        if ('call' in piece) return this.fixedPiece(piece, 1)
        if (isUnknown(piece.variable)) return null
        const variable = place.variable(piece.variable)
        if (variable !== null) return { variable }
        if (this.isChanging(piece.variable) || !this.isDefined(piece.variable)) return null
        return this.fixedPiece(piece, 1) ?? this.#variable(piece.variable, place, 1)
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
      const otherwise = this.propertyOf(piece)
      return otherwise === undefined || this.context.given.has(given[0] ?? '')
        ? [this.#fromUser(given[0] ?? '', call)]
        : (this.#ofDefault(given[0] ?? '', otherwise) ?? this.parts(otherwise, place, level))
    }
    if (call === 'CSVRead') {
      const [path = '', column = ''] = given.map((one) => this.fixed(one) ?? '')
      if (column === 'next') return []
      const variable = /^\d+$/.test(column) ? place.column(path, Number(column)) : null
      if (variable !== null || !/^\d+$/.test(column)) return variable === null ? this.#lack(written) : [{ variable }]
      this.notes.skip({ what: written, gap: 'write' }, 'data-file')
      return [written]
    }
    const named = call === 'V' ? this.fixed(given[0] ?? '') : null
    if (named !== null) return this.#variable(named, place, level)
    const evaluated = call === 'eval' ? this.toEvaluate(given[0] ?? '') : null
    if (evaluated !== null) return this.parts(evaluated, place, level)
    const content = call === 'FileToString' ? this.textOfFile(given, level) : null
    if (content !== null) return [content]
    if (call === 'eval' || (call === 'urlencode' && this.fixed(given[0] ?? '') === null)) {
      const parts = this.parts(given[0] ?? '', place, level)
      const hasMore = parts.some((part) => typeof part === 'object' && part.examples?.includes('${'))
      if (call === 'eval' && hasMore) this.#lack(written, true)
      return parts
    }
    if (call === 'base64Encode' && this.fixed(given[0] ?? '') === null) {
      const inside = this.parts(given[0] ?? '', place, level).map((part) => this.#named(part))
      return [encoded(inside, 'base64')]
    }
    const digest = digestOf(call, given, (text) => this.fixed(text))
    if (digest !== null) return [hashed(this.parts(digest.text, place, level), digest.name)]
    // Code reads its variables during the run, so that flags and environments can change them.
    const isForCode = codeOfText(written, { key: '' }).ok
    const scripted = isForCode && !this.hasCode ? null : this.textOfScript(piece, level)
    if (scripted !== null) return [scripted]
    const fixed = given.map((one) => this.fixed(one))
    const found = functionValue(call, fixed, place) ?? (call === 'timeShift' ? randomShift(fixed, given[2]) : null)
    if (found === null) return this.#lack(written, isForCode || languageNamed(call) !== undefined)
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

  #variable(name: string, place: Place, level: number): Part[] {
    const bound = this.#defining === null ? place.variable(name) : null
    if (bound !== null) {
      if (bound.startsWith('vars.')) return [{ variable: bound, value: this.vars[bound.slice(5)]! }]
      const examples = place.examplesOf(bound)
      return [{ variable: bound, ...(examples === undefined ? {} : { examples }) }]
    }
    const written = this.defined.get(name)
    if (written === undefined) {
      // JMeter sends a variable that the plan does not define as it is written.
      if (place.isUnset?.(name) === true) return [`\${${name}}`]
      // Code knows whether it is set by now, and fails a request that has it in its URL.
      if (!this.hasCode && (place.isInUrl === true || this.context.isSet(name))) this.notes.needsCode(`\${${name}}`)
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
    const value = this.context.given.get(name)
    const what = `\${__${call}(${name})}`
    if (value === undefined && this.context.isRequired(name)) this.notes.skip(what, 'no-property', { name: ours })
    else if (value === undefined) {
      this.defaults[ours] ??= call === 'P' ? '1' : name
      this.notes.skip(what, 'default-property', { name: ours, value: this.defaults[ours] })
    }
    this.env[ours] ??= value ?? ''
    return { variable: `env.${ours}` }
  }

  /** As a variable, a default can be changed in the saved task. It does not take the name of another value of the plan. */
  #ofDefault(name: string, text: string): Part[] | null {
    const isTaken = this.isDefined(name) ? this.initial(name) !== text : this.isRead(name)
    if (isTaken || text.includes('${')) return null
    return [{ variable: this.constant(name, text), value: text }]
  }

  /** A call that is sent as it is written. @param isForCode code may be able to evaluate it. */
  #lack(written: string, isForCode = false): Part[] {
    const code = codeOfText(written, { key: '' })
    if (isForCode && !this.hasCode) this.notes.needsCode(written)
    else if (code.ok) this.notes.skip({ what: written, gap: 'write' }, 'unsupported')
    else this.notes.skip(written, 'untranslated', { line: code.line, unknown: shorten(code.unknown) })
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
