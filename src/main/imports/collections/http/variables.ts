import { isSecretVariable } from '../../../../shared/task/secret-names.ts'
import { writtenOf } from '../../common/foreign.ts'
import type { ImportNotes } from '../../common/notes.ts'
import { variableNamesIn } from '../../postman/declared.ts'
import type { PlainValue } from '../../postman/request.ts'
import { free } from '../../common/names.ts'
import type { CollectionVariable } from '../reader.ts'
import { Bindings, type Binding } from './bindings.ts'
import { IN_TEMPLATE, isExpression, isGlobal, wordsOfCode, type HttpDocument } from './document.ts'
import type { HttpEnvironment } from './environments.ts'
import { NamedResponses } from './responses.ts'
import type { Definition, Section } from './sections.ts'
import { MILLISECONDS, postmanDynamic, systemValue } from './system-variables.ts'

/**
 * Converts the templates of an .http file to Postman's. What Postman has no variable for is computed by a line of a script.
 * Only the variables that are used are declared, so that a task never holds the rest of a `.env` file.
 */

/** What one request needs for its templates. */
export class Needs {
  readonly section: Section
  /** Lines before the scripts of the request. */
  readonly first = new Set<string>()
  /** Lines after these scripts, because they may read what those set. */
  readonly last = new Set<string>()
  /** The named requests whose values it uses. */
  readonly sources = new Set<Section>()

  constructor(section: Section) {
    this.section = section
  }
}

interface Place {
  needs: Needs
  /** The definitions whose values are being converted, the innermost last. */
  within: readonly Binding[]
}

/** A person, or a login in a browser, gives these their values. */
const ASKED = /^\$(prompt|input|password|pick|aadToken|aadV2Token|oidcAccessToken|auth\.(?:idT|t)oken)\b/
const OF_PROCESS = /^(?:\$processEnv\s+|\$env\.|process\.env\.)(%?)(\w+)$/i
const OF_DOTENV = /^\$dotenv\s+(%?)([\w.-]+)$/i
const MAX_DEPTH = 20
const MAX_CONVERSIONS = 200_000

export const LITERAL_BRACES = '{{$openingBraces}}'

export class HttpVariables {
  readonly responses: NamedResponses
  readonly bindings: Bindings
  readonly plainLines: Map<string, PlainValue> = new Map()
  readonly #document: HttpDocument
  readonly #environment: HttpEnvironment
  readonly #notes: ImportNotes
  readonly #declared = new Map<string, CollectionVariable>()
  /** The names of computed values, by their place. */
  readonly #computed = new Map<string, string>()
  readonly #linesOf = new Map<Definition, Set<string>>()
  #conversions = 0

  constructor(document: HttpDocument, environment: HttpEnvironment, notes: ImportNotes) {
    this.#document = document
    this.#environment = environment
    this.#notes = notes
    this.responses = new NamedResponses(document, this.plainLines)
    this.bindings = new Bindings(document, environment, notes)
  }

