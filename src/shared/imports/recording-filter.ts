import { IMPORT_LIMITS, LimitError, tooDeep } from '../input-limits.ts'

/**
 * Removes everything from a HAR file that an import does not need, while the file is being read. Most of a recording
 * consists of response bodies, which are never sent. The result is still valid JSON. Other files pass unchanged.
 */

/**
 * Says which parts of a JSON value are kept. The rule for a list applies to its elements.
 * - `cookies`: keep only the Set-Cookie entries of a list of headers.
 * - `body`: keep the start of a response body, unless it is a static file.
 * - `method`, `type`: keep the value, and use it to recognize static files.
 */
type Rule =
  | 'keep'
  | 'drop'
  | 'cookies'
  | 'method'
  | 'type'
  | 'body'
  | { members: Readonly<Record<string, Rule>>; others: 'keep' | 'drop' }

const keeping = (...names: string[]): Record<string, Rule> => Object.fromEntries(names.map((name) => [name, 'keep']))
const entryWith = (response: Readonly<Record<string, Rule>>, messages: Rule): Rule => ({
  members: {
    startedDateTime: 'keep',
    pageref: 'keep',
    time: 'keep',
    _resourceType: 'keep',
    _resource: 'keep',
    _webSocketMessages: messages,
    request: {
      members: { method: 'method', ...keeping('url', 'headers', 'cookies', 'postData', 'bodySize') },
      others: 'drop',
    },
    response: { members: { status: 'keep', cookies: 'keep', ...response }, others: 'drop' },
  },
  others: 'drop',
})
const ENTRY = entryWith({ headers: 'cookies', content: { members: keeping('mimeType'), others: 'drop' } }, 'drop')
const WHOLE_ENTRY = entryWith(
  { headers: 'keep', content: { members: { mimeType: 'type', text: 'body', encoding: 'keep' }, others: 'drop' } },
  'keep',
)
const documentOf = (entries: Rule): Rule => ({
  members: { log: { members: { entries }, others: 'keep' } },
  others: 'keep',
})

/** Whether a recording has response bodies. Bodies that the filter has replaced by 0 count too. */
export function hasResponses(text: string): boolean {
  return /"content"\s*:\s*\{[^{}]*"text"\s*:\s*(?:0|"[^"])/.test(text)
}

const STATIC_TYPE = /^(?:image|font|audio|video)\/|css|javascript|ecmascript|wasm|octet-stream|font/i
/** Limit for one response body, in characters. A run does not search beyond it for values either. */
const MAX_OF_BODY = 2 ** 21
/**
 * Limit for all response bodies together. Each body may use a part of what is left, so that later ones keep at least
 * their beginning. Bodies that are cut for this reason get the field `_isShortened`.
 */
