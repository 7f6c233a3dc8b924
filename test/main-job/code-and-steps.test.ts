import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, test } from 'vitest'
import { serve } from '../support/answering-server.ts'
import { runCli, summaryOf, WITHOUT_NAME_SERVER } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'

const folder = temporaryFolder()
afterAll(() => folder.remove())

const ONCE = { users: 1, iterations: 1 }
const products = { csv: 'products.csv' }
writeFileSync(
  join(folder.path, 'products.csv'),
  `id,title\n${Array.from({ length: 50 }, (_, i) => `${i + 1},item${i + 1}\n`).join('')}`,
)
writeFileSync(join(folder.path, 'accounts.csv'), 'name,password\nada,p1\nbob,p2\ncy,p3\ndi,p4\ned,p5\nfay,p6\n')

/** Answers with a new id from 1001, and with status 500 for `/broken`. */
function shop() {
  let id = 1000
  return serve(({ path }) => [path === '/broken' ? 500 : 200, JSON.stringify({ id: ++id })])
}

async function stampede(command: 'run' | 'try', task: object, ...flags: string[]) {
  writeFileSync(join(folder.path, 'task.yaml'), JSON.stringify({ load: ONCE, ...task }))
  const ofRun = command === 'run' ? ['--json'] : []
  const ended = await runCli([command, 'task.yaml', ...ofRun, ...flags], {
    dataDir: join(folder.path, 'data'),
    cwd: folder.path,
    env: { NODE_OPTIONS: WITHOUT_NAME_SERVER },
  })
  return { ...ended, output: ended.stdout + ended.stderr }
}

describe('the verdict', () => {
  const judged = async (after: string) => {
    const { url } = await shop()
    const steps = [{ name: 'order', request: { url: `${url}broken` }, after }]
    return stampede('run', { load: { users: 1, iterationsPerUser: 5 }, steps, thresholds: ['errors < 1%'] })
  }

  test('keeps the default check if code reads the status and tests something else', async () => {
    const ended = await judged(`if (pm.response.code === 429) console.log('throttled')
      pm.test('fast enough', () => pm.expect(pm.response.responseTime).to.be.below(1e6))`)

    expect(ended.code).toBe(99)
    expect(summaryOf(ended).ledger).toMatchObject({ completed: 5, failed: 5 })
  })

  test('fails for a test that returns false', async () => {
    const ended = await judged("pm.test('is ok', () => pm.response.code === 200)")

    expect(ended.code).toBe(99)
    expect(summaryOf(ended).ledger).toMatchObject({ completed: 5, failed: 5 })
  })

  test('is "no response" if only the logout is sent', async () => {
    const { url } = await shop()
    const steps = [
      { request: { url }, before: 'throw new Error()' },
      { once: 'leave', request: { url } },
    ]

    expect((await stampede('run', { steps })).code).toBe(4)
  })

  test('leaves the status to a test that expects it', async () => {
    const ended = await judged("pm.test('is refused', () => pm.response.to.have.status(500))")

    expect(ended.code).toBe(0)
    expect(summaryOf(ended).ledger).toMatchObject({ completed: 5, failed: 0 })
  })
})

