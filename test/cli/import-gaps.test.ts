import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { parse } from 'yaml'
import { element, group, http, plan } from '../main/imports/jmeter/plan-text.ts'
import { serve } from '../support/answering-server.ts'
import { runCli } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'

/** What an import leaves out or makes up never changes a verdict or a write, unless the user has decided so. */

async function project(files: (url: string) => Record<string, string | object>) {
  const [folder, { seen, url }] = [temporaryFolder(), await serve()]
  onTestFinished(folder.remove)
  for (const [name, content] of Object.entries(files(url)))
    writeFileSync(join(folder.path, name), typeof content === 'string' ? content : JSON.stringify(content))
  return {
    seen,
    url,
    sent: () => [...new Set(seen.splice(0).map(({ method, path }) => `${method} ${path}`))].toSorted(),
    read: (name: string) => parse(readFileSync(join(folder.path, name), 'utf8')),
    cli: (...args: string[]) => runCli(args, { dataDir: join(folder.path, 'data'), cwd: folder.path }),
  }
}

describe('a number of the load that is not known', () => {
  const files = (url: string) => {
    const server = { 'HTTPSampler.domain': '127.0.0.1', 'HTTPSampler.port': new URL(url).port }
    const phases = [{ duration: 1, arrivalRate: '{{ $env.ARRIVALS }}' }]
    return {
      'plan.jmx': plan({}, group({ users: '${__Random(5,9)}' }, http('list', 'GET /list', server))),
      'shop.json': { config: { target: url, phases }, scenarios: [{ flow: [{ get: { url: '/list' } }] }] },
    }
  }

  test('refuses a run until it is given by the name in the message', async () => {
    const { cli, seen } = await project(files)
    const refused = await cli('run', 'plan.jmx')
    expect([refused.code, seen.length]).toEqual([2, 0])
    const [, name] = /--env (\w+)=VALUE/.exec(refused.stderr)!
    const given = await cli('run', 'plan.jmx', '--env', `${name}=3`)
    expect([given.code, seen.length]).toEqual([0, 3])
    expect(given.stdout + given.stderr).not.toContain(name)
  })

  test.each([
    ['plan.jmx', ['--iterations', '2'], ['--users', '2']],
    ['shop.json', ['--iterations', '2'], ['--rate', '20']],
  ])('refuses %s unless flags replace that load', async (file, length, size) => {
    const { cli, seen } = await project(files)
    expect([(await cli('run', file, ...length)).code, seen.length]).toEqual([2, 0])
    expect([(await cli('run', file, ...length, ...size)).code, seen.length]).toEqual([0, 2])
  })
})

