import { createHash, createHmac } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import * as fc from 'fast-check'
import { afterAll, describe, expect, test } from 'vitest'
import { SNIPPETS, snippetsFor } from '../../../../src/renderer/src/editor/step-code/snippets.ts'
import { runCode } from '../../../support/code-run.ts'
import { temporaryFolder } from '../../../support/folder.ts'
import { manualExample } from '../../../support/manual-example.ts'
import { responseOf, startRawServer } from '../../../support/raw-server.ts'

const server = await startRawServer(() => responseOf('{"id":7,"token":"t"}'))
const folder = temporaryFolder()
afterAll(() => server.close().then(() => folder.remove()))

const bodyOf = (wire: string): string => wire.slice(wire.indexOf('\r\n\r\n') + 4)
const targetOf = (wire: string): string => wire.split(' ')[1]
const headerOf = (wire: string, name: string) => new RegExp(`\r\n${name}: (.*)`, 'i').exec(wire)?.[1]
const sha = (bytes: string): string => createHash('sha256').update(bytes, 'latin1').digest('hex')

/** Runs one step. Requests are texts with one character per byte. */
async function sent(request: object, before?: string, step = {}, task = {}) {
  server.requests.length = 0
  const url = server.url + (request['url'] ?? '/')
  const { steps, log } = await runCode({
    steps: [{ name: 'a', request: { ...request, url }, before, ...step }],
    ...task,
  })
  const all = [...server.requests]
  return { wire: all.at(-1), body: all.length > 0 ? bodyOf(all.at(-1)) : null, all, log, failure: steps[0].failure }
}

const GBK = { 'content-type': 'text/plain; charset=GBK' }
const FORM = { form: { a: '1 2', b: "(x)'" } }
const PARTS = {
  multipart: [
    { name: 'a', value: 'tea' },
    { name: 'f', base64: 'AcgD', filename: 'f.bin' },
  ],
}

