import * as fc from 'fast-check'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { compileRequest } from '../../../../src/main/engine/request/compile-request.ts'
import { seededRandom } from '../../../../src/main/engine/request/random-values.ts'
import type { RequestSpec, TaskSpec } from '../../../../src/shared/task/task.ts'
import { specOf } from '../../../conformance/lane-driver.ts'

function sourceOf(request: Partial<RequestSpec>, rest: Partial<TaskSpec> = {}, seed = 1) {
  const { url = 'http://shop.example/', ...others } = request
  return compileRequest({ ...specOf({ url, request: others }), ...rest }, { seed }).source!
}

const utf8 = (binary: string): string => Buffer.from(binary, 'latin1').toString('utf8')

/** Splits a request into its parts, as a server does. */
function read(text: string): { line: string; fields: [string, string][]; body: Buffer } {
  const wire = Buffer.from(text, 'latin1')
  const end = wire.indexOf('\r\n\r\n')
  const [line = '', ...lines] = wire.toString('utf8', 0, end).split('\r\n')
  return {
    line,
    fields: lines.map((one) => [one.slice(0, one.indexOf(':')), one.slice(one.indexOf(':') + 2)]),
    body: wire.subarray(end + 4),
  }
}

describe('generated values', () => {
  const bodyOf = (body: string, n: number, seed = 1): string =>
    read(sourceOf({ method: 'POST', body }, {}, seed).textFor(n)).body.toString()

  it('depend on the iteration number, the position in the template and the run', () => {
    const text =
      '{{string 12}} {{string 12}} {{digits 9}} {{pick a b c d e f g h i j}} {{string 20 A-Fäöü}} {{int 0001 9}}'
    const [one, other, digits, pick, chosen, padded] = bodyOf(text, 7).split(' ')
    expect(bodyOf(text, 7)).toBe(`${one} ${other} ${digits} ${pick} ${chosen} ${padded}`)
    expect(padded).toMatch(/^000[1-9]$/)
    expect(chosen).toMatch(/^[A-Fäöü]{20}$/)
    expect([one, other, digits, pick]).toEqual([
      expect.stringMatching(/^[A-Za-z\d]{12}$/),
      expect.stringMatching(/^[A-Za-z\d]{12}$/),
      expect.stringMatching(/^\d{9}$/),
      expect.stringMatching(/^[a-j]$/),
    ])
    expect(one).not.toBe(other)
    expect(bodyOf(text, 8)).not.toBe(bodyOf(text, 7))
    expect(bodyOf(text, 7, 2)).not.toBe(bodyOf(text, 7))
  })

  it('include prompts of a given length, whose first words differ', () => {
    const prompts = Array.from({ length: 250 }, (_, i) => bodyOf('{{words 500}}', i + 1).split(' '))
    expect(new Set(prompts.map(({ length }) => length))).toEqual(new Set([500]))
    expect(new Set(prompts.map(([first]) => first)).size).toBe(250)
    const lengths = Array.from({ length: 100 }, (_, i) => bodyOf('{{words 2 4}}', i + 1).split(' ').length)
    expect(new Set(lengths)).toEqual(new Set([2, 3, 4]))
  })

  it('include a shared beginning, which is the same in other iterations and runs', () => {
    const [one, later, ofOtherRun] = [
      [1, 1],
      [2, 1],
      [1, 2],
    ].map(([n, seed]) => bodyOf('{{words 40 shared}}|{{words 5}}', n, seed).split('|'))
    expect(one[0].split(' ')).toHaveLength(40)
    expect([later[0], ofOtherRun[0]]).toEqual([one[0], one[0]])
    expect(new Set([one[1], later[1], ofOtherRun[1]]).size).toBe(3)
  })

  it('are evenly distributed', () => {
    const source = sourceOf({ method: 'POST', body: '{{pick x y "z z"}}{{string 62}}' })
    const counts = new Map<string, number>()
    for (let n = 1; n <= 3000; n++) {
      const body = read(source.textFor(n)).body.toString()
      const pick = body.slice(0, -62)
      for (const one of [pick, ...body.slice(-62)]) counts.set(one, (counts.get(one) ?? 0) + 1)
    }
    expect(counts.get('z z')).toBeGreaterThan(900)
    expect(counts.size).toBe(63)
    for (const count of counts.values()) expect(count).toBeGreaterThan(850)
  })

  it('are escaped where they are inserted', () => {
    const source = sourceOf({
      method: 'POST',
      url: 'http://shop.example/{{pick "a b/c"}}',
      headers: { 'content-type': 'application/json' },
      body: `{"text":"{{pick 'say "hi"'}}"}`,
    })
    const { line, body } = read(source.textFor(1))
    expect(line).toBe('POST /a%20b%2Fc HTTP/1.1')
    expect(JSON.parse(body.toString())).toEqual({ text: 'say "hi"' })
  })

  it('write dates in any format, fixed or random within a range', () => {
    vi.useFakeTimers({ now: Date.UTC(2026, 0, 31, 12, 5, 9, 7), toFake: ['Date'] })
    onTestFinished(() => void vi.useRealTimers())
    expect(bodyOf('{{date}}|{{date +1d yyyy-MM-dd}}|{{date -12h6m s}}|{{date "EEE, d MMM yy HH:mm:ss.SSS"}}', 1)).toBe(
      '2026-01-31T12:05:09.007Z|2026-02-01|1769817549|Sat, 31 Jan 26 12:05:09.007',
    )
    const days = new Set(Array.from({ length: 100 }, (_, i) => bodyOf('{{date +1d +3d dd}}', i + 1)))
    expect([...days].sort()).toEqual(['01', '02', '03'])
  })
})