describe('an assertion that is left out', () => {
  const NAME = 'order / Signed'
  const files = (url: string) => {
    const server = { 'HTTPSampler.domain': '127.0.0.1', 'HTTPSampler.port': new URL(url).port }
    const order = http('order', 'GET /order', server, element('SMIMEAssertion', 'Signed'))
    return { 'plan.jmx': plan({}, group({}, order, http('list', 'GET /list', server))) }
  }

  test('refuses a run and a search until it is dropped by its name', async () => {
    const { cli, sent } = await project(files)
    for (const command of [['run'], ['capacity', '-l', 'errors<1%'], ['run', '--drop', '*']]) {
      const refused = await cli(...command, 'plan.jmx')
      expect([refused.code, sent()]).toEqual([2, []])
      expect(refused.stderr).toContain(`--drop "${NAME}"`)
    }
    const dropped = await cli('run', 'plan.jmx', '--drop', NAME)
    expect([dropped.code, sent()]).toEqual([0, ['GET /list', 'GET /order']])
    expect(dropped.stdout + dropped.stderr).not.toContain('Signed')
  })

  test('is only named by --explain and try, and refuses nothing if its request is not selected', async () => {
    const { cli, sent } = await project(files)
    for (const command of [['run', '--explain'], ['try']])
      expect(await cli(...command, 'plan.jmx')).toMatchObject({ code: 0, stderr: expect.stringContaining(NAME) })
    sent()
    expect([(await cli('run', 'plan.jmx', '--select', 'list')).code, sent()]).toEqual([0, ['GET /list']])
  })

  test('refuses the saved import and the stored task, unless the import has dropped it', async () => {
    const { cli, sent, read } = await project(files)
    expect((await cli('import', 'plan.jmx', '-o', 'task.yaml')).stderr).toContain(`--drop "${NAME}"`)
    expect(read('task.yaml').imported.leftOut).toMatchObject([{ what: NAME, gap: 'verdict' }])
    const { id } = JSON.parse((await cli('task', 'create', 'task.yaml', '--json')).stdout)
    expect([(await cli('run', 'task.yaml')).code, (await cli('task', 'start', id)).code, sent()]).toEqual([2, 2, []])
    expect((await cli('task', 'start', id, '--drop', NAME)).code).toBe(0)
    await cli('import', 'plan.jmx', '-o', 'dropped.yaml', '--drop', NAME)
    expect((await cli('run', 'dropped.yaml')).code).toBe(0)
  })

  test('refuses an import that was saved before marks had a kind', async () => {
    const imported = { from: 'jmeter', leftOut: [{ what: 'order / ${name}', why: 'unchecked' }] }
    const { cli, sent } = await project((url) => ({
      'task.yaml': { schema: 'stampede.task/1', load: { users: 1, iterations: 1 }, request: { url }, imported },
    }))
    const refused = await cli('run', 'task.yaml')
    expect([refused.code, sent()]).toEqual([2, []])
    expect(refused.stderr).toContain("--drop 'order / ${name}'")
  })
})

describe('an id that an OpenAPI import has made up', () => {
  const inPath = (schema: object) => [
    { name: 'id', in: 'path', required: true, schema: { type: 'integer', ...schema } },
  ]
  const json = (name: string) => ({
    requestBody: { content: { 'application/json': { schema: { properties: { [name]: { type: 'string' } } } } } },
  })
  const api = (paths: object) =>
    project((url) => ({ 'api.json': { openapi: '3.0.3', info: { title: 'API' }, servers: [{ url }], paths } }))
  const MANY = ['--users', '1', '-n', '100']

  test('gets no write until it is given or confirmed, and one warning names all of them', async () => {
    const { cli, sent } = await api({
      '/users/{id}': { parameters: inPath({}), get: {}, delete: {} },
      '/orders': { post: json('cartId') },
    })
    const held = await cli('run', 'api.json', ...MANY)
    expect([held.code, sent()]).toEqual([0, ['GET /users/1']])
    expect(held.stderr.match(/.*made-up.*/g)).toEqual([
      expect.stringMatching(/2 requests are not sent.*users_id, cartId.*--var users_id=VALUE/),
    ])
    await cli('run', 'api.json', ...MANY, '--var', 'users_id=1')
    expect(sent()).toEqual(['DELETE /users/1', 'GET /users/1'])
  })

  test('can be an example, and refuses the run and try if no request is left', async () => {
    const { cli, sent } = await api({ '/items/{id}': { parameters: inPath({ example: 1 }), delete: {}, patch: {} } })
    expect((await cli('import', 'api.json', '-o', 'task.yaml')).stderr).toContain('--var items_id=VALUE')
    for (const command of [
      ['run', 'api.json'],
      ['run', 'task.yaml'],
      ['try', 'api.json'],
    ]) {
      const refused = await cli(...command)
      expect([refused.code, sent()]).toEqual([2, []])
      expect(refused.stderr).toContain('--var items_id=VALUE')
    }
    await cli('run', 'api.json', ...MANY, '--var', 'items_id=77')
    expect(sent()).toEqual(['DELETE /items/77', 'PATCH /items/77'])
  })

  test('does not hold back a login', async () => {
    const { cli, sent } = await api({ '/oauth/token': { post: json('client_id') } })
    const ended = await cli('run', 'api.json', '-n', '1')
    expect([ended.code, sent()]).toEqual([0, ['POST /oauth/token']])
    expect(ended.stdout + ended.stderr).not.toContain('made-up')
  })
})

