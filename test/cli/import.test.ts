import { readFileSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { gzipSync } from 'node:zlib'
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest'
import { parse } from 'yaml'
import { element, group, headers, http, plan, rawBody } from '../main/imports/jmeter/plan-text.ts'
import { runCli, summaryOf } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { runCommand } from '../support/command.ts'
import { holdRefusingPort } from '../support/refusing-port.ts'
import type { Summary } from '../../src/shared/results/summary.ts'

/**
 * Imports files of other tools through the real command line, runs the tasks against a server, and compares the counts
 * of both sides.
 */

/** New for each test, because an import does not replace files. */
let folder: ReturnType<typeof temporaryFolder>
let options: { dataDir: string; env: Record<string, string> }
const corpus = (name: string): string => fileURLToPath(new URL(`../main/imports/corpus/${name}`, import.meta.url))
const file = (name: string): string => join(folder.path, name)
/** The target of environments that the tests do not select. It refuses connections. */
const silent = await holdRefusingPort()
let server: Server
let base: string
let seen: { line: string; body: string; cookie: string; authorization: string }[]

beforeAll(async () => {
  server = createServer((request, response) => {
    let body = ''
    request
      .setEncoding('utf8')
      .on('data', (text: string) => (body += text))
      .on('end', () => {
        seen.push({
          line: `${request.method} ${request.url}`,
          body,
          cookie: request.headers.cookie ?? '',
          authorization: request.headers.authorization ?? '',
        })
        if (request.url === '/broken') response.statusCode = 500
        response.setHeader('set-cookie', 'session=fresh; Path=/').end('{"id":7,"token":"fresh"}')
      })
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  base = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
})
beforeEach(() => {
  seen = []
  folder = temporaryFolder()
  options = { dataDir: join(folder.path, 'data'), env: { LANG: 'C' } }
})
afterEach(() => folder.remove())
afterAll(async () => {
  await silent.release()
  server.closeAllConnections()
  server.close()
})

async function imports(format: string, source: string, ...flags: string[]): Promise<{ stderr: string }> {
  const ended = await runCommand(['import', format, source, '--server', base, ...flags], options)
  expect(ended, ended.stderr).toMatchObject({ code: 0 })
  return ended
}

/** Runs a task file for this number of iterations. */
async function runs(task: string, iterations: number, env: Record<string, string> = {}): Promise<Summary> {
  const ended = await runCommand(['run', task, '-c', '2', '-n', String(iterations), '--json', '--quiet'], {
    ...options,
    env: { ...options.env, ...env },
  })
  const summary = summaryOf(ended)
  expect(summary.ledger, ended.stderr).toMatchObject({ completed: iterations, failed: 0 })
  return summary
}

const counts = (): Record<string, number> =>
  seen.reduce<Record<string, number>>((all, { line }) => ({ ...all, [line]: (all[line] ?? 0) + 1 }), {})

test('a HAR recording becomes steps that run in order and keep cookies within each iteration', async () => {
  const { stderr } = await imports('har', corpus('chrome.har'), '-o', file('shop.yaml'), '--no-think-time')
  expect(stderr).toMatch(/Imported shop\.example\.com: 4 requests\.\nLeft out or changed:\n/)
  expect(stderr).toContain('  GET /assets/app.3f9c.js: A static file; select it to import it.\n')
  expect(stderr).not.toContain('t0ps3cret')
  const summary = await runs(file('shop.yaml'), 10)
  expect(counts()).toEqual({
    'GET /': 10,
    'POST /v2/login?trace=t0ps3cret': 10,
    'GET /v2/orders/123456?page=2&size=10': 10,
    'PUT /v2/orders/123456': 10,
  })
  expect(seen.find(({ line }) => line.startsWith('POST'))).toMatchObject({
    body: '{"user":"ada","tpl":"{{name}}"}',
    cookie: expect.stringContaining('session=fresh'),
  })
  expect(summary.steps?.map(({ requests }) => requests)).toEqual([10, 10, 10, 10])
  expect(readFileSync(file('shop.yaml'), 'utf8')).toMatch(
    /^# yaml-language-server: \$schema=\.\/\.stampede-editor\/task\.schema\.json\n/,
  )
})

test('an OpenAPI document becomes weighted requests, and each iteration sends one of them', async () => {
  await imports(
    'openapi',
    corpus('petstore-3.0.yaml'),
    '-o',
    file('animals.yaml'),
    '--select',
    'listAnimals',
    '--select',
    'PATCH *',
  )
  const saved = readFileSync(file('animals.yaml'), 'utf8').replace(/^auth:\n(?: {2}.*\n)+/m, '')
  writeFileSync(file('animals.yaml'), saved.replace(/^ {2}animalId: .*/m, '  animalId: 7'))
  await runs(file('animals.yaml'), 40)
  const {
    'GET /animals?limit=20&tags=cat&tags=big%20dog&ids=1,2&filter[age]=3&where=%7B%22a%22%3A1%7D': gets = 0,
    'PATCH /animals/7': patches = 0,
    ...others
  } = counts()
  expect(others).toEqual({})
  expect(gets + patches).toBe(40)
  expect(Math.min(gets, patches)).toBeGreaterThan(0)
})

test('a Postman collection uses the token of its login, and environment variables for missing values', async () => {
  const { stderr } = await imports(
    'postman',
    corpus('shop-2.1.postman.json'),
    '-o',
    file('collection.yaml'),
    '--select',
    'POST *',
    '--select',
    'Get',
    '--drop',
    'Orders / Upload: /home/me/a.pdf',
  )
  expect(stderr).toContain(
    '{{unknownThing}}: It has no value, so it is sent as written. In a URL, its braces may be percent-encoded. If the requests need one, import the environment too (--env FILE) or give it with --env unknownThing=VALUE.',
  )
  await runs(file('collection.yaml'), 4, { unknownThing: 'x' })
  expect(seen).toHaveLength(4 * 6)
  expect(
    seen.filter(({ line }) => line.startsWith('GET ')).every(({ authorization }) => authorization === 'Bearer fresh'),
  ).toBe(true)
  expect([...new URLSearchParams(seen.find(({ line }) => line === 'POST /api/login')?.body)]).toEqual([
    ['user name', 'ada & eu'],
  ])
})

test('vegeta targets are weighted by how often they are listed, and sent with bodies from files', async () => {
  writeFileSync(file('order.json'), '{"from":"file"}')
  writeFileSync(
    file('targets.txt'),
    `GET http://x.test/a\n\nPOST http://x.test/b\nContent-Type: application/json\n@${file('order.json')}\n\nGET http://x.test/a\n`,
  )
  await imports('vegeta', file('targets.txt'), '-o', file('targets.yaml'))
  expect(parse(readFileSync(file('targets.yaml'), 'utf8'))).toMatchObject({
    stepOrder: 'weighted',
    steps: [{ name: 'GET /a', weight: 2 }, { name: 'POST /b' }],
  })
  const { steps } = await runs(file('targets.yaml'), 60)
  const { 'GET /a': gets = 0, 'POST /b': posts = 0 } = counts()
  expect(gets + posts).toBe(60)
  expect(steps).toMatchObject([{ requests: gets }, { requests: posts }])
  expect(seen.find(({ line }) => line === 'POST /b')?.body).toBe('{"from":"file"}')
})

test('k6 options and a curl command are read from standard input, and the task is written to standard output', async () => {
  const k6 = await runCli(['import', 'k6', '-', '--server', `${base}/k6`], {
    ...options,
    input:
      '{"scenarios":{"s":{"executor":"constant-arrival-rate","rate":50,"duration":"1s","preAllocatedVUs":200}},"thresholds":{"http_req_failed":["rate<0.01"]}}',
  })
  expect(k6.stderr).toBe('Imported k6: a rate of 50/s, 1 threshold.\nWhat differs here: stampede docs scripts\n')
  writeFileSync(file('k6.yaml'), k6.stdout)
  const run = await runCommand(['run', file('k6.yaml'), '--json', '--quiet'], options)
  expect(run.code).toBe(0)
  expect(summaryOf(run).ledger).toMatchObject({ planned: 50, completed: 50, failed: 0 })
  expect(counts()).toEqual({ 'GET /k6': 50 })
  const curl = await runCommand(['import', 'auto', '-', '--lang', 'zh'], {
    ...options,
    input: `curl '${base}/c' --digest`,
  })
  expect(curl.stdout).toContain(`url: ${base}/c\n`)
  expect(curl.stderr).toContain('已跳过或更改：\n  --digest: ')
})

test('several curl commands become one task, including the files they name', async () => {
  writeFileSync(file('photo.jpg'), 'pixel')
  writeFileSync(file('order.json'), '{"a":1}\n')
  writeFileSync(
    file('commands.txt'),
    `# the shop\ncurl 'http://x.test/a' --compressed ;\ncurl http://x.test/orders -H 'content-type: application/json' -d @order.json ;\ncurl http://x.test/photos -F title=x -F 'photo=@photo.jpg;type=image/jpeg'\n`,
  )
  const ended = await runCommand(
    ['import', file('commands.txt'), '--server', base, '-o', file('commands.yaml')],
    options,
  )
  expect(ended, ended.stderr).toMatchObject({
    code: 0,
    stderr: expect.stringMatching(/^Imported .*: 3 requests\.\nWhat differs here: stampede docs curl\nWrote /),
  })
  await runs(file('commands.yaml'), 2)
  expect(counts()).toEqual({ 'GET /a': 2, 'POST /orders': 2, 'POST /photos': 2 })
  expect(seen.find(({ line }) => line === 'POST /orders')?.body).toBe('{"a":1}')
  expect(seen.find(({ line }) => line === 'POST /photos')?.body).toMatch(
    /name="title"\r\n\r\nx\r\n[^]*name="photo"; filename="photo.jpg"\r\nContent-Type: image\/jpeg\r\n\r\npixel\r\n/,
  )
  const gone = await runCommand(['import', 'curl', '-'], { ...options, input: 'curl http://x.test/ -d @gone.json' })
  expect(gone).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('Cannot read gone.json, which is named by -d: there is no such file.'),
  })
})

test('a Postman collection is imported with its environment, and missing variables are reported without it', async () => {
  writeFileSync(
    file('collection.json'),
    '{"info":{"name":"Shop","schema":"https://schema.getpostman.com/json/collection/v2.1.0/collection.json"},"item":[{"name":"orders","request":{"method":"GET","url":"{{baseUrl}}/orders?user={{user}}"}}]}',
  )
  writeFileSync(
    file('staging.json'),
    JSON.stringify({
      name: 'staging',
      _postman_variable_scope: 'environment',
      values: [
        { key: 'baseUrl', value: `${base}/api` },
        { key: 'user', value: 'ada' },
      ],
    }),
  )
  const alone = await runCommand(['import', file('collection.json')], options)
  expect(alone.stderr).toMatch(/\{\{baseUrl\}\}\/orders: .*--env FILE.*--server URL[^]*\{\{user\}\}: .*--env FILE/)
  const ended = await runCommand(
    ['import', file('collection.json'), '--env', file('staging.json'), '-o', file('staging.yaml')],
    options,
  )
  expect(ended, ended.stderr).toMatchObject({ code: 0, stderr: expect.not.stringContaining('Left out') })
  await runs(file('staging.yaml'), 1)
  expect(counts()).toEqual({ 'GET /api/orders?user=ada': 1 })
})

test.each([
  ['no', []],
  ['executed', [{ listen: 'prerequest', script: { exec: ['for (const n of [1]) pm.variables.set("n", n)'] } }]],
])(
  'the secrets of an environment are named, so that they can be removed from the task, with %s scripts',
  async (kind, event) => {
    const request = { method: 'GET', url: `${base}/orders?a={{pin}}&b={{apiKey}}&c={{password}}` }
    const info = { name: 'Shop', schema: 'https://schema.getpostman.com/json/collection/v2.1.0/collection.json' }
    const variable = [{ key: 'password', value: 'of-collection' }]
    writeFileSync(file('secret.json'), JSON.stringify({ info, variable, item: [{ name: 'orders', request, event }] }))
    const values = [
      { key: 'pin', value: 'hidden-1', type: 'secret' },
      { key: 'apiKey', value: 'hidden-2' },
    ]
    writeFileSync(file('secrets.json'), JSON.stringify({ name: 's', _postman_variable_scope: 'environment', values }))
    const task = file(`${kind}.yaml`)
    const { stderr } = await runCommand(
      ['import', file('secret.json'), '--env', file('secrets.json'), '-o', task],
      options,
    )
    const names = /set them as environment variables: (.*)/.exec(stderr)![1]!.split(', ')
    const written = readFileSync(task, 'utf8')
    const shared = written.replace(new RegExp(`^  (${names.join('|')}): .*\\n`, 'gm'), '')
    expect([written.includes('hidden'), shared.includes('hidden')]).toEqual([true, false])
    writeFileSync(task, shared)
    const env = Object.fromEntries(names.map((name) => [name, 'given']))
    expect(await runCommand(['run', task, '-n', '1', '-c', '1'], { ...options, env })).toMatchObject({ code: 0 })
    expect(counts()).toEqual({ 'GET /orders?a=given&b=given&c=of-collection': 1 })
  },
)

test('a JMeter plan runs as it is, with the data file beside it', async () => {
  const csv = element('CSVDataSet', 'Users', { filename: 'D:\\tests\\users.csv', variableNames: 'name,pin' })
  const token = element('JSONPostProcessor', 'Token', {
    'JSONPostProcessor.referenceNames': 'id',
    'JSONPostProcessor.jsonPathExprs': '$.id',
  })
  const login = http('Login', 'POST /login', rawBody('{"user":"${name}","pin":"${pin}"}'), token)
  const order = http('Order', 'GET /orders/${id}', {}, headers({ Authorization: 'Bearer ${id}' }))
  const { hostname, port } = new URL(base)
  const text = plan(
    {},
    group(
      { users: 2, loops: 2 },
      csv,
      login,
      order,
      element('JSR223Sampler', 'Script', { script: 'new File("a").delete()' }),
    ),
  )
  writeFileSync(file('plan.jmx'), text.replace('shop.test', hostname).replace('8080', port))
  writeFileSync(file('users.csv'), 'Ada,1\nBo,2\n')
  const ended = await runCommand(['run', file('plan.jmx'), '--json', '--quiet'], options)
  expect(summaryOf(ended).ledger, ended.stderr).toMatchObject({ completed: 4, failed: 0 })
  expect(ended.stderr).toContain('warning: Users / Script: Line 1 has no translation (File)')
  expect(counts()).toEqual({ 'POST /login': 4, 'GET /orders/7': 4 })
  expect(seen.find(({ line }) => line === 'GET /orders/7')).toMatchObject({ authorization: 'Bearer 7' })
  expect(seen.flatMap(({ body }) => (body === '' ? [] : [body])).sort()).toEqual([
    '{"user":"Ada","pin":"1"}',
    '{"user":"Ada","pin":"1"}',
    '{"user":"Bo","pin":"2"}',
    '{"user":"Bo","pin":"2"}',
  ])
})

test('failed requests of a JMeter plan are errors, and its unread settings are warnings of the result', async () => {
  const { hostname, port } = new URL(base)
  const text = plan({}, group({ users: 2, loops: 3 }, http('A', 'GET /broken', { odd: 1 }), http('B', 'GET /broken')))
  writeFileSync(file('plan.jmx'), text.replace('shop.test', hostname).replace('8080', port))
  const ended = await runCommand(['run', file('plan.jmx'), '-l', 'errors<1%', '--json', '--quiet'], options)
  expect(ended.code).toBe(99)
  expect(summaryOf(ended).ledger).toMatchObject({ failed: 6 })
  expect(counts()).toEqual({ 'GET /broken': 12 })
  for (const output of [ended.stderr, ended.stdout]) expect(output).toContain('odd (Users / A): This setting is not')
})

test('an Artillery script runs as it is, with the data file beside it and one of its environments', async () => {
  const login = { url: '/login', json: { user: '{{ name }}', pin: '{{ pin }}' }, capture: { json: '$.id', as: 'id' } }
  const script = {
    config: {
      environments: { local: { target: base }, other: { target: silent.url } },
      phases: [{ duration: 1, arrivalCount: 4 }],
      payload: { path: './people.csv', fields: ['name', 'pin'], order: 'sequence' },
    },
    scenarios: [{ flow: [{ post: login }, { function: 'choose' }, { get: { url: '/orders/{{ id }}' } }] }],
  }
  writeFileSync(file('artillery.json'), JSON.stringify(script))
  writeFileSync(file('people.csv'), 'Ada,1\nBo,2\n')
  const flags = ['--env', 'local', '--drop', 'scenario 1: choose', '--json', '--quiet']
  const ended = await runCommand(['run', file('artillery.json'), ...flags], options)
  expect(summaryOf(ended).ledger, ended.stderr).toMatchObject({ completed: 4, failed: 0 })
  expect(counts()).toEqual({ 'POST /login': 4, 'GET /orders/7': 4 })
  expect(seen.flatMap(({ body }) => (body === '' ? [] : [body])).sort()).toEqual([
    '{"user":"Ada","pin":1}',
    '{"user":"Ada","pin":1}',
    '{"user":"Bo","pin":2}',
    '{"user":"Bo","pin":2}',
  ])
  const unknown = await runCommand(['run', file('artillery.json'), '--env', 'locl'], options)
  expect(unknown.stderr).toContain('The script has no environment "locl".')
})

test('a Postman collection runs as it is, with its environment or single values', async () => {
  const script = (listen: string, ...exec: string[]): object => ({ listen, script: { exec } })
  const login = {
    name: 'login',
    event: [
      script('prerequest', "pm.environment.set('user', 'ada')"),
      script(
        'test',
        "pm.test('ok', () => pm.response.to.have.status(200))",
        "pm.environment.set('token', pm.response.json().token)",
      ),
    ],
    request: {
      method: 'POST',
      url: '{{baseUrl}}/login',
      body: { mode: 'urlencoded', urlencoded: [{ key: 'user', value: '{{user}}' }] },
    },
  }
  const auth = { type: 'bearer', bearer: [{ key: 'token', value: '{{token}}' }] }
  const orders = { name: 'orders', request: { method: 'GET', url: '{{baseUrl}}/orders?shop={{shopPassword}}', auth } }
  const schema = 'https://schema.getpostman.com/json/collection/v2.1.0/collection.json'
  writeFileSync(file('shop.json'), JSON.stringify({ info: { name: 'Shop', schema }, item: [login, orders] }))
  writeFileSync(
    file('shop-staging.json'),
    JSON.stringify({ name: 's', _postman_variable_scope: 'environment', values: [{ key: 'baseUrl', value: base }] }),
  )
  const run = ['run', file('shop.json'), '-c', '1', '-n', '2', '--json', '--quiet']
  expect(await runCommand(run, options)).toMatchObject({
    code: 2,
    stderr: expect.stringMatching(
      /does not name the server \(\{\{baseUrl\}\}\/login\)[^]*--server URL, or the exported environment/,
    ),
  })
  expect(await runCommand([...run, '--env', file('shop-staging.json')], options)).toMatchObject({
    code: 2,
    stderr: expect.stringMatching(/These variables have no value: shopPassword\.[^]*--env shopPassword=VALUE/),
  })
  expect(seen).toEqual([])
  const ended = await runCommand([...run, '--env', file('shop-staging.json'), '--env', 'shopPassword=eu'], options)
  expect(summaryOf(ended).ledger, ended.stderr).toMatchObject({ completed: 2, failed: 0 })
  expect(seen.map(({ line, body, authorization }) => [line, body, authorization]).slice(0, 2)).toEqual([
    ['POST /login', 'user=ada', ''],
    ['GET /orders?shop=eu', '', 'Bearer fresh'],
  ])
})

test('files of all formats run as they are, also compressed', async () => {
  const openApi = {
    openapi: '3.0.0',
    info: { title: 'Shop', version: '1' },
    paths: { '/orders': { get: { responses: {} } } },
  }
  const har = {
    log: {
      entries: [{ request: { method: 'GET', url: 'http://x.test/orders', headers: [] }, response: { status: 200 } }],
    },
  }
  const files: Record<string, string> = {
    'orders.sh': `curl http://x.test/orders\n`,
    'orders.txt': 'GET http://x.test/orders\n',
    'orders.js': 'fetch("http://x.test/orders", { "method": "GET" });',
    'orders.har': JSON.stringify(har),
    'openapi.json': JSON.stringify(openApi),
    'k6-options.json': '{"vus":1,"iterations":1}',
  }
  for (const [name, text] of Object.entries(files)) {
    writeFileSync(file(name), text)
    writeFileSync(file(`${name}.gz`), gzipSync(text))
    for (const source of [file(name), file(`${name}.gz`)]) {
      seen = []
      const server = name.startsWith('k6') ? `${base}/orders` : base
      const ended = await runCommand(
        ['run', source, '--server', server, '-c', '1', '-n', '1', '--json', '--quiet'],
        options,
      )
      expect(ended, `${source}: ${ended.stderr}`).toMatchObject({ code: 0 })
      expect(counts(), source).toEqual({ 'GET /orders': 1 })
    }
  }
  writeFileSync(file('locustfile.py'), 'from locust import HttpUser, task\n\nclass Shop(HttpUser):\n  pass\n')
  for (const command of ['run', 'import'])
    expect(await runCommand([command, file('locustfile.py')], options)).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(/Locust and Gatling tests are programs[^]*stampede record URL/),
    })
})

