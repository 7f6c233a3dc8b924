// Scripts whose processor is executed. Each user of Artillery has its own connection, which tells the users apart.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { runIn, STAMPEDE, writeFiles, type Case, type Cases } from '../programs.ts'
import { record, type Answer, type Recorded } from '../recording-server.ts'
import { describeFully, shop } from '../shop.ts'
import { runArtillery } from './artillery.ts'

const FILES = join(import.meta.dirname, 'files')
const get = (url: string, more = {}) => ({ get: { url, ...more } })
const post = (url: string, more = {}) => ({ post: { url, ...more } })
const capture = (...names: string[]) => ({ capture: names.map((as) => ({ json: `$.${as}`, as })) })
const LIMITED = { plugins: { ensure: {} }, ensure: { maxErrorRate: 1 } }

/** The shop, with books and with a job that is busy twice. */
function library(): (request: Recorded) => Answer {
  const others = shop()
  let polls = 0
  const json = (body: object): Answer => ({
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  })
  return (request) => {
    if (request.url.startsWith('/books')) return json({ items: [0, 3].map((stock, i) => ({ id: i + 1, stock })) })
    return request.url === '/jobs/7' ? json({ busy: ++polls % 3 !== 0 }) : others(request)
  }
}

/** By user, because users overlap on a busy machine. Boundaries of multipart bodies are random. */
function described(requests: readonly Recorded[]): string[] {
  const byUser = [...Map.groupBy(requests, ({ connection }) => connection).values()].flat()
  return byUser.map((request) => {
    const [, boundary] = /boundary=(.+)/.exec(request.headers['content-type'] ?? '') ?? []
    return boundary === undefined ? describeFully(request) : describeFully(request).replaceAll(boundary, 'BOUNDARY')
  })
}

/** Runs the file with Artillery, with Stampede, and as a saved import. Its users come one after the other. */
function sameAs(
  name: string,
  files: (target: string) => Record<string, string>,
  { fails = false, env = {} } = {},
): Case {
  return async (folder) => {
    const visit = (run: () => ReturnType<typeof runIn>) =>
      record((target) => {
        writeFiles(folder, files(target))
        return run()
      }, library())
    const given = Object.entries(env).flatMap(([key, value]) => ['--env', `${key}=${value}`])
    const theirs = await visit(() => runArtillery(folder, [name], env))
    assert.equal(theirs.result.code !== 0, fails, theirs.result.output)
    const direct = await visit(() => runIn(folder, [...STAMPEDE, name, ...given]))
    const saved = await visit(async () => {
      await runIn(folder, [...STAMPEDE.slice(0, 2), 'import', name, ...given, '-o', 'saved.yaml'])
      return runIn(folder, [...STAMPEDE, 'saved.yaml', ...given])
    })
    for (const { requests, result } of [direct, saved]) {
      assert.equal(result.code, fails ? 99 : 0, result.output)
      assert.doesNotMatch(result.output, /^warning:/m)
      assert.deepEqual(described(requests), described(theirs.requests))
    }
    return `${theirs.requests.length} requests`
  }
}

function same(
  processor: string | Record<string, string>,
  flow: object[],
  { config = {}, scenario = {}, around = {}, ...options } = {},
): Case {
  const files = typeof processor === 'string' ? { 'processor.js': processor } : processor
  const phases = [{ duration: 2, arrivalCount: 2 }]
  const script = (target: string): object => ({
    config: { target, phases, processor: `./${Object.keys(files)[0]}`, ...config },
    scenarios: [{ flow, ...scenario }],
    ...around,
  })
  return sameAs('script.json', (target) => ({ 'script.json': JSON.stringify(script(target)), ...files }), options)
}

