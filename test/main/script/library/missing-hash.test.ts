import { expect, test } from 'vitest'
import { load } from './user.ts'

test("SHA-512/224 gives the values of `openssl dgst`, also on Electron's Node, which lacks it", async () => {
  const crypto = await load('k6/crypto')
  expect(crypto.sha512_224('hello', 'hex')).toBe('fe8509ed1fb7dcefc27e6ac1a80eddbec4cb3d2c6fe565244374061c')
  expect(crypto.hmac('sha512_224', 'key', 'hello', 'hex')).toBe(
    '65f0de09201bada199441610a81e6fa6e805bc96684444139a7fc3aa',
  )
})
