import { describe, expect, it } from 'vitest'
import { parseCurl } from '../../../../src/main/imports/curl/curl.ts'
import { skippedOf } from '../imported.ts'

const FILES: Record<string, Uint8Array> = {
  'order.json': Buffer.from('{"a":1,\r\n"b":2}\n'),
  'photo.jpg': Uint8Array.of(0xff, 0xd8, 0),
  'head.txt': Buffer.from('x-a: 1\r\nx-b: 2\n'),
}
const readFile = (path: string): Uint8Array => {
  if (FILES[path] === undefined) throw new Error('there is no such file')
  return FILES[path]
}
const json = "-H 'content-type: application/json'"

describe('files in a curl command', () => {
  it.each<[string, string, object]>([
    ['-d, without line breaks', `-d @order.json ${json}`, { method: 'POST', body: '{"a":1,"b":2}' }],
    ['--data-binary, unchanged', `--data-binary @order.json ${json}`, { method: 'POST', body: '{"a":1,\r\n"b":2}\n' }],
    ['--json', '--json @order.json', { method: 'POST', body: '{"a":1,\r\n"b":2}\n' }],
    ['binary data', '--data-binary @photo.jpg', { method: 'POST', bodyBase64: '/9gA' }],
    [
      '--data-urlencode',
      `--data-urlencode q@order.json -H 'content-type: text/plain'`,
      { body: 'q=%7B%22a%22%3A1%2C%0D%0A%22b%22%3A2%7D%0A' },
    ],
    [
      '-F',
      "-F title=x -F 'photo=@photo.jpg' -F 'note=<head.txt'",
      {
        method: 'POST',
        headers: {},
        multipart: [
          { name: 'title', value: 'x' },
          { name: 'photo', base64: '/9gA', filename: 'photo.jpg', contentType: 'image/jpeg' },
          { name: 'note', value: 'x-a: 1\r\nx-b: 2\n' },
        ],
      },
    ],
    [
      '-F with another multipart type',
      "-H 'Content-Type: multipart/related; type=text/xml' -F title=é -F 'photo=@photo.jpg'",
      {
        headers: { 'Content-Type': 'multipart/related; type=text/xml; boundary=stampede-form-boundary' },
        bodyBase64: Buffer.concat([
          Buffer.from('--stampede-form-boundary\r\nContent-Disposition: attachment; name="title"\r\n\r\né\r\n'),
          Buffer.from(
            '--stampede-form-boundary\r\nContent-Disposition: attachment; name="photo"; filename="photo.jpg"',
          ),
          Buffer.from('\r\nContent-Type: image/jpeg\r\n\r\n\xff\xd8\0\r\n--stampede-form-boundary--\r\n', 'latin1'),
        ]).toString('base64'),
      },
    ],
    ['-T', '-T photo.jpg', { method: 'PUT', url: 'http://x/up/photo.jpg', headers: {}, bodyBase64: '/9gA' }],
    ['-H', '-H @head.txt', { headers: { 'x-a': '1', 'x-b': '2' } }],
  ])('are read if the importer has access to files: %s', (_, flags, request) => {
    expect(parseCurl(`curl http://x/up/ ${flags}`, { readFile }).spec.request).toMatchObject(request)
  })

  it('are listed as left out if the importer has no access to files', () => {
    const result = parseCurl(`curl http://x/ -F title=x -F photo=@photo.jpg`)
    expect(skippedOf(result)).toEqual({ 'photo.jpg': 'choose-file' })
    expect(result.spec.request.multipart).toEqual([
      { name: 'title', value: 'x' },
      { name: 'photo', base64: '', filename: 'photo.jpg', contentType: 'image/jpeg' },
    ])
    expect(parseCurl(`curl http://x/ -d @order.json ${json}`).spec.request).toMatchObject({ method: 'POST', body: '' })
  })

  it('are reported if they do not exist', () => {
    expect(() => parseCurl('curl http://x/ -d @gone.json', { readFile })).toThrow(
      expect.objectContaining({
        code: 'bad-input',
        message: 'Cannot read gone.json, which is named by -d: there is no such file.',
      }),
    )
  })
})
