import { expect, it } from 'vitest'
import { parseHar } from '../../../../src/main/imports/formats/har.ts'

it.each([
  ['\x08\x96\x01\x10\xff', 5, { bodyBase64: 'CJYBEP8=' }],
  ['Zürich', 7, { body: 'Zürich' }],
])('sends the recorded body %j with its %i bytes', (text, length, sent) => {
  const headers = [{ name: 'Content-Length', value: String(length) }]
  const request = { method: 'POST', url: 'http://127.0.0.1/', headers, postData: { text } }
  expect(parseHar({ log: { entries: [{ request }] } }, {}).spec.request).toMatchObject(sent)
})
