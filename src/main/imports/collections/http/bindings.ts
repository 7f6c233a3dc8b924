import { writtenOf } from '../../common/foreign.ts'
import type { ImportNotes } from '../../common/notes.ts'
import { IN_TEMPLATE, type HttpDocument } from './document.ts'
import type { HttpEnvironment } from './environments.ts'
import type { Definition, Section } from './sections.ts'

/** Finds the definition that a name stands for at a place of the file. */

export interface Binding {
  name: string
  /** Its name in the collection. It has a number if the name stands for several values. */
  key: string
  text: string
  /** A number or a truth value of an environment, which code gets as it is. */
  typed?: unknown
  isSecret: boolean
  /** How many definitions stand above it; −1 in the environment. */
  position: number
  section?: Section
  definition?: Definition
}

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' }
const MAX_EXPANSIONS = 5

export class Bindings {
  readonly #document: HttpDocument
  readonly #notes: ImportNotes
  readonly #byName = new Map<string, Binding[]>()
  /** How many definitions stand above the request of each section. */
  readonly #positions = new Map<Section, number>()
  readonly #ofDotenv = new Set<Binding>()

  constructor(document: HttpDocument, { values, dotenv }: HttpEnvironment, notes: ImportNotes) {
    this.#document = document
    this.#notes = notes
    const outer = [...[...dotenv].map(([name, value]) => [name, { value, isSecret: true }] as const), ...values]
    for (const [name, { value, isSecret }] of outer) {
      const binding: Binding = {
        name,
        key: name.replace(/[^\w.-]+/g, '_'),
        text: writtenOf(value),
        isSecret,
        position: -1,
      }
      if (typeof value === 'number' || typeof value === 'boolean') binding.typed = value
      this.#byName.set(name, [binding])
      if (!values.has(name)) this.#ofDotenv.add(binding)
    }
    let position = 0
    for (const section of document.sections)
      for (const statements of [section.before, section.after]) {
        for (const one of statements) if (one.kind === 'variable') this.#add(one, section, position++)
        if (statements === section.before) this.#positions.set(section, position)
      }
    const first = this.#positions.get(document.sections.find(({ request }) => request !== null)!) ?? 0
    for (const [name, all] of this.#byName) {
      const [outermost, next] = all as [Binding, Binding?]
      const isHidden = next !== undefined && next.position < first && !next.text.includes(`{{${name}}}`)
      const visible = outermost.position < 0 && isHidden ? all.slice(1) : all
      if (visible.length > 1) for (const [i, one] of all.entries()) one.key = `${name}_${i + 1}`
    }
  }

  #add(definition: Definition, section: Section, position: number): void {
    const { name } = definition
    const all = this.#byName.get(name) ?? []
    const { dialect } = this.#document
    const value = dialect === 'httpyac' ? definition.value : definition.value.trimEnd()
    const isEscaped = dialect === 'plain' && value.includes('\\')
    if (isEscaped) this.#notes.skip(`@${name}: \\`, 'tools-differ', { tool: 'REST Client' })
    const text = isEscaped ? value.replace(/\\(.?)/g, (_, sign: string) => ESCAPES[sign] ?? sign) : value
    if (all.at(-1)?.text === text && all.at(-1)!.position >= 0 && !text.includes('{{')) return
    this.#byName.set(name, [...all, { name, key: name, text, isSecret: false, position, section, definition }])
  }

  /** Whether the file or the environment defines the name. */
  isTaken(name: string): boolean {
    return this.#byName.get(name)?.some((one) => !this.#ofDotenv.has(one)) === true
  }

  /**
   * The last definition above the place. REST Client also knows those below it.
   * @param place a section stands for its request.
   */
  find(name: string, place: Section | Binding): Binding | undefined {
    const all = this.#byName.get(name) ?? []
    const isSection = 'settings' in place
    if (isSection && place.settings.some((one) => one.name === 'prompt' && one.value.split(/\s/)[0] === name)) return
    const position = isSection ? this.#positions.get(place)! : place.position
    const found = all.findLast((one) => one.position < position) ?? all.findLast((one) => one !== place)
    const { dialect, scripted } = this.#document
    if (dialect === 'plain' && isSection && found !== undefined && found.text !== all.at(-1)!.text)
      this.#notes.skip(`@${name}`, 'redefined')
    const isReplaced = scripted.has(name) || ![all[0]?.text, `{{${name}}}`].includes(found?.text)
    if (dialect === 'jetbrains' && all[0]?.position === -1 && !this.#ofDotenv.has(all[0]) && all[0].text && isReplaced)
      this.#notes.skip(`{{${name}}}`, 'over-environment')
    return found
  }

  /** Inserts the values of the variables that pass a test, as they are written. */
  expanded(written: string, section: Section, isWanted: (value: string) => boolean = () => true): string {
    let text = written
    for (let round = 0; round < MAX_EXPANSIONS && text.length < 65_536; round++)
      text = text.replace(IN_TEMPLATE, (whole, template: string) => {
        const name = template.trim().replace(/^\$dotenv\s+/i, '')
        const value = this.#document.scripted.has(name) ? undefined : this.find(name, section)?.text
        return value !== undefined && isWanted(value) ? value : whole
      })
    return text
  }
}
