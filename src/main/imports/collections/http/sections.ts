/** Splits an .http file into its sections. The syntax is the union of those of REST Client, JetBrains and httpyac. */

/** `@name = value` */
export interface Definition {
  kind: 'variable'
  name: string
  /** With the spaces at its end, which only httpyac keeps. */
  value: string
  /** `:=` in httpyac. */
  isLazy: boolean
}

export interface HttpScript {
  kind: 'jetbrains' | 'httpyac'
  /** Empty if the script is in a file. */
  text: string
  file?: string
  /** In httpyac: the word in `{{@request`, and whether it is written `{{+request`, for all requests. */
  event?: string
  isForAll?: boolean
  line: number
}

export type Statement = Definition | HttpScript | { kind: 'assertion'; text: string; line: number }

export interface WrittenRequest {
  method: string
  url: string
  version: string
  headers: [name: string, value: string][]
  /** The expressions of `...headers` in httpyac. */
  spread: string[]
  body: string[]
}

export interface Section {
  /** The path of its file. */
  file: string
  /** The text after `###`. */
  title: string
  /** The first title with words, where several lines of `###` follow each other. */
  heading: string
  /** Comments such as `# @name login`. `no-redirect` is called `noRedirect` here. */
  settings: { name: string; value: string }[]
  before: Statement[]
  request: WrittenRequest | null
  after: Statement[]
  /** The numbers of the lines that are not understood. */
  unknown: number[]
  /** Its request follows another one without `###`. */
  isUnseparated?: true
}

