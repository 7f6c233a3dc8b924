import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { serve } from '../support/answering-server.ts'
import { runCli } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'

const ID = '9007199254740993'
const ORDER = `{"id":${ID},"item":{"sku":"tea"},"total":20}`
const ONCE = { users: 1, iterations: 1 }

async function run(file: string, files: Record<string, string>, flags: string[] = []) {
  const { path, remove } = temporaryFolder()
  onTestFinished(remove)
  mkdirSync(join(path, 'data'))
  for (const [name, text] of Object.entries(files)) writeFileSync(join(path, name), text)
  const ended = await runCli(['run', file, ...flags], { dataDir: join(path, 'data'), cwd: path })
  return { ...ended, read: (name: string) => JSON.parse(readFileSync(join(path, name), 'utf8')) }
}

async function runTask(taskFor: (url: string) => object, files: Record<string, string> = {}) {
  const { url, seen } = await serve(ORDER)
  const task = { load: ONCE, thresholds: ['errors < 1%'], ...taskFor(url) }
  const ended = await run('task.json', { ...files, 'task.json': JSON.stringify(task) })
  return { ...ended, seen, sent: seen.map(({ path, body }) => `${path} ${body}`.trim()) }
}

test('a 64-bit id keeps its digits through json(), the setup, shared values, queues, checks and the teardown', async () => {
  const { code, sent, stderr } = await runTask((url) => ({
    steps: [
      {
        name: 'create',
        once: 'setup',
        request: { url: `${url}order` },
        after: `const order = pm.response.json()
          pm.environment.set('order', order); pm.environment.set('id', order.id); pm.shared.set('order', order)`,
      },
      {
        name: 'read',
        request: {
          url: `${url}orders/{{id}}`,
          headers: { 'content-type': 'application/json' },
          body: '{{json order}}',
        },
        checks: ['$.id == {{order.id}}'],
        after: `pm.test('is the same', () => pm.response.json().id === pm.variables.get('id'))
          pm.queues.put('orders', pm.shared.get('order'))`,
      },
      {
        name: 'pay',
        request: { method: 'POST', url: `${url}pay/{{taken.id}}` },
        before: "pm.request.body.raw = JSON.stringify({ id: pm.variables.get('taken').id })",
      },
      { name: 'delete', once: 'teardown', request: { method: 'DELETE', url: `${url}orders/{{id}}` } },
    ],
    flow: ['read', { take: 'orders', as: 'taken' }, 'pay'],
  }))
  expect(sent).toEqual(['/order', `/orders/${ID} ${ORDER}`, `/pay/${ID} {"id":${ID}}`, `/orders/${ID}`])
  expect([code, stderr]).toEqual([0, expect.not.stringContaining('warn')])
})

test('an extracted value has its type in code, also one of the setup', async () => {
  const after = "pm.variables.set('query', `${pm.variables.get('item').sku}-${pm.variables.get('total') + 5}`)"
  const { sent } = await runTask((url) => ({
    steps: [
      { once: 'setup', request: { url }, extract: { total: '$.total' } },
      { request: { url }, extract: { item: '$.item' }, after },
      { request: { url: `${url}pay/{{query}}` } },
    ],
  }))
  expect(sent.at(-1)).toBe('/pay/tea-25')
})

describe('a value of vars that code sets', () => {
  test('is sent by its user in each scenario, and by a teardown without code', async () => {
    const { sent } = await runTask((url) => {
      const request = { url: `${url}{{vars.region}}/{{vars.shop}}` }
      const steps = [
        { once: 'setup', request, after: "pm.collectionVariables.set('shop', 'new')" },
        { request, before: "pm.collectionVariables.set('region', 'us')" },
        { once: 'teardown', request },
      ]
      const scenarios = { coded: { load: ONCE, steps }, plain: { load: ONCE, request } }
      return { load: undefined, vars: { region: 'eu', shop: 'old' }, scenarios }
    })
    expect(sent.toSorted()).toEqual(['/eu/new', '/eu/old', '/eu/old', '/us/new'])
  })

  test('is refused in the server of a URL', async () => {
    const { code, sent, stderr } = await runTask((url) => ({
      vars: { base: url },
      steps: [{ request: { url: '{{vars.base}}/a' }, before: "pm.environment.set('base', 'http://localhost')" }],
    }))
    expect([code, sent, stderr]).toEqual([2, [], expect.stringContaining('Code changes base')])
  })
})

