import { expect, it } from 'vitest'
import { compileRunServer, NO_SERVER } from '../../../../src/main/engine/iteration/targets/step-links.ts'
import { compileRequest } from '../../../../src/main/engine/request/compile-request.ts'
import { mayReachFor } from '../../../../src/main/engine/request/destination.ts'
import { withServers } from '../../../../src/shared/environments/apply-environment.ts'
import { parseWrittenTask } from '../../../../src/shared/environments/written-task.ts'
import { reachedHosts } from '../../../../src/shared/task/running/route.ts'
import { parseTaskSpec, requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { serve } from '../../../support/answering-server.ts'
import { runCode } from '../../../support/code-run.ts'
import { runFlow } from '../../../support/flow-run.ts'

const load = { users: 1, iterations: 4 }
const portOf = ({ url }: { url: string }): string => new URL(url).port
const shops = (...rows: string[]) => ({ shops: { csv: 'shops.csv', content: `host,port\n${rows.join('\n')}\n` } })
const OF_ROW = 'http://{{shops.host}}:{{shops.port}}'

it('a single request goes to the server of each row, with its login and the right Host', async () => {
  const servers = [await serve(), await serve()]
  const { aggregate } = await runFlow({
    load,
    data: shops(...servers.map((one) => `127.0.0.1,${portOf(one)}`)),
    auth: { type: 'bearer', token: 'abc' },
    request: { url: `${OF_ROW}/items/{{seq}}` },
  })
  expect(aggregate.ledger()).toMatchObject({ completed: 4, failed: 0 })
  expect(servers.map(({ seen }) => seen.map(({ path }) => path).join())).toEqual([
    '/items/1,/items/3',
    '/items/2,/items/4',
  ])
  for (const one of servers)
    expect(one.seen[0]!.headers).toMatchObject({ host: `127.0.0.1:${portOf(one)}`, authorization: 'Bearer abc' })
  expect(aggregate.reached.servers?.toSorted()).toEqual(servers.map(({ url }) => url.slice(0, -1)).toSorted())
})

it('a user stays with the server that its login names, with cookies, redirects and links', async () => {
  const shard = await serve(({ path }) =>
    path === '/a' ? [302, '', { location: '/b', 'set-cookie': 'id=7' }] : '{"next":"/c"}',
  )
  const front = await serve(`{"port":${portOf(shard)}}`)
  const url = 'http://127.0.0.1:{{step.port}}'
  const steps = [
    { name: 'login', once: 'user', request: { url: front.url }, extract: { port: '$.port' } },
    { name: 'a', request: { url: `${url}/a` }, extract: { next: '$.next' }, thinkTime: '1ms' },
    { name: 'c', request: { url: `${url}/{{raw step.next}}` } },
  ]
  const run = await runCode({ steps, transport: { follow: true } }, { iterations: 2 })
  expect([run.iterations, front.seen.length]).toEqual([[true, true], 1])
  expect(shard.seen.map(({ path, headers }) => `${path} ${headers.cookie ?? '-'}`).join()).toBe(
    '/a -,/b id=7,/c id=7,/a id=7,/b id=7,/c id=7',
  )
})

it('code can choose the port, sees the real URL, and may add a credential', async () => {
  const server = await serve()
  const before = `pm.variables.set('port', ${portOf(server)})
    console.log(pm.request.url.toString())
    pm.request.headers.add({ key: 'authorization', value: 'Bearer own' })`
  const run = await runCode({ steps: [{ name: 'a', before, request: { url: 'http://127.0.0.1:{{step.port}}/a' } }] })
  expect([run.iterations, run.log]).toEqual([[true], [`${server.url}a`]])
  expect(server.seen[0]!.headers).toMatchObject({ authorization: 'Bearer own', host: `127.0.0.1:${portOf(server)}` })
})

it.each(['', '127.0.0.1/x?', 'a@127.0.0.1', '127.0.0.1#', 'http://127.0.0.1', '127.0.0.1:1'])(
  'the host %j fails its step, and nothing is sent',
  async (host) => {
    const server = await serve()
    const steps = [{ name: 'a', request: { url: `${OF_ROW}/` } }]
    const run = await runCode({ data: shops(`${host},${portOf(server)}`), steps })
    expect([run.steps[0]!.failure, server.seen]).toEqual([expect.stringContaining(`"${host}:${portOf(server)}"`), []])
  },
)

it('a host that the guard refuses gets no request', async () => {
  const server = await serve()
  const task = { data: shops(`127.0.0.1,${portOf(server)}`), steps: [{ name: 'a', request: { url: `${OF_ROW}/` } }] }
  const run = await runCode(task, { mayReach: async () => false })
  expect([run.steps[0]!.failure, server.seen]).toEqual([expect.stringContaining('--allow-host 127.0.0.1'), []])
})

it('only a written host is allowed with the task', async () => {
  const steps = [{ request: { url: `${OF_ROW}/` } }, { request: { url: 'https://api.example:{{shops.port}}/' } }]
  const spec = requireTaskSpec({ load, data: shops('shop.example,80'), steps })
  const isPublic = async () => ['93.184.216.34']
  expect(reachedHosts(spec).map(({ host }) => host)).toEqual(['api.example'])
  expect(await mayReachFor(spec, [])('shop.example', isPublic)).toBe(false)
  expect(await mayReachFor(spec, ['shop.example'])('shop.example', isPublic)).toBe(true)
})

it.each([
  ['{{shops.host}}/a', 'only after http://'],
  ['ws://{{shops.host}}/a', 'only after http://'],
  ['http://{{shops.host}}:x/a', 'port'],
  ['http://{{shops.hots}}/a', 'hots'],
  ['http://{{shops.host}}.{{env.SITE}}/a', 'no value before the run'],
])('refuses the URL %s', (url, text) => {
  const parsed = parseTaskSpec({ load, data: shops('a,1'), request: { url } })
  expect(JSON.stringify(parsed.ok ? '' : parsed.problems)).toContain(text)
  expect(parsed).toMatchObject({ problems: [{ path: 'request.url' }] })
})

it('a saved task keeps variables of both kinds in its host', () => {
  const url = 'http://{{shops.host}}.{{vars.site}}/a'
  const parsed = parseWrittenTask({ load, data: shops('a,1'), vars: { site: 'shop.test' }, request: { url } })
  expect(parsed).toMatchObject({ value: { steps: [{ request: { url } }] } })
})

it('a long value that is no host is not shown in part, because a part of a secret is not masked', async () => {
  const run = await runCode({
    data: shops(`x/${'s'.repeat(150)},80`),
    steps: [{ name: 'a', request: { url: `${OF_ROW}/` } }],
  })
  expect(run.steps[0]!.failure).toContain('is "…"')
})

it('an environment replaces a server that comes from a value', async () => {
  const [original, staging] = [await serve(), await serve()]
  const steps = [`${OF_ROW}/host`, 'http://127.0.0.1:{{shops.port}}/port'].map((url) => ({ request: { url } }))
  const spec = requireTaskSpec({
    load: { users: 1, iterations: 1 },
    data: shops(`127.0.0.1,${portOf(original)}`),
    steps,
  })
  await runFlow(
    withServers(spec, { name: 'staging', servers: { [original.url.slice(0, -1)]: staging.url.slice(0, -1) } }, spec),
  )
  expect([original.seen, staging.seen.map(({ path }) => path)]).toEqual([[], ['/host', '/port']])
  expect(staging.seen[0]!.headers.host).toBe(`127.0.0.1:${portOf(staging)}`)
})

it('finds the server of a step without a request, and prepares its certificates only once', () => {
  const transport = { certificates: [{ host: '*.shop.test', pfx: '{{env.PFX}}' }] }
  const task = requireTaskSpec({ load, env: { PFX: 'MAA=' }, transport, request: { url: `https://${NO_SERVER}/` } })
  const request = compileRequest(task)
  const server = compileRunServer('s{{seq}}.shop.test', task, { vars: {}, env: {}, seed: 1, data: new Map() })
  const origin = server.originOf(request, 1)
  expect(origin).toMatchObject({ host: 's1.shop.test', port: 443, tls: { pfx: 'MAA=' } })
  expect(origin).not.toHaveProperty('wire')
  expect(server.moved(request, 2)!.certificates).toBe(request.certificates)
})