const ALL_BODIES = { max: 24 * 2 ** 20, part: 1 / 8, minOfEach: 2 ** 13 }
/** A character that is no part of an escape sequence, so that a string can end before it. */
const PLAIN = /[^"\\/bfnrtu\dA-Fa-f]/

interface Level {
  rule: Rule
  isObject: boolean
}

export class RecordingFilter {
  readonly #levels: Level[] = []
  readonly #entry: Rule
  /** Rule for the next value. */
  #rule: Rule
  #isKeyNext = false
  /** Kind of the string that is currently being read: a key, a value, one with a rule of its own, or a removed one. */
  #string: 'none' | 'key' | 'value' | 'method' | 'type' | 'body' | 'dropped' = 'none'
  #key = ''
  #method = ''
  #type = ''
  /** Length of the current response so far. */
  #length = 0
  /** The limit for the current response body, and the characters that are left for all later bodies. */
  #limit = MAX_OF_BODY
  #left = ALL_BODIES.max
  /** The previous chunk ended with a backslash that escapes the next character. */
  #escaped = false
  /** Nesting depth within the removed value; 0 outside. */
  #dropped = 0
  #isRecording = false
  /** Start of the current response header in this chunk; -1 if there is none. */
  #header = -1

  /** With `responses`, the responses are kept too, so that they can be searched for values. */
  constructor({ responses } = { responses: false }) {
    this.#entry = responses ? WHOLE_ENTRY : ENTRY
    this.#rule = documentOf(this.#entry)
  }

  /** Whether the text is a HAR file. */
  get isRecording(): boolean {
    return this.#isRecording
  }

  /** Returns the part of the next chunk that is kept. Throws a {@link LimitError} if that is nested too deeply. */
  push(text: string): string {
    const kept: string[] = []
    let from = this.#string === 'dropped' || this.#dropped > 0 ? -1 : 0
    for (let at = 0; at < text.length;) {
      if (this.#string !== 'none') {
        const end = this.#stringEnd(text, at)
        if (this.#string === 'key') this.#key += text.slice(at, end === -1 ? text.length : end - 1)
        if (this.#string === 'method') this.#method += text.slice(at, end === -1 ? text.length : end - 1)
        if (this.#string === 'type') this.#type += text.slice(at, end === -1 ? text.length : end - 1)
        const cut = this.#string === 'body' ? this.#endOfBody(text, at, end === -1 ? text.length : end - 1) : -1
        if (cut !== -1) {
          kept.push(text.slice(from, cut), this.#limit < MAX_OF_BODY ? '","_isShortened":true' : '"')
          from = -1
          this.#string = 'dropped'
        }
        if (end === -1) break
        if (this.#string === 'dropped' && this.#dropped === 0) from = end
        if (this.#string === 'key') this.#named()
        this.#string = 'none'
        at = end
        continue
      }
      const char = text[at]!
      const isOpening = char === '{' || char === '['
      if (this.#dropped > 0) {
        if (char === '"') this.#string = 'dropped'
        else if (isOpening) this.#dropped += 1
        else if ((char === '}' || char === ']') && --this.#dropped === 0) from = at + 1
      } else if (char === '"' && this.#isKeyNext) [this.#string, this.#key] = ['key', '']
      else if ((char === '"' || isOpening) && this.#isDropped) {
        // Replaced by 0 to keep the JSON valid. Numbers, booleans and null are short and stay.
        kept.push(text.slice(from, at), '0')
        from = -1
        if (isOpening) this.#dropped = 1
        else this.#string = 'dropped'
      } else if (char === '"') this.#startValue()
      else if (isOpening) {
        if (this.#rule === 'cookies' && char === '{') this.#header = at
        this.#open(char === '{')
      } else if (char === '}' || char === ']') {
        this.#levels.pop()
        if (this.#header !== -1 && !/set-cookie/i.test(text.slice(this.#header, at))) {
          kept.push(text.slice(from, this.#header), '0')
          from = at + 1
        }
        this.#header = -1
      } else if (char === ',') this.#next()
      at += 1
    }
    if (from !== -1) kept.push(text.slice(from))
    // A header that continues in the next chunk is kept.
    this.#header = -1
    // Line breaks are kept, so that messages can refer to lines.
    return this.#isRecording ? kept.join('').replace(/\n[ \t]+/g, '\n') : kept.join('')
  }

  get #isDropped(): boolean {
    if (this.#rule !== 'body') return this.#rule === 'drop'
    // Some sites answer a form with a script, which can contain values.
    const answersForm = !/^(?:GET)?$/i.test(this.#method) && this.#type.includes('script')
    return STATIC_TYPE.test(this.#type) && !answersForm
  }

  #startValue(): void {
    this.#string = this.#rule === 'method' || this.#rule === 'type' || this.#rule === 'body' ? this.#rule : 'value'
    if (this.#string === 'method') this.#method = ''
    if (this.#string === 'type') this.#type = ''
    if (this.#string !== 'body') return
    this.#left -= Math.min(this.#length, this.#limit)
    this.#limit = Math.min(MAX_OF_BODY, Math.max(ALL_BODIES.minOfEach, Math.floor(this.#left * ALL_BODIES.part)))
    this.#length = 0
  }

  /** Returns where to cut the response body between `start` and `end`, or −1 if it can continue. */
  #endOfBody(text: string, start: number, end: number): number {
    const rest = this.#limit - this.#length
    this.#length += end - start
    return end - start > rest ? lastPlain(text, start, rest > 0 ? start + rest : end) : -1
  }

  #open(isObject: boolean): void {
    if (this.#levels.length === IMPORT_LIMITS.depth) throw new LimitError(tooDeep(IMPORT_LIMITS, 'text'))
    this.#levels.push({ rule: this.#rule, isObject })
    if (typeof this.#rule !== 'string' && this.#rule.members['mimeType'] === 'type') this.#type = ''
    this.#isKeyNext = isObject
  }

  #next(): void {
    const level = this.#levels.at(-1)
    this.#isKeyNext = level?.isObject === true
    this.#rule = level?.rule ?? 'keep'
  }

  /** Called at the end of a key, to select the rule for its value. */
  #named(): void {
    const rule = this.#levels.at(-1)?.rule ?? 'keep'
    this.#isKeyNext = false
    this.#rule =
      typeof rule === 'string' ? rule : Object.hasOwn(rule.members, this.#key) ? rule.members[this.#key]! : rule.others
    if (this.#rule === this.#entry) this.#isRecording = true
  }

  /** Position after the closing quote; -1 if it is not in this chunk. */
  #stringEnd(text: string, start: number): number {
    let from = this.#escaped ? start + 1 : start
    this.#escaped = false
    for (;;) {
      const quote = text.indexOf('"', from)
      const stop = quote === -1 ? text.length : quote
      let slashes = 0
      while (stop - slashes > from && text[stop - slashes - 1] === '\\') slashes += 1
      if (quote === -1) {
        this.#escaped = slashes % 2 === 1
        return -1
      }
      if (slashes % 2 === 0) return quote + 1
      from = quote + 1
    }
  }
}

/** The last position at which a string can be cut without splitting an escape sequence; −1 if there is none. */
function lastPlain(text: string, from: number, to: number): number {
  for (let at = to - 1; at >= from; at--) if (PLAIN.test(text[at]!)) return at
  return -1
}