test('a request is not sent with the signature of an earlier body', async () => {
  const { code, sent, stdout } = await runTask((url) => ({
    code: {
      shared: "pm.variables.set('amount', 0)",
      before: "pm.request.headers.upsert({ key: 'x-signed', value: pm.request.body.toString() })",
    },
    steps: [{ request: { method: 'POST', url, body: 'amount={{amount}}' }, before: "pm.variables.set('amount', 10)" }],
  }))
  expect(code).not.toBe(0)
  expect([sent, stdout]).toEqual([[], expect.stringMatching(/has\s+read\s+the\s+body/)])
})

test('a new row comes before the value that code has set for the last', async () => {
  const { sent } = await runTask(
    (url) => ({
      load: { users: 1, iterations: 3 },
      data: { rows: { csv: 'ids.csv' } },
      steps: [
        { request: { url: `${url}{{id}}` }, after: "pm.variables.set('id', 'done-' + pm.variables.get('id'))" },
        { request: { url: `${url}{{id}}` } },
      ],
    }),
    { 'ids.csv': 'id\n1\n2\n3\n' },
  )
  expect(sent).toEqual(['/1', '/done-1', '/2', '/done-2', '/3', '/done-3'])
})

describe('auth whose value never comes', () => {
  const auth = { type: 'bearer', token: '{{token}}' }

  test('fails the login whose code should have set it', async () => {
    const after = "pm.environment.set('token', pm.response.json().token)"
    const { code, sent, stdout } = await runTask((url) => ({
      auth,
      steps: [{ name: 'login', once: 'user', request: { url: `${url}login` }, after }, { request: { url } }],
    }))
    expect([code, sent, stdout]).toEqual([99, ['/login'], expect.stringContaining('no code has set token')])
  })

  test('is refused if no step comes after the one that extracts it', async () => {
    const { code, sent, stderr } = await runTask((url) => ({
      load: { rate: 1, iterations: 1 },
      auth,
      steps: [{ request: { url }, extract: { token: '$.id' } }],
    }))
    expect([code, sent, stderr]).toEqual([2, [], expect.stringContaining('auth is never sent')])
  })
})

test('a threshold on redirects is refused if they are followed', async () => {
  const task = (follow?: false) => (url: string) => ({
    transport: { follow: true },
    thresholds: ['requests{status:302} < 1'],
    steps: [{ request: { url }, follow }],
  })
  expect(await runTask(task())).toMatchObject({ code: 2, sent: [], stderr: expect.stringContaining('cannot see') })
  expect(await runTask(task(false))).toMatchObject({ code: 0, sent: ['/'] })
})

