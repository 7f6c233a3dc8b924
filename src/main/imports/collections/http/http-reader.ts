import { posix } from 'node:path'
import { msg } from '../../../../shared/messages/en/imports.ts'
import { DOT_HTTP_ADAPTER } from '../../../../shared/task/code-modules.ts'
import { refusal } from '../../common/notes.ts'
import { noteOtherProtocol } from '../../common/other-protocols.ts'
import type { RequestNotes } from '../../postman/request-notes.ts'
import type { CollectionFiles, CollectionReader } from '../reader.ts'
import { isExpression, isHttpScript, readHttpDocument, type HttpDocument } from './document.ts'
import { EnvironmentFiles, type HttpEnvironment } from './environments.ts'
import { sendingOrder } from './order.ts'
import { httpRequest } from './request.ts'
import { adaptedScript, assertionLine, lineName } from './scripts.ts'
import { settingOf, type Definition, type Section, type Statement } from './sections.ts'
import { HttpVariables, Needs } from './variables.ts'

/** Reads the .http files of REST Client, Visual Studio, JetBrains and httpyac as a Postman collection. */

export const HTTP_READER: CollectionReader = {
  environments: ({ files, part }) => new EnvironmentFiles(files, posix.dirname(part)).names,
  read({ files, part, name }, { environment: chosen, notes }) {
    const document = readHttpDocument(files, part, notes)
    if (document.own.every(({ request }) => request === null))
      throw refusal(msg('import.noRequest'), msg('httpFile.example'))
    const environment = new EnvironmentFiles(files, posix.dirname(part)).chosen(chosen, notes)
    const items = new HttpItems(document, environment, files, notes)
    const item = items.read()
    const { declared, plainLines } = items.variables
    const hasCode = JSON.stringify(item).includes('dotHttp.')
    return {
      collection: { info: { name: name.replace(/\.(?:http|rest)$/i, '') }, item, variable: declared },
      plainLines,
      ...(hasCode && { shared: `const dotHttp = require('${DOT_HTTP_ADAPTER}')` }),
    }
  },
}

/** Settings that are applied, or that only change what a tool shows. Documentation has tags such as `@param`. */
const KNOWN_SETTINGS =
  /^(?:name|title|description|note|prompt|ref|forceRef|import|disabled|sleep|no(?:Redirect|CookieJar|RejectUnauthorized|Log|GqlParsing|ResponseView|StreamingLog)|injectVariables|verbose|debug|save|openWith|extension|language|tag|author|param|see|since|version)$/
const OF_REQUEST = /^no(?:Redirect|CookieJar|RejectUnauthorized)$/
const OTHER_PROTOCOL = /^(?:WEBSOCKET|WSS?|GRPC|SSE|EVENTSOURCE|MQTTS?|AMQP|RSOCKET|DUBBO)$/

/** A script, or a definition, whose lines are known only after all requests have been read. */
type Piece = string | Definition

interface ReadSection {
  needs: Needs
  request: object | null
  before: Piece[]
  /** Scripts that see the request with its values filled in. */
  atSending: Piece[]
  after: Piece[]
}

class HttpItems {
  readonly variables: HttpVariables
  readonly #document: HttpDocument
  readonly #environment: HttpEnvironment
  readonly #files: CollectionFiles
  readonly #notes: RequestNotes
  readonly #read = new Map<Section, ReadSection>()
  /** The scripts that httpyac executes for each request. */
  readonly #forAll: (readonly [Statement, Section])[]

