import { createHmac, hash as hashOnce } from 'node:crypto'
import { createRequire } from 'node:module'
import { bytesIn } from './sent-values.ts'

/** CryptoJS as Postman's scripts expect it, with faster hashes. */

/** Bytes in groups of four, the highest first. */
interface WordArray {
  words: number[]
  sigBytes: number
}

type Hash = (message: unknown, keyOrSettings?: unknown) => WordArray

type CryptoJs = Record<string, Hash> & {
  algo: { SHA1: object; HMAC: object; PBKDF2: { cfg: object } }
  enc: Record<string, { stringify: (words: unknown) => string }>
  lib: Record<'BufferedBlockAlgorithm' | 'Cipher', object> & {
    WordArray: { init: new (words: number[] | Buffer) => WordArray }
  }
}

const HASHES = ['MD5', 'SHA1', 'SHA224', 'SHA256', 'SHA384', 'SHA512']

export function loadCryptoJs(): unknown {
  const library = createRequire(import.meta.url)('crypto-js') as CryptoJs
  // Postman has version 3. Version 4.2 derives another key from the same password, unless it gets the old defaults.
  Object.assign(library.algo.PBKDF2.cfg, { hasher: library.algo.SHA1, iterations: 1 })
  for (const name of HASHES) useNativeHash(library, name)
  for (const name of ['Base64', 'Hex'] as const) useNativeEncoding(library, name)
  acceptBytes(library)
  return library
}

/** The library takes every object for its own `WordArray`, and would compute something else from a `Buffer`. */
function acceptBytes({ lib, algo, enc }: CryptoJs): void {
  const convert = (owner: object, name: string, at: number, isKey = false): void => {
    const original = Reflect.get(owner, name) as (...values: unknown[]) => unknown
    function converting(this: unknown, ...values: unknown[]): unknown {
      if (isKey && values[at] == null)
        throw new TypeError(`the key for CryptoJS is ${String(values[at])}; does its variable have a value?`)
      const bytes = bytesIn(values[at])
      return original.apply(this, bytes === undefined ? values : values.with(at, new lib.WordArray.init(bytes)))
    }
    // `init` is also a constructor.
    Reflect.set(owner, name, Object.assign(converting, { prototype: original.prototype as unknown }))
  }
  convert(lib.BufferedBlockAlgorithm, '_append', 0)
  convert(lib.WordArray, 'concat', 0)
  convert(algo.HMAC, 'init', 1, true)
  for (const name of ['createEncryptor', 'createDecryptor']) convert(lib.Cipher, name, 0, true)
  for (const encoding of new Set(Object.values(enc))) convert(encoding, 'stringify', 0)
}

/** Node computes them several times as fast. Unusual arguments are left to the library. */
function useNativeHash(library: CryptoJs, name: string): void {
  const algorithm = name.toLowerCase()
  const [hash, hmac] = [library[name]!, library[`Hmac${name}`]!]
  const sign = signerOf(algorithm)
  // A digest as a `Buffer` would need memory outside of the heap.
  const wordsOf = (bytes: string): WordArray => {
    const words: number[] = []
    for (let at = 0; at < bytes.length; at++)
      words[at >> 2] = ((at & 3) === 0 ? 0 : words[at >> 2]! << 8) | bytes.charCodeAt(at)
    return new library.lib.WordArray.init(words)
  }
  library[name] = (message, settings) => {
    const input = hashInput(message)
    return input === null ? hash(message, settings) : wordsOf(hashOnce(algorithm, input, 'binary'))
  }
  library[`Hmac${name}`] = (message, key) => {
    const [input, secret] = [hashInput(message), hashInput(key)]
    if (input === null || secret === null || secret.length === 0) return hmac(message, key)
    return wordsOf(sign(input, secret))
  }
}

const MAX_SHORT_CHARACTERS = 1024

/**
 * Returns an HMAC (RFC 2104) with one character per byte. A short text takes two calls of `hash`, because `createHmac`
 * makes objects of OpenSSL, which cost more to set up and to collect than the hashing.
 */
function signerOf(algorithm: string): (input: string | Buffer, secret: string | Buffer) => string {
  const block = algorithm === 'sha384' || algorithm === 'sha512' ? 128 : 64
  const inner = Buffer.alloc(block + 3 * MAX_SHORT_CHARACTERS)
  const outer = Buffer.alloc(block + hashOnce(algorithm, '', 'binary').length)
  let padded: string | undefined
  return (input, secret) => {
    if (typeof input !== 'string' || typeof secret !== 'string' || input.length > MAX_SHORT_CHARACTERS)
      return createHmac(algorithm, secret).update(input).digest('binary')
    if (secret !== padded) {
      const key = Buffer.byteLength(secret) > block ? hashOnce(algorithm, secret, 'buffer') : Buffer.from(secret)
      for (let i = 0; i < block; i++) {
        inner[i] = (key[i] ?? 0) ^ 0x36
        outer[i] = (key[i] ?? 0) ^ 0x5c
      }
      padded = secret
    }
    outer.write(hashOnce(algorithm, inner.subarray(0, block + inner.write(input, block)), 'binary'), block, 'latin1')
    return hashOnce(algorithm, outer, 'binary')
  }
}

function useNativeEncoding({ enc }: CryptoJs, name: 'Base64' | 'Hex'): void {
  const { stringify } = enc[name]!
  const encoding = name === 'Hex' ? 'hex' : 'base64'
  const alphabet: unknown = Reflect.get(enc[name]!, '_map')
  enc[name]!.stringify = function (this: { _map?: unknown } | undefined, given) {
    // Scripts copy the encoder to give it another alphabet.
    const bytes = this?._map === alphabet ? bytesOfWords(given) : null
    if (bytes === null) return stringify.call(this, given)
    // The library's Base64 also removes the bytes behind the end.
    if (name === 'Base64') (given as { clamp(): void }).clamp()
    return bytes.toString(encoding)
  }
}

function hashInput(value: unknown): string | Buffer | null {
  if (typeof value === 'string') return value.isWellFormed() ? value : null
  return bytesIn(value) ?? bytesOfWords(value)
}

function bytesOfWords(value: unknown): Buffer | null {
  const { words, sigBytes } = Object(value) as Partial<WordArray>
  if (!Array.isArray(words) || !Number.isInteger(sigBytes) || sigBytes! < 0 || sigBytes! > 4 * words.length) return null
  const bytes = Buffer.allocUnsafe(4 * words.length)
  for (let i = 0; i < words.length; i++) bytes.writeInt32BE(words[i]! | 0, 4 * i)
  return bytes.subarray(0, sigBytes)
}
