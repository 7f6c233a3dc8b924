import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import * as fc from 'fast-check'
import { afterAll, expect, test, vi } from 'vitest'
import { TaskCode } from '../../../../src/main/engine/code/compiled-code.ts'
import { SimpleRequest } from '../../../../src/main/engine/code/simple-request.ts'
import { URL_TEXTS } from '../../../../src/shared/task/code/simple-uses.ts'
import { portOf } from '../../../support/closing.ts'
import { runCode } from '../../../support/code-run.ts'

let seen = []
const server = createServer((request, response) => {
  void text(request).then((body) => {
    seen.push([request.method, request.url, request.rawHeaders, body])
    response.end('{}')
  })
})
const base = `http://127.0.0.1:${await portOf(server)}`
afterAll(() => void server.close())

const isSimple = (...texts: string[]): boolean =>
  new TaskCode(texts.map((one, i) => ({ text: one, label: `${i}`, path: `${i}` }))).usesRequestSimply

test.each([
  'pm.request.headers.add({ key: "a", value: pm.request.method })',
  'pm.request.headers.upsert(header)',
  'const sign = () => pm.request.url.getPath() + pm.request.body.raw.trim()',
  'if (pm.request.method === "GET") pm.variables.set("a", pm.request.body.mode)',
])('%s needs none of the objects of Postman', (script) => {
  expect(isSimple(script)).toBe(true)
})

test.each([
  'console.log(pm.request)',
  'const { headers } = pm.request',
  'const { request } = pm',
  'sign(pm)',
  'pm["req" + "uest"]',
  'pm["request"].url',
  'pm.test("a").request.url',
  'globalThis.pm.request.method',
  'eval(text)',
  'request.url',
  'insomnia[name]',
  'require("postman-collection").Url.prototype.getPath = null',
  'pm.request.method = "PUT"',
  'pm.request.body.raw += "a"',
  'pm.request.body.raw++',
  'delete pm.request.body.raw',
  'delete pm.request.body?.raw',
  '[pm.request.body.raw] = list',
  '[...pm.request.body.raw] = list',
  '({ a: pm.request.body.raw } = all)',
  '({ a: pm.request.body.raw = 1 } = all)',
  'for (pm.request.body.raw of list);',
  'pm.request.body[raw]',
  'pm.request.url.getPath(true)',
  'pm.request.url.query.add("a=1")',
  'list.forEach(pm.request.headers.add)',
  'pm.request.headers.remove("a")',
])('%s needs them, for all scripts of its task', (script) => {
  expect(isSimple('pm.request.method', script)).toBe(false)
})

/** A variable of Postman, which is filled in after the scripts. */
const LATE = '{{pm late}}'

const requests = fc.record(
  {
    method: fc.constantFrom('POST', 'PUT', 'GET'),
    url: fc.constantFrom('', '/a/:id?b=1&b&c=#d', `/${LATE}?a=${LATE}`, '/{{seq}}', '/ü?').map((path) => base + path),
    headers: fc.dictionary(
      fc.constantFrom('X-A', 'X-B', 'Content-Type', 'Accept'),
      fc.constantFrom('text/plain', '', LATE, '{{seq}}', ['1', '2']),
    ),
    content: fc.constantFrom(
      {},
      { body: '' },
      { body: `{"a":"${LATE}"} // b` },
      { body: 'a={{seq}}&b=2' },
      { body: '{"query":"{ a }","variables":{"b":1}}' },
      { form: { a: LATE, b: '' } },
      { multipart: [{ name: 'a', value: LATE }] },
      { bodyBase64: 'AAEC' },
    ),
  },
  { noNullPrototype: true },
)
const headers = fc.oneof(
  {
    weight: 5,
    arbitrary: fc
      .record({
        key: fc.constantFrom('X-A', 'x-a', 'X-C', 'content-type', 'Accept', 'Authorization'),
        value: fc.constantFrom('1', '', '{{late}}', 'application/json'),
      })
      .map((header) => JSON.stringify(header)),
  },
  fc.constantFrom(
    '',
    '"X-A: 3"',
    '"3", "X-A"',
    '{ key: "X-A", value: 3 }',
    '{ key: "X-A" }',
    '{ key: "X-A", value: "3", disabled: true }',
    '{ key: "", value: "3" }',
    '{ key: "Constructor", value: "3" }',
    '{ key: "X A", value: "3" }',
    '{ key: "X-D", value: String(pm.info.iteration) }',
    '{ key: "X-A", value: String(pm.request.headers.add("X-A: 4")) }',
  ),
)
const scripts = fc
  .array(
    fc.oneof(
      fc.constantFrom('method', 'body.raw', 'body.mode', 'method.no()', ...URL_TEXTS.map((name) => `url.${name}()`)),
      headers.map((header) => `headers.add(${header})`),
      headers.map((header) => `headers.upsert(${header})`),
    ),
    { maxLength: 5 },
  )
  .map((uses) => uses.map((use) => `console.log([pm.request.${use}])`).join('\n'))
const steps = fc
  .record({
    request: requests,
    before: scripts,
    after: scripts,
    auth: fc.constantFrom(undefined, 'none', { type: 'bearer', token: LATE }),
    body: fc.constantFrom(undefined, undefined, 'json', 'urlencoded', 'graphql'),
    added: fc.subarray(['Accept', 'Content-Type']),
  })
  .map(({ request: { content, ...request }, body, added, before, after, auth }) => ({
    name: 'a',
    request: { ...request, ...content },
    before: `pm.variables.set('late', 'v' + pm.info.iteration)\n${before}`,
    after: `pm.cookies.count()\n${after}`,
    postman: { added, ...(body && { body }) },
    ...(auth && { auth }),
  }))
  .filter(({ request }) => !('multipart' in request && 'Content-Type' in request.headers))

async function outcomeOf(step: object, code: string) {
  seen = []
  const { log, thrown, steps: ended } = await runCode({ code, steps: [step] }, { iterations: 3 })
  return { seen, log, thrown, failures: ended.map(({ failure }) => failure) }
}

test('simple uses send the same bytes, and give the same values and messages, as with the objects of Postman', async () => {
  const standIn = vi.spyOn(SimpleRequest.prototype, 'parts')
  let stoodIn = 0
  const property = fc.asyncProperty(steps, async (step) => {
    standIn.mockClear()
    const slow = await outcomeOf(step, 'const unused = () => pm.request')
    expect(standIn).not.toHaveBeenCalled()
    expect(await outcomeOf(step, 'const unused = 1')).toEqual(slow)
    if (standIn.mock.calls.length > 0 && slow.seen.length > 0) stoodIn++
  })
  await fc.assert(property, { numRuns: 200, seed: 114 })
  standIn.mockRestore()
  expect(stoodIn).toBeGreaterThan(100)
})

test('each execution begins with the written request, and with its own values of the task', async () => {
  const before = `pm.request.headers.add({ key: 'X-A', value: pm.request.url.getPath() })`
  const step = (path: string) => ({ name: path, request: { url: base + path }, before, postman: {} })
  seen = []
  await runCode({ steps: [step('/same'), step('/{{seq}}')] }, { iterations: 2 })
  const added = seen.map(([, , raw]) => raw.filter((_, i) => raw[i - 1] === 'X-A'))
  expect(added).toEqual([['/same'], ['/1'], ['/same'], ['/2']])
})
