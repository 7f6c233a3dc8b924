import { isSecretVariable } from '../../../shared/task/secret-names.ts'
import { secretVariableName } from '../../../shared/task/secrets/system-variables.ts'
import { member, record, text, type Foreign } from '../common/foreign.ts'
import { VariableNames } from '../common/names.ts'
import type { ImportNotes, UnknownValue } from '../common/notes.ts'
import { jsonTextOf, pickOf, templateOf, type Part } from '../common/template-parts.ts'
import { asElement, asJson, EACH } from './captures.ts'
import type { ScriptData } from './data.ts'
import { keysIn, templatePieces, splitName, valueAt, wholeExpression } from './expressions.ts'
import { markedText } from '../common/check-variables.ts'

/**
 * The variables of a test script. Those with one value become `vars`, or are inserted where a task needs a fixed text:
 * in the host, and in the load. Lists become values that are drawn for each iteration.
 */

const MAX_LEVELS = 10

/** How a value is inserted into JSON: as a string, as JSON text, or by the type that it has during the run. */
type Kind = 'text' | 'json' | 'unknown'

type Value = Exclude<Part, string> & { kind: Kind }

/** Whether an earlier request has extracted a value, by its name in the task. */
export type IsKnown = (name: string) => boolean

/** Translates the texts of a request. */
export type RequestValues = Pick<ScriptValues, 'parts' | 'template' | 'json' | 'fixed' | 'isLater'>

interface Sources {
  config: Foreign
  environment: string | undefined
  /** Values of variables from the user. */
  given: Readonly<Record<string, string>>
  notes: ImportNotes
}

export class ScriptValues {
  readonly vars: Record<string, string> = {}
  readonly env: Record<string, string> = {}
  readonly draw: Record<string, string> = {}
  readonly #names = new VariableNames()
  readonly #sources: Sources
  readonly #variables: Record<string, unknown>
  readonly #extracted = new Set<string>()
  /** Extracted values that are always texts. */
  readonly #texts = new Set<string>()
  #data: ScriptData | null = null

  constructor(sources: Sources) {
    this.#sources = sources
    this.#variables = { ...record(sources.config['variables']), ...sources.given }
  }

  /** Sets the data files. They are created after this object, because their paths can contain variables. */
  use(data: ScriptData): void {
    this.#data = data
  }

  /** The name of a variable in the task. */
  nameOf(name: string): string {
    return this.#names.of(name)
  }

