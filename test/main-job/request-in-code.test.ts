import { createHash, createHmac } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { afterAll, expect, test } from 'vitest'
import { createApp } from '../../src/main/app/app.ts'
import { SNIPPETS } from '../../src/renderer/src/editor/step-code/snippets.ts'
import { runCli } from '../support/cli.ts'
import { closing } from '../support/closing.ts'
import { entries } from '../support/entries.ts'
import { temporaryFolder } from '../support/folder.ts'
import { startRawServer } from '../support/raw-server.ts'

const folder = temporaryFolder()
const server = await startRawServer()
afterAll(() => server.close().then(() => folder.remove()))

const bodyOf = (wire: string): string => wire.slice(wire.indexOf('\r\n\r\n') + 4)
const headerOf = (wire: string, name: string) => new RegExp(`\r\n${name}: (.*)`, 'i').exec(wire)?.[1]
const step = (name: string, request: object, before?: string) => ({
  name,
  request: { url: `${server.url}/${name}`, ...request },
  before,
  onFailure: 'continue',
})

/** Returns the output, and the requests by the names of their steps. */
async function stampede(command: string, task: object) {
  server.requests.length = 0
  writeFileSync(join(folder.path, 'five.bin'), Buffer.from([0, 1, 200, 255, 3]))
  writeFileSync(join(folder.path, 'task.yaml'), JSON.stringify({ load: { users: 1, iterations: 1 }, ...task }))
  const ended = await runCli([...command.split(' '), 'task.yaml'], {
    dataDir: join(folder.path, 'data'),
    cwd: folder.path,
  })
  const sent = Object.fromEntries(server.requests.map((wire) => [/\/(\w*)/.exec(wire)[1], wire]))
  return { code: ended.code, output: ended.stdout + ended.stderr, sent }
}

test('code signs what is sent, or says that a text cannot stand for it', async () => {
  const digest = (read: string): string =>
    `pm.request.headers.add({ key: 'x-digest', value: CryptoJS.SHA256(pm.request.body.${read}()) })`
  const gbk = { headers: { 'content-type': 'application/x-www-form-urlencoded; charset=GBK' }, form: { city: '北京' } }
  const steps = [
    step('text', { body: 'green tea' }, digest('toString')),
    step('form', { form: { note: 'a b', city: 'Köln' } }, digest('toString')),
    step('gbk', gbk, `pm.request.body.urlencoded.add({ key: 'sign', value: 'abc' }); ${digest('toString')}`),
    step('parts', { multipart: [{ name: 'item', value: 'green tea' }] }, digest('toString')),
    step('file', { bodyFile: 'five.bin' }, digest('bytes')),
    step('binary', { bodyFile: 'five.bin' }, digest('toString')),
  ]

  const { sent, output } = await stampede('run', { steps })

  expect(Object.keys(sent)).toEqual(['text', 'form', 'gbk', 'parts', 'file'])
  for (const wire of Object.values(sent))
    expect(headerOf(wire, 'x-digest')).toBe(createHash('sha256').update(bodyOf(wire), 'latin1').digest('hex'))
  expect([sent.form, sent.gbk].map(bodyOf)).toEqual(['note=a%20b&city=K%C3%B6ln', 'city=%B1%B1%BE%A9&sign=abc'])
  expect(output).toContain('the body is not UTF-8')
})

test('a value that cannot be sent fails its step, with its type', async () => {
  const steps = [step('map', { body: 'old' }, 'pm.request.body.raw = new Map()')]

  const { sent, output } = await stampede('try', { steps })

  expect(sent).toEqual({})
  expect(output).toContain('the body gets a value of the type Map')
})

test('code sends bytes, gives a request a body, adds a part and sets cookies', async () => {
  const bytes = 'new Uint8Array([1, 200, 3])'
  const cookies = `pm.cookies.jar().set('${server.url}', 'page', 5)
    pm.cookies.jar().set('${server.url}', { name: 'sid', value: 'old', expires: new Date(0) })`
  const steps = [
    step('a', { body: 'old' }, `pm.request.body.raw = Buffer.from(${bytes})`),
    step('b', { body: 'old' }, `pm.request.body.update(Buffer.from(${bytes}))`),
    step('c', { body: 'old' }, `pm.request.body.raw = ${bytes}`),
    step('d', { body: 'old' }, `pm.request.body.raw = ${bytes}.buffer`),
    step('own', {}, `pm.sendRequest({ url: '${server.url}/e', method: 'POST', body: { mode: 'raw', raw: ${bytes} } })`),
    step('none', { method: 'POST' }, "pm.request.body.update('tea')"),
    step('gzip', { body: 'tea' }, "pm.request.body.update(require('zlib').gzipSync(pm.request.body.bytes()))"),
    step(
      'parts',
      { multipart: [{ name: 'item', value: 'tea' }] },
      "pm.request.body.formdata.add({ key: 'size', value: 'large' })",
    ),
    step('cookies', {}, cookies),
  ]

  const { code, sent } = await stampede('run', { steps })

  expect([code, ...[...'abcde'].map((name) => bodyOf(sent[name]))]).toEqual([0, ...Array(5).fill('\x01\xc8\x03')])
  expect([bodyOf(sent.none), gunzipSync(Buffer.from(bodyOf(sent.gzip), 'latin1')).toString()]).toEqual(['tea', 'tea'])
  expect(bodyOf(sent.parts)).toMatch(/"item"\r\n\r\ntea\r\n.*"size"\r\n\r\nlarge\r\n/s)
  expect(headerOf(sent.cookies, 'cookie')).toBe('page=5')
})

const SIGNED = [
  step('open', {}),
  step('send', { url: `${server.url}/send/{{seq}}`, form: { amount: '{{int 1 1000000}}' } }, SNIPPETS.sign.text),
]

test('the snippet for HMAC signs a form', async () => {
  const { code, sent } = await stampede('try -e key=abc123', { steps: SIGNED })

  const signature = createHmac('sha256', 'abc123').update(`POST|/send/1|${bodyOf(sent.send)}`)
  expect([code, headerOf(sent.send, 'x-signature')]).toEqual([0, signature.digest('base64')])
})

test('the snippet of 0.4.0 signs a form too, and says so if its key is missing', async () => {
  const before = `const signed = [pm.request.method, pm.request.url.getPath(), pm.request.body?.raw ?? ''].join('|')
    const signature = CryptoJS.HmacSHA256(pm.variables.replaceIn(signed), pm.variables.get('key'))
    pm.request.headers.upsert({ key: 'X-Signature', value: signature.toString(CryptoJS.enc.Base64) })`
  const steps = [{ ...SIGNED[1], before }]

  const { sent } = await stampede('try', { steps, vars: { key: 'abc123' } })

  const signature = createHmac('sha256', 'abc123').update(`POST|/send/1|${bodyOf(sent.send)}`)
  expect(headerOf(sent.send, 'x-signature')).toBe(signature.digest('base64'))
  expect((await stampede('try', { steps })).output).toContain('the key for CryptoJS is undefined')
})

test('without its key, the snippet names the variable', async () => {
  const { output } = await stampede('try', { steps: SIGNED })

  expect(output).toContain('The variable key has no value')
})

test('in the app, a step whose code has failed shows its own address', async () => {
  const { api } = closing(await createApp({ entries, memoryStore: true, dataDir: join(folder.path, 'app') }))

  const { steps } = await api['task.tryOnce']({ spec: { load: { users: 1, iterations: 1 }, steps: SIGNED } })

  expect(steps[1]).toMatchObject({ ok: false, method: 'POST', url: `${server.url}/send/1` })
})