describe('raw values', () => {
  const lineOf = (url: string, v: string): string => read(sourceOf({ url }, { vars: { v } }).textFor(1)).line

  it.each([
    ['orders?page=2&a=b%20c', '/orders?page=2&a=b%20c'],
    ['/orders?page=2', '/orders?page=2'],
    ['//other.example/a', '/a'],
    ['https://other.example/orders?page=2#top', '/orders?page=2'],
    ['https://other.example', '/'],
    ['ü 100%\r\nX: 1', '/%C3%BC%20100%25%0D%0AX:%201'],
  ])('make %j the path %j', (value, path) => {
    expect(lineOf('http://shop.example/{{raw vars.v}}?n={{seq}}', value)).toBe(
      `GET ${path}${path.includes('?') ? '&' : '?'}n=1 HTTP/1.1`,
    )
  })

  it('keep a link as it is after the start of the path', () => {
    expect(lineOf('http://shop.example/go/{{seq}}?to={{raw vars.v}}', 'https://a.example/b?c#d')).toBe(
      'GET /go/1?to=https://a.example/b?c%23d HTTP/1.1',
    )
  })

  it('never end the request line', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary' }), (value) => {
        expect(lineOf('http://shop.example/{{raw vars.v}}/{{seq}}', value)).toMatch(/^GET \/[!-~]* HTTP\/1\.1$/)
      }),
    )
  })
})

describe('texts in Base64', () => {
  const encoded = '{{base64 draw.n "/" vars.v}}'

  it('contain the values of the iteration, and are escaped where they are inserted', () => {
    const source = sourceOf(
      {
        method: 'POST',
        url: `http://shop.example/${encoded}`,
        headers: { 'x-login': `Own ${encoded}` },
        body: encoded,
      },
      { draw: { n: '{{seq}}' }, vars: { v: 'ü??>' } },
    )
    const { line, fields, body } = read(source.textFor(7))
    expect(Buffer.from(body.toString(), 'base64').toString()).toBe('7/ü??>')
    expect(Object.fromEntries(fields)['x-login']).toBe(`Own ${body}`)
    expect(decodeURIComponent(line)).toBe(`POST /${body} HTTP/1.1`)
    expect(line).toContain('%2F')
  })

  it('contain valid JSON, and no characters that need URL encoding', () => {
    const url = `http://shop.example/{{base64url '{"at":"' vars.v '"}'}}`
    const [, path = ''] = read(sourceOf({ url }, { vars: { v: 'say "hi" ü??>' } }).textFor(1)).line.split(/[ /]+/)
    expect(path).toMatch(/^[\w-]+$/)
    expect(JSON.parse(Buffer.from(path, 'base64url').toString())).toEqual({ at: 'say "hi" ü??>' })
  })
})

