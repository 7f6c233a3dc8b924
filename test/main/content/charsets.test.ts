import { gzipSync } from 'node:zlib'
import { describe, expect, test } from 'vitest'
import { textEncoder, textOfBody } from '../../../src/main/content/encode-text.ts'
import { sizeOf, type Exchange } from '../../../src/main/engine/measure/checks.ts'
import { ContentDecoder } from '../../../src/main/engine/measure/content-decoder.ts'
import { compileRequest } from '../../../src/main/engine/request/compile-request.ts'
import { isForCurl } from '../../../src/shared/task/commands/to-curl.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'

/** 张三 in GBK. */
const NAME = '\xd5\xc5\xc8\xfd'
const bytes = (text: string) => Buffer.from(text, 'latin1')

describe('a response', () => {
  function response(type: string, body: string): Exchange {
    const head = bytes(`HTTP/1.1 200 OK\r\nContent-Type: ${type}\r\n\r\n`)
    return { status: 200, head, body: bytes(body), bytesReceived: 0, responseTimeMs: 0 }
  }
  const decoder = new ContentDecoder(4096)

  test.each([
    ['the header', 'text/plain; Charset="GB2312"', NAME, '张三'],
    ['the header, although the bytes are valid UTF-8', 'text/plain; charset=GBK', '\xca\xa7', '失'],
    [
      'the header, when compressed',
      'text/plain; charset=GBK\r\nContent-Encoding: gzip',
      gzipSync(bytes(NAME)).toString('latin1'),
      '张三',
    ],
    ['the header, not a meta tag', 'text/html; charset=ISO-8859-1', '<meta charset=gbk>K\xf6ln \x80', 'Köln €'],
    ['a byte order mark, not the header', 'text/plain; charset=GBK', '\xef\xbb\xbf\xc3\xb6', 'ö'],
    ['the byte order mark of UTF-16', 'application/json', '\xfe\xff\0[\0]', '[]'],
    [
      'a meta tag, not a comment',
      'text/html',
      `<!-- <meta charset=big5> --><meta http-equiv=Content-Type content="text/html; charset=gbk">${NAME}`,
      '张三',
    ],
    ['the XML declaration', 'text/xml', `<?xml version="1.0" encoding='GBK'?><a>${NAME}`, '张三'],
    ['UTF-8, if it only claims to be UTF-16', 'text/xml', '<?xml version="1.0" encoding="utf-16"?>\xc3\xb6', 'ö'],
    ['UTF-8, if it only claims to be ISO-8859-1', 'text/plain; charset=ISO-8859-1', '\xc3\xb6', 'ö'],
    ['UTF-8, if its charset is unknown', 'text/plain; charset=none', '\xc3\xb6', 'ö'],
  ])('is read by %s, and keeps its size', (_, type, body, text) => {
    const exchange = response(type, body)
    expect(decoder.decode(exchange)).toBeNull()
    expect(exchange.body!.toString().split('>').at(-1)).toBe(text)
    expect(sizeOf(exchange)).toBe(body.length)
  })

  test('keeps its bytes for a script', () => {
    const exchange = response('text/plain; charset=GBK', NAME)
    new ContentDecoder(4096, { keepsCharset: true }).decode(exchange)
    expect(exchange.body).toEqual(bytes(NAME))
  })
})

describe('a request', () => {
  function sent(type: string, fields: object): string {
    const request = {
      method: 'POST',
      url: 'http://localhost',
      headers: type === '' ? {} : { 'Content-Type': type },
      ...fields,
    }
    const compiled = compileRequest(
      requireTaskSpec({ load: { connections: 1, requests: 1 }, vars: { n: '张三' }, request }),
    )
    const [, length, body] = /Content-Length: (\d+)\r\n\r\n([^]*)/.exec(
      compiled.source?.textFor(1) ?? compiled.wire.toString('latin1'),
    )!
    expect(body).toHaveLength(Number(length))
    return body!
  }
  const FORM = 'application/x-www-form-urlencoded; charset=GBK'

  test.each([
    ['text/xml; charset=GBK', { body: '<n>张三</n>' }, `<n>${NAME}</n>`],
    ['text/xml; charset=GBK', { body: '<n>张三{{vars.n}}😀</n>' }, `<n>${NAME}${NAME}&#128512;</n>`],
    ['application/json; charset=ISO-8859-1', { body: '"ö{{vars.n}}"' }, '"\xf6\\u5f20\\u4e09"'],
    ['text/plain; charset=UTF-16LE', { body: 'a{{seq}}' }, 'a\x001\0'],
    [FORM, { form: { a: '张 ', b: '{{vars.n}}' } }, 'a=%D5%C5%20&b=%D5%C5%C8%FD'],
    [FORM, { body: 'a=%CA%A7&b={{vars.n}}' }, 'a=%CA%A7&b=%D5%C5%C8%FD'],
  ])('is sent as %s: %j', (type, fields, body) => expect(sent(type, fields)).toBe(body))

  test('is not offered as a curl command that would send UTF-8', () => {
    const request = { method: 'POST', url: 'http://localhost', headers: { 'content-type': FORM } }
    const task = (a: string) =>
      requireTaskSpec({ load: { connections: 1, requests: 1 }, request: { ...request, form: { a } } })
    expect(['a', '张'].map((text) => isForCurl(task(text)))).toEqual([true, false])
  })

  test('has each multipart part in its own charset', () => {
    const value = '张三{{vars.n}}'
    const body = sent('', {
      multipart: [
        { name: 'a', value, contentType: 'text/plain; charset=GBK' },
        { name: 'b', value },
      ],
    })
    expect(body).toContain(NAME + NAME)
    expect(bytes(body).toString()).toContain('张三张三')
  })

  test.each(['text/xml; charset=GBK', 'text/xml'])('replaces the variables of a file in GBK, sent as %s', (type) => {
    const file = `<?xml version="1.0" encoding="GBK"?><n id="{{seq}}">${NAME}</n>`
    expect(sent(type, { body: textOfBody(bytes(file), 'n.xml', type) })).toBe(file.replace('{{seq}}', '1'))
  })

  test('has no way to write a character that its charset lacks in plain text', () => {
    expect(() => textEncoder('text/plain; charset=iso-8859-1')('5 €')).toThrow('iso-8859-1 lacks')
    expect(() => textEncoder('text/plain; charset=us-ascii')('ä')).toThrow('us-ascii lacks')
    expect([...textEncoder('text/plain; charset=windows-1252')('€')]).toEqual([0x80])
  })

  test('leaves a CDATA section for a character that its charset lacks', () => {
    const bytes = textEncoder('text/xml; charset=iso-8859-1')('<a><![CDATA[ä€]]>€</a>')
    expect(bytes.toString('latin1')).toBe('<a><![CDATA[ä]]>&#8364;<![CDATA[]]>&#8364;</a>')
  })

  test('keeps the bytes of a file that is not in its declared charset', () => {
    expect(textOfBody(Buffer.from('<n>张</n>'), 'n.xml', 'text/xml; charset=GBK')).toBeNull()
  })

  test('refuses such a file if it has variables', () => {
    expect(() => textOfBody(Buffer.from('{{seq}}\n<n>张</n>'), 'n.xml', 'text/xml; charset=GBK')).toThrow(
      'Line 2 of n.xml is not text in GBK.',
    )
  })
})
