import { expect, test } from 'vitest'
import { decodeText } from '../../src/shared/text-encoding.ts'

test('a syllable that Windows adds to EUC-KR is refused, and not read as other characters', () => {
  const read = (hex) => decodeText(Buffer.from(hex, 'hex'), 'names.csv', { encoding: 'euc-kr' })
  expect(read('b0a10a')).toBe('가\n')
  expect(() => read('b0a10a8c63')).toThrow('Line 2 of names.csv is not text in EUC-KR.')
})
