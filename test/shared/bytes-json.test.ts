import { expect, it } from 'vitest'
import { bytesFromJson, bytesToJson } from '../../src/shared/bytes-json.ts'

it('keeps bytes in nested values through JSON', () => {
  const value = { a: [new Uint8Array([1, 255])], b: { c: new Uint8Array(0) }, d: 'text', e: null }
  expect(bytesFromJson(bytesToJson(value))).toEqual(value)
})
