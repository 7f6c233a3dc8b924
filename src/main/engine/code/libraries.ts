import { createRequire } from 'node:module'
import * as chai from 'chai'
import type * as Sdk from 'postman-collection'
import { expect, speedUpChains } from './chai-chains.ts'
import { loadCryptoJs } from './crypto-js.ts'
import { parseForCode } from './exact-json.ts'
import { passWithoutChai, withCheapAssertions } from './passing-assertions.ts'
import { bytesIn } from './sent-values.ts'
import type { CODE_MODULES } from '../../../shared/task/code-modules.ts'

/** The libraries that code can use, as in Postman's sandbox. Each is loaded only if a script names it. */

export const sdk = createRequire(import.meta.url)('postman-collection') as typeof Sdk

interface Validator {
  (data: unknown): boolean
  errors?: unknown
}
interface Ajv {
  compile(schema: unknown): Validator
  errorsText(errors: unknown): string
}
type AjvClass = new (options: object) => Ajv
interface Xml2Js {
  parseString(text: string, options: object, done: (error: unknown, result: unknown) => void): void
}

/** What cannot reach files, the network or native modules. */
const OF_NODE_CRYPTO = `constants createCipheriv createDecipheriv createECDH createHash createHmac createPrivateKey
  createPublicKey createSecretKey createSign createVerify diffieHellman generateKeyPairSync getCiphers getHashes hash
  hkdfSync pbkdf2Sync privateDecrypt privateEncrypt publicDecrypt publicEncrypt randomBytes randomFillSync randomInt
  randomUUID scryptSync sign timingSafeEqual verify X509Certificate`
const OF_NODE_UTIL = 'format inspect inherits isDeepStrictEqual promisify types TextDecoder TextEncoder'

function only(module: unknown, names: string): object {
  return Object.fromEntries(names.split(/\s+/).map((name) => [name, Reflect.get(module as object, name)]))
}

/** A small response can unpack to gigabytes, which would end the thread with all its users. */
const MAX_ZLIB_BYTES = 64 * 2 ** 20

function bounded(convert: (input: unknown, options: object) => unknown): unknown {
  return (input: unknown, options?: { maxOutputLength?: number }) =>
    convert(input, { ...options, maxOutputLength: Math.min(options?.maxOutputLength ?? Infinity, MAX_ZLIB_BYTES) })
}

/** A script would end before a callback or a stream of zlib does. */
function loadZlib(): object {
  const members = Object.entries(createRequire(import.meta.url)('node:zlib') as Record<string, unknown>)
  const refusing = (name: string) => (): never => {
    throw new Error(`zlib.${name} is not available; use a function whose name ends with Sync, such as zlib.gzipSync`)
  }
  return Object.fromEntries(
    members.map(([name, one]) => {
      if (typeof one !== 'function' || name === 'crc32') return [name, one]
      return [name, name.endsWith('Sync') ? bounded(one as Parameters<typeof bounded>[0]) : refusing(name)]
    }),
  )
}

const uuid = (): string => crypto.randomUUID()

const MODULES: Readonly<Record<string, () => unknown>> = {
  ajv: () => createRequire(import.meta.url)('ajv6') as unknown,
  assert: () => createRequire(import.meta.url)('node:assert') as unknown,
  atob: () => fromBase64,
  btoa: () => toBase64,
  buffer: () => ({ Buffer }),
  chai: () => chai,
  crypto: () => only(createRequire(import.meta.url)('node:crypto'), OF_NODE_CRYPTO),
  'crypto-js': loadCryptoJs,
  events: () => createRequire(import.meta.url)('node:events') as unknown,
  lodash: () => createRequire(import.meta.url)('lodash') as unknown,
  // For the bare name, the bundler takes an ES module, which has the function only as its default export.
  moment: () => createRequire(import.meta.url)('moment/moment.js') as unknown,
  path: () => createRequire(import.meta.url)('node:path/posix') as unknown,
  'postman-collection': () => sdk,
  querystring: () => createRequire(import.meta.url)('node:querystring') as unknown,
  string_decoder: () => createRequire(import.meta.url)('node:string_decoder') as unknown,
  tv4: () => createRequire(import.meta.url)('tv4') as unknown,
  url: () => createRequire(import.meta.url)('node:url') as unknown,
  util: () => only(createRequire(import.meta.url)('node:util'), OF_NODE_UTIL),
  uuid: () => Object.assign(uuid, { v4: uuid }),
  xml2js: () => createRequire(import.meta.url)('xml2js') as unknown,
  zlib: loadZlib,
} satisfies Record<(typeof CODE_MODULES)[number], unknown>

