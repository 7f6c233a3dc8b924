import { expect, test } from 'vitest'
import { decodeText, roughText, UNREADABLE } from '../../src/shared/text-encoding.ts'

test('a syllable that Windows adds to EUC-KR is refused, and not read as other characters', () => {
  const read = (hex) => decodeText(Buffer.from(hex, 'hex'), 'names.csv', { encoding: 'euc-kr' })
  expect(read('b0a10a')).toBe('가\n')
  expect(() => read('b0a10a8c63')).toThrow('Line 2 of names.csv is not text in EUC-KR.')
})

test('so is a character of Hong Kong in Big5, and a rough text marks it', () => {
  const read = (hex) => decodeText(Buffer.from(hex, 'hex'), 'names.csv', { encoding: 'big5' })
  expect(read('a4a40a')).toBe('中\n')
  expect(() => read('a4a40a8740')).toThrow('Line 2 of names.csv is not text in BIG5.')
  expect(roughText(Buffer.from('a4a48740', 'hex'), 'big5')).toBe(`中${UNREADABLE}`)
})
