import { describe, it, expect } from 'vitest'
import { CookieJar } from '../../../../../src/shared/cookies.ts'
import { compileExtractors } from '../../../../../src/main/engine/iteration/extraction/extractor.ts'
import { JsonReader } from '../../../../../src/main/engine/json/json-reader.ts'
import type { AppError } from '../../../../../src/shared/errors.ts'

const HEAD =
  'HTTP/1.1 201 Created\r\nLocation: /orders/42\r\nX-Name: Ren\u00c3\u00a9\r\nSet-Cookie: sid=abc; Path=/\r\nset-cookie: b=\r\nset-cookie: c=%C3%BC%3D%zz\r\n'

function found(expression: string, body: string, jar: CookieJar | null = null, n = 1): string | null {
  const [extractor] = compileExtractors({ it: expression }, 'extract', new JsonReader())
  return extractor!.find(
    { status: 201, head: Buffer.from(HEAD, 'latin1'), body: Buffer.from(body), bytesReceived: 0, responseTimeMs: 1 },
    jar,
    n,
  )
}

describe('extractors', () => {
  it('choose the same random value as text and as JSON', () => {
    const extractors = compileExtractors({ a: '$[*] random', b: '$[*] random as json' }, 'extract', new JsonReader())
    const exchange = {
      status: 200,
      head: null,
      body: Buffer.from('["1","2","3"]'),
      bytesReceived: 0,
      responseTimeMs: 1,
    }
    for (let n = 1; n <= 20; n++) {
      const [text, json] = extractors.map((one) => one.find(exchange, null, n))
      expect(json).toBe(`"${text}"`)
    }
  })

  it.each<[string, string, string | null]>([
    ['$.token', '{"token":"é\\n"}', 'é\n'],
    ['$.items[*].id', '{"items":[{"id":7},{"id":8}]}', '7'],
    ['$.user', '{"user":{"a":[1,"x"]}}', '{"a":[1,"x"]}'],
    ['$.ok', '{"ok":false}', 'false'],
    ['$.text', '{"text":""}', ''],
    ['$.token', '{"token":null}', null],
    ['$.token', '{"other":1}', null],
    ['$.token', 'no json', null],
    ['$.a as json', '{"a":"123"}', '"123"'],
    ['$.a as json', '{"a":null}', 'null'],
    ['$.a[*] last as json', '{"a":[1,12345678901234567890]}', '12345678901234567890'],
    ['$.a as string', '{"a":[1,"a",null,[2,{"toString":1}]]}', '1,a,,2,[object Object]'],
    ['$.a as string', '{"a":null}', 'null'],
    ['$.a as string', '{}', null],
    ['$.a joined', '{"a":[1,2]}', '1,2'],
    [
      '$.a all joined',
      'data: {"a":null}\n\ndata: {"a":"Hi"}\n\ndata: {}\n\ndata: {"a":" you"}\n\ndata: [DONE]\n\n',
      'Hi you',
    ],
    ['$.a[*] all joined', '{"a":[null]}', null],
    ['$.a joined or "none"', '{"a":null}', 'none'],
    ['body "id=(\\d+)"', 'a id=17 id=18', '17'],
    ['body "id=\\d+"', 'a id=17', 'id=17'],
    ['body "(a)|b"', 'b', null],
    ['body "x"', '', null],
    ['body "id=(\\d+)" 2', 'a id=17 id=18 id=19', '18'],
    ['body "id=(\\d+)" last', 'a id=17 id=18 id=19', '19'],
    ['body "id=(\\d+)" 4', 'a id=17 id=18 id=19', null],
    ['body "x*" last', 'ab', ''],
    ['$..id last', '{"id":1,"a":[{"id":2},{"b":{"id":3}}]}', '3'],
    ['$..a[?(@.k == "x" && @.n > 1)].v', '{"b":{"a":[{"k":"x","n":1,"v":7},{"k":"x","n":2,"v":8}]}}', '8'],
    ['$.a[?(@.k != null)].k', '{"a":[{"k":null},{"k":0}]}', '0'],
    ['$.token or "none"', '{"token":null}', 'none'],
    ['$.items[*].id 2', '{"items":[{"id":7},{"id":8},{"id":9}]}', '8'],
    ['$.items[*].id last', '{"items":[{"id":7},{"id":8},{"id":9}]}', '9'],
    ['$.items[*].id 4', '{"items":[{"id":7}]}', null],
    ['input csrf', '<input name="csrf" value="a&amp;b&#39;&eacute;">', "a&b'é"],
    ['input csrf last', '<input name=csrf value=1><input name=csrf value=2>', '2'],
    ['meta csrf-token', '<meta content="x" name="csrf-token" />', 'x'],
    ['header set-cookie "^(\\w+)=" 2', '', 'b'],
    ['header location', '', '/orders/42'],
    ['header location "/orders/(\\d+)"', '', '42'],
    ['header x-name', '', 'René'],
    ['header * "orders/(\\d+)"', '', '42'],
    ['header x-none', '', null],
    ['body "id=(\\d+)" before "A & \\"b\\""', '<a href="?id=17">A &amp; &quot;b&quot;</a><a href="?id=18">B</a>', '17'],
    ['body "id=(\\d+)" after "A/b"', '<a href="?id=17">x</a><td>A/b</td><a href="?id=18">B</a> id=19', '18'],
    ['body "id=(\\d+)" before "none"', 'id=17 nothing', null],
    ['cookie sid', '', 'abc'],
    ['cookie b', '', ''],
    ['cookie d', '', null],
    ['header set-cookie "c=(.*)" decoded', '', 'ü=%zz'],
    [`body "key='(.*?)'" decoded`, `key='a&#61;\\u003d\\/%3D\\n'`, 'a==/=\n'],
    ['status', '', '201'],
  ])('read %s from %s', (expression, body, value) => {
    expect(found(expression, body)).toBe(value)
  })

  it('choose random matches by the number of the iteration', () => {
    const choose = (n: number) => found('body "\\d" random', '1 2 3 4', null, n)
    expect(new Set(Array.from({ length: 100 }, (_, n) => choose(n)))).toEqual(new Set(['1', '2', '3', '4']))
    expect(choose(7)).toBe(choose(7))
    expect(found('body "\\d" random', 'none')).toBeNull()
  })

  it('find a cookie of an earlier response in the jar', () => {
    const jar = new CookieJar()
    jar.set('old=1', { secure: false, host: 'a.test', path: '/' })
    expect(found('cookie old', '', jar)).toBe('1')
    expect(found('cookie none', '', jar)).toBeNull()
  })

  it('refuse an invalid regular expression, and name the field', () => {
    expect(() => compileExtractors({ id: 'body "(a"' }, 'extract', new JsonReader())).toThrow(
      expect.objectContaining({
        code: 'bad-input',
        problems: [expect.objectContaining({ path: 'extract.id' })],
      }) as AppError,
    )
  })
})