const loaded = new Map<string, unknown>()

export function requireLibrary(written: unknown): unknown {
  const name = String(written).replace(/^node:/, '')
  if (!loaded.has(name)) {
    if (!Object.hasOwn(MODULES, name))
      throw new Error(`Cannot find module '${String(written)}'. Code can require ${Object.keys(MODULES).join(', ')}.`)
    loaded.set(name, MODULES[name]!())
  }
  return loaded.get(name)
}

/** The libraries that are global names. As in Postman, `_` is lodash 3, while `require` gives lodash 4. */
export const LIBRARY_GLOBALS: Readonly<Record<string, () => unknown>> = {
  _: () => createRequire(import.meta.url)('lodash3') as unknown,
  CryptoJS: () => requireLibrary('crypto-js'),
  JSON: () => LENIENT_JSON,
  tv4: () => requireLibrary('tv4'),
  xml2Json: () => xmlToJson,
  atob: () => fromBase64,
  btoa: () => toBase64,
}

/** Other names with which a script uses a module. */
const MODULE_OF_NAME: Readonly<Record<string, string>> = {
  CryptoJS: 'crypto-js',
  xml2Json: 'xml2js',
  jsonSchema: 'ajv',
}

/** Loads the libraries that the scripts name. During the run, that would hold up the responses of all other users. */
export function preloadLibraries(texts: readonly string[]): void {
  const words = new Set(texts.flatMap((text) => text.match(/[\w-]+/g) ?? []))
  for (const word of words) {
    const name = Object.hasOwn(MODULE_OF_NAME, word) ? MODULE_OF_NAME[word]! : word
    if (Object.hasOwn(MODULES, name)) requireLibrary(name)
  }
  if (texts.some((text) => /(?<![\w$.])_\./.test(text))) LIBRARY_GLOBALS['_']!()
}

/** Loads Faker if a text names one of the variables for which Postman needs it. */
export function preloadRandomValues(text: string): void {
  if (/\$random(?!Int\b|UUID\b)[A-Z]/.test(text)) sdk.Property.replaceSubstitutions('{{$randomWord}}', [] as never)
}

/** As in Postman, `parse` skips a byte order mark, which some servers send. */
const LENIENT_JSON: unknown = Object.create(JSON, {
  parse: {
    value: (text: unknown, reviver?: unknown): unknown => parseForCode(String(text).replace(/^\uFEFF/, ''), reviver),
    writable: true,
  },
})

/** Unlike the functions of browsers, those of Postman accept any text, and Base64 for URLs. */
function fromBase64(text: unknown): string {
  return Buffer.from(String(text), 'base64').toString('latin1')
}

function toBase64(value: unknown): string {
  return (Buffer.isBuffer(value) ? value : Buffer.from(String(value), 'latin1')).toString('base64')
}

function xmlToJson(text: string): unknown {
  let json: unknown = {}
  const options = { explicitArray: false, async: false, trim: true, mergeAttrs: false }
  ;(requireLibrary('xml2js') as Xml2Js).parseString(text, options, (_, result) => (json = result))
  return json
}

const MAX_SCHEMAS = 1000
const validators = new Map<string, { ajv: Ajv; validate: Validator }>()