describe('generated requests', () => {
  const pieces = [...'aZ0 +&=%/?:;,\'"()*!~<[\\^|`é北😀', '%41', '%e4', '{{vars.v}}', '{{raw vars.v}}', '{{int 1 99}}']
  const textOf = (all: string[]) => fc.array(fc.constantFrom(...all), { maxLength: 5 }).map((some) => some.join(''))
  const text = textOf(pieces.filter((one) => one !== ' ' && one !== '\\'))
  const lines = textOf([...pieces, '\r\n', '--', '#']).map((one) => one.replaceAll('raw ', ''))
  const name = fc.constantFrom('a', 'b', 'A', 'a b', 'k[]', '北', 'q"', '7', 'valueOf')
  const charset = fc.constantFrom('', '; charset=GBK', '; charset=ISO-8859-1', '; charset=Shift_JIS')
  const base64 = fc.uint8Array({ minLength: 1, maxLength: 12 }).map((bytes) => Buffer.from(bytes).toString('base64'))
  const typed = (type: string, body: fc.Arbitrary<object>) =>
    fc.tuple(body, fc.option(charset)).map(([one, end]) => ({ ...one, type: end === null ? undefined : type + end }))
  const part = fc.oneof(
    fc.record(
      { name, value: lines, contentType: charset.map((end) => `text/plain${end}`) },
      { requiredKeys: ['name', 'value'] },
    ),
    fc.record({ name, base64, filename: fc.constantFrom('a.bin', 'é "b".txt') }, { requiredKeys: ['name', 'base64'] }),
  )
  const form = fc.dictionary(name, fc.array(lines, { minLength: 1, maxLength: 2 }), { minKeys: 1, maxKeys: 3 })
  const cases = fc.record({
    path: text,
    query: fc.option(text),
    headers: fc.dictionary(
      fc.constantFrom('x-b', 'X-A', 'user-agent', 'Cookie'),
      fc.array(
        text.map((one) => `v${one.replaceAll('raw ', '')}v`),
        { minLength: 1, maxLength: 2 },
      ),
    ),
    content: fc.oneof(
      fc.constant({ method: 'GET' }),
      fc.constant({ method: 'POST' }),
      typed('text/plain', fc.record({ body: lines })),
      fc.record({ body: lines, type: fc.constant('text/plain; charset=utf-16') }),
      fc.record({ bodyBase64: base64 }),
      typed('application/x-www-form-urlencoded', fc.record({ form })),
      typed('application/x-www-form-urlencoded', fc.record({ form })),
      fc.record({ multipart: fc.array(part, { minLength: 1, maxLength: 3 }) }),
    ),
    v: textOf(pieces.slice(0, -3)),
    keepAlive: fc.boolean(),
  })
  const READ = `const { url, headers, body, method } = pm.request
    for (const list of [url.query, headers, body?.urlencoded, body?.formdata]) list?.each((one) => String(one.value))
    JSON.stringify(pm.request), require('util').inspect(pm.request), request.data, pm.request.clone()
    try { body?.raw, body?.toString() } catch {}
    console.log(url + ' ' + CryptoJS.SHA256(body?.bytes() ?? '').toString());`
  const withBody = (wire: string, body: string): string =>
    wire.slice(0, wire.indexOf('\r\n\r\n') + 4).replace(/(?<=\nContent-Length: )\d+/, String(body.length)) + body

  test('keep their bytes if code reads everything, or adds one header, parameter, field or part', async () => {
    const property = fc.property(cases, async ({ path, query, headers, content, v, keepAlive }) => {
      const { type, ...rest } = content as Record<string, unknown>
      const url = `/p${path}${query === null ? '' : `?${query}`}z`
      const request = { url, headers: { ...(type && { 'Content-Type': type }), ...headers }, ...rest }
      const run = (before?: string) => sent(request, before, {}, { vars: { v }, transport: { keepAlive } })
      // A text with a character that its charset lacks is not sent.
      const texts = [[type, rest.body], ...(rest.multipart ?? []).map((one) => [one.contentType, one.value])]
      fc.pre(
        texts.every(([own, text]) => !/charset=[GIS]/.test(own) || !/[é北😀]/u.test(text?.replaceAll('{{vars.v}}', v))),
      )
      const { wire, body } = await run()
      const expectSent = async (change: string, wanted: string): Promise<void> => {
        const { wire: got, log, failure } = await run(`{ ${READ} } ${change}; ${READ}`)
        expect([failure, got, log[1]]).toEqual([
          null,
          wanted,
          `${server.url}${targetOf(wanted)} ${sha(bodyOf(wanted))}`,
        ])
      }
      await expectSent('', wire)
      await expectSent("pm.request.headers.add({ key: 'N', value: 1 })", wire.replace('\r\n\r\n', '\r\nN: 1\r\n\r\n'))
      const parameter = `${targetOf(wire).includes('?') ? '&' : '?'}n=%C3%A9%20%26`
      await expectSent("pm.request.url.query.add({ key: 'n', value: 'é &' })", wire.replace(' HTTP/', `${parameter}$&`))
      if ('form' in rest)
        await expectSent("pm.request.body.urlencoded.add({ key: 'a', value: 0 })", withBody(wire, `${body}&a=0`))
      if ('multipart' in rest) {
        const added = `\r\nContent-Disposition: form-data; name="a"\r\n\r\n0\r\n${body.split('\r\n')[0]}--\r\n`
        await expectSent(
          "pm.request.body.formdata.add({ key: 'a', value: 0 })",
          withBody(wire, body.slice(0, -4) + added),
        )
      }
    })
    await fc.assert(property, { numRuns: 100 })
  })
})

