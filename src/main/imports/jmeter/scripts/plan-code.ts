import { escaped } from '../../common/extractions.ts'
import { shorten } from '../../common/notes.ts'
import type { PlanNotes } from '../document/plan-notes.ts'
import { keyOf, quoted, type Code, type NoCode, type WrittenCode } from '../code/written-code.ts'
import type { PlanElement } from '../document/plan.ts'
import type { PlanValues } from '../variables/values.ts'
import { extractorNames, type Names, type Survey } from './survey.ts'
import { isScript } from '../document/element-kinds.ts'
import { gapOfScript } from './untranslated.ts'

/** What the thread groups of a plan with code have in common. It writes single scripts and texts, or reports them. */

export interface CodeParts {
  /** The XML of the plan. */
  text: string
  elements: readonly PlanElement[]
  survey: Survey
  values: PlanValues
  notes: PlanNotes
  hasTimers: boolean
}

export class PlanCode {
  readonly parts: CodeParts
  readonly reads: Names
  readonly propertyWrites: Names
  /** The names of the adapter that any code uses. */
  readonly imports = new Set<string>()
  /** The elements that became code, or were reported. */
  readonly handled = new Set<PlanElement>()
  /** The variables that the code so far reads, and the properties as `props.NAME`. */
  readonly readByCode = new Set<string>()
  /** The variables of the machine that it reads. */
  readonly environment = new Set<string>()
  needsPrevious = false
  readonly #extractors: ReadonlySet<string>
  readonly #lists: readonly string[]

  constructor(parts: CodeParts) {
    this.parts = parts
    this.reads = parts.survey.names(parts.elements, 'reads')
    this.propertyWrites = parts.survey.names(parts.elements, 'propertyWrites')
    this.#extractors = new Set([...this.reads.named].flatMap(extractorNames))
    this.#lists = parts.elements.flatMap(({ properties }) => properties.text('ForeachController.inputVal').trim() || [])
  }

  /** Whether anything may read a variable, or one that an extractor of this name sets. */
  isRead(name: string): boolean {
    if (this.#extractors.has(name) || this.isInList(name)) return true
    return (
      this.reads.isOpen && (!name.startsWith('__') || (name.startsWith('__jm__') && this.parts.text.includes('__jm__')))
    )
  }

  /** Whether a ForEach controller reads it. */
  isInList(name: string): boolean {
    return this.#lists.some((list) => name.startsWith(list) && /^_?\d+$/.test(name.slice(list.length)))
  }

  /** Whether a call sets something, or reads a property that code can have set by the time that a thread evaluates it. */
  isComputed(call: string, isInThread: boolean): boolean {
    const code = this.parts.survey.text(call)
    if (!code.ok) return false
    if (code.writes?.length !== 0 || code.propertyWrites?.length !== 0) return true
    return isInThread && (code.propertyReads?.some((name) => this.mayChange(name)) ?? !call.startsWith('${__eval'))
  }

  /** Code that computes the names of properties is taken to leave hosts and loads alone, unless it has their names. */
  mayChange(property: string): boolean {
    const { named, isOpen } = this.propertyWrites
    if (named.has(property) || !isOpen) return named.has(property)
    const inQuotes = new RegExp(`(?:['"]|&quot;|&apos;)${escaped(property)}['"&]`)
    return !this.parts.survey.isNeededEarly(property) || inQuotes.test(this.parts.text.replace(/<[^>]*>/g, ''))
  }

  /** A name of the adapter, or one of its members. */
  name(name: string): string {
    this.imports.add(name.split('.')[0]!)
    return name
  }

  call(name: string, ...given: string[]): string {
    return `${this.name(name)}(${given.join(', ')})`
  }

  use(written: Code): string {
    for (const name of written.imports) this.imports.add(name)
    for (const name of written.reads ?? []) this.readByCode.add(name)
    for (const name of written.propertyReads ?? []) this.readByCode.add(`props.${name}`)
    for (const name of written.environment) this.environment.add(name)
    this.needsPrevious ||= written.needsPrevious
    return written.code
  }

  /** They differ from those of JMeter's client. */
  noteRequestHeaders({ place }: PlanElement): void {
    this.parts.notes.skip(`Request Headers (${place})`, 'request-headers')
  }

  #useIn(element: PlanElement, written: Code): string {
    if (written.usesRequestHeaders) this.noteRequestHeaders(element)
    return this.use(written)
  }

  /** Null if it is not translated, which is reported. */
  translated(element: PlanElement, written: WrittenCode): string | null {
    if (written.ok) return this.#useIn(element, written)
    this.#noteUntranslated(element, written)
    return null
  }

  /** An expression for a setting. What cannot be translated stays as it is written. */
  text(element: PlanElement, text: string, field: string = ''): string {
    if (!text.includes('${')) return quoted(text)
    return this.translated(element, this.parts.survey.text(text, keyOf(element) + field)) ?? quoted(text)
  }

  /** An expression for the variable that a setting names. */
  variable(element: PlanElement, setting: string): string {
    const name = element.properties.text(setting).trim()
    this.readByCode.add(name)
    return this.call('vars.get', this.text(element, name))
  }

  /** The code of a script element, or the script as a comment. */
  script(element: PlanElement): string {
    const written = this.parts.survey.script(element)
    this.handled.add(element)
    if (written.ok) return this.#useIn(element, written)
    for (const name of this.parts.survey.names([element], 'reads').named) this.readByCode.add(name)
    return this.#noteUntranslated(element, written)
  }

  /** Returns the comment that stands for the script. */
  #noteUntranslated(element: PlanElement, { line, unknown, comment }: NoCode): string {
    const { survey, notes, elements } = this.parts
    const gap = isScript(element) ? gapOfScript(element, elements, survey) : 'write'
    const [item, about] = [
      { what: element.place, element, gap },
      { line, unknown: shorten(unknown) },
    ]
    if (line === 0) notes.skip(item, 'script-file', { path: unknown })
    else
      notes.skip(
        item,
        element.type.endsWith('Assertion') ? 'unchecked-script' : gap === undefined ? 'side-script' : 'untranslated',
        about,
      )
    const why = line === 0 ? 'Its file cannot be read' : `Line ${line} has no translation`
    return `// ${shorten(element.name)} is not executed. ${why}: ${about.unknown}\n${comment}`
  }
}

export function lines(...statements: readonly string[]): string {
  return statements.filter((one) => one !== '').join('\n')
}

export function block(statements: string): string {
  return `{\n${statements.replace(/^(?=.)/gm, '  ')}\n}`
}

/** The last argument of a call: an object of those settings that have code. None if there are none. */
export function settingsCode(settings: Record<string, string | false | undefined>): string[] {
  const entries = Object.entries(settings).flatMap(([name, code]) => (code ? `${name}: ${code}` : []))
  const line = entries.join(', ')
  return entries.length === 0 ? [] : [line.length > 100 ? block(entries.join(',\n')) : `{ ${line} }`]
}