  get declared(): CollectionVariable[] {
    return [...this.#declared.values()]
  }

  converted(written: string, needs: Needs): string {
    return this.#text(written, { needs, within: [] })
  }

  /** Provides the variables and the responses that a piece of code names. */
  provide(code: string, needs: Needs, isAfter: boolean): void {
    this.#provide(code, { needs, within: [] }, isAfter)
  }

  /** What httpyac executes where a variable is defined. Call it after all conversions. */
  linesOf(definition: Definition): string[] {
    const { dialect, scripted } = this.#document
    const isSet = dialect === 'httpyac' && scripted.has(definition.name)
    return [...(this.#linesOf.get(definition) ?? []), ...(isSet ? [`dotHttp.forget('${definition.name}')`] : [])]
  }

  #text(written: string, place: Place): string {
    let count = 0
    return written
      .replace(IN_TEMPLATE, (whole, template: string) => this.#template(template.trim(), place, count++) ?? whole)
      .replace(/\\\{\\\{(.*?)\\\}\\\}/g, (_, inner: string) => `${LITERAL_BRACES}${inner}}}`)
  }

  /** Null leaves it to the Postman importer, which names a variable without a value. */
  #template(template: string, place: Place, index: number): string | null {
    const { dialect, scripted } = this.#document
    const inner = place.within.at(-1)
    if (this.#isFixed(inner) && scripted.has(template) && !isGlobal(inner!.section!) && isExpression(template))
      return this.#expression(template, place, index)
    const bound = this.#variable(template, place)
    if (bound !== null) return bound
    if (scripted.has(template)) return `{{${template}}}`
    if (/^(?:\$(?!global\b)|process\.env\.\w+$)/.test(template)) return this.#system(template, place, index)
    if (template.startsWith('%')) return this.#encoded(template.slice(1), place, index)
    const taken = this.responses.take(template)
    if (taken !== null) {
      place.needs.sources.add(taken.source)
      return `{{${taken.variable}}}`
    }
    const isName = /^[\w-]+$/.test(template) && this.responses.keep(template) === null
    const isCode = dialect === 'httpyac' || scripted.has(/^[\w$]*/.exec(template)![0])
    if (!isName && isCode && isExpression(template)) return this.#expression(template, place, index)
    if (/^[\w.: -]+$/.test(template)) return `{{${template}}}`
    this.#notes.skip(`{{${template}}}`, 'dynamic')
    return null
  }

  /** @param isForCode code finds a variable only under its own name. */
  #variable(name: string, { needs, within }: Place, isForCode = false): string | null {
    const inner = within.at(-1)
    const isEarlier = inner !== undefined && !isForCode && (inner.name === name || this.#isFixed(inner))
    const binding = this.bindings.find(name, isEarlier ? inner : needs.section)
    if (binding === undefined || within.includes(binding) || within.length > MAX_DEPTH) return null
    if (++this.#conversions > MAX_CONVERSIONS) return null
    const [, asked] = /^\{\{\s*([^{}]*?)\s*\}\}$/.exec(binding.text) ?? []
    // Without a value, the run asks for it under its own name.
    if (asked !== undefined && (ASKED.test(asked) || OF_PROCESS.exec(asked)?.[2] === name)) return `{{${name}}}`
    const value = this.#text(binding.text, { needs, within: [...within, binding] })
    // A value that is made from a secret is one too.
    const isSecret = (one: string): boolean => this.#declared.get(one)?.type === 'secret' || isSecretVariable(one)
    this.#declare(binding.key, binding.typed ?? value, binding.isSecret || variableNamesIn(value).some(isSecret))
    if (binding.key === name || isEarlier) return `{{${binding.key}}}`
    const line = `pm.collectionVariables.set(${JSON.stringify(name)}, ${JSON.stringify(`{{${binding.key}}}`)})`
    needs.first.add(line)
    this.plainLines.set(line, { name, other: binding.key })
    return `{{${name}}}`
  }

  #declare(key: string, value: unknown, isSecret: boolean): void {
    this.#declared.set(key, { key, value, ...(isSecret && { type: 'secret' }) })
  }

  /** Whether its value is computed where it is defined, and not for each request. */
  #isFixed(binding: Binding | undefined): boolean {
    return this.#document.dialect === 'httpyac' && binding?.definition?.isLazy === false
  }

  #system(template: string, place: Place, index: number): string | null {
    const [, isIndirect, given] = OF_PROCESS.exec(template) ?? OF_DOTENV.exec(template) ?? []
    if (given !== undefined) {
      const name = isIndirect ? writtenOf(this.#environment.values.get(given)?.value ?? given) : given
      return this.#outside(name, OF_DOTENV.test(template))
    }
    const [, asked] = ASKED.exec(template) ?? []
    if (asked !== undefined)
      return `{{${template
        .slice(1, 60)
        .replace(/\s*\$value.*|\W+$/g, '')
        .replace(/\W+/g, '_')}}}`
    const isMs = template === '$timestamp' && this.#document.dialect === 'httpyac'
    const same = postmanDynamic(template)
    if (same !== undefined && !isMs && place.within.length === 0) return same
    const value = isMs ? MILLISECONDS : systemValue(template)
    if (value === null) return null
    const variable = this.#nameFor(/\w+(?=$|[\s(])/.exec(template)?.[0] ?? 'value', place, index)
    const line = `pm.variables.set('${variable}', ${value.code})`
    this.#compute(line, place, place.needs.first)
    // A value of a definition is drawn at the start of the iteration, which would be too early for a time.
    const isDrawn = place.within.length > 0
    if (value.template !== undefined && !(isDrawn && value.isTime))
      this.plainLines.set(line, { name: variable, template: value.template, isDrawn })
    return `{{${variable}}}`
  }

  /** A variable of `.env`, or of the process. A variable without a value comes from there. */
  #outside(name: string, isOfDotenv: boolean): string {
    const value = isOfDotenv ? this.#environment.dotenv.get(name) : undefined
    if (value === undefined && this.bindings.isTaken(name)) this.#notes.skip(`$processEnv ${name}`, 'same-name')
    if (value === undefined) return `{{${name}}}`
    const key = free(name, (one) => this.bindings.isTaken(one))
    this.#declare(key, value, true)
    return `{{${key}}}`
  }

  /** `{{%name}}` of REST Client. */
  #encoded(name: string, place: Place, index: number): string | null {
    const text = this.#template(name, place, index)
    if (text === null) return null
    const isPlain = !writtenOf(this.#declared.get(name)?.value ?? '{{').includes('{{')
    const value = isPlain ? `get(${JSON.stringify(name)})` : `replaceIn(${JSON.stringify(text)})`
    const variable = `${name.replace(/\W+/g, '_')}_encoded`
    place.needs.last.add(`pm.variables.set('${variable}', encodeURIComponent(pm.variables.${value}))`)
    return `{{${variable}}}`
  }

  #expression(code: string, place: Place, index: number): string {
    const inner = place.within.at(-1)
    const isAfter = this.#isFixed(inner) && inner!.section!.after.includes(inner!.definition!)
    const isLate = this.#provide(code, place, isAfter)
    const variable = this.#nameFor('expression', place, index)
    const line = `with (dotHttp.httpyac()) pm.variables.set('${variable}', dotHttp.text((${code}\n)))`
    // httpyac tries again later if a definition needs what does not exist yet.
    if (isLate && inner?.section !== undefined && isGlobal(inner.section)) place.needs.last.add(line)
    else this.#compute(line, place, place.needs.last)
    return `{{${variable}}}`
  }

