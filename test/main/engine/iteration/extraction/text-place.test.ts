import { expect, test } from 'vitest'
import { encodedPattern, placeOfText } from '../../../../../src/main/engine/iteration/extraction/text-place.ts'

const TEXT = 'Müller & "Sons" = 5 <b>'

test.each([
  ['as it is', TEXT],
  ['in HTML', 'Müller &amp; &quot;Sons&quot; = 5 &lt;b&gt;'],
  ['in HTML with numbers', 'M&#252;ller &#38; &#x22;Sons&#034; &#x3D; 5 &#60;b&#62;'],
  ['in JSON', JSON.stringify(TEXT).slice(1, -1)],
  ['in JSON without any signs', 'M\\u00fcller \\u0026 \\u0022Sons\\u0022 = 5 \\u003Cb\\u003E'],
  ['in an address', encodeURIComponent(TEXT)],
  ['in a form', new URLSearchParams([['', TEXT]]).toString().slice(1)],
  ['in an address within another', encodeURIComponent(encodeURIComponent(TEXT))],
  ['in a script', 'M\\xFCller \\x26 \\x22Sons\\x22 \\x3D 5 \\x3Cb\\x3E'],
  ['in a script in JSON', JSON.stringify(JSON.stringify(TEXT)).slice(3, -3)],
  ['in a page in JSON, over two lines', 'M&uuml;ller\\n  &amp; \\\\&quot;Sons\\\\&quot; = 5 &lt;b>'],
])('finds a text %s', (_, written) => {
  const body = `1 ${written} 2 ${written} 3`
  expect(placeOfText(body, TEXT)).toEqual({ start: 2, end: 2 + written.length })
  expect(placeOfText(body, TEXT, true)).toEqual({ start: 5 + written.length, end: 5 + written.length * 2 })
})

test.each(['Müller & "Son" = 5 <b>', 'müller & "sons" = 5 <b>', 'Müller + "Sons" = 5 <b>', ''])(
  'does not match the different text %j',
  (other) => expect(placeOfText('Müller &amp; &quot;Sons&quot; = 5 &lt;b&gt;', other)).toBeNull(),
)

test('an expression for an encoded text can be part of a longer one', () => {
  const expression = new RegExp(`${encodedPattern('`id` = ')}(\\d+)`)
  expect(expression.exec('where=%60mills%60.%60id%60+%3D+17&x')?.[1]).toBe('17')
})

test.each([
  ['>Order 1< >Order 10<', true, 1],
  ['>Order 10< >Order 1<', false, 12],
  ['>Order%201< >Order%2010<', true, 1],
  ['a Order 1 \\u003eOrder 1', true, 16],
  ['Order 10, Order 11', true, 10],
])('prefers whole words in %s', (body, last, start) => {
  expect(placeOfText(body, 'Order 1', last)?.start).toBe(start)
})