describe('JSON values', () => {
  it.each(['42', 'true', 'null', '[1,"a"]', '007', 'say "hi" ü', ''])('write %j of vars as a text', (v) => {
    const body = '{"value":{{json vars.v}},"text":"<{{json vars.v}}>"}'
    const sent = read(sourceOf({ method: 'POST', url: 'http://shop.example/', body }, { vars: { v } }).textFor(1)).body
    expect(JSON.parse(sent.toString())).toEqual({ value: v, text: `<${v}>` })
  })

  it.each([
    ['{{int 7 7}}', 7],
    ['{{int 07 07}}', '07'],
    ['{{seq}}', 1],
    ['{{seq}}0', '10'],
    ['{{string 2 5}}', '55'],
    ['{{pick 1.5}}', 1.5],
    ['{{pick true}}', true],
    ['{{pick "2"}}', '2'],
    ['{{vars.zip}}', '12345'],
    ['{{draw.first}}', 1],
    ['[{{seq}}]', [1]],
  ])('write a drawn %s as %j', (v, expected) => {
    const request = { method: 'POST', url: 'http://shop.example/', body: '[{{json draw.v}}]' }
    const source = sourceOf(request, { vars: { zip: '12345' }, draw: { first: '{{seq}}', v } })
    expect(JSON.parse(read(source.textFor(1)).body.toString())).toEqual([expected])
  })
})

describe('drawn values', () => {
  it('are the same in all places of an iteration, also random UUIDs and times', () => {
    const source = sourceOf(
      {
        method: 'POST',
        url: 'http://shop.example/{{draw.id}}',
        headers: { 'X-Id': '{{draw.id}}' },
        body: '{{draw.all}}',
      },
      { draw: { id: '{{uuid}}', all: '{{draw.id}} {{now}} {{string 4}} {{draw.id}}' } },
    )
    const ids = new Set<string>()
    for (let n = 1; n <= 500; n++) {
      const { line, fields, body } = read(source.textFor(n))
      const id = /^POST \/([\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}) /.exec(line)![1]!
      expect(fields).toContainEqual(['X-Id', id])
      expect(body.toString()).toMatch(new RegExp(`^${id} \\d{13} [A-Za-z\\d]{4} ${id}$`))
      ids.add(id)
    }
    expect(ids.size).toBe(500)
  })
})

