import { expect, test } from 'vitest'
import { cell } from '../../../../../src/main/engine/measure/log/csv-cell.ts'

test.each([
  ['a\x1b]0;b\x07c\0d\x7fe\x9bf', '"a\ufffd]0;b\ufffdc\ufffdd\ufffde\ufffdf"'],
  ['\x1b[31m=1+1', `"'=1+1"`],
  ['a\r\nb', '"a b"'],
  ['\t=1', `"'\t=1"`],
  ['Grüße 你好', 'Grüße 你好'],
])('a cell has no control characters and no formula: %j', (text, written) => {
  expect(cell(text)).toBe(written)
})
