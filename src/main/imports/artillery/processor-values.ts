import type { CodeSpec, InitialValue } from '../../../shared/task/code.ts'
import { markedText } from '../common/check-variables.ts'
import { record, text, type Foreign } from '../common/foreign.ts'
import type { ImportNotes } from '../common/notes.ts'
import { jsonTextOf, templateOf, wordOf, type Part } from '../common/template-parts.ts'
import type { ScriptData } from './data.ts'
import { namesIn, splitName, templatePieces, wholeExpression } from './expressions.ts'
import type { Processor } from './processor.ts'
import type { RequestValues, ScriptValues } from './values.ts'

/**
 * The variables of a script whose processor is executed. Its functions can change any of them at any time, so they stay in
 * `context.vars`, and the adapter fills in the templates.
 */

interface Sources {
  config: Foreign
  /** Values of variables from the user. */
  given: Readonly<Record<string, string>>
  processor: Processor
  /** Knows the values as the script writes them. */
  values: ScriptValues
  /** The names under which responses are captured, and those of the variables of loops. */
  assigned: ReadonlySet<string>
  data: ScriptData
  notes: ImportNotes
}

const PATH = /^[\s$\w.[\]'"-]+$/
const CALL = /^(\$\w+)\s*\([\w,\s]*\)$/
const FROM_ENVIRONMENT = /^\$(?:env|processEnvironment)\.([A-Za-z_]\w*)$/
const BUILT_IN = /^(?:target|\$(?:uuid|testId|environment|env|processEnvironment|random(?:Number|String)))$/

export class ProcessorValues {
  readonly #sources: Sources
  /** The first names of all templates. */
  readonly #used = new Set<string>()
  readonly #env = new Set<string>()

  constructor(sources: Sources) {
    this.#sources = sources
  }

  /** For an HTTP request, whose templates the adapter fills in after the hooks. */
  get kept(): RequestValues {
    // A hook that looks for templates must find them with their spaces.
    const isExact = this.#sources.processor.mentions('{{')
    const parts = (written: string): Part[] =>
      templatePieces(written).map((piece) => {
        if (typeof piece === 'string') return piece
        const word = this.#isValid(piece) ? wordOf(isExact ? piece.written.slice(2, -2) : piece.expression) : null
        if (word === null) return piece.written
        const value = this.fixed(piece.written)
        return { variable: `pm ${word}`, ...(value === null ? {} : { value }) }
      })
    return this.#requestValues(parts, (written) => `"${jsonTextOf(parts(written))}"`)
  }

  /**
   * For checks and messages on sockets, which get their values from the adapter as `{{step.NAME}}`.
   * @param wanted receives the template of each name.
   */
  provided(wanted: { values?: Foreign; jsonValues?: Foreign }): RequestValues & Pick<ScriptValues, 'compared'> {
    const { values } = this.#sources
    const parts = (written: string): Part[] =>
      templatePieces(written).map((piece) => {
        if (typeof piece === 'string') return piece
        if (!this.#isValid(piece)) return piece.written
        const name = values.nameOf(`${piece.expression} text`)
        wanted.values = { ...wanted.values, [name]: piece.written }
        const value = this.fixed(piece.written)
        return { variable: `step.${name}`, ...(value === null ? {} : { value }) }
      })
    const string = (written: string): string => {
      const expression = wholeExpression(written)
      if (expression === null || !this.#isValid({ expression, written })) return `"${jsonTextOf(parts(written))}"`
      const name = values.nameOf(`${expression} as json`)
      wanted.jsonValues = { ...wanted.jsonValues, [name]: written }
      return `{{step.${name}}}`
    }
    return { ...this.#requestValues(parts, string), compared: (written) => markedText(parts(written)) }
  }

  /** Like `ScriptValues.fixed`, but null if the processor or a response may change one of the variables. */
  fixed(written: string): string | null {
    const { processor, values, assigned } = this.#sources
    const mayChange = [...namesIn(written)]
      .map((name) => splitName(name).base)
      .some((name) => !BUILT_IN.test(name) && (processor.mentions(name) || assigned.has(name)))
    return mayChange ? null : values.fixed(written)
  }

  /** Takes note of the templates in a value that the adapter gets as it is. */
  use<T>(value: T): T {
    for (const expression of namesIn(value)) this.#isValid({ expression, written: `{{ ${expression} }}` })
    return value
  }

  /** What each user starts with. To be called after all templates were read. */
  initial(): { vars: Record<string, string>; env: Record<string, string>; variables: CodeSpec['variables'] } {
    const { config, given, processor, values, data, notes } = this.#sources
    const written = this.use(record(config['variables']))
    const isUsed = (name: string): boolean => Object.hasOwn(written, name) || this.#used.has(name)
    const vars: Record<string, string> = {}
    const collection: Record<string, InitialValue> = {}
    const replacing = Object.entries(given).filter(([name]) => isUsed(name))
    for (const [name, value] of Object.entries({ ...written, ...Object.fromEntries(replacing) })) {
      const ours = values.nameOf(name)
      vars[ours] = typeof value === 'string' ? value : JSON.stringify(value ?? null)
      const template = `{{vars.${ours}}}`
      collection[name] = typeof value === 'string' ? template : { value: template, type: 'json' }
    }
    for (const name of Object.keys(given))
      if (processor.mentions(name) && /^[A-Za-z_]\w*$/.test(name)) this.#env.add(name)
    for (const name of processor.variables) if (!this.#env.has(name)) notes.skip(name, 'processor-variable', { name })
    const columns = data.columns.map((name): [string, InitialValue] => {
      const { variable, isText } = data.variable(name)!
      return [name, isText ? `{{${variable}}}` : { value: `{{${variable}}}`, type: 'auto' }]
    })
    const environment = [...this.#env].map((name) => [name, `{{env.${name}}}`] as const)
    const scopes = { collection: Object.entries(collection), environment, data: columns }
    const filled = Object.entries(scopes).filter(([, entries]) => entries.length > 0)
    return {
      vars,
      env: Object.fromEntries([...this.#env].map((name) => [name, given[name] ?? ''])),
      variables:
        filled.length === 0
          ? undefined
          : Object.fromEntries(filled.map(([scope, entries]) => [scope, Object.fromEntries<InitialValue>(entries)])),
    }
  }

  /** @param string writes a string of a JSON value. */
  #requestValues(parts: (written: string) => Part[], string: (written: string) => string): RequestValues {
    const json = (value: unknown): string => {
      if (typeof value === 'string') return string(value)
      if (Array.isArray(value)) return `[${value.map(json).join(',')}]`
      if (typeof value !== 'object' || value === null) return JSON.stringify(value ?? null)
      const members = Object.entries(value).map(([name, inner]) => `"${jsonTextOf(parts(name))}":${json(inner)}`)
      return `{${members.join(',')}}`
    }
    return {
      parts,
      json,
      template: (written) => templateOf(parts(written)),
      fixed: (written) => this.#sources.values.fixed(written),
      isLater: () => false,
    }
  }

  /** Whether Artillery replaces an expression. Notes those for which nothing provides a value. */
  #isValid({ expression, written }: { expression: string; written: string }): boolean {
    const { config, given, processor, assigned, data, notes } = this.#sources
    const name = CALL.exec(expression)?.[1] ?? (PATH.test(expression) ? splitName(expression).base : null)
    if (name === null) {
      notes.skip({ what: written, gap: 'write' }, 'dynamic')
      return false
    }
    this.#used.add(name)
    const variable = FROM_ENVIRONMENT.exec(expression)?.[1]
    if (variable !== undefined) this.#env.add(variable)
    const isDeclared = Object.hasOwn(record(config['variables']), name) || text(given[name]) !== undefined
    if (
      !isDeclared &&
      !BUILT_IN.test(name) &&
      !assigned.has(name) &&
      !processor.mentions(name) &&
      !data.columns.includes(name)
    )
      notes.skip(written, 'processor-unknown')
    return true
  }
}
