// groovy.json. JSON.parse would round long numbers, drop the zero of 1.50 and move keys that are numbers to the front.
import { itemsOf } from './containers.ts'
import { Decimal } from './decimal.ts'
import { javaClass, objectType, stateOf, valueType } from './dispatch.ts'
import { decodeBytes } from './encodings.ts'
import { raise, unsupported } from './errors.ts'
import { javaText } from './text.ts'
import type { AnyMap } from './values.ts'
import { Char, isA, isNull, isNumber, JavaDouble, marked, narrowest, unsupportedFor } from './values.ts'

const STRING = /"[^"\\]*(?:\\(?:["\\/bfnrt]|u[\da-fA-F]{4})[^"\\]*)*"/y
const SCALAR = /true|false|null|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/y
const TOKEN = new RegExp(`${STRING.source}|[^\\s]`, 'g')

const unicodeEscape = (letter: string): string => `\\u${letter.charCodeAt(0).toString(16).padStart(4, '0')}`
const quoted = (text: string): string => JSON.stringify(text).replace(/[\x7f-\uffff]/g, unicodeEscape)
const unquoted = (token: string): string =>
  token.includes('\\') ? (JSON.parse(token.replace(/[\0-\x1f]/g, unicodeEscape)) as string) : token.slice(1, -1)

function scalar(token: string): unknown {
  if (token > 'a') return token === 'null' ? null : token === 'true'
  if (/[.eE]/.test(token)) return Decimal.parse(token)
  if (token.length < 10) return Number(token) | 0
  // JsonSlurper lets a longer number overflow.
  return token.length > 18 ? BigInt.asIntN(64, BigInt(token)) : narrowest(BigInt(token))
}

class JsonReader {
  readonly #text: string
  #at = 0

  constructor(text: string) {
    this.#text = text
  }

  /** JsonSlurper accepts some broken JSON, by rules of its own. */
  #broken(): never {
    return unsupported(`invalid JSON at character ${this.#at}`)
  }

  #peek(): string {
    while (this.#text.charCodeAt(this.#at) <= 32) this.#at++
    return this.#text.charAt(this.#at)
  }

  #skip(mark: string): boolean {
    return this.#peek() === mark && ++this.#at > 0
  }

  #token(form: RegExp): string {
    const start = (form.lastIndex = this.#at)
    if (!form.test(this.#text)) this.#broken()
    return this.#text.slice(start, (this.#at = form.lastIndex))
  }

  #object(): AnyMap {
    const map: AnyMap = marked('LazyMap', new Map())
    while (this.#peek() === '"') {
      map.set(unquoted(this.#token(STRING)), this.#skip(':') ? this.#value() : this.#broken())
      if (!this.#skip(',')) break
    }
    return this.#skip('}') ? map : this.#broken()
  }

  #list(): unknown[] {
    const list: unknown[] = []
    if (this.#skip(']')) return list
    do list.push(this.#value())
    while (this.#skip(','))
    return this.#skip(']') ? list : this.#broken()
  }

  #value(): unknown {
    if (this.#skip('{')) return this.#object()
    if (this.#skip('[')) return this.#list()
    return this.#peek() === '"' ? unquoted(this.#token(STRING)) : scalar(this.#token(SCALAR))
  }

  read(): unknown {
    if (/[^-\d"[{tfn]/.test(this.#peek()))
      raise('JsonException', 'Unable to determine the current character, it is not a string, number, array, or object')
    const value = this.#value()
    return this.#peek() ? this.#broken() : value
  }
}

const parse = (text: string | null): unknown =>
  new JsonReader(text || raise('IllegalArgumentException', 'Text must not be null or empty')).read()

function toJson(value: unknown): string {
  if (typeof value === 'string') return quoted(value)
  if (value instanceof JavaDouble && !Number.isFinite(value.value))
    raise('JsonException', `Number ${value.toString()} can't be serialized as JSON`)
  if (isNull(value) || typeof value === 'boolean' || isNumber(value)) return javaText(value)
  if (value instanceof Map) {
    if (value.has(null)) raise('IllegalArgumentException', "Maps with null keys can't be converted to JSON")
    return `{${Array.from(value as AnyMap, ([key, item]) => `${quoted(javaText(key))}:${toJson(item)}`).join(',')}}`
  }
  if (isA(value, 'Items')) return `[${itemsOf(value).map(toJson).join(',')}]`
  if (value instanceof Char || isA(value, 'CharSequence') || isA(value, 'UUID')) return quoted(javaText(value))
  const { time } = stateOf<{ time: number }>(value, 'Date') ?? unsupportedFor('toJson', value)
  return `"${new Date(time).toISOString().slice(0, 19)}+0000"`
}

function pretty(json: string): string {
  parse(json)
  let depth = 0
  const line = (change: number): string => `\n${'    '.repeat((depth += change))}`
  return Array.from(json.matchAll(TOKEN), ([token]) => {
    if (token.length > 1) return quoted(unquoted(token))
    if ('{[,'.includes(token)) return token + line(token === ',' ? 0 : 1)
    if ('}]'.includes(token)) return line(-1) + token
    return token === ':' ? ': ' : token
  }).join('')
}

// Unlike Groovy's other maps, those of JsonSlurper keep Java's `{a=1}`.
valueType<AnyMap>('LazyMap').java({ 'toString(): String': javaText })
javaClass('groovy.json.JsonSlurper', { 'new(): JsonSlurper': () => null })
objectType<null>('JsonSlurper').java({
  'parseText(String?)': (_, text) => parse(text),
  'parse(byte[], String=)': (_, bytes, charset) =>
    parse(decodeBytes(bytes, charset) || unsupported('JSON without bytes')),
})
javaClass('groovy.json.JsonOutput', { 'toJson(Object?): String': toJson, 'prettyPrint(String): String': pretty })
javaClass('groovy.json.JsonBuilder', { 'new(Object?=): JsonBuilder': (content) => ({ content }) })
objectType<{ content: unknown }>('JsonBuilder').java({
  'getContent()': ({ content }) => content,
  'call(Map)': (builder, content) => (builder.content = content),
  'call(List)': (builder, content) => (builder.content = content),
  'toString(): String': ({ content }) => toJson(content),
  'toPrettyString(): String': ({ content }) => pretty(toJson(content)),
})
