// What is expected here was compared with the real Artillery in test/peers/artillery/processors.cases.ts.
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import { afterAll, beforeEach, describe, expect, test } from 'vitest'
import { WebSocketServer } from 'ws'
import { portOf } from '../../../../support/closing.ts'
import { runCode } from '../../../../support/code-run.ts'
import { importScript } from '../../../imports/artillery/scripts.ts'

let seen = []
const server = createServer((request, response) => {
  void text(request).then((body) => {
    seen.push({ line: `${request.method} ${request.url} ${body}`.trim(), headers: request.headers })
    response.writeHead(request.url === '/bad' ? 500 : 200, { 'Set-Cookie': 'a=1', 'X-Shelf': 'a' })
    response.end(JSON.stringify({ id: 7, zip: '012', empty: '', items: [{ id: 1 }, { id: 2 }] }))
  })
})
new WebSocketServer({ server }).on('connection', (socket) =>
  socket.on('message', (data: Buffer) => {
    seen.push({ line: String(data) })
    socket.send('{"id":7}')
  }),
)
const target = `http://127.0.0.1:${await portOf(server)}`
afterAll(() => void server.close())
beforeEach(() => void (seen = []))

const get = (url, more = {}) => ({ get: { url, ...more } })
const post = (url, more = {}) => ({ post: { url, ...more } })
const captured = (...names) => ({ capture: names.map((as) => ({ json: `$.${as}`, as })) })
const lines = () => seen.map(({ line }) => line)
const failures = ({ steps }) => steps.flatMap(({ failure }) => failure ?? [])

async function run(processor, flow, { config = {}, scenario = {}, ...options } = {}) {
  const files = typeof processor === 'string' ? { 'p.js': processor } : processor
  const script = { config: { target, processor: Object.keys(files)[0], ...config }, scenarios: [{ flow, ...scenario }] }
  const { load: _, request: __, ...task } = (await importScript(script, {}, files)).spec
  return runCode(task, options)
}

test('calls hooks in order, and gives each iteration new variables but the same module', async () => {
  const processor = `let users = 0
    for (const name of ['start', 'end', 'step', 'all', 'own', 'allAfter', 'ownAfter'])
      exports[name] = (...values) => {
        const { vars } = values.at(-3)
        vars.trail = (vars.trail ?? ++users) + '.' + name
        if (name === 'end') console.log(vars.trail)
        name === 'own' ? setTimeout(values.at(-1), 1) : values.at(-1)()
      }`
  const scenario = { beforeScenario: 'start', afterScenario: 'end', beforeRequest: 'all', afterResponse: 'allAfter' }
  const flow = [{ function: 'step' }, get('/{{ trail }}', { beforeRequest: 'own', afterResponse: 'ownAfter' })]
  const { log } = await run(processor, flow, { scenario, iterations: 2 })
  expect(lines()).toEqual(['GET /1.start.step.all.own', 'GET /2.start.step.all.own'])
  expect(log[1]).toBe('2.start.step.all.own.allAfter.ownAfter.end')
})

test('shows hooks the templates, and fills them in afterwards', async () => {
  const processor = `module.exports = {
    async json(request, { vars }) {
      vars.late = { written: request.json.n === '{{ n }}', nested: '{{ n }}' }
      Object.assign(request, { url: '/b/{{ n }}', method: 'PUT', headers: { 'X-Late': 'is {{ late }}', none: undefined } })
      request.json.late = '{{ late }}'
    },
    async query(request) { request.qs.next = request.qs.page + 1 },
    async form(request) { request.form.more = '{{ n }}&' },
  }`
  const flow = [
    post('/a', { json: { n: '{{ n }}' }, headers: { own: '1' }, beforeRequest: 'json' }),
    get('/c', { qs: { page: 1, q: '{{ text }}' }, beforeRequest: 'query' }),
    post('/d', { form: { a: '{{ text }}' }, beforeRequest: 'form' }),
    post('/e', { body: 'n={{ n }}', auth: { user: 'ada', pass: '{{ n }}' } }),
  ]
  await run(processor, flow, { config: { variables: { n: 7, text: 'a&b c' } } })
  expect(lines()).toEqual([
    'PUT /b/7 {"n":7,"late":{"written":true,"nested":7}}',
    'GET /c?page=1&q=a%26b+c&next=2',
    'POST /d a=a%26b+c&more=7%26',
    'POST /e n=7',
  ])
  expect(seen[0].headers).toMatchObject({
    own: '1',
    'x-late': 'is {"written":true,"nested":"7"}',
    'content-type': 'application/json',
  })
  expect(seen[0].headers).not.toHaveProperty('none')
  expect(seen[3].headers).toMatchObject({ authorization: `Basic ${btoa('ada:7')}` })
  expect(seen[3].headers).not.toHaveProperty('content-type')
})

test('gives hooks the response, and captured values with their types', async () => {
  const processor = `exports.read = async (request, { statusCode, headers, body }, { vars, funcs }) => {
    console.log(JSON.stringify([statusCode, headers['set-cookie'], JSON.parse(body).id, vars.id, vars.zip, vars.my, typeof vars.none]))
    funcs.$twice = (n) => 2 * n
    vars.next = vars.target + '/b'
  }`
  const capture = [
    ...captured('id', 'zip', 'items').capture,
    { header: 'x-shelf', as: 'my.shelf' },
    { json: '$.none', as: 'none', strict: false },
  ]
  const flow = [
    get('/a', { capture, afterResponse: 'read' }),
    get('{{ next }}/{{ items[1].id }}/{{ $twice(4) }}/{{ none }}'),
  ]
  expect((await run(processor, flow)).log).toEqual(['[200,["a=1"],7,7,"012",{"shelf":"a"},"undefined"]'])
  expect(lines()[1]).toBe('GET /b/2/8/undefined')
})

