import { expect, test } from 'vitest'
import { readProperties, typedProperties } from '../../../src/shared/imports/properties.ts'

test('a file is read as Java reads it', () => {
  const text =
    '# a comment\r\nat=12\\:30\r\nmy\\ city : K\\u00f6ln\r\nhosts=a,\\\r\n    b\r\n\r\ndir C:\\\\data\r\nempty'
  expect(readProperties(text)).toEqual([
    ['at', '12:30'],
    ['my city', 'Köln'],
    ['hosts', 'a,b'],
    ['dir', 'C:\\data'],
    ['empty', ''],
  ])
})

test('typed lines keep their backslashes', () => {
  expect(typedProperties('dir=C:\\temp\\\nthreads = 50 ')).toEqual([
    ['dir', 'C:\\temp\\'],
    ['threads', '50'],
  ])
})
