import { expect, test } from 'vitest'
import { boundaryOf, multipartBody, partHead, partsIn, readPartHead } from '../../../src/main/content/multipart.ts'

const PARTS = [
  { head: partHead({ name: 'a"\r\nü' }), content: '' },
  { head: partHead({ name: 'f', filename: 'x; name=y.png', contentType: 'image/png' }), content: '--\r\n\r\n' },
]

test('Node reads the body that is written', async () => {
  const { bytes, contentType } = multipartBody(PARTS, 'b')
  const form = await new Response(bytes, { headers: { 'content-type': contentType } }).formData()
  expect([form.get('a"\r\nü'), await form.get('f').text()]).toEqual(['', '--\r\n\r\n'])
  expect(form.get('f')).toMatchObject({ name: 'x; name=y.png', type: 'image/png' })
})

test.each(['', 'a preamble\r\n'])('parts are read as they were written, after %j', (before) => {
  const parts = partsIn(Buffer.from(before + multipartBody(PARTS, 'b').bytes), boundaryOf('Multipart/x; Boundary="b"'))
  expect(parts.map(({ head, content }) => ({ head: `${head}`, content: `${content}` }))).toEqual(PARTS)
})

test.each([
  [PARTS[1].head, { name: 'f', filename: 'x; name=y.png', contentType: 'image/png' }],
  ['content-disposition: form-data; filename=a.txt; Name=f\r\n', { name: 'f', filename: 'a.txt' }],
  ['Content-Disposition: form-data; name="f"; filename=""\r\nContent-Type: \r\nX: y', { name: 'f', filename: '' }],
])('reads the head %j', (head, stated) => expect(readPartHead(head)).toStrictEqual(stated))