test('executes loops, conditions and pauses with the values of functions', async () => {
  const processor = `module.exports = {
    async set({ vars }) { Object.assign(vars, { rounds: 2, wait: '1ms', left: 2 }) },
    more: ({ vars }, next) => setTimeout(() => next(--vars.left > 0), 1),
    isOdd: (vars) => vars.$loopCount % 2,
  }`
  const result = await run(processor, [
    { function: 'set' },
    get('/items', captured('items')),
    {
      over: 'items',
      loop: [
        { count: '{{ rounds }}', loopValue: 'i', loopElement: 'e', loop: [get('/{{ $loopElement.id }}/{{ i }}')] },
      ],
    },
    { over: 'missing', loop: [get('/never')] },
    { count: 2, loop: [get('/odd/{{ $loopCount }}', { ifTrue: 'isOdd' })] },
    { think: '{{ wait }}' },
    { whileTrue: 'more', loop: [get('/more')] },
    get('/no', { ifTrue: 'left > 0 or not rounds' }),
  ])
  expect(lines().map((line) => line.slice(5))).toEqual(['items', '1/0', '1/1', '2/0', '2/1', 'odd/1', 'more', 'more'])
  expect(result.iterations).toEqual([true])
})

test('checks expectations with the values of functions and captures', async () => {
  const expected = [{ statusCode: '{{ status }}' }, { equals: ['{{ id }}', '{{ wanted }}'] }]
  const flow = [
    { function: 'set' },
    get('/a', { ...captured('id'), expect: expected }),
    get('/bad', { expect: expected }),
  ]
  const processor = 'exports.set = async ({ vars }) => Object.assign(vars, { status: 200, wanted: 8 })'
  const result = await run(processor, flow, { config: { plugins: { expect: {} } } })
  expect(failures(result)).toEqual([expect.stringContaining('the values differ'), expect.stringContaining('500')])
})

describe('an error ends the user', () => {
  const processor = `exports.fails = (...values) => values.at(-1)(new Error('no stock'))
    exports.throws = () => null.id
    exports.rejects = async () => { throw new Error('no stock') }
    exports.later = () => setTimeout(() => { throw new Error('no stock') }, 1)
    exports.says = (...values) => values.at(-1)('no stock')`
  test.each([
    [{ function: 'fails' }, [], 'p.js:1: Error: no stock'],
    [get('/b', { beforeRequest: 'throws' }), [], 'p.js:2: TypeError'],
    [get('/b', { beforeRequest: 'later' }), [], 'p.js:4: Error: no stock'],
    [get('/b', { afterResponse: 'rejects' }), ['GET /b'], 'p.js:3: Error: no stock'],
    [get('/b', { afterResponse: 'says' }), ['GET /b'], 'says has failed: no stock'],
    [get('/b', captured('empty')), ['GET /b'], 'The captured value empty is empty'],
    [get('/b', captured('none')), ['GET /b'], 'none'],
  ])('%j', async (step, sent, failure) => {
    const result = await run(processor, [get('/a', { ifTrue: 'says' }), step, get('/after')])
    expect(lines()).toEqual(['GET /a', ...sent])
    expect(failures(result)).toEqual([expect.stringContaining(failure)])
  })

  test('but an error status does not', async () => {
    await run('exports.passes = async () => {}', [get('/bad', { afterResponse: 'passes' }), get('/after')])
    expect(lines()).toEqual(['GET /bad', 'GET /after'])
  })
})

test('executes ES modules and TypeScript with their imports, and names their lines', async () => {
  const files = {
    'p.ts': `#!/usr/bin/env node
      import type { Vars } from './types'
      import { createHash } from 'node:crypto'
      import settings from './settings.json'
      import twice, * as all from './lib'
      import { count, add, fail,
        Kind } from './lib/count.js'
      export { fail }
      export default { set: async ({ vars }: { vars: Vars; kind: Kind }) => {
        add()
        vars.all = [{ count }, twice(settings.n), all.plus === add, all.count, createHash('md5').digest('hex').length]
      } }`,
    'settings.json': '{ "n": 2 }',
    'lib/index.js':
      "export * from './count'; export { add as plus } from './count'; export default function (n) { return 2 * n }",
    'lib/count.ts': `export type Kind = 'a'
      export let count = 0
      export const add = (): number => count++
      export function fail() { throw new Error('no') }`,
  }
  const result = await run(files, [{ function: 'set' }, post('/a', { json: '{{ all }}' }), { function: 'fail' }])
  expect(lines()).toEqual(['POST /a [{"count":1},4,true,1,32]'])
  expect(failures(result)).toEqual(['lib/count.ts:4: Error: no'])
})

test('exchanges values between functions and the messages on a socket', async () => {
  const processor = `exports.set = async ({ vars }) => { vars.room = { name: 'a"b', after: vars.id } }`
  const send = { send: { payload: { room: '{{ room }}', text: 'in {{ room.name }}' }, ...captured('id') } }
  const options = { config: { target: target.replace('http', 'ws') }, scenario: { engine: 'ws' } }
  const result = await run(processor, [{ function: 'set' }, send, { function: 'set' }, send], options)
  expect(failures(result)).toEqual([])
  expect(lines().map((line) => JSON.parse(line))).toEqual([
    { room: { name: 'a"b' }, text: 'in a"b' },
    { room: { name: 'a"b', after: 7 }, text: 'in a"b' },
  ])
})
