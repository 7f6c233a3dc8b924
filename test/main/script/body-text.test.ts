import { expect, test } from 'vitest'
import { originalBytes, textOfInvalid, withoutMarks } from '../../../src/main/script/body-text.ts'

const bodies = ['61d5c562efbfbd', '61d4c462efbfbd', '61e28262efbfbd'].map((hex) => Buffer.from(hex, 'hex'))
const LOSSY = 'a\ufffd\ufffdb\ufffd'

test('bodies that differ only in their invalid bytes each keep their own', () => {
  const texts = bodies.map(textOfInvalid)
  expect(texts.map(originalBytes)).toEqual(bodies)
  expect(bodies.map((body) => textOfInvalid(Buffer.from(body)))).toEqual(texts)
})

test('a part of any of them is encoded with U+FFFD for each invalid byte', () => {
  const encoded = (text: string) => [
    text.length,
    Buffer.from(text),
    encodeURI(text),
    encodeURIComponent(text),
    JSON.stringify({ text }),
    withoutMarks(text),
  ]
  for (const text of bodies.map(textOfInvalid))
    expect(encoded(`\\udc80💀${text}`)).toEqual(encoded(`\\udc80💀${LOSSY}`))
  expect([JSON.stringify('\\udc80💀'), JSON.stringify(undefined)]).toEqual(['"\\\\udc80💀"', undefined])
})
