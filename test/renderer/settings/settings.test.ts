import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { newSecret, typedHost } from '../../../src/renderer/src/settings/setting-values.ts'

test('finds the host in a typed URL or name', () => {
  expect(
    ['https://Api.Example.com/x?y', 'api.example.com:8080', ' api.example.com ', '[2001:db8::1]:80', '203.0.113.7'].map(
      typedHost,
    ),
  ).toEqual(['api.example.com', 'api.example.com', 'api.example.com', '2001:db8::1', '203.0.113.7'])
  expect(['', ' ', 'two words', 'http://'].map(typedHost)).toEqual([null, null, null, null])
})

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