const har = (url: string) => ({
  log: { entries: [{ request: { method: 'PUT', url, bodySize: 9 }, response: { status: 200 } }] },
})
const artillery = (url: string, flow: object[], config = {}) => ({
  config: { target: url, ...config },
  scenarios: [{ name: 'buy', flow }],
})
const taurus = (url: string, criterion: string) => ({
  execution: {
    iterations: 2,
    scenario: { 'retrieve-resources': false, requests: [url, { url: `${url}b`, assert: ['absent'] }] },
  },
  reporting: [{ module: 'passfail', criteria: [criterion] }],
})

test.each<[string, string, string, (url: string) => string | object]>([
  ['a body that was not recorded', 'PUT /', 'visit.har', har],
  ['a variable of the shell', '$ID', 'delete.txt', (url) => `curl -X DELETE "${url}users/$ID"`],
  ['a body file that is missing', '@gone.json', 'targets.txt', (url) => `GET ${url}\n\nPOST ${url}\n@gone.json\n`],
  [
    'a function without its processor',
    'buy: sign',
    'a.yml',
    (url) => artillery(url, [{ function: 'sign' }, { get: { url: '/' } }]),
  ],
  [
    'a limit on an unknown metric',
    'ensure: orders < 5',
    'a.yml',
    (url) => artillery(url, [{ get: { url: '/' } }], { ensure: { thresholds: [{ orders: 5 }] } }),
  ],
  ['a criterion for a time window', 'avg-rt>1m for 10s', 't.yml', (url) => taurus(url, 'avg-rt>1m for 10s')],
  [
    'a threshold of a script that cannot be read',
    'checks{}: rate>0',
    'script.js',
    (url) => `import http from 'k6/http'
      export const options = { thresholds: { 'checks{}': ['rate>0'] } }
      export default function () { http.get('${url}') }`,
  ],
])('%s is a gap', async (_, name, file, content) => {
  const { cli, sent } = await project((url) => ({ [file]: content(url) }))
  const refused = await cli('run', file, '-n', '1')
  expect([refused.code, sent()]).toEqual([2, []])
  expect(refused.stderr).toContain(`${name}: `)
  const dropped = await cli('run', file, '-n', '1', '--drop', name)
  expect([dropped.code, sent().length > 0], dropped.stderr).toEqual([0, true])
})

test('try is refused by a gap that changes a write', async () => {
  const { cli, sent } = await project((url) => ({ 'visit.har': har(url) }))
  expect([(await cli('try', 'visit.har')).code, sent()]).toEqual([2, []])
})

test('a criterion of Taurus limits the share of failed requests, not of iterations', async () => {
  const { cli } = await project((url) => ({
    'ok.yml': taurus(url, 'failures>60%'),
    'bad.yml': taurus(url, 'failures>40%'),
  }))
  const codeOf = async (file: string) => (await cli('run', file)).code
  expect([await codeOf('ok.yml'), await codeOf('bad.yml')]).toEqual([0, 99])
})

test('a variable of the shell in a header of a cURL command is sent with its value, or asked for', async () => {
  const { cli, seen, url } = await project((url) => ({ 'get.txt': `curl ${url} -H "X-Team: a-\${TEAM}"` }))
  expect(await cli('run', 'get.txt', '-n', '1')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('--env TEAM='),
  })
  await cli('run', 'get.txt', '-n', '1', '--env', 'TEAM=red')
  await cli('run', '--curl', `curl ${url} -H "X-Team: $TEAM" -H 'X-Price: $5'`, '-n', '1', '--env', 'TEAM=blue')
  expect(seen.map(({ headers }) => headers['x-team'])).toEqual(['a-red', 'blue'])
})
