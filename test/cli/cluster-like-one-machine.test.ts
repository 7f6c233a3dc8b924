import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { startCli, summaryOf } from '../support/cli.ts'
import { test, type Terminal } from '../support/cluster-test.ts'
import type { ClusterProcesses } from '../support/cluster.ts'
import { startSite } from '../support/site.ts'
import { until } from '../support/until.ts'

const ON_WORKERS = ['--workers', '2', '--no-local-load']

async function prepare(cluster: ClusterProcesses, workers = 2) {
  const seen: string[] = []
  const options = { env: { STAMPEDE_ALLOW_SCRIPTS: 'true' }, args: ['--threads', '2'] }
  await Promise.all(['w1', 'w2'].slice(0, workers).map((name) => cluster.worker(name, options)))
  return { seen, url: await startSite(({ asked }) => ({ json: seen.push(asked) })) }
}

function start({ options }: Terminal, task: object, flags = ON_WORKERS) {
  const file = join(options.dataDir, 'task.json')
  writeFileSync(file, JSON.stringify(task))
  return startCli(['run', file, ...flags, '--strategy', 'even', '--json'], options)
}

const count = "pm.variables.set('number', pm.shared.update('orders', (n = 0) => n + 1))"
const ordersOf = (seen: string[]) =>
  seen
    .flatMap((line) => /orders\/(\d+)/.exec(line)?.[1] ?? [])
    .map(Number)
    .sort((a, b) => a - b)
const upTo = (length: number) => Array.from({ length }, (_, i) => i + 1)

test(
  'a command that has lost Redis executes the teardown after the end of the load',
  { timeout: 180_000 },
  async ({ cluster, terminal }) => {
    const { seen, url } = await prepare(cluster)
    const steps = [
      { name: 'create', once: 'setup', request: { method: 'POST', url: `${url}/account` } },
      { name: 'page', request: { url: `${url}/page` } },
      { name: 'remove', once: 'teardown', request: { method: 'DELETE', url: `${url}/account` } },
    ]
    const command = start(terminal, { load: { rate: 2, duration: '20s' }, steps }, [])
    await until('some load', async () => seen.length > 6)
    await cluster.redis.crash()
    const ended = await command.ended

    expect([ended.code, summaryOf(ended).ending]).toMatchObject([98, { cause: 'aborted', warnings: [] }])
    expect(seen.filter((line) => line !== 'GET /page')).toEqual(['POST /account', 'DELETE /account'])
    expect(seen.at(-1)).toBe('DELETE /account')
  },
)

test('one user gets the turns of a rate limit that the users of another machine leave', async ({
  cluster,
  terminal,
}) => {
  const { seen, url } = await prepare(cluster)
  const step = { request: { url: `${url}/search` }, rateLimit: 'search' }
  const scenarios = {
    robot: { load: { users: 1, duration: '16s' }, steps: [step] },
    guests: { load: { users: 9, duration: '16s' }, steps: [{ ...step, thinkTime: '16s' }] },
  }
  const ended = await start(terminal, { rateLimits: { search: { rate: 3 } }, scenarios }).ended
  const { nodes, ending } = summaryOf(ended)

  expect([ended.code, nodes.length, ending!.warnings.map(({ kind }) => kind)]).toEqual([
    0,
    2,
    expect.not.arrayContaining(['rate-limit']),
  ])
  // By its users, the robot's machine would have at most 29 of the 48 turns, and the other would use 5.
  expect(seen.length).toBeGreaterThan(36)
  expect(seen.length).toBeLessThanOrEqual(48)
})

test('a shared counter gives each number once, and the result says that one machine has sent the load', async ({
  cluster,
  terminal,
}) => {
  const { seen, url } = await prepare(cluster)
  const steps = [{ request: { url: `${url}/orders/{{number}}` }, before: count }]
  const ended = await start(terminal, { load: { users: 4, iterationsPerUser: 5 }, steps }).ended
  const { nodes, ending } = summaryOf(ended)

  expect([ended.code, ordersOf(seen), nodes.length, ending!.warnings]).toEqual([0, upTo(20), 1, []])
  expect(JSON.stringify(ending!.remarks)).toContain('one machine sends the whole load')
})

test('scenarios with a counter, a queue or a large file of their own stay together, and others use all machines', async ({
  cluster,
  terminal,
}) => {
  const { seen, url } = await prepare(cluster)
  writeFileSync(join(terminal.options.dataDir, 'large.bin'), Buffer.alloc(5 << 20))
  const order = { name: 'order', request: { url: `${url}/orders/{{number}}` }, before: count }
  const secret = "pm.shared.set('token', ['made', 'in', 'setup'].join('-'))"
  const scenarios = {
    customers: {
      load: { users: 1, iterations: 40 },
      steps: [{ name: 'open', once: 'setup', request: { url }, before: secret }, order],
      flow: ['order', { put: 'orders', value: '{{number}}' }],
    },
    uploads: {
      load: { users: 2, iterations: 4 },
      steps: [{ ...order, request: { ...order.request, method: 'PUT', bodyFile: 'large.bin' } }],
    },
    clerks: {
      load: { users: 4, iterationsPerUser: 10 },
      steps: [{ name: 'ship', request: { url: `${url}/ship/{{step.id}}` } }],
      flow: [{ take: 'orders', as: 'id', wait: '1m' }, 'ship'],
    },
    readers: {
      load: { users: 4, iterationsPerUser: 1 },
      steps: [{ request: { url }, before: "console.log(pm.shared.get('token').toString())" }],
    },
  }
  const ended = await start(terminal, { scenarios }).ended
  const summary = summaryOf(ended)

  expect([ended.code, ordersOf(seen), summary.ledger.failed], ended.stderr).toEqual([0, upTo(44), 0])
  expect([seen.filter((line) => line.includes('ship')).length, summary.nodes.length]).toEqual([40, 2])
  expect(JSON.stringify(summary.ending!.remarks)).toContain('customers, uploads, clerks pass values')
  expect(JSON.stringify(summary)).not.toContain('made-in-setup')
})

test('a teardown sees what the users have changed, or the run is refused before its setup', async ({
  cluster,
  terminal,
}) => {
  const { seen, url } = await prepare(cluster)
  const steps = [
    { name: 'open', once: 'setup', request: { url } },
    { name: 'order', request: { url: `${url}/orders/{{number}}` }, before: count },
    {
      name: 'close',
      once: 'teardown',
      request: { url: `${url}/close/{{last}}` },
      before: "pm.variables.set('last', pm.shared.get('orders'))",
    },
  ]
  const task = { load: { users: 4, iterationsPerUser: 2 }, steps }
  const refused = await start(terminal, task).ended
  expect([refused.code, seen, refused.stderr]).toEqual([3, [], expect.stringContaining('--no-local-load')])

  expect([(await start(terminal, task, ['--workers', '2']).ended).code, seen.at(-1)]).toEqual([0, 'GET /close/8'])
})

test.for([2, 0])(
  'a change of a shared value that no script shows fails its step with %d workers',
  async (workers, { cluster, terminal }) => {
    const { seen, url } = await prepare(cluster, workers)
    const steps = [{ request: { url }, before: "pm[['sha', 'red'].join('')].set('n', 1)" }]
    const { errors } = summaryOf(
      await start(terminal, { load: { users: 2, iterationsPerUser: 1 }, steps }, workers > 0 ? ON_WORKERS : []).ended,
    )
    expect([seen, JSON.stringify(errors)]).toEqual([
      [],
      expect.stringContaining('other machines would miss this change'),
    ])
  },
)
