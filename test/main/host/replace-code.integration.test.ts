import { appendFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { connectRedis, type RedisLink } from '../../../src/main/backend/redis/link/connection.ts'
import { Envelopes } from '../../../src/main/backend/redis/envelopes/envelopes.ts'
import type { TaskStore } from '../../../src/main/backend/task-store.ts'
import { initCluster, type InitOptions } from '../../../src/main/host/init-cluster.ts'
import { installWorker, withClusterOf } from '../../../src/main/host/join-worker.ts'
import { leaveHost } from '../../../src/main/host/leave-host.ts'
import { executeProgram, Machine } from '../../../src/main/host/machine.ts'
import { chooseRedis } from '../../../src/main/host/programs.ts'
import { replaceCode } from '../../../src/main/host/replace-code.ts'
import { accessOfJoinCode, writeJoinCode, type JoinCode } from '../../../src/shared/cluster/join-code.ts'
import { openRunOf, specOf, summaryOf } from '../../contract/fixtures.ts'
import { serve } from '../../support/answering-server.ts'
import { shopWithScenarios } from '../../support/cluster-runs.ts'
import { until } from '../../support/until.ts'
import { runCli, summaryOf as printedSummary } from '../../support/cli.ts'
import { FolderHost } from '../../support/folder-host.ts'
import { temporaryFolder } from '../../support/folder.ts'
import { measuredPoints, repeated } from '../../support/measured-points.ts'
import { freePort } from '../../support/ports.ts'
import { otherProgram } from '../../support/programs.ts'
import { waitForSlowRedis } from '../../support/redis-time.ts'

waitForSlowRedis()

const cli = fileURLToPath(new URL('../../../out/main/cli.js', import.meta.url))
const installation = { command: [process.execPath, cli] as [string, string], isElectron: false }
const [first, second] = [new FolderHost(installation), new FolderHost(installation)]
const laptop = temporaryFolder()
let options: InitOptions
let code: JoinCode

beforeAll(async () => {
  first.beforeStart = (name, credentials) => {
    if (name === 'stampede-redis') appendFileSync(join(credentials, 'users.acl'), 'user test on >test ~* +@all\n')
  }
  options = {
    address: null,
    port: await freePort(),
    settings: await named('first'),
    ownAddresses: ['127.0.0.1'],
    subnets: ['127.0.0.1/8'],
    redisProgram: otherProgram('redis-server'),
    memoryBytes: 2 ** 30,
  }
  code = await initCluster(first, options)
  await installWorker(second, async () => code, await named('second'))
}, 120_000)
afterAll(async () => {
  await Promise.all([first.remove(), second.remove()])
  laptop.remove()
})

async function named(name: string): Promise<Record<string, string>> {
  return { STAMPEDE_NODE_NAME: name, STAMPEDE_HEALTH_PORT: String(await freePort()) }
}

async function asAdministrator<T>(use: (redis: RedisLink['commands']) => Promise<T>): Promise<T> {
  const link = await connectRedis({ ...accessOfJoinCode(code), username: 'test', password: 'test' })
  return use(link.commands).finally(() => link.close())
}

async function contentsOf(store: TaskStore): Promise<unknown> {
  const runs = await store.runs({})
  return {
    tasks: await Promise.all((await store.tasks()).map(({ id }) => store.task(id))),
    runs: await Promise.all(runs.map(({ id }) => Promise.all([store.run(id), store.summary(id), store.events(id)]))),
    setting: await store.setting('key'),
    notices: store.notices(),
  }
}

test('a run needs only the code, and no right that the written user lacks', async () => {
  const env = { STAMPEDE_JOIN_CODE: writeJoinCode(code) }
  const args = ['demo', '--users', '4', '--iterations', '40', '--workers', '2', '--no-local-load', '--json']
  const { ledger, nodes } = printedSummary(await runCli(args, { dataDir: laptop.path, env }))
  expect(ledger).toMatchObject({ started: 40, lost: 0 })
  expect(nodes.map(({ name }) => name)).toEqual(expect.arrayContaining(['first', 'second']))
  expect(await asAdministrator((redis) => redis.call('ACL', 'LOG'))).toEqual([])
  await expect(connectRedis({ address: code.address, ca: code.certificate })).rejects.toThrow(/password/)
  await expect(connectRedis({ address: code.address.replace('rediss', 'redis') })).rejects.toThrow()
}, 120_000)

test('running the commands again restarts nothing', async () => {
  first.controlled.length = second.controlled.length = 0
  expect(await initCluster(first, { ...options, port: null, settings: {} })).toEqual(code)
  await installWorker(second, async (present) => present!, {})
  await expect(installWorker(second, async () => ({ ...code, password: 'wrong' }), {})).rejects.toThrow(
    'does not accept this join code',
  )
  expect([...first.controlled, ...second.controlled].filter((one) => one.startsWith('restart'))).toEqual([])
})

test('a replaced code is useless, and all that was stored stays, also after an interruption', async () => {
  const leaked = code
  const old = measuredPoints(700, 1)
  const deleted = await withClusterOf(leaked, async ({ tasks: store }) => {
    const request = { method: 'POST', url: 'http://127.0.0.1:9/', headers: {}, body: 'é'.repeat(300_000) } as const
    const [kept, gone] = [await store.create(specOf({ request })), await store.create(specOf())]
    await store.delete(gone.id)
    await store.setSetting('key', 'value')
    await store.openRun(openRunOf('long', kept.id))
    await store.appendPoints('long', old, [{ atMs: 0, kind: 'node-lost', detail: { node: 'w1' } }])
    await store.appendPoints('long', repeated(old, 7500, 60), [])
    await store.closeRun('long', summaryOf('long', kept.id))
    return gone.id
  })
  // A new reader also leaves a copy of the large text in Redis.
  const before = await withClusterOf(leaked, ({ tasks }) => contentsOf(tasks))
  const connection = await connectRedis(accessOfJoinCode(leaked))
  let restarts = 0
  first.obstacle = (args) => (args === 'restart stampede-redis' && ++restarts === 2 ? 'power failure' : null)
  await expect(replaceCode(first)).rejects.toThrow(/power failure[^]*--replace" again/)
  expect(first.said.join('\n')).toMatch(/Connected now: second\.\nReplace the code\? \(destroys\)/)
  await expect(connection.commands.ping()).rejects.toThrow()
  connection.close()
  await expect(initCluster(first, options)).rejects.toThrow('was interrupted')

  code = await replaceCode(first)
  await expect(connectRedis(accessOfJoinCode(leaked))).rejects.toThrow(/password/)
  await expect(withClusterOf({ ...code, secret: leaked.secret }, async () => null)).rejects.toThrow(/secret/)
  await withClusterOf(code, async ({ tasks: store, cluster }) => {
    expect(await contentsOf(store)).toEqual(before)
    expect(await store.isDeleted(deleted)).toBe(true)
    expect((await cluster.nodes()).map(({ name }) => name)).toEqual(['first'])
  })
  // Fails if the store gets a new kind of key that is not signed again.
  const signature = `.${new Envelopes(leaked.secret, 'default').keyId}.`
  expect(await asAdministrator((redis) => keysWith(redis, signature))).toEqual([])
  await installWorker(second, async () => code, {})
}, 120_000)

test('a run keeps its counts when the code is replaced, and its command writes the result and tears down', async () => {
  const { url, seen } = await serve()
  const requests = (path: string): number => seen.filter((one) => one.path === path).length
  const file = join(laptop.path, 'shop.json')
  writeFileSync(file, JSON.stringify(shopWithScenarios(url)))
  const env = { STAMPEDE_JOIN_CODE: writeJoinCode(code) }
  const args = ['run', file, '--workers', '2', '--no-local-load', '--json']
  const command = runCli(args, { dataDir: laptop.path, env })
  const counted = await withClusterOf(code, ({ cluster }) =>
    until(
      'counted requests',
      async () => {
        const view = (await cluster.views()).find(({ run }) => run.endedAt === null && run.scenarioOf === undefined)
        return view !== undefined && view.totals.completed >= 40 && view
      },
      { withinMs: 90_000 },
    ),
  )
  code = await replaceCode(first)
  const ended = await command
  const stored = (await withClusterOf(code, ({ tasks }) => tasks.summary(counted.run.id)))!
  const printed = printedSummary(ended)

  expect([ended.code, requests('/clean')]).toEqual([98, 1])
  expect(stored.ledger.completed).toBeGreaterThanOrEqual(counted.totals.completed)
  for (const summary of [stored, printed]) {
    expect(summary.reason).toMatch(/^The run was aborted at .*, because the join code of the cluster was replaced/)
    expect(summary.scenarios!.map(({ ledger }) => ledger.completed > 0)).toEqual([true, true])
    expect(summary.requests.sent).toBeLessThanOrEqual(seen.length)
    expect(summary.responseTime.mean).toBeGreaterThan(0)
  }
  await installWorker(second, async () => code, {})
}, 180_000)

test('a replacement aborts what is running, even if Redis is full and the state of the run is damaged', async () => {
  await leaveHost(second)
  expect(second.files()).toEqual({})
  await first.machine.execute('systemctl', ['stop', 'stampede-worker'])
  const id = await withClusterOf(code, async ({ tasks: store }) => {
    const task = await store.create(specOf())
    await store.change(task.id, { type: 'start', runId: 'open' })
    await store.openRun(openRunOf('open', task.id))
    return task.id
  })
  await asAdministrator((redis) => redis.set('{stampede:default}:agg:open', 'no hash'))
  first.redisArguments.push('--maxmemory', '1')
  let restarts = 0
  first.obstacle = (args) => {
    if (args === 'restart stampede-redis' && ++restarts === 2) first.redisArguments.splice(-2)
    return null
  }
  code = await replaceCode(first)
  expect(first.said.join('\n')).toContain('A running test is aborted.')
  await withClusterOf(code, async ({ tasks: store }) => {
    expect(await store.task(id)).toMatchObject({ status: 'aborted', reason: expect.stringContaining('was replaced') })
    expect(await store.run('open')).toMatchObject({ status: 'aborted' })
  })
}, 120_000)

test('leaving the first host says what is lost, and removes everything', async () => {
  await leaveHost(first)
  expect(first.said.join('\n')).toMatch(/whole cluster ends[^]*stored runs \(4 now\) are deleted/)
  // The commands of a host's root do not use the cluster.
  expect(first.said.join('\n')).not.toContain('sudo stampede history')
  expect(first.files()).toEqual({})
}, 60_000)

test('the installed Redis is found to have TLS', async () => {
  // /bin/sh stands for its path, because the real one may be in a home folder.
  const machine = new Machine('/', (_, args) => executeProgram(options.redisProgram, args))
  expect(await chooseRedis(machine, ['/bin/sh'])).toBe('/bin/sh')
})

async function keysWith(redis: RedisLink['commands'], text: string): Promise<string[]> {
  const read: Record<string, (key: string) => Promise<unknown>> = {
    hash: (key) => redis.hgetall(key),
    stream: (key) => redis.xrange(key, '-', '+'),
    zset: (key) => redis.zrevrangebyscore(key, '+inf', '-inf'),
    string: (key) => redis.get(key),
  }
  const found: string[] = []
  for (const key of await redis.keys('*'))
    if (JSON.stringify((await read[await redis.type(key)]?.(key)) ?? '').includes(text)) found.push(key)
  return found
}