describe('a script, as in k6,', () => {
  const SCENARIOS = "{ a: { executor: 'shared-iterations' }, b: { executor: 'shared-iterations' } }"

  test.for([
    ["throw new Error('not ready')", 107, 'undefined'],
    ["exec.test.abort('not ready')", 108, SCENARIOS],
  ])('writes its summaries after %s in setup()', async ([failure, exitCode, scenarios]) => {
    const { url, seen } = await serve()
    const script = `import http from 'k6/http'
      import exec from 'k6/execution'
      import { check } from 'k6'
      export const options = { thresholds: { checks: ['rate==1'] }, scenarios: ${scenarios} }
      export function setup() { check(http.get('${url}'), { 'is ready': () => false }); ${failure} }
      export default function () { http.get('${url}load') }
      export function teardown() { http.get('${url}teardown') }
      export const handleSummary = ({ root_group }) => ({ 'own.json': JSON.stringify(root_group.groups) })`
    const { code, stderr, read } = await run('a.js', { 'a.js': script }, [
      '--summary-export',
      'k6.json',
      '-o',
      'r.json',
    ])
    expect([code, stderr, seen.length]).toEqual([exitCode, expect.stringContaining('not ready'), 1])
    expect(read('own.json')).toMatchObject([{ name: 'setup', checks: [{ name: 'is ready', fails: 1 }] }])
    expect(read('k6.json').metrics).toMatchObject({
      http_reqs: { count: 1 },
      checks: { fails: 1, thresholds: { 'rate==1': true } },
    })
    expect(read('r.json').ending.outcome).toBe('could-not-run')
  })

  test('gets a BigInt of setup() as a number, and sends and hashes the bytes of a body that is not UTF-8', async () => {
    const bytes = Buffer.from('61d5c562c3a9e28263', 'hex')
    const { url, seen } = await serve(() => bytes)
    const script = `import http from 'k6/http'
      import { md5 } from 'k6/crypto'
      export const setup = () => ({ id: ${ID}n })
      export default function ({ id }) {
        const { body } = http.get('${url}' + typeof id + '/' + id)
        for (const sent of [body, body.slice(0, 3), { f: body }, md5(body, 'hex')]) http.post('${url}', sent)
      }`
    expect((await run('a.js', { 'a.js': script })).code).toBe(0)
    expect([seen[0].path, seen[1].bytes]).toEqual(['/number/9007199254740992', bytes])
    expect(seen.slice(2).map(({ body }) => body)).toEqual([
      'a\ufffd\ufffd',
      'f=a%D5%C5b%C3%A9%E2%82c',
      '164e62c594875fc565a760b0fae66322',
    ])
  })
})

test('the values of vars, env, draw and a flow have the same type in a body and in code, whatever they look like', async () => {
  const drawn = ['n', 'cell', 'cast', 'id', 'mine'].map((name) => `draw.${name}`)
  const names = ['vars.zip', 'env.PIN', ...drawn, 'step.text', 'step.copy', 'step.i', 'step.taken']
  const inCode = JSON.stringify(names.map((name) => name.replace(/^(?:vars|env|step)\./, '')))
  const { code, sent, stderr } = await runTask(
    (url) => ({
      vars: { zip: '12345' },
      env: { PIN: '1234' },
      data: { a: { csv: 'a.csv' }, b: { csv: 'b.csv', cast: true }, c: { jsonl: 'c.jsonl' } },
      draw: {
        n: '{{int 7 7}}',
        cell: '{{a.house}}',
        cast: '{{b.age}}',
        id: '{{c.id}}',
        mine: { value: '{{pick 3}}', once: 'user' },
      },
      steps: [
        { name: 'template', request: { url, body: `[${names.map((name) => `{{json ${name}}}`).join()}]` } },
        {
          name: 'code',
          before: `pm.variables.set('all', JSON.stringify(${inCode}.map((name) => pm.variables.get(name))))`,
          request: { url, body: '{{raw step.all}}' },
        },
      ],
      flow: [
        { set: 'text', value: '5' },
        { set: 'copy', value: '{{draw.n}}' },
        { count: 'i' },
        { put: 'ids', value: '{{c.id}}' },
        { take: 'ids', as: 'taken' },
        'template',
        'code',
      ],
    }),
    { 'a.csv': 'house\n12\n', 'b.csv': 'age\n30\n', 'c.jsonl': `{"id":${ID}}\n` },
  )
  expect(code, stderr).toBe(0)
  expect(sent).toEqual(Array(2).fill(`/ ["12345","1234",7,"12",30,${ID},3,"5",7,1,${ID}]`))
})

test('a number in vars that {{json}} would put in quotes is refused', async () => {
  const { code, sent, stderr } = await runTask((url) => ({
    vars: { limit: 20 },
    request: { url, body: '[{{json vars.limit}}]' },
  }))
  expect([code, sent, stderr]).toEqual([2, [], expect.stringContaining('write {{vars.limit}}')])
})