  /** Returns whether the code names a response, or a value that scripts set. */
  #provide(code: string, place: Place, isAfter: boolean): boolean {
    let isLate = false
    for (const [, name] of code.matchAll(/(?:process\.env|\$env)\.(\w+)/g))
      if (!this.bindings.isTaken(name!)) this.#declare(name!, this.#environment.dotenv.get(name!) ?? '', true)
    const { names, quoted } = wordsOfCode(code)
    for (const word of new Set([...names, ...quoted])) {
      this.#variable(word, place, true)
      const isNamed = this.#document.dialect === 'httpyac' && names.has(word)
      const source = isNamed ? this.responses.keep(word) : null
      if (source !== null && !isAfter) place.needs.sources.add(source)
      if (isNamed && word === 'response' && !isAfter) this.responses.keepsLast = true
      isLate ||= source !== null || word === 'response' || this.#document.scripted.has(word)
    }
    return isLate
  }

  #compute(line: string, { within }: Place, ofRequest: Set<string>): void {
    const definition = this.#isFixed(within.at(-1)) ? within.at(-1)!.definition! : undefined
    if (definition === undefined) ofRequest.add(line)
    else this.#linesOf.set(definition, (this.#linesOf.get(definition) ?? new Set<string>()).add(line))
  }

  /** A value within a definition has one name, so that it is the same wherever a request uses that variable. */
  #nameFor(word: string, { within }: Place, index: number): string {
    const owner = within.at(-1)?.key
    const place = owner === undefined ? String(this.#computed.size) : `${owner} ${index}`
    const taken = new Set(this.#computed.values())
    const base = [owner, word].filter(Boolean).join('_').replace(/\W+/g, '_')
    return this.#computed.getOrInsertComputed(place, () =>
      free(base, (one) => taken.has(one) || this.bindings.isTaken(one)),
    )
  }
}