describe('a request with variables', () => {
  it('is written like a fixed request, with the values filled in', () => {
    const source = sourceOf(
      {
        method: 'POST',
        url: 'http://shop.example/{{vars.shop}}/{{seq}}?q={{vars.shop}}&n={{seq}}',
        headers: { 'X-N': '{{seq}}', 'X-Fixed': 'ü' },
        body: 'n={{seq}} ü',
      },
      { vars: { shop: 'a b' } },
    )
    expect(utf8(source.textFor(12))).toBe(
      'POST /a%20b/12?q=a%20b&n=12 HTTP/1.1\r\nHost: shop.example\r\nX-N: 12\r\nX-Fixed: ü\r\nUser-Agent: stampede\r\nContent-Length: 7\r\n\r\nn=12 ü',
    )
    const { path, headers, body, wire } = source.requestFor(12)
    expect([path, headers, body?.toString()]).toEqual([
      '/a%20b/12?q=a%20b&n=12',
      [
        ['Host', 'shop.example'],
        ['X-N', '12'],
        ['X-Fixed', 'ü'],
        ['User-Agent', 'stampede'],
        ['Content-Length', '7'],
      ],
      'n=12 ü',
    ])
    expect(wire.toString('latin1')).toBe(source.textFor(12))
  })

  it('is compiled as a fixed request when it contains no variables', () => {
    expect(compileRequest(specOf({ url: 'http://shop.example/' })).source).toBeUndefined()
  })

  it('keeps a fixed body, also a binary one', () => {
    const bytes = Buffer.from([0, 255, 13, 10])
    const wire = sourceOf({
      method: 'POST',
      headers: { 'X-N': '{{seq}}' },
      bodyBase64: bytes.toString('base64'),
    }).textFor(3)
    expect(read(wire)).toMatchObject({
      fields: expect.arrayContaining([
        ['X-N', '3'],
        ['Content-Length', '4'],
      ]),
      body: bytes,
    })
  })

  it('keeps text that looks like an internal placeholder', () => {
    const wire = sourceOf({ url: 'http://shop.example/zvz0zvz/{{seq}}', headers: { a: 'ZVZ1ZVZ' } }).textFor(5)
    expect(read(wire)).toMatchObject({
      line: 'GET /zvz0zvz/5 HTTP/1.1',
      fields: expect.arrayContaining([['a', 'ZVZ1ZVZ']]),
    })
  })

  it('escapes any value, so that path, query, headers and JSON body keep their structure', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary', maxLength: 40 }), (value) => {
        const request = {
          method: 'POST',
          url: 'http://shop.example/{{vars.v}}/end?q={{vars.v}}&z={{seq}}',
          headers: { 'X-V': '<{{vars.v}}>', 'Content-Type': 'application/json' },
          body: '{"v":"{{vars.v}}","n":{{seq}}}',
        }
        const { line, fields, body } = read(sourceOf(request, { vars: { v: value } }).textFor(1))
        const target = new URL(`http://x${line.split(' ')[1]}`)
        expect(line.split(' ')).toHaveLength(3)
        if (!/^\.{0,2}$/.test(value)) expect(target.pathname.split('/')).toEqual(['', expect.any(String), 'end'])
        expect([...target.searchParams]).toEqual([
          ['q', value.toWellFormed()],
          ['z', '1'],
        ])
        expect(fields.map(([name]) => name)).toEqual(['Host', 'X-V', 'Content-Type', 'User-Agent', 'Content-Length'])
        expect(JSON.parse(body.toString('utf8'))).toEqual({ v: value.toWellFormed(), n: 1 })
        expect(fields.find(([name]) => name === 'Content-Length')?.[1]).toBe(String(body.length))
      }),
    )
  })

  it.each<[string, string, string]>([
    ['application/x-www-form-urlencoded', 'a={{vars.v}}&b=1', 'a=%22%3C%26%20x&b=1'],
    ['text/xml; charset=utf-8', '<a>{{vars.v}}</a>', '<a>&#34;&#60;&#38; x</a>'],
    ['text/plain', '{"{{vars.v}}"}', '{""<& x"}'],
    ['', ' {"a":"{{vars.v}}","b":"\\"{{vars.v}}"}', ' {"a":"\\"<& x","b":"\\"\\"<& x"}'],
    ['', 'hello {{vars.v}}', 'hello "<& x'],
  ])('escapes a value for content type "%s": %s', (type, body, expected) => {
    const wire = sourceOf(
      { method: 'POST', headers: type === '' ? {} : { 'content-type': type }, body },
      { vars: { v: '"<& x' } },
    ).textFor(1)
    expect(read(wire).body.toString()).toBe(expected)
  })

  const SPECIAL_CHARACTERS = `"'&<>;,]]> %41\\ \t\n\r=ä`

  it.each<[string, string, (body: string) => unknown]>([
    [
      'application/x-ndjson',
      '{"a":1}\n{"v":"{{vars.v}}"}\n',
      (body) => (JSON.parse(body.split('\n')[1] ?? '') as { v: unknown }).v,
    ],
    ['application/jsonl', '{"v":"{{vars.v}}"}\n', (body) => (JSON.parse(body) as { v: unknown }).v],
    ['text/xml', '<a><b>{{vars.v}}</b></a>', (body) => unescaped(/<b>([^<]*)<\/b>/.exec(body)?.[1] ?? '')],
    [
      'application/soap+xml',
      '<a b="{{vars.v}}"/>',
      (body) => unescaped(/^<a b="([^"<\t\n\r]*)"\/>$/.exec(body)?.[1] ?? ''),
    ],
    ['', '<a b="{{vars.v}}"/>', (body) => unescaped(/^<a b="([^"<\t\n\r]*)"\/>$/.exec(body)?.[1] ?? '')],
    ['text/xml', '<a><![CDATA[{{vars.v}}]]></a>', cdata],
    ['text/xml', '<a><![CDATA[]{{vars.v}}>]]></a>', (body) => cdata(body).slice(1, -1)],
  ])('writes a value into %s so that it can be read back unchanged: %s', (type, body, readBack) => {
    const written = (v: string): string =>
      read(
        sourceOf(
          { method: 'POST', headers: type === '' ? {} : { 'content-type': type }, body },
          { vars: { v } },
        ).textFor(1),
      ).body.toString()
    for (const value of [SPECIAL_CHARACTERS, ']', ']]', '>', ']>', 'a]]', ''])
      expect(readBack(written(value))).toBe(value)
  })

  it('encodes a value inside a cookie, but keeps a value that contains whole cookies', () => {
    const cookie = (header: string, v: string): string =>
      read(sourceOf({ headers: { Cookie: header } }, { vars: { v } }).textFor(1)).fields.find(
        ([name]) => name === 'Cookie',
      )?.[1] ?? ''
    expect(
      cookie('a=1; b={{vars.v}}; c=3', SPECIAL_CHARACTERS)
        .split('; ')
        .map((pair) => decodeURIComponent(pair.slice(2))),
    ).toEqual(['1', SPECIAL_CHARACTERS, '3'])
    expect(cookie('b={{vars.v}}', 'x%3D/+==')).toBe('b=x%3D/+==')
    expect(cookie('b={{vars.v}}', '"x"')).toBe('b="x"')
    expect(cookie('{{vars.v}}', 'a=1; b=2')).toBe('a=1; b=2')
    expect(cookie('x=1; {{vars.v}}', 'a=1; b=2')).toBe('x=1; a=1; b=2')
  })

  it('draws random numbers that depend only on the run, the iteration and the position in the template', () => {
    const body = '{{int 1 1000000}},{{int 1 1000000}}'
    const at = (seed: number, n: number): string =>
      read(sourceOf({ method: 'POST', body }, {}, seed).textFor(n)).body.toString()
    expect(at(7, 5)).toBe(at(7, 5))
    const [first, second] = at(7, 5).split(',')
    expect(first).not.toBe(second)
    expect(new Set([at(7, 5), at(7, 6), at(8, 5)]).size).toBe(3)
  })

  it('fills in a new UUID and the current time for every request', () => {
    const source = sourceOf({ method: 'POST', body: '{{uuid}} {{now}} {{now s}} {{now iso}}' })
    const before = Date.now()
    const texts = Array.from({ length: 50 }, (_, i) => read(source.textFor(i)).body.toString().split(' '))
    const isNow = (ms: number): boolean => ms > before - 1000 && ms <= Date.now()
    expect(new Set(texts.map(([id]) => id)).size).toBe(50)
    for (const [id = '', ms, s, iso = ''] of texts) {
      expect(id).toMatch(/^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/)
      for (const time of [Number(ms), Number(s) * 1000, Date.parse(iso)]) expect(time).toSatisfy(isNow)
    }
  })
})

