import { createHash, createHmac, getHashes, randomBytes } from 'node:crypto'
import { hmac } from '@noble/hashes/hmac.js'
import { sha512_224 } from '@noble/hashes/sha2.js'
import { md4, MD4_BLOCK } from '../../auth/md4.ts'
import type { ModuleFactory } from '../user-context.ts'
import { arrayBufferOf, bytesOf } from './bytes.ts'
import { base64 } from './encoding.ts'
import { withDefault } from './exports.ts'

/** `k6/crypto`. Has no state, so all users share one object. */
export const createCrypto: ModuleFactory = () => CRYPTO

/** Maps the algorithm names of k6 to those of Node. Node has no MD4; see {@link md4}. */
const ALGORITHMS: Record<string, string> = {
  md4: 'md4',
  md5: 'md5',
  sha1: 'sha1',
  sha256: 'sha256',
  sha384: 'sha384',
  sha512: 'sha512',
  sha512_224: 'sha512-224',
  sha512_256: 'sha512-256',
  ripemd160: 'ripemd160',
}

/** Electron does not have it. */
const HAS_SHA512_224 = getHashes().includes('sha512-224')

/** What `createHash()` and `createHMAC()` return. After `digest()`, more data can be added. */
class Hasher {
  readonly #algorithm: string
  readonly #key: Uint8Array | null
  readonly #data: Uint8Array[] = []

  constructor(algorithm: string, key: Uint8Array | null) {
    if (!Object.hasOwn(ALGORITHMS, algorithm)) {
      throw new Error(`"${algorithm}" is not a hash function. Use one of: ${Object.keys(ALGORITHMS).join(', ')}.`)
    }
    this.#algorithm = ALGORITHMS[algorithm]!
    this.#key = key
  }

  update(data: unknown): void {
    this.#data.push(Uint8Array.from(bytesOf(data)))
  }

  digest(encoding: string): string | ArrayBuffer {
    return encode(digest(this.#algorithm, this.#key, this.#data), encoding)
  }
}

function digest(algorithm: string, key: Uint8Array | null, data: readonly Uint8Array[]): Uint8Array {
  if (algorithm === 'md4') return key === null ? md4(Buffer.concat(data)) : hmacMd4(key, Buffer.concat(data))
  if (algorithm === 'sha512-224' && !HAS_SHA512_224)
    return key === null ? sha512_224(Buffer.concat(data)) : hmac(sha512_224, key, Buffer.concat(data))
  const hash = key === null ? createHash(algorithm) : createHmac(algorithm, key)
  for (const part of data) hash.update(part)
  return hash.digest()
}

const ENCODINGS: Record<string, (bytes: Uint8Array) => string | ArrayBuffer> = {
  hex: (bytes) => Buffer.from(bytes).toString('hex'),
  base64: (bytes) => base64(bytes, 'std'),
  base64url: (bytes) => base64(bytes, 'url'),
  base64rawurl: (bytes) => base64(bytes, 'rawurl'),
  binary: arrayBufferOf,
}

function encode(bytes: Uint8Array, encoding: string): string | ArrayBuffer {
  if (!Object.hasOwn(ENCODINGS, encoding)) {
    throw new Error(`"${encoding}" is not an encoding. Use one of: ${Object.keys(ENCODINGS).join(', ')}.`)
  }
  return ENCODINGS[encoding]!(bytes)
}

/** `md5(data, encoding)` and so on. */
function hashFunction(algorithm: string) {
  return (data: unknown, encoding: string) => encode(digest(ALGORITHMS[algorithm]!, null, [bytesOf(data)]), encoding)
}

/** HMAC (RFC 2104) with MD4. */
function hmacMd4(key: Uint8Array, data: Uint8Array): Uint8Array {
  const block = new Uint8Array(MD4_BLOCK)
  block.set(key.length > MD4_BLOCK ? md4(key) : key)
  const inner = md4(Buffer.concat([block.map((byte) => byte ^ 0x36), data]))
  return md4(Buffer.concat([block.map((byte) => byte ^ 0x5c), inner]))
}

const CRYPTO = withDefault({
  md4: hashFunction('md4'),
  md5: hashFunction('md5'),
  sha1: hashFunction('sha1'),
  sha256: hashFunction('sha256'),
  sha384: hashFunction('sha384'),
  sha512: hashFunction('sha512'),
  sha512_224: hashFunction('sha512_224'),
  sha512_256: hashFunction('sha512_256'),
  ripemd160: hashFunction('ripemd160'),
  createHash: (algorithm: string) => new Hasher(algorithm, null),
  createHMAC: (algorithm: string, key: unknown) => new Hasher(algorithm, bytesOf(key)),
  hmac(algorithm: string, key: unknown, data: unknown, encoding: string) {
    const hasher = new Hasher(algorithm, bytesOf(key))
    hasher.update(data)
    return hasher.digest(encoding)
  },
  hexEncode: (data: unknown) => encode(bytesOf(data), 'hex'),
  randomBytes(size: number) {
    if (!(size >= 1)) throw new Error('The number of random bytes must be at least 1.')
    return arrayBufferOf(randomBytes(Math.trunc(size)))
  },
})

/** `totp`: one-time passwords of two-factor logins (RFC 6238). */
export const createTotp: ModuleFactory = () => TOTP_MODULE

const BASE32 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567'

class TOTP {
  readonly #key: Uint8Array
  readonly #digits: number

  /** @param key in base32, as services show it. */
  constructor(key: string, digits = 6) {
    this.#key = fromBase32(key)
    this.#digits = digits
  }

  /** @param bias seconds to subtract from the time. */
  gen(timeStep = 30, bias = 0): Promise<string> {
    const counter = Buffer.alloc(8)
    counter.writeBigUInt64BE(BigInt(Math.floor((Date.now() / 1000 - bias) / timeStep)))
    const hash = createHmac('sha1', this.#key).update(counter).digest()
    const code = hash.readUInt32BE(hash.at(-1)! & 15) & 0x7fffffff
    return Promise.resolve(String(code % 10 ** this.#digits).padStart(this.#digits, '0'))
  }

  async verify(code: string, timeStep = 30): Promise<boolean> {
    return code === (await this.gen(timeStep))
  }
}

function fromBase32(text: string): Uint8Array {
  const plain = text.toUpperCase().replace(/[\s=-]/g, '')
  const bytes: number[] = []
  let [value, bits] = [0, 0]
  for (const character of plain) {
    const five = BASE32.indexOf(character)
    if (five < 0) throw new Error(`The key of a one-time password must be base32; "${character}" is not allowed.`)
    value = ((value << 5) | five) & 0xfff
    bits += 5
    if (bits >= 8) {
      bits -= 8
      bytes.push((value >> bits) & 255)
    }
  }
  return Uint8Array.from(bytes)
}

const TOTP_MODULE = { TOTP }