  /** Adds a variable that draws one of several elements. Returns its name. */
  defineList(elements: readonly unknown[]): string {
    let name = 'element'
    for (let n = 2; Object.hasOwn(this.#variables, name); n += 1) name = `element_${n}`
    this.#variables[name] = elements
    return name
  }

  /** Whether a text uses a value that only a later request extracts. */
  isLater(written: string, isKnown: IsKnown): boolean {
    return templatePieces(written).some((piece) => {
      const name = typeof piece === 'string' ? '' : this.nameOf(piece.expression)
      return this.#extracted.has(name) && !isKnown(name)
    })
  }

  /** @param isText the value comes from a text, not from JSON. */
  defineExtracted(name: string, isText: boolean): void {
    this.#extracted.add(name)
    if (isText) this.#texts.add(name)
  }

  /** The text with all variables replaced; null if a value is only known during the run, or never. */
  fixed(written: string, level = 0): string | null {
    if (level > MAX_LEVELS) return null
    const texts = templatePieces(written).map((piece) =>
      typeof piece === 'string' ? piece : this.#fixedExpression(piece.expression, level + 1),
    )
    return texts.includes(null) ? null : texts.join('')
  }

  #fixedExpression(expression: string, level: number): string | null {
    const { config, environment, given } = this.#sources
    if (expression === 'target') return this.fixed(text(config['target']) ?? '', level)
    if (expression === '$environment') return environment ?? 'undefined'
    if (expression === '$dirname') return '.'
    const [, name, fallback] = environmentVariable(expression) ?? []
    if (name !== undefined) return (member(given, name) as string | undefined) ?? fallback ?? null
    const { base, path } = splitName(expression)
    const value = text(valueAt(member(this.#variables, base), path))
    return value === undefined ? null : this.fixed(value, level)
  }

  /** Reads a setting as a number. Returns null if it is not a number, or is only known during the run. */
  number(value: unknown): number | null {
    const fixed = this.fixed(text(value) ?? '')?.trim() ?? ''
    return fixed === '' || !Number.isFinite(Number(fixed)) ? null : Number(fixed)
  }

  /** Describes a setting that gives no number. */
  unknown(value: unknown): UnknownValue {
    return { written: text(value) ?? JSON.stringify(value), name: this.#missingIn(value) }
  }

  /** The variable without which a setting is not fixed; undefined if there is none that the user could give. */
  #missingIn(value: unknown, level = 0): string | undefined {
    for (const piece of level > MAX_LEVELS ? [] : templatePieces(text(value) ?? '')) {
      if (typeof piece === 'string') continue
      const { expression } = piece
      const name = environmentVariable(expression)?.[1] ?? /^[A-Za-z_][\w-]*$/.exec(expression)?.[0]
      if (this.#fixedExpression(expression, 1) !== null && !Object.hasOwn(this.#sources.given, name ?? '')) continue
      const { base, path } = splitName(expression)
      return this.#missingIn(valueAt(member(this.#variables, base), path), level + 1) ?? name
    }
    return undefined
  }

  /** Translates a text for a URL. */
  parts(written: string, isKnown: IsKnown): Part[] {
    return templatePieces(written).map((piece) =>
      typeof piece === 'string' ? piece : this.#valueOf(piece.expression, piece.written, isKnown),
    )
  }

  /** Translates a text without any encoding, as in headers and bodies. */
  template(written: string, isKnown: IsKnown): string {
    return templateOf(this.parts(written, isKnown))
  }

  /** Translates a text that a response is compared with, see `markedText`. Null if one of its values is unknown. */
  compared(written: string, isKnown: IsKnown): string | null {
    return markedText(
      templatePieces(written).map((piece) => {
        if (typeof piece === 'string') return piece
        const { expression } = piece
        const ours = this.nameOf(expression)
        const captured = this.#captured(expression, isKnown)
        if (captured !== null) return captured
        const fixed = this.#fixedExpression(expression, 1)
        if (fixed !== null || this.#extracted.has(ours)) return fixed
        if (expression === '$uuid' || environmentVariable(expression) != null)
          return this.#valueOf(expression, piece.written, isKnown)
        return this.#defined(expression, isKnown) ?? this.#data?.variable(expression) ?? null
      }),
    )
  }

  /** Writes a value as JSON. A text that consists of one variable takes the type of its value. */
  json(value: unknown, isKnown: IsKnown): string {
    if (Array.isArray(value)) return `[${value.map((one) => this.json(one, isKnown)).join(',')}]`
    if (typeof value === 'object' && value !== null) {
      const members = Object.entries(value).map(
        ([name, inner]) => `"${jsonTextOf(this.parts(name, isKnown))}":${this.json(inner, isKnown)}`,
      )
      return `{${members.join(',')}}`
    }
    if (typeof value !== 'string') return JSON.stringify(value ?? null)
    const whole = wholeExpression(value)
    const typed = whole === null ? '' : this.nameOf(asJson(whole))
    // Another request may capture a text under the same name.
    if (whole !== null && !this.#texts.has(this.nameOf(whole)) && isKnown(typed)) return `{{step.${typed}}}`
    const only = whole === null ? null : this.#valueOf(whole, value, isKnown)
    if (typeof only === 'object' && only !== null && only.kind !== 'text')
      return only.kind === 'json' ? `{{${only.variable}}}` : `{{json ${only.variable}}}`
    return `"${jsonTextOf(this.parts(value, isKnown))}"`
  }

  /** @param written the expression including its braces. */
  #valueOf(expression: string, written: string, isKnown: IsKnown): Value | string {
    const generated = generatedBy(expression)
    if (generated !== null) return { variable: generated, kind: 'text' }
    if (expression === 'target' || expression === '$environment') return this.#fixedExpression(expression, 0) ?? written
    if (expression === '$uuid') return this.#drawn('uuid', '{{uuid}}', 'text')
    const [, variable, fallback] = environmentVariable(expression) ?? []
    if (variable !== undefined) return this.#fromEnvironment(variable, fallback)
    const ours = this.nameOf(expression)
    const defined = this.#captured(expression, isKnown) ?? this.#defined(expression, isKnown)
    if (defined !== null) return defined
    const column = this.#data?.variable(expression) ?? null
    if (column !== null) return { variable: column.variable, kind: column.isText ? 'text' : 'unknown' }
    if (!/^[A-Za-z_][\w.[\]'"-]*$/.test(expression)) {
      this.#sources.notes.skip({ what: written, gap: 'write' }, 'dynamic')
      return written
    }
    // Usually a function of the script sets it.
    const name = isSecretVariable(ours) ? secretVariableName(ours) : ours
    this.#sources.notes.skip(written, 'no-property', { name })
    return { ...this.#fromEnvironment(name), kind: 'unknown' }
  }

  /** A value of an earlier response, or a field of the current element of a loop. */
  #captured(expression: string, isKnown: IsKnown): Value | null {
    const [list = '', field] = expression.split(EACH)
    const ours = this.nameOf(field === undefined ? expression : asElement(list))
    if (!isKnown(ours)) return null
    return {
      variable: ['step', ours, ...keysIn(field ?? '')].join('.'),
      kind: this.#texts.has(ours) ? 'text' : 'unknown',
    }
  }

  #fromEnvironment(name: string, fallback = ''): Value {
    const ours = this.nameOf(name)
    this.env[ours] ??= fallback
    return { variable: `env.${ours}`, kind: 'text' }
  }

  /** Looks up an expression in the script's `variables`. */
  #defined(expression: string, isKnown: IsKnown): Value | null {
    const { base, path } = splitName(expression)
    const value = member(this.#variables, base)
    if (Array.isArray(value)) return this.#element(base, value as unknown[], path)
    const inner = valueAt(value, path)
    if (inner === undefined) return null
    const ours = this.nameOf(expression)
    const kind = typeof inner === 'string' ? 'text' : 'json'
    const fixed = typeof inner === 'string' ? this.fixed(inner) : (text(inner) ?? JSON.stringify(inner))
    if (fixed !== null) {
      this.vars[ours] = fixed
      return { variable: `vars.${ours}`, value: fixed, kind }
    }
    const parts = this.parts(text(inner) ?? '', isKnown)
    const [only] = parts
    if (parts.length === 1 && typeof only === 'object' && /^\w+\./.test(only.variable)) return { ...only, kind: 'text' }
    return this.#drawn(expression, templateOf(parts), 'text')
  }

  /** One element of a list for each virtual user. */
  #element(name: string, elements: readonly unknown[], path: string): Value | null {
    if (elements.length === 0) return null
    const kinds = new Set(elements.map((one) => (typeof one === 'string' ? 'text' : 'json')))
    const kind = kinds.size === 1 ? [...kinds][0]! : 'unknown'
    const texts = elements.flatMap((one) => text(one) ?? [])
    const picked = texts.length === elements.length && path === '' ? pickOf(texts) : null
    if (picked !== null) return this.#drawn(name, `{{${picked}}}`, kind)
    if (path !== '' && elements.every((one) => valueAt(one, path) === undefined)) return null
    return { variable: this.#data!.element(name, elements, path), kind: 'unknown' }
  }

  #drawn(name: string, template: string, kind: Kind): Value {
    const ours = this.nameOf(name)
    this.draw[ours] ??= template
    return { variable: `draw.${ours}`, kind }
  }
}

/** Matches the name of an environment variable and its default: `$processEnvironment.HOST || 'localhost'`. */
function environmentVariable(expression: string): RegExpExecArray | null {
  return /^\$(?:processEnvironment|env)\.([A-Za-z_]\w*)(?:\s*(?:\|\||\?\?)\s*['"]?([^'"]*)['"]?)?$/.exec(expression)
}

/** Translates a call of an Artillery function, such as `$randomNumber(1, 9)`. Returns null for other expressions. */
function generatedBy(expression: string): string | null {
  const [, name, written] = /^\$(\w+)\s*\(([-\d\s,]*)\)$/.exec(expression) ?? []
  if (written === undefined) return null
  const [first, second, ...others] = written.split(',').map((one) => one.trim())
  const isIntegral = (text: string | undefined): text is string => /^-?\d{1,15}$/.test(text ?? '')
  if (name === 'randomString' && second === undefined)
    return first === '' ? 'string 10' : isIntegral(first) && Number(first) > 0 ? `string ${Number(first)}` : null
  if (name !== 'randomNumber' || !isIntegral(first) || !isIntegral(second ?? '0') || others.length > 0) return null
  const [from, to] = [Number(first), Number(second ?? 0)].sort((one, other) => one - other) as [number, number]
  return `int ${from} ${to}`
}

/**
 * The lists that a loop over this variable can use; undefined if the script does not define the variable as a list. For
 * `[[1, 2], [3]]` these are `[1, 2]` and `[3]`, because Artillery gives each virtual user one element at random.
 */
export function listsIn(variables: unknown, name: string): unknown[][] | undefined {
  const { base, path } = splitName(name)
  const value = valueAt(member(variables, base), path)
  if (!Array.isArray(value)) return undefined
  return path === '' && value.length > 0 && value.every(Array.isArray) ? value : [value]
}