describe('rows', () => {
  test('do not stay with a user because its login has the name of a column', async () => {
    const { url, seen } = await shop()
    const after = "pm.test('has an id', () => pm.expect(pm.response.json()).to.have.property('id'))"
    const steps = [
      { name: 'login', once: 'user', request: { method: 'POST', url: `${url}login` }, after },
      { name: 'product', request: { url: `${url}products/{{products.id}}` } },
    ]

    const { code } = await stampede('run', { load: { users: 2, iterationsPerUser: 10 }, data: { products }, steps })

    expect(code).toBe(0)
    expect(new Set(seen.map(({ path }) => path).filter((path) => path !== '/login')).size).toBe(20)
  })

  test.for([
    ['users', { users: 2, iterationsPerUser: 3 }],
    ['a rate', { rate: 5, iterations: 6, users: 3 }],
  ])('stay with the user whose login has read them through shared code, with %s', async ([, load]) => {
    const { url, seen } = await shop()
    const headers = { 'x-login': '{{step.basic}}' }
    const task = {
      load,
      data: { accounts: { csv: 'accounts.csv' }, products },
      code: "const credentials = () => ['name', 'password'].map((column) => pm.iterationData.get(column)).join(':')",
      steps: [
        { once: 'user', before: "pm.variables.set('basic', credentials())", request: { url: `${url}login`, headers } },
        { name: 'orders', request: { url: `${url}orders/{{accounts.name}}/{{products.id}}`, headers } },
      ],
    }

    await stampede('run', task)

    const orders = seen.filter(({ path }) => path !== '/login')
    expect(orders.length).toBeGreaterThan(0)
    for (const { path, headers } of orders) expect(headers['x-login']).toMatch(`${path.split('/')[2]}:p`)
    expect(new Set(orders.map(({ path }) => path.split('/')[3])).size).toBe(orders.length)
  })
})

test.for([
  ["const column = (name) => pm.variables.replaceIn('{{' + name + '}}'); column('name')", ['ada', 'ada']],
  ['const same = (data) => data; same(data.name)', ['ada', 'ada']],
  ['structuredClone(pm.iterationData.toObject())', ['ada', 'ada']],
  ["console.log(Date.now(), pm.iterationData.get('name'), pm.variables.toObject())", ['ada', 'bob']],
])('a login with %s is followed by the rows %j', async ([before, rows]) => {
  const { url, seen } = await shop()
  const steps = [{ once: 'user', before, request: { url } }, { request: { url: `${url}{{accounts.name}}` } }]

  await stampede('run', { load: { users: 1, iterations: 2 }, data: { accounts: { csv: 'accounts.csv' } }, steps })

  expect(seen.slice(1).map(({ path }) => path.slice(1))).toEqual(rows)
})

describe('variables', () => {
  test('are not hidden by a column', async () => {
    const { url, seen } = await shop()
    const create = { method: 'POST', url: `${url}orders`, form: { product: '{{products.title}}' } }
    const steps = [
      { name: 'create', request: create, after: "pm.environment.set('id', pm.response.json().id)" },
      { name: 'pay', request: { url: `${url}orders/{{step.id}}/pay` } },
      { name: 'again', request: create, extract: { title: '$.id' } },
      { name: 'ship', request: { url }, before: "pm.request.url.path = ['ship', pm.variables.get('title')]" },
    ]

    await stampede('run', { data: { products }, steps })

    expect(seen.map(({ path }) => path)).toEqual(['/orders', '/orders/1001/pay', '/orders', '/ship/1003'])
    expect(seen[2].body).toBe('product=item1')
  })

  test('are sent as code has changed them in place', async () => {
    const { url, seen } = await shop()
    const after = "pm.variables.set('cart', { items: [] }); pm.variables.get('cart').items.push(pm.response.json().id)"
    const steps = [
      { name: 'a', request: { url }, after },
      { name: 'b', request: { url, body: '{{json step.cart}}' } },
    ]

    await stampede('run', { steps })

    expect(seen[1].body).toBe('{"items":[1001]}')
  })

  test('need no prefix', async () => {
    const { url, seen } = await shop()
    const before = "pm.variables.set('due', '2027-01-11'); pm.variables.set('seq', 'mine')"
    const steps = [
      { name: 'order', before, request: { url, form: { note: 'due {{due}}' } }, extract: { id: '$.id' } },
      { name: 'show', request: { url: `${url}{{id}}/{{step.due}}/{{seq}}/{{step.seq}}` } },
    ]

    const { code } = await stampede('try', { steps })

    expect(code).toBe(0)
    expect([seen[0].body, seen[1].path]).toEqual(['note=due%202027-01-11', '/1001/2027-01-11/1/mine'])
  })

  test.for([
    ['has no value', "if (pm.info.iteration > 5) pm.variables.set('bytes', 'a')", /no value.*bytes|bytes.*no value/],
    ['holds bytes that are no text', "pm.variables.set('bytes', Buffer.from([1, 200, 3]))", /bytes.*Buffer/],
  ])('fail the step and are named if one %s', async ([, before, message]) => {
    const { url, seen } = await shop()

    const { code, output } = await stampede('try', { steps: [{ before, request: { url, body: '{{bytes}}' } }] })

    expect(code).not.toBe(0)
    expect(output).toMatch(message)
    expect(seen).toEqual([])
  })
})

