import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { newSecret } from '../../../src/renderer/src/settings/setting-values.ts'

test('creates a secret of 256 random bits that is safe in shells and files', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ minLength: 32, maxLength: 32 }), (bytes) => {
      const secret = newSecret((target) => {
        target.set(bytes)
        return target
      })
      expect(secret).toMatch(/^[\w-]{43}$/)
      expect(new Uint8Array(Buffer.from(secret, 'base64url'))).toEqual(bytes)
    }),
  )
  expect(newSecret()).not.toBe(newSecret())
})