const METHODS = 'GET|POST|PUT|DELETE|PATCH|HEAD|OPTIONS|CONNECT|TRACE|GRAPHQL'
const ADDRESS = String.raw`(?:[a-z][a-z\d+.-]*://|\{\{|/|\[|localhost\b|[\w-]+(?:\.[\w-]+)*(?::\d|\.[\w-]+(?:[/?]|$)))`
const WITH_METHOD = new RegExp(String.raw`^(${METHODS})\s+(\S.*)$`, 'i')
const WITH_OWN_METHOD = new RegExp(String.raw`^([A-Z][A-Z-]+)\s+(${ADDRESS}.*)$`)
const ONLY_ADDRESS = new RegExp(`^()(${ADDRESS}.*)$`)
const NEXT_REQUEST = new RegExp(String.raw`^(?:${METHODS})\s+${ADDRESS}`)
const VERSION = /\sHTTP\/(\d[\d.]*)(?: \(Prior Knowledge\))?$/i
const HEADER = /^((?:[!#$%&'*+.^`|~\w-]|\{\{[^{}]+\}\})+)\s*:(?!\/\/)(.*)$/
const DEFINITION = /^@(?:global\.)?([^\s=:]+)\s*(:?)=(.*)$/
const SETTING = /^(?:#+|\/\/+)\s*@([\w-]+)(?:\s*=|\s|$)(.*)$/
const HTTPYAC_SCRIPT = /^\{\{(?:@js\s*)?([+@]?)(request|streaming|response|after|responseLogging)?$/i

export function sectionsOf(text: string, file: string): Section[] {
  return new SectionReader(text, file).read()
}

export function settingOf({ settings }: Section, name: string): string | undefined {
  return settings.findLast((one) => one.name === name)?.value
}

export function writtenHeader({ headers }: WrittenRequest, name: string): string | undefined {
  return headers.find(([other]) => other.toLowerCase() === name)?.[1]
}

class SectionReader {
  readonly #lines: readonly string[]
  readonly #file: string
  readonly #sections: Section[] = []
  #section: Section
  /** `ignored`: an example of a response, or a command that has been listed. */
  #part: 'start' | 'head' | 'body' | 'ignored' = 'start'
  /** How many settings of the section stand above its body. */
  #ownSettings = 0
  /** The number of the current line, which is the index of the next one. */
  #at = 0

  constructor(text: string, file: string) {
    this.#lines = text.split(/\r?\n/)
    this.#file = file
    this.#section = this.#begin('')
  }

  read(): Section[] {
    while (this.#at < this.#lines.length) this.#line(this.#lines[this.#at++]!)
    for (const { request } of this.#sections) {
      if (request === null) continue
      const { index, 1: version = '' } = VERSION.exec(request.url) ?? { index: undefined, 1: '' }
      const isFilled = (line: string): boolean => line.trim() !== ''
      const body = request.body.slice(request.body.findIndex(isFilled), request.body.findLastIndex(isFilled) + 1)
      Object.assign(request, { url: request.url.slice(0, index).trim(), version, body })
    }
    return this.#sections
  }

  #begin(title: string): Section {
    const above = this.#lines[this.#at - 2]?.trim().startsWith('###') ? this.#section.heading : ''
    const heading = above || (/[\p{L}\p{N}]/u.test(title) ? title.replace(/^@name\s+/, '') : '')
    this.#part = 'start'
    this.#section = {
      file: this.#file,
      title,
      heading,
      settings: [],
      before: [],
      request: null,
      after: [],
      unknown: [],
    }
    this.#sections.push(this.#section)
    return this.#section
  }

  #line(raw: string): void {
    const line = raw.trim()
    if (line.startsWith('###')) return void this.#begin(line.replace(/^#+/, '').replace(/#+$/, '').trim())
    if (this.#comment(line) || this.#statement(raw)) return
    const { request } = this.#section
    // The parts of a batch are requests and responses themselves.
    const isBatch = request !== null && /^(?:multipart|message)\//i.test(writtenHeader(request, 'content-type') ?? '')
    if (!isBatch && /^HTTP\/\d[\d.]* +\d{3}\b/.test(line)) this.#part = 'ignored'
    else if (request !== null && !isBatch && NEXT_REQUEST.test(line)) {
      const settings = this.#section.settings.splice(this.#ownSettings)
      Object.assign(this.#begin(''), { settings, isUnseparated: true })
    }
    if (this.#part === 'start') this.#start(line)
    else if (this.#part === 'head' && !this.#head(raw, request!)) this.#part = 'body'
    if (this.#part === 'head') this.#ownSettings = this.#section.settings.length
    if (this.#part === 'body') request!.body.push(raw)
  }

  #comment(line: string): boolean {
    if (line === '/*' || (this.#part === 'start' && line.startsWith('/*'))) {
      if (!line.endsWith('*/')) this.#upTo((one) => one.trimEnd().endsWith('*/'))
      return true
    }
    if (!/^(?:#|\/\/)/.test(line)) return false
    const [, name, value = ''] = SETTING.exec(line) ?? []
    if (name !== undefined)
      this.#section.settings.push({ name: name.replace(/-./g, (one) => one[1]!.toUpperCase()), value: value.trim() })
    return true
  }

  #statement(raw: string): boolean {
    const text = raw.trim()
    const { request, before, after } = this.#section
    const line = this.#at
    const own = request === null ? before : after
    const [, name, colon, value] = DEFINITION.exec(raw.trimStart()) ?? []
    const [, sign, start] = /^([<>])\s*\{%(.*)$/.exec(text) ?? []
    const [, modifier, event = ''] = HTTPYAC_SCRIPT.exec(text) ?? []
    const [, file] = (request === null ? /^<\s+(\S.*\.m?js)$/ : /^>\s+(\S.*\.m?js)$/).exec(text) ?? []
    if (name !== undefined) own.push({ kind: 'variable', name, value: value!.trimStart(), isLazy: colon === ':' })
    else if (sign !== undefined) {
      const isEnd = (one: string): boolean => one.trimEnd().endsWith('%}')
      const script = [start!, ...(isEnd(start!) ? [] : this.#upTo(isEnd))].join('\n').trimEnd().replace(/%\}$/, '')
      ;(sign === '<' ? before : after).push({ kind: 'jetbrains', text: script, line })
    } else if (modifier !== undefined) {
      const script = ['', ...this.#upTo((one) => one.trim() === '}}').slice(0, -1)].join('\n')
      own.push({ kind: 'httpyac', text: script, event: event.toLowerCase(), isForAll: modifier === '+', line })
    } else if (file !== undefined) own.push({ kind: 'jetbrains', text: '', file, line })
    else if (text.startsWith('??')) after.push({ kind: 'assertion', text: text.slice(2).trim(), line })
    // These name the files in which responses are saved.
    else return request !== null && /^(?:>>!?|<>)\s+\S/.test(text)
    return true
  }

  /** The next lines, including the one that ends a block. */
  #upTo(isEnd: (line: string) => boolean): string[] {
    const start = this.#at
    while (this.#at < this.#lines.length) if (isEnd(this.#lines[this.#at++]!)) return this.#lines.slice(start, this.#at)
    this.#section.unknown.push(start)
    return []
  }

  #start(line: string): void {
    if (line === '') return
    const [, method, url] = WITH_METHOD.exec(line) ?? WITH_OWN_METHOD.exec(line) ?? ONLY_ADDRESS.exec(line) ?? []
    if (url === undefined) {
      this.#section.unknown.push(this.#at)
      if (/^curl\s/i.test(line)) this.#part = 'ignored'
      return
    }
    this.#section.request = { method: method!.toUpperCase(), url, version: '', headers: [], spread: [], body: [] }
    this.#part = 'head'
  }

  /** Returns false if the head has ended. */
  #head(raw: string, request: WrittenRequest): boolean {
    const line = raw.trim()
    const [, name, value] = HEADER.exec(line) ?? []
    const isIndented = /^\s+[^\s{[<]/.test(raw) && request.headers.length === 0
    if (name !== undefined) request.headers.push([name, value!.trim()])
    else if (/^\.\.\.\S/.test(line)) request.spread.push(line.slice(3))
    else if (/^HTTP\/\d/i.test(line)) request.url += ` ${line}`
    else if (/^[?&]/.test(line) || isIndented) {
      const [version = ''] = VERSION.exec(request.url) ?? []
      request.url = request.url.slice(0, request.url.length - version.length).trimEnd() + line + version
    } else return false
    return true
  }
}
