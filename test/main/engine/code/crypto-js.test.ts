import fc from 'fast-check'
import { expect, test } from 'vitest'
import { requireLibrary } from '../../../../src/main/engine/code/libraries.ts'

const CryptoJS = requireLibrary('crypto-js')
const input = fc.oneof(
  fc.string({ unit: 'grapheme', maxLength: 200, size: 'max' }),
  fc.uint8Array({ maxLength: 200, size: 'max' }).map((bytes) => CryptoJS.lib.WordArray.create(bytes)),
)

test.each(['MD5', 'SHA1', 'SHA224', 'SHA256', 'SHA384', 'SHA512'])(
  "%s gives what the library's own code gives",
  (name) => {
    const algorithm = CryptoJS.algo[name]
    const property = fc.property(input, input, (message, key) => {
      expect(CryptoJS[name](message).toString()).toBe(algorithm.create().finalize(message).toString())
      const signature = CryptoJS[`Hmac${name}`](message, key).toString(CryptoJS.enc.Base64)
      expect(signature).toBe(CryptoJS.algo.HMAC.create(algorithm, key).finalize(message).toString(CryptoJS.enc.Base64))
    })
    fc.assert(property, { numRuns: 25 })
  },
)

test('a missing key is an error, as in Postman', () => {
  expect(() => CryptoJS.HmacSHA256('a', undefined)).toThrow(TypeError)
})