  constructor(document: HttpDocument, environment: HttpEnvironment, files: CollectionFiles, notes: RequestNotes) {
    this.#document = document
    this.#environment = environment
    this.#files = files
    this.#notes = notes
    this.variables = new HttpVariables(document, environment, notes)
    this.#forAll = document.sections.flatMap((section) =>
      [...section.before, ...section.after].filter(isForAll).map((one) => [one, section] as const),
    )
  }

  read(): object[] {
    const sourcesOf = (section: Section): Iterable<Section> => this.#section(section).needs.sources
    const order = sendingOrder(this.#document, (section) => this.#isSent(section), sourcesOf, this.#notes)
    const items: object[] = []
    // What stands in a section without a request is executed before the next one.
    let waiting: ReadSection[] = []
    for (const section of order) {
      const read = this.#section(section)
      if (read.request !== null) items.push(this.#item(read, waiting))
      waiting = read.request === null ? [...waiting, read] : []
    }
    if (waiting.some(({ before }) => before.some((piece) => typeof piece === 'string')))
      this.#notes.skip(waiting.at(-1)!.needs.section.title || this.#document.own[0]!.file, 'unsupported')
    return items
  }

  #isSent(section: Section): boolean {
    const { request, unknown } = section
    for (const line of unknown) this.#notes.skip(lineName(section, line), 'not-understood')
    const isOff = /^(?:true)?$/.test(settingOf(section, 'disabled') ?? 'false')
    const isOther =
      OTHER_PROTOCOL.test(request?.method ?? '') || /^(?:wss?|grpcs?|mqtts?|amqps?):/i.test(request?.url ?? '')
    if (isOff) this.#notes.skip(nameOf(section), 'disabled')
    else if (isOther) {
      const hasTests = section.after.some(
        (one) => one.kind === 'assertion' || ('text' in one && /\b(?:test|assert)\b/.test(one.text)),
      )
      const call = /^grpc/i.test(request!.method || request!.url) ? request!.url : undefined
      noteOtherProtocol(nameOf(section), { isWebSocket: false, hasTests, call }, this.#notes)
    }
    return !isOff && !isOther
  }

  #section(section: Section): ReadSection {
    const known = this.#read.get(section)
    if (known !== undefined) return known
    const needs = new Needs(section)
    const read: ReadSection = { needs, request: null, before: [], atSending: [], after: [] }
    this.#read.set(section, read)
    const request =
      section.request === null ? undefined : { name: nameOf(section), method: section.request.method || 'GET' }
    this.#notes.about(request, () => this.#fill(read))
    return read
  }

  #fill(read: ReadSection): void {
    const { needs } = read
    const { section } = needs
    this.#settings(read)
    const { request } = section
    const { dialect } = this.#document
    if (request !== null) for (const [one, other] of this.#forAll) this.#statement(one, other, read, read.before)
    for (const side of ['before', 'after'] as const)
      for (const one of section[side]) if (!isForAll(one)) this.#statement(one, section, read, read[side])
    if (request === null) return
    for (const code of request.spread) read.before.push(this.#code(`Object.assign(request.headers, ${code})`, needs))
    const place = {
      ...{ section, request, name: nameOf(section), dialect, files: this.#files, notes: this.#notes },
      converted: (written: string) => this.variables.converted(written, needs),
      expanded: (written: string, isWanted?: (value: string) => boolean) =>
        this.variables.bindings.expanded(written, section, isWanted),
    }
    read.request = httpRequest(place, this.#environment)
  }

  #settings({ needs, before }: ReadSection): void {
    const { section } = needs
    for (const { name, value } of section.settings) {
      const what = section.request === null ? `@${name}` : `${nameOf(section)}: @${name}`
      if (/^(?:timeout|connectionTimeout)$/.test(name)) this.#notes.skip(`@${name} ${value}`, 'one-timeout')
      else if (!KNOWN_SETTINGS.test(name) || (section.request === null && OF_REQUEST.test(name)))
        this.#notes.skip(what, 'unread-setting')
      else if (name !== 'sleep' && name !== 'disabled') continue
      else if (!isExpression(value)) this.#notes.skip(what, 'unread-setting')
      else if (name === 'sleep') before.push(this.#code(`await sleep(${value})`, needs))
      else before.push(this.#code(`if (${value}) pm.execution.skipRequest()`, needs))
    }
    if (section.isUnseparated && this.#document.dialect !== 'httpyac')
      this.#notes.skip(`${nameOf(section)}: ###`, 'tools-differ', { tool: 'httpyac' })
  }

  #code(code: string, needs: Needs): string {
    this.variables.provide(code, needs, false)
    return `with (dotHttp.httpyac()) ${code}`
  }

  /** @param side where it is written. The event of a script may move it. */
  #statement(statement: Statement, section: Section, read: ReadSection, side: Piece[]): void {
    if (statement.kind === 'variable') return void side.push(statement)
    const where = lineName(section, statement.line)
    if (statement.kind === 'assertion') {
      const line = read.needs.section.request && assertionLine(statement.text, this.variables, read.needs)
      return line === null ? this.#notes.skip(where, 'check') : void side.push(line)
    }
    const { event = '' } = statement
    // It changes only what httpyac shows.
    if (event === 'responselogging') return
    if (event === 'streaming') return this.#notes.skip(where, 'unsupported')
    const pieces = event === '' ? side : event === 'request' ? read.atSending : read.after
    this.variables.provide(statement.text, read.needs, pieces === read.after)
    pieces.push(adaptedScript(statement, section, this.#notes))
  }

  #item({ needs, request, before, atSending, after }: ReadSection, waiting: readonly ReadSection[]): object {
    const { section, first, last } = needs
    const scripts = (pieces: readonly Piece[]): string[] =>
      pieces.flatMap((piece) => (typeof piece === 'string' ? piece : this.variables.linesOf(piece)))
    const earlier = waiting.flatMap((one) => [...one.needs.first, ...one.needs.last, ...scripts(one.before)])
    const early = [...earlier, ...first, ...scripts(before), ...last, ...scripts(atSending)]
    const late = [...this.variables.responses.scriptOf(section), ...scripts(after)]
    if (early.some((one) => /^with \(dotHttp\.jetBrains[^]*\bvariables\b/.test(one))) late.push('dotHttp.endRequest()')
    const isInsecure = this.#environment.isInsecure || settingOf(section, 'noRejectUnauthorized') !== undefined
    const protocolProfileBehavior = {
      disableBodyPruning: true,
      followRedirects: this.#environment.follows && settingOf(section, 'noRedirect') === undefined,
      disableCookies: settingOf(section, 'noCookieJar') !== undefined,
      ...(isInsecure && { strictSSL: false }),
      disabledSystemHeaders: { 'content-type': /"mode":"(?:raw|file)"/.test(JSON.stringify(request)) },
    }
    const event = [...eventsOf('prerequest', early), ...eventsOf('test', late)]
    return { name: nameOf(section), request, event, protocolProfileBehavior }
  }
}

function isForAll(statement: Statement): boolean {
  return isHttpScript(statement) && statement.isForAll === true
}

/** Scripts of the file stay apart, so that an error has their line. Lines that were made here are joined. */
function eventsOf(listen: string, scripts: readonly string[]): object[] {
  const isOwn = (script = ''): boolean => script.endsWith('\n}')
  const groups: string[][] = []
  for (const [i, script] of scripts.entries())
    if (i === 0 || isOwn(script) || isOwn(scripts[i - 1])) groups.push([script])
    else groups.at(-1)!.push(script)
  return groups.map((exec) => ({ listen, script: { exec } }))
}

/** The name of a step cannot have variables. */
function nameOf(section: Section): string {
  const { heading, request } = section
  const path = request?.url.replace(/^(?:\w+:\/\/[^/]*|\{\{[^{}]*\}\})|\?.*/g, '')
  const name = settingOf(section, 'name') || settingOf(section, 'title') || heading
  return (name || `${request?.method || 'GET'} ${path || '/'}`).replace(/\{\{\s*([^{}]*?)\s*\}\}/g, '{$1}')
}