function hasBigInt(value: unknown): boolean {
  return typeof value === 'bigint' || (typeof value === 'object' && Object.values(value ?? {}).some(hasBigInt))
}

/** What `to.have.jsonSchema` needs of Ajv. It keeps compiled schemas, because compiling one takes milliseconds. */
class SchemaCheck {
  errors: unknown = null
  readonly #options: object
  #ajv: Ajv | undefined

  constructor(options: object) {
    this.#options = options
  }

  validate(schema: unknown, data: unknown): boolean {
    const key = JSON.stringify([this.#options, schema])
    let known = validators.get(key)
    if (known === undefined) {
      const ajv = new (requireLibrary('ajv') as AjvClass)(this.#options)
      known = { ajv, validate: ajv.compile(schema) }
      if (validators.size >= MAX_SCHEMAS) validators.clear()
      validators.set(key, known)
    }
    // Ajv does not take a `BigInt` for an integer.
    const isValid = known.validate(data) || (hasBigInt(data) && known.validate(JSON.parse(JSON.stringify(data))))
    this.#ajv = known.ajv
    this.errors = known.validate.errors
    return isValid
  }

  errorsText(): string {
    return this.#ajv?.errorsText(this.errors) ?? ''
  }
}

/** Equal to `new sdk.Header({ key, value })`, which would search its argument for metadata. */
export function plainHeader(key: string, value: string): Sdk.Header {
  const header = Object.create(sdk.Header.prototype) as Sdk.Header
  header.key = key
  header.value = value
  return header
}

/** Null unless it is an object with only the texts `key` and `value`. */
export function plainPairOf(given: unknown): [key: string, value: string] | null {
  const fields = Object(given) as Record<string, unknown>
  const { key, value } = fields
  const isPlain = Object.getPrototypeOf(fields) === Object.prototype && Object.keys(fields).length === 2
  return isPlain && typeof key === 'string' && typeof value === 'string' ? [key, value] : null
}

/** For the headers that scripts add. Unusual arguments are left to the library. */
function speedUpHeaders(): void {
  const create = sdk.Header.create.bind(sdk.Header) as (...values: unknown[]) => Sdk.Header
  sdk.Header.create = (given?: unknown, ...others: unknown[]) => {
    const pair = plainPairOf(given)
    return pair === null ? create(given, ...others) : plainHeader(...pair)
  }
}

/** For steps from Postman, whose `update` would ignore bytes. */
function extendBodies(): void {
  const { prototype } = sdk.RequestBody
  const update = Reflect.get(prototype, 'update')
  Object.assign(prototype, {
    update(given: unknown): void {
      update.call(this, bytesIn(given) === undefined ? given : { mode: 'raw', raw: given })
    },
    bytes(): never {
      throw new Error(
        'a step from Postman gets its bytes after the scripts; sign pm.variables.replaceIn(pm.request.body.raw)',
      )
    },
  })
}

let isExtended = false

/** Adds Postman's assertions to Chai, and what old scripts expect of texts. This changes the whole thread. */
export function extendLikePostman(): void {
  if (isExtended) return
  isExtended = true
  const plugin = createRequire(import.meta.url)('chai-postman') as (...parts: unknown[]) => Chai.ChaiPlugin
  chai.use(withCheapAssertions(plugin(sdk, requireLibrary('lodash'), SchemaCheck), sdk.Response))
  if (speedUpChains()) passWithoutChai()
  speedUpHeaders()
  extendBodies()
  for (const { prototype } of [sdk.Request, sdk.Response])
    Object.defineProperty(prototype, 'to', {
      get(this: object) {
        return expect(this).to
      },
      // The library outlives this module if that is loaded again.
      configurable: true,
    })
  Object.defineProperty(String.prototype, 'has', {
    value(this: string, part: unknown): boolean {
      return part instanceof RegExp ? this.search(part) >= 0 : this.includes(String(part))
    },
    writable: true,
    configurable: true,
  })
}