test('an Insomnia export runs with one of its environments, and uses the token of its login', async () => {
  const token = `{% response 'body', 'login', 'b64::${btoa('$.id')}::46b', 'never', 60 %}`
  const resource = (type: string, fields: object): object => ({ _type: type, ...fields })
  const request = (id: string, fields: object): object =>
    resource('request', { _id: id, name: id, parentId: 'wrk', ...fields })
  const environment = (id: string, parentId: string, data: object): object =>
    resource('environment', { _id: id, name: id, parentId, data })
  const resources = [
    resource('workspace', { _id: 'wrk', name: 'Shop' }),
    request('orders', { url: '{{ _.url }}/orders', authentication: { type: 'bearer', token } }),
    request('login', { url: '{{ _.url }}/login', method: 'POST', body: { mimeType: 'text/plain', text: 'ada' } }),
    environment('base', 'wrk', {}),
    environment('closed', 'base', { url: silent.url }),
    environment('local', 'base', { url: base }),
  ]
  writeFileSync(file('insomnia.json'), JSON.stringify({ _type: 'export', __export_format: 4, resources }))
  const run = ['run', file('insomnia.json'), '-c', '1', '-n', '2', '--json', '--quiet']
  const ended = await runCommand([...run, '--env', 'local'], options)
  expect(summaryOf(ended).ledger, ended.stderr).toMatchObject({ completed: 2, failed: 0 })
  expect(counts()).toEqual({ 'POST /login': 2, 'GET /orders': 2 })
  expect(seen.find(({ line }) => line === 'GET /orders')).toMatchObject({ authorization: 'Bearer 7' })
  expect(await runCommand([...run, '--env', 'prod'], options)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('Available: closed, local.'),
  })
})

