import { createHmac } from 'node:crypto'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { requireLibrary } from '../../../../src/main/engine/code/libraries.ts'

const CryptoJS = requireLibrary('crypto-js')
const input = fc.oneof(
  fc.string({ unit: 'grapheme', maxLength: 200, size: 'max' }),
  fc.uint8Array({ maxLength: 200, size: 'max' }).map((bytes) => CryptoJS.lib.WordArray.create(bytes)),
)

test.each(['MD5', 'SHA1', 'SHA224', 'SHA256', 'SHA384', 'SHA512'])(
  "%s gives what the library's own code gives",
  async (name) => {
    const algorithm = CryptoJS.algo[name]
    const property = fc.property(input, input, (message, key) => {
      expect(CryptoJS[name](message).toString()).toBe(algorithm.create().finalize(message).toString())
      const signature = CryptoJS[`Hmac${name}`](message, key).toString(CryptoJS.enc.Base64)
      expect(signature).toBe(CryptoJS.algo.HMAC.create(algorithm, key).finalize(message).toString(CryptoJS.enc.Base64))
    })
    await fc.assert(property, { numRuns: 25 })
  },
)

test.each(['MD5', 'SHA256', 'SHA384'])('Hmac%s is right around the size of a block, and for long texts', (name) => {
  for (const key of [1, 32, 33, 64, 65, 128, 129].flatMap((length) => ['k'.repeat(length), 'ü'.repeat(length)]))
    for (const text of ['', 'a', '€'.repeat(1024), '€'.repeat(1025)])
      expect(CryptoJS[`Hmac${name}`](text, key).toString()).toBe(createHmac(name, key).update(text).digest('hex'))
})

test('Base64 and Hex encode only the significant bytes, and Base64 follows a changed alphabet', () => {
  const { Base64, Hex } = CryptoJS.enc
  const words = () => CryptoJS.lib.WordArray.create([0xfbff0102, 0x03040506], 5)
  expect([Base64.stringify(words()), Hex.stringify(words())]).toEqual(['+/8BAgM=', 'fbff010203'])
  expect({ ...Base64, _map: Base64._map.replace('+/', '-_') }.stringify(words())).toBe('-_8BAgM=')
})

test('a missing key is an error that says so', () => {
  expect(() => CryptoJS.HmacSHA256('a', undefined)).toThrow('the key for CryptoJS is undefined')
  expect(() => CryptoJS.AES.encrypt('a', undefined)).toThrow('the key for CryptoJS is undefined')
})

test.each<[string, (bytes: unknown) => unknown]>([
  ['SHA256', (bytes) => CryptoJS.SHA256(bytes)],
  ['SHA3', (bytes) => CryptoJS.SHA3(bytes)],
  ['HmacSHA256', (bytes) => CryptoJS.HmacSHA256(bytes, bytes)],
  ['HmacRIPEMD160', (bytes) => CryptoJS.HmacRIPEMD160(bytes, bytes)],
  ['a hash in pieces', (bytes) => CryptoJS.algo.MD5.create().update(bytes).finalize(bytes)],
  ['PBKDF2', (bytes) => CryptoJS.PBKDF2(bytes, bytes)],
  ['AES', (bytes) => CryptoJS.AES.encrypt(bytes, bytes, { mode: CryptoJS.mode.ECB })],
  ['Base64', (bytes) => CryptoJS.enc.Base64.stringify(bytes)],
  ['concat', (bytes) => CryptoJS.enc.Utf8.parse('a').concat(bytes)],
])('%s takes bytes like a WordArray', (_, compute) => {
  const hex = '00c8ff0102030405060708090a0b0c80'
  const { buffer } = Uint8Array.from(Buffer.from(hex, 'hex'))
  const within = Buffer.from(`ff${hex}ff`, 'hex').subarray(1, -1)
  for (const bytes of [within, new Uint8Array(buffer), new DataView(buffer), buffer])
    expect(String(compute(bytes))).toBe(String(compute(CryptoJS.enc.Hex.parse(hex))))
})