/** Reads text and attributes as an XML parser does. */
function unescaped(text: string): string {
  return text.replace(/&#(\d+);/g, (_, code: string) => String.fromCharCode(Number(code)))
}

/** Reads the text of an element with CDATA sections and character references, as an XML parser does. */
function cdata(body: string): string {
  let text = ''
  let rest = body.slice('<a>'.length, -'</a>'.length)
  while (rest !== '') {
    const section = /^<!\[CDATA\[([^]*?)\]\]>/.exec(rest)
    const plain = /^[^<]+/.exec(rest)
    if (section === null && plain === null) throw new Error(`neither text nor a section: ${rest}`)
    text += section === null ? unescaped(plain![0]) : section[1]
    rest = rest.slice((section ?? plain)![0].length)
  }
  return text
}

describe('drawn', () => {
  it('returns evenly distributed numbers within their bounds', () => {
    const counts = new Array<number>(5).fill(0)
    for (let n = 1; n <= 50_000; n++) counts[Math.floor(seededRandom(99, n) * 5)]!++
    for (const count of counts) expect(Math.abs(count - 10_000)).toBeLessThan(500)
  })

  it('returns different numbers for iterations beyond 32 bits', () => {
    expect(seededRandom(1, 2 ** 40 + 1)).not.toBe(seededRandom(1, 1))
  })
})