test('a Taurus configuration runs as it is, with the JMeter plan and the data file beside it', async () => {
  const { hostname, port } = new URL(base)
  const text = plan({}, group({ users: 9 }, http('Plan', 'GET /plan')))
  writeFileSync(file('taurus.jmx'), text.replace('shop.test', hostname).replace('8080', port))
  writeFileSync(file('names.csv'), 'name\nAda\nBo\n')
  const login = { url: '/login', method: 'POST', body: '${name}', 'extract-jsonpath': { id: '$.id' } }
  const config = {
    execution: [
      { scenario: 'shop', concurrency: 2, iterations: 2 },
      { scenario: 'taurus.jmx', concurrency: 1, iterations: 3 },
    ],
    scenarios: { shop: { 'default-address': base, 'data-sources': ['names.csv'], requests: [login, '/orders/${id}'] } },
    reporting: [{ module: 'passfail', criteria: ['failures>0%'] }],
  }
  writeFileSync(file('taurus.json'), JSON.stringify(config))
  const ended = await runCommand(['run', file('taurus.json'), '--json', '--quiet'], options)
  expect(summaryOf(ended).ledger, ended.stderr).toMatchObject({ completed: 7, failed: 0 })
  expect(counts()).toEqual({ 'POST /login': 4, 'GET /orders/7': 4, 'GET /plan': 3 })
  expect(seen.flatMap(({ body }) => (body === '' ? [] : [body])).sort()).toEqual(['Ada', 'Ada', 'Bo', 'Bo'])
})