describe('reading the body', () => {
  test.each([FORM, { multipart: [{ name: 'a', value: 'é' }] }, { body: 'é' }])(
    'raw is the text that is sent: %j',
    async (request) => {
      const change = "(body.urlencoded ?? body.formdata)?.upsert({ key: 'a', value: 'ü ü' })"
      const { body, log } = await sent(
        request,
        `const { body } = pm.request; ${change}; console.log(body.raw); console.log(String(body))`,
      )
      expect(log).toEqual(Array(2).fill(Buffer.from(body, 'latin1').toString()))
    },
  )

  test.each([
    [{ bodyBase64: 'AcgD' }, 'sign pm.request.body.bytes()'],
    [PARTS, 'sign pm.request.body.bytes()'],
    [{ headers: GBK, body: '北京' }, "new TextDecoder('gbk')"],
  ])('no text stands for %j', async (request, advice) => {
    for (const read of ['pm.request.body.toString()', "pm.request.body?.raw ?? ''"])
      expect(await sent(request, read)).toMatchObject({ all: [], failure: expect.stringContaining(advice) })
  })

  test('a text in another charset can be edited, and the fields of a form are decoded', async () => {
    const edit = "pm.request.body.raw = new TextDecoder('gbk').decode(pm.request.body.bytes()) + '京'"
    expect((await sent({ headers: GBK, body: '北' }, edit)).body).toBe('\xb1\xb1\xbe\xa9')
    const headers = { 'content-type': 'application/x-www-form-urlencoded; charset=GBK' }
    const copy = "const { urlencoded } = pm.request.body; urlencoded.add({ key: 'b', value: urlencoded.get('a') })"
    expect((await sent({ headers, form: { a: '北' } }, copy)).body).toBe('a=%B1%B1&b=%B1%B1')
  })

  test('bytes() gives a copy', async () => {
    expect((await sent({ body: 'tea' }, 'pm.request.body.bytes().fill(0)')).body).toBe('tea')
  })

  test('a large file cannot be read, but is sent with what code adds', async () => {
    const upload = { path: join(folder.path, 'large.bin'), bytes: 9, hash: sha('123456789') }
    writeFileSync(upload.path, '123456789')
    const multipart = [{ name: 'f', upload, filename: 'large.bin' }]
    for (const [request, read] of [
      [{ upload }, 'pm.request.body.bytes()'],
      [{ upload }, 'pm.request.body.raw'],
      [{ multipart }, 'pm.request.body.toString()'],
      [{ multipart }, "CryptoJS.MD5(pm.request.body.formdata.get('f'))"],
    ] as const)
      expect((await sent(request, read)).failure).toContain('cannot read a large file')
    const add = "console.log(pm.request, request.data); pm.request.body.formdata.add({ key: 'a', value: 'b' })"
    expect((await sent({ multipart }, add)).body).toMatch(/\r\n123456789\r\n.*"a"\r\n\r\nb\r\n--[\w-]+--\r\n$/s)
  })

  test('after the response, it is what was sent', async () => {
    const after = 'console.log(pm.request.body.mode, pm.request.body.raw)'
    expect((await sent(FORM, undefined, { after })).log).toEqual(['urlencoded a=1%202&b=%28x%29%27'])
    expect((await sent(FORM, "pm.request.body.raw = '{}'", { after })).log).toEqual(['raw {}'])
  })
})

describe('a variable that code sets after it has read the request', () => {
  const set = "pm.variables.set('v', 'new value')"

  test('is in what it reads next, also through a part that it holds', async () => {
    const before = `const { url, body } = pm.request; body.raw; ${set}; console.log(body.raw, url.getPathWithQuery())`
    const { wire, body, log } = await sent({ url: '/{{step.v}}?v={{step.v}}', body: '{{step.v}}' }, before)
    expect([log, body]).toEqual([[`${body} ${targetOf(wire)}`], 'new value'])
  })

  test.each([
    ['urlencoded', { form: { a: ['1', '{{step.v}}'], own: '{{step.v}}', gone: '{{step.v}}' } }],
    ['formdata', { multipart: ['a', 'own', 'gone'].map((name) => ({ name, value: '{{step.v}}' })) }],
  ])('reaches the fields of %s that it has left alone, as if it had been set first', async (mode, content) => {
    const request = { url: '/{{step.v}}?v={{step.v}}', headers: { v: '{{step.v}}' }, ...content }
    const change = `for (const list of [pm.request.body.${mode}, pm.request.url.query, pm.request.headers]) {
      list.upsert({ key: 'own', value: 'mine' }); list.remove('gone') }`
    const task = { headers: { optional: '{{step.v}}' } }
    const first = await sent(request, `${set}; ${change}`, {}, task)
    expect((await sent(request, `${change}; ${set}`, {}, task)).wire).toBe(first.wire)
    expect([first.body.includes('gone'), headerOf(first.wire, 'optional')]).toEqual([false, 'new value'])
  })

  test('leaves a request alone that code has kept from an earlier step', async () => {
    const steps = [
      { name: 'a', request: { url: `${server.url}/a`, body: '{{step.v}}' }, before: `kept = pm.request; ${set}` },
      { name: 'b', request: { url: server.url }, before: "pm.variables.set('v', 2); console.log(kept.body.raw)" },
    ]
    expect((await runCode({ steps })).log).toEqual(['new value'])
  })
})

