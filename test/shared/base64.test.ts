import * as fc from 'fast-check'
import { describe, expect, it, vi } from 'vitest'
import { bytesFromJson, bytesToJson, fromBase64, toBase64 } from '../../src/shared/base64.ts'

describe('base64', () => {
  it('matches the encoding of Node.js, and decodes to the same bytes', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), (bytes) => {
        expect(toBase64(bytes)).toBe(Buffer.from(bytes).toString('base64'))
        expect(fromBase64(toBase64(bytes))).toEqual(bytes)
      }),
    )
    const long = new Uint8Array(100_001).fill(200)
    expect(fromBase64(toBase64(long))).toEqual(long)
  })

  it('gives the same text in a browser, which has no Buffer', () => {
    const bytes = Uint8Array.from({ length: 100_001 }, (_, i) => i * 7)
    vi.stubGlobal('Buffer', undefined)
    const text = toBase64(bytes)
    vi.unstubAllGlobals()
    expect(text).toBe(Buffer.from(bytes).toString('base64'))
  })

  it('keeps bytes in nested values through JSON', () => {
    const value = { a: [new Uint8Array([1, 255])], b: { c: new Uint8Array(0) }, d: 'text', e: null }
    expect(bytesFromJson(bytesToJson(value))).toEqual(value)
  })

  it('refuses invalid text', () => {
    expect(() => fromBase64('not base64!')).toThrow()
  })
})