describe('names in code', () => {
  test('throw if they are misspelt, whatever other code says', async () => {
    const { url, seen } = await shop()
    const steps = [
      { name: 'login', request: { url }, after: "const token = 1; pm.variables.set('auth', 'Bearer ' + tokn)" },
      {
        name: 'orders',
        request: { url, headers: { authorization: '{{step.auth}}' } },
        after: "// was: if (typeof tokn === 'string')\nif (typeof tokn === 'string') console.log('known')",
      },
    ]

    const { output } = await stampede('try', { steps })

    expect(output).toContain('ReferenceError: tokn is not defined')
    expect(seen).toHaveLength(1)
  })

  test('can be looked for in globalThis', async () => {
    const { url, seen } = await shop()
    const before = `globalThis.cache = globalThis.cache || {}
      globalThis.count ??= 0
      if (!globalThis.since) since = 7
      pm.request.headers.add({ key: 'x-seen', value: [++count, since, 'other' in globalThis].join() })`

    const { code } = await stampede('run', { load: { users: 1, iterations: 2 }, steps: [{ request: { url }, before }] })

    expect(code).toBe(0)
    expect(seen.map(({ headers }) => headers['x-seen'])).toEqual(['1,7,false', '2,7,false'])
  })
})

describe('a link that names another server', () => {
  const following = (url: string) => ({
    auth: { type: 'bearer', token: 'for the shop' },
    steps: [
      { name: 'film', request: { url: `${url}film` }, extract: { link: '$.link' } },
      { name: 'segment', request: { url: `${url}{{raw step.link}}` } },
    ],
  })

  test('goes there, without the credentials of the first', async () => {
    const media = await serve()
    const { url, seen } = await serve(JSON.stringify({ link: `${media.url}1.ts?sign=a%2Fb` }))

    const { code } = await stampede('run', following(url))

    expect(code).toBe(0)
    expect(seen.map(({ path }) => path)).toEqual(['/film'])
    expect(media.seen.map(({ path, headers }) => [path, headers.host, headers.authorization])).toEqual([
      ['/1.ts?sign=a%2Fb', new URL(media.url).host, undefined],
    ])
  })

  test.for([
    ['a key in the query', { auth: { type: 'api-key', in: 'query', name: 'key', value: 'for the shop' } }],
    ['a token from code', { code: { before: "pm.request.headers.upsert({ key: 'Authorization', value: 'a' })" } }],
  ])('does not take %s along', async ([, fields]) => {
    const media = await serve()
    const { url } = await serve(JSON.stringify({ link: `${media.url}1.ts?sign=a` }))

    await stampede('run', { ...following(url), ...fields })

    expect(media.seen.map(({ path, headers }) => [path, headers.authorization])).toEqual([['/1.ts?sign=a', undefined]])
  })

  test('follows the task to another target, and keeps its own query', async () => {
    const production = await serve()
    const staging = await serve(JSON.stringify({ link: `${production.url}1.ts?sign=a` }))
    const auth = { type: 'api-key', in: 'query', name: 'key', value: 'k' }

    await stampede('run', { ...following(production.url), auth }, '--target', staging.url)

    expect([production.seen, staging.seen.map(({ path }) => path)]).toEqual([[], ['/film?key=k', '/1.ts?sign=a&key=k']])
  })

  test('fails the step and names both servers if its host is not allowed', async () => {
    const { url, seen } = await serve(JSON.stringify({ link: 'https://media.invalid/1.ts' }))

    const { code, output } = await stampede('try', following(url))

    expect(code).not.toBe(0)
    expect(output).toMatch(new RegExp(`https://media.invalid.*${new URL(url).origin}`))
    expect(seen).toHaveLength(1)
  })
})