describe('what code sends', () => {
  const BYTES = [
    'Buffer.from([1, 200, 3])',
    'new Uint8Array([9, 1, 200, 3]).subarray(1)',
    'new DataView(new Uint8Array([1, 200, 3, 9]).buffer, 0, 3)',
    'new Uint8Array([1, 200, 3]).buffer',
  ]
  const send = (body: string): string => `await pm.sendRequest({ url: '${server.url}', method: 'POST', body: ${body} })`
  const ways = (value: string): string[] => [
    `pm.request.body.raw = ${value}`,
    `pm.request.body.update(${value})`,
    `pm.request.body = ${value}`,
    `pm.request.update({ body: { mode: 'raw', raw: ${value} } })`,
    `pm.request.body = { mode: 'formdata', formdata: [{ key: 'f', value: ${value}, fileName: 'f.bin' }] }`,
    send(value),
    send(`{ mode: 'raw', raw: ${value} }`),
    send(`{ mode: 'formdata', formdata: [{ key: 'f', type: 'file', value: ${value}, fileName: 'f.bin' }] }`),
  ]

  test.each(BYTES)('%s as bytes, also in a step from Postman', async (value) => {
    for (const step of [{}, { postman: {} }])
      for (const before of ways(value)) {
        const [wire] = (await sent({ body: 'old' }, before, step)).all
        const boundary = headerOf(wire, 'content-type')?.split('boundary=')[1]
        const head =
          'Content-Disposition: form-data; name="f"; filename="f.bin"\r\nContent-Type: application/octet-stream'
        const asPart = `--${boundary}\r\n${head}\r\n\r\n\x01\xc8\x03\r\n--${boundary}--\r\n`
        expect(bodyOf(wire), before).toBe(before.includes('formdata') ? asPart : '\x01\xc8\x03')
      }
  })

  test.each([
    ['new Map()', 'Map'],
    ['Promise.resolve()', 'promise'],
    ['() => 1', 'Function'],
    ['new Blob([])', 'Blob'],
    ['new FormData()', 'FormData'],
  ])('%s is refused by its type', async (value, type) => {
    for (const before of [...ways(value), `pm.request.url = ${value}`])
      expect(await sent({ body: 'old' }, before), before).toMatchObject({
        all: [],
        failure: expect.stringContaining(type),
      })
  })

  test.each([
    ['{}', 'Object'],
    ['undefined', 'undefined'],
    ['[1]', 'Array'],
    ['Buffer.from([200])', 'Buffer'],
  ])('%s is no value of a header, a parameter or a field', async (value, type) => {
    const lists = ['headers', 'url.query', 'body.urlencoded']
    const changes = [
      `add({ key: 'a', value: ${value} })`,
      `upsert({ key: 'a', value: ${value} })`,
      `one('a').value = ${value}`,
    ]
    const all = lists.flatMap((list) => changes.map((change) => `pm.request.${list}.${change}`))
    for (const before of [...all, `pm.sendRequest({ url: '${server.url}', header: { a: ${value} } })`])
      expect(await sent({ url: '/?a=1', headers: { a: '1' }, ...FORM }, before), before).toMatchObject({
        all: [],
        failure: expect.stringMatching(new RegExp(` a gets .*${type}`)),
      })
  })

  test.each([
    ['pm.request.body.raw = { a: new Set() }', 'a in the body gets a value of the type Set'],
    ['pm.request.body.raw = { a: Buffer.alloc(1) }', 'a in the body gets a value of the type Buffer'],
    ['pm.request.body.update({ a: 1 })', "{ mode: 'raw', raw: value }"],
    ["pm.request.body.update({ mode: 'file', file: 'a.bin' })", 'cannot read the file'],
    ["pm.request.body.formdata.add({ key: 'g', type: 'file', src: 'a.bin' })", 'cannot read the file'],
    ["pm.request.body.formdata.add({ key: 'g', value: undefined })", 'the part g gets undefined'],
    ["pm.request.body.formdata.add({ key: 'g', value: pm.request.body.bytes() })", 'boundary'],
    ["pm.request.headers.add({ name: 'a', value: 'b' })", 'the key of a header gets undefined'],
  ])('nothing after %s', async (before, problem) => {
    expect(await sent(PARTS, before)).toMatchObject({ all: [], failure: expect.stringContaining(problem) })
  })

  test.each([
    [{ method: 'POST' }, "pm.request.body.update('tea')", 'tea'],
    [{ method: 'PUT' }, "pm.request.body.raw += 'tea'", 'tea'],
    [{ method: 'DELETE' }, "pm.request.body = 'tea'", 'tea'],
    [{}, "if (pm.request.body) throw 1; pm.request.method = 'post'; pm.request.body.update('tea')", 'tea'],
    [
      { body: 'a' },
      'pm.request.body.raw = { a: 1 }; pm.request.body.raw.b = [new Date(0)]',
      '{"a":1,"b":["1970-01-01T00:00:00.000Z"]}',
    ],
    [{ body: 'a' }, "pm.request.body.raw = CryptoJS.enc.Hex.parse('ab')", 'ab'],
    [{ body: 'a' }, 'pm.request.body = undefined', ''],
    [{ body: 'a' }, 'delete pm.request.body', ''],
    [{ body: 'a' }, "pm.request.body = { mode: 'graphql', graphql: { query: '{a}' } }", '{"query":"{a}"}'],
    [{ body: 'a' }, "pm.request.body.update({ mode: 'urlencoded', urlencoded: 'a=1&b=2&a=3' })", 'a=1&b=2&a=3'],
    [
      FORM,
      'const { urlencoded } = pm.request.body; urlencoded.repopulate(urlencoded.all().reverse())',
      'b=%28x%29%27&a=1%202',
    ],
    [FORM, "pm.request.body.urlencoded.one('a').disabled = true", 'b=%28x%29%27'],
    [FORM, "pm.request.body.urlencoded.upsert({ key: 'a', value: undefined, disabled: true })", 'b=%28x%29%27'],
  ])('in %j after %s', async (request, before, body) => {
    expect(await sent(request, before)).toMatchObject({ failure: null, body })
  })

  test.each([FORM, PARTS, { bodyBase64: 'AcgD' }])('a copy of its request, with the same body: %j', async (request) => {
    const before = `await pm.sendRequest(pm.request); await pm.sendRequest({ ...pm.request, url: '${server.url}/b' })`
    const { all } = await sent(request, before)
    const contents = all.map((wire) => [headerOf(wire, 'content-type'), bodyOf(wire)])
    expect(contents).toEqual(Array(3).fill(contents[2]))
  })

  test('an assigned URL and method as it reads them', async () => {
    const before = `pm.request.method = 'put'; pm.request.url = '${server.url}/a é?b=c d#e'
      console.log(pm.request.method, pm.request.url.getPathWithQuery())`
    const { wire, log } = await sent({}, before)
    expect([log[0], wire.split(' HTTP/')[0]]).toEqual(Array(2).fill('PUT /a%20%C3%A9?b=c%20d'))
  })

  test('in a step from Postman, what newman makes of other values', async () => {
    const before = `pm.sendRequest({ url: '${server.url}', header: [{ key: 'a', value: undefined }] })
      pm.request.headers.add({ key: 'a', value: {} }); pm.request.body.raw = new Map()`
    const { all, body } = await sent({ body: 'old' }, before, { postman: {} })
    expect([all.map((wire) => headerOf(wire, 'a')), body]).toEqual([['', '[object Object]'], '{}'])
  })

  test('a body that zlib has compressed; its callbacks are refused', async () => {
    const { body } = await sent(
      { body: 'tea' },
      "pm.request.body.update(require('zlib').gzipSync(pm.request.body.bytes()))",
    )
    expect(gunzipSync(Buffer.from(body, 'latin1')).toString()).toBe('tea')
    const { failure } = await sent({}, "await require('util').promisify(require('node:zlib').gzip)('tea')")
    expect(failure).toContain('zlib.gzipSync')
  })

  test('the recipe for gzip, whose bytes an AWS signature covers', async () => {
    const [{ request, before }] = manualExample('code.md', 'gzipSync', server.url)['steps']
    const auth = { type: 'aws', accessKeyId: 'a', secretAccessKey: 'secret', region: 'eu-west-1', service: 's3' }
    const { wire, body } = await sent({ ...request, url: '/' }, before, { auth })
    expect(gunzipSync(Buffer.from(body, 'latin1')).toString()).toMatch(/^{"id":"[\da-f-]{36}"}$/)
    expect([headerOf(wire, 'content-encoding'), headerOf(wire, 'x-amz-content-sha256')]).toEqual(['gzip', sha(body)])
  })

  test('zlib does not unpack more than 64 MiB', async () => {
    const before = `const { gzipSync, gunzipSync } = require('zlib')
      gunzipSync(Buffer.concat(Array(65).fill(gzipSync(Buffer.alloc(2 ** 20)))), { maxOutputLength: 2 ** 30 })`
    expect((await sent({}, before)).failure).toContain('67108864 bytes')
  })
})