export const cases: Cases = {
  'the usual hooks': sameAs('processor.yml', (target) => ({
    'processor.yml': readFileSync(join(FILES, 'processor.yml'), 'utf8').replace(/http:.*/, target),
    'processor.cjs': readFileSync(join(FILES, 'processor.cjs'), 'utf8'),
  })),
  'the order of hooks': same(
    `let users = 0
    const note = (name) => (...args) => {
      const { vars } = args.at(-3)
      vars.trail = (vars.trail ?? 'user' + ++users) + '.' + name
      args.at(-1)()
    }
    for (const name of ['start', 'end', 'step', 'all', 'own', 'allAfter', 'ownAfter']) exports[name] = note(name)
    exports.late = (context, events, done) => setTimeout(() => note('late')(context, events, done), 50)
    exports.waits = async (request, context) => {
      await new Promise((resolve) => setTimeout(resolve, 20))
      context.vars.trail += '.async'
    }`,
    [
      { function: 'step' },
      get('/a/{{ trail }}', { beforeRequest: ['own', 'waits'], afterResponse: 'ownAfter' }),
      { count: 2, loop: [{ function: 'late' }] },
      get('/b/{{ trail }}'),
      { function: 'step' },
    ],
    { scenario: { beforeScenario: 'start', afterScenario: 'end', beforeRequest: 'all', afterResponse: ['allAfter'] } },
  ),
  'changes of the request': same(
    `module.exports = {
      async all(request, context) {
        context.vars.seen = [request.method, request.url.replace(context.vars.target, ''), request.json, request.name, request.mine]
        request.url = request.url.replace('{{ n }}', '{{n}}0') + '/more'
        request.headers = { 'X-Added': '{{ late }}', 'x-number': 5 }
        request.json = { ...request.json, added: '{{ seen }}' }
        context.vars.late = 'set in the hook'
      },
      async move(request) { Object.assign(request, { url: '/moved?a={{ n }}', method: 'PUT', body: 'n is {{ n }}' }) },
      async query(request) { request.qs.next = request.qs.page + 1 },
      async form(request) { request.form = { ...request.form, sum: '{{ n }}&' } },
      async parts(request) { request.formData.added = 'yes' },
      async link(context) { context.vars.next = context.vars.target + '/next?x=1 2' },
    }`,
    [
      post('/a/{{ n }}', {
        name: 'A',
        mine: [1],
        headers: { 'x-own': 'o' },
        json: { n: '{{ n }}' },
        beforeRequest: 'all',
      }),
      post('/b', { beforeRequest: 'move' }),
      get('/c?old=1', { qs: { page: 1, q: '{{ text }}', list: ['a', 'b'] }, beforeRequest: 'query' }),
      post('/d', { form: { text: '{{ text }}' }, beforeRequest: 'form', auth: { user: 'ada', pass: '{{ text }}' } }),
      post('/e', { formData: { text: '{{ text }}' }, beforeRequest: 'parts' }),
      { function: 'link' },
      get('{{ next }}', { cookie: { mine: '{{ n }}' } }),
    ],
    { config: { variables: { n: 7, text: 'a "b" & ü/?' }, defaults: { headers: { 'x-default': 'd' } } } },
  ),
  'variables and their types': same(
    {
      'processor.js': `module.exports = {
        async look({ vars, funcs }) {
          const { id, zip, isAdmin, none, name, age, shop, kind } = vars
          vars.user = { id, tags: ['a', { b: null }], all: [zip, isAdmin, typeof none, name, age, shop, vars.type] }
          vars.others = [vars.$uuid.length, process.env.SHOP_KEY, vars.$processEnvironment.SHOP_KEY, typeof vars.$testId]
          funcs.$twice = (n) => n * 2
        },
        async read(request, response, { vars }) {
          vars.response = [response.statusCode, response.headers['set-cookie'], typeof response.body, vars.token, request.url.length > 9]
        },
      }`,
      'users.csv': 'Ada,36\nBen B,007\n',
    },
    [
      get('/login', {
        capture: [
          ...capture('token', 'id', 'zip', 'isAdmin').capture,
          { json: '$.none', as: 'none', strict: false },
          { header: 'content-type', as: 'type' },
        ],
        afterResponse: 'read',
      }),
      { function: 'look' },
      post('/users/{{ user.id }}/{{ user.tags[0] }}/{{ none }}/{{ $twice(4) }}/{{ $randomNumber(3, 3) }}', {
        headers: { 'x-key': '{{ $env.SHOP_KEY }}', 'x-none': '{{ none }}', 'x-tags': 'are {{ user.tags }}' },
        json: { user: '{{ user }}', '{{ token }}': ['{{ others }}', '{{ response }}'], none: '{{ none }}' },
      }),
    ],
    {
      config: {
        payload: { path: 'users.csv', fields: ['name', 'age'], order: 'sequence' },
        variables: { shop: [{ address: { zip: '12345' } }] },
      },
      env: { SHOP_KEY: 'k-123456' },
    },
  ),
  'loops, conditions and pauses': same(
    `module.exports = {
      async count({ vars }) { Object.assign(vars, { rounds: 2, wait: '100ms', left: 2 }) },
      async tag(request, { vars }) { request.headers = { 'x-round': vars.$loopCount + ':' + JSON.stringify(vars.$loopElement) } },
      more: ({ vars }, next) => setTimeout(() => next(--vars.left > 0), 10),
      isEven: (vars) => vars.$loopCount % 2 === 0,
    }`,
    [
      { function: 'count' },
      get('/items', capture('items')),
      { over: 'items', loop: [get('/buy/{{ $loopElement.id }}/{{ $loopCount }}', { beforeRequest: 'tag' })] },
      {
        over: ['a', 'b'],
        loopElement: 'letter',
        loop: [{ count: '{{ rounds }}', loopValue: 'i', loop: [get('/{{ letter }}{{ i }}')] }],
      },
      { count: 3, loop: [get('/even/{{ $loopCount }}', { ifTrue: 'isEven' })] },
      { think: '{{ wait }}' },
      { whileTrue: 'more', loop: [get('/more/{{ left }}')] },
      get('/yes', { ifTrue: 'rounds > 1 and not left' }),
      get('/no', { ifTrue: 'left' }),
    ],
  ),
  'before and after': same(
    `module.exports = {
      async plan({ vars }) { vars.plan = { shelves: [1, 2] } },
      async keep(request, response, { vars }) { vars.bearer = 'Bearer ' + vars.token },
      async change({ vars }) { vars.bearer += '!' },
    }`,
    [{ function: 'change' }, post('/a', { headers: { authorization: '{{ bearer }}' }, json: '{{ plan }}' })],
    {
      around: {
        before: { flow: [{ function: 'plan' }, get('/login', { ...capture('token'), afterResponse: 'keep' })] },
        after: {
          flow: [{ function: 'change' }, get('/logout/{{ token }}', { headers: { authorization: '{{ bearer }}' } })],
        },
      },
    },
  ),
  'an ES module': same(
    {
      'processor.mjs': `import { createHmac } from 'node:crypto'
        import key, { count, add } from './lib/key.mjs'
        export async function sign(request) {
          add()
          request.headers = { 'x-sign': createHmac('sha256', key).update(String(count)).digest('hex') }
        }`,
      'lib/key.mjs': `export default 'k'; export let count = 0; export const add = () => count++`,
    },
    [get('/a', { beforeRequest: 'sign' })],
  ),
  TypeScript: same(
    {
      'processor.ts': `import type { Vars } from './types'
        import settings from './settings.json'
        import { upper } from './lib'
        export function name({ vars }: { vars: Vars }, _: unknown, done: () => void): void {
          vars.name = upper(settings.name)
          done()
        }`,
      'types.ts': 'export interface Vars { name: string }',
      'settings.json': '{ "name": "ada" }',
      'lib/index.ts': 'export const upper = (text: string): string => text.toUpperCase()',
    },
    [{ function: 'name' }, get('/{{ name }}')],
  ),
  ...Object.fromEntries(
    Object.entries({
      function: { function: 'fail' },
      beforeRequest: get('/b', { beforeRequest: 'fail' }),
      afterResponse: get('/b', { afterResponse: 'fail' }),
      'an async function': { function: 'rejects' },
      'a capture': get('/b', { ...capture('missing'), afterResponse: 'passes' }),
    }).map(([name, step]) => [
      `an error of ${name} ends its user`,
      same(
        `exports.fail = (...args) => args.at(-1)(new Error('no stock'))
        exports.rejects = async () => { throw new Error('no stock') }
        exports.passes = async () => {}`,
        [get('/a'), step, get('/after')],
        { config: LIMITED, fails: true },
      ),
    ]),
  ),
  ...Object.fromEntries(
    [200, 201].map((status) => [
      `expectations of ${status} from variables`,
      same(
        `exports.want = async ({ vars }) => Object.assign(vars, { status: ${status}, wanted: 't1' })`,
        [
          { function: 'want' },
          get('/a', {
            ...capture('token'),
            expect: [{ statusCode: '{{ status }}' }, { equals: ['{{ token }}', '{{ wanted }}'] }],
          }),
        ],
        { config: { plugins: { expect: {} } }, fails: status !== 200 },
      ),
    ]),
  ),
}