test.each([
  ["'a', 0", 'a=0'],
  ["'a=b==; Path=/'", 'a=b=='],
  ["{ name: 'a', value: 5, expires: Date.now() + 1e9, secure: true, httpOnly: true }", 'a=5'],
  ["{ key: 'a', value: 'b c', maxAge: 1e6 + 0.5 }", 'a=b%20c'],
  ["{ name: 'a', value: 'b', expires: '2001-01-01' }", undefined],
  ["{ name: 'a', value: 'b', maxAge: 0 }", undefined],
  ["{ name: 'a', value: 'b', path: '/other' }", undefined],
  ["{ name: 'a', value: 'b', expires: 'soon' }", /no date/],
  ["'a', undefined", /the cookie a gets undefined/],
  ["'a', {}", /the cookie a gets a value of the type Object/],
])('the cookie %s of code gives %s', async (cookie, wanted) => {
  const { wire, failure } = await sent({}, `pm.cookies.jar().set('${server.url}', ${cookie})`)
  if (wanted instanceof RegExp) expect(failure).toMatch(wanted)
  else expect([failure, headerOf(wire, 'cookie')]).toEqual([null, wanted])
})

describe('a cookie that is not UTF-8 keeps its bytes', async () => {
  const head = 'HTTP/1.1 302 Found\r\nLocation: /to\r\nSet-Cookie: s=\xe9\xff\r\nContent-Length: 0\r\n\r\n'
  const site = await startRawServer((path) => (path === '/from' ? Buffer.from(head, 'latin1') : responseOf('{}')))
  afterAll(() => site.close())
  const aws = { type: 'aws', accessKeyId: 'a', secretAccessKey: 'b', region: 'eu-west-1', service: 's3' }

  test.each([
    ['alone', {}, {}, 's=\xe9\xff'],
    ['after a written one', { headers: { cookie: 'a=b' } }, {}, 'a=b; s=\xe9\xff'],
    ['in a signed request', {}, { auth: aws }, 's=\xe9\xff'],
  ])('%s, in a redirect, a request of code and an ordinary one', async (_, request, task, cookie) => {
    site.requests.length = 0
    const step = (path: string, before?: string) => ({ request: { url: site.url + path, ...request }, before })
    const steps = [step('/from'), step('/coded', "pm.request.headers.add({ key: 'x', value: 'y' })"), step('/usual')]
    await runCode({ steps, transport: { follow: true }, ...task })
    expect(site.requests.slice(1).map((wire) => headerOf(wire, 'cookie'))).toEqual([cookie, cookie, cookie])
  })
})

describe('the snippets of the editor', () => {
  const all = ['shared', 'before', 'after'].flatMap((field) =>
    snippetsFor(field, server.url).map(({ name, text }) => [name, field, text]),
  )

  test.each(all)('%s runs as %s in a new step, or names the variable that it needs', async (name, field, text) => {
    const script = name === 'function' ? `${text}\nsign('a')` : text
    const task = { steps: [{ request: { url: server.url } }], code: { [field]: script } }
    const failures = async (vars: object) =>
      (await runCode({ ...task, vars })).steps.flatMap(({ failure }) => failure ?? [])
    const needed = text.includes("'key'") ? [expect.stringContaining('The variable key has no value')] : []
    expect([await failures({}), await failures({ key: 'k' })]).toEqual([needed, []])
  })

  test.each([{}, FORM, PARTS, { headers: GBK, body: '北' }])('sign %j as it is sent', async (request) => {
    const { wire, body } = await sent({ url: '/a?b=c', ...request }, SNIPPETS.sign.text, {}, { vars: { key: 'k' } })
    const signed = [...wire.split(' ', 2), body].join('|')
    expect(headerOf(wire, 'x-signature')).toBe(createHmac('sha256', 'k').update(signed, 'latin1').digest('base64'))
  })
})
