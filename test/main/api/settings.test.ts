import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import type { ApiParts, SecretStore } from '../../../src/main/api/parts.ts'
import type { ProbeOptions } from '../../../src/main/backend/redis/probe.ts'
import { applyRetention, settingsCommands } from '../../../src/main/api/settings.ts'
import { openSqliteTaskStore } from '../../../src/main/backend/sqlite/task-store.ts'
import type { TaskStore } from '../../../src/main/backend/task-store.ts'
import type { Run } from '../../../src/shared/results/run.ts'
import { openRunOf, pointOf, specOf, summaryOf } from '../../contract/fixtures.ts'

let store: TaskStore
let storedSecrets: Map<string, string>
let testedConnections: ProbeOptions[]
let commands: ReturnType<typeof settingsCommands>

beforeEach(() => {
  store = openSqliteTaskStore(':memory:')
  storedSecrets = new Map()
  testedConnections = []
  const secrets: SecretStore = {
    place: 'keychain',
    get: async (name) => storedSecrets.get(name) ?? null,
    set: async (name, value) => void (value === null ? storedSecrets.delete(name) : storedSecrets.set(name, value)),
  }
  const testRedis: ApiParts['testRedis'] = async (connection) => {
    testedConnections.push(connection)
    return []
  }
  commands = settingsCommands({ settings: store, secrets, testRedis })
})
afterEach(() => store.close())

describe('cluster settings', () => {
  test('keep all changes that are sent at the same time', async () => {
    const changes = [{ password: 'long enough' }, { username: 'tester' }, { namespace: 'team' }]
    await Promise.all(changes.map((cluster) => commands['settings.set']({ cluster })))
    expect((await commands['settings.get']({})).cluster).toMatchObject({
      hasPassword: true,
      username: 'tester',
      namespace: 'team',
    })
  })

  test('are marked as changed, but not by a change of other settings', async () => {
    expect((await commands['settings.set']({ theme: 'dark' })).cluster.hasChanges).toBeUndefined()
    await commands['settings.set']({ cluster: { password: 'long enough' } })
    expect((await commands['settings.get']({})).cluster.hasChanges).toBe(true)
  })

  test('default to a single machine', async () => {
    expect((await commands['settings.get']({})).cluster).toEqual({
      mode: 'local',
      address: '',
      namespace: 'default',
      username: '',
      nodeName: '',
      priority: 5,
      ca: '',
      hasPassword: false,
      hasSecret: false,
      keptIn: 'keychain',
    })
  })

  test('can be changed one field at a time', async () => {
    await commands['settings.set']({ cluster: { mode: 'redis', address: 'rediss://redis.lan:6380' } })
    const settings = await commands['settings.set']({
      cluster: { priority: 8 },
      limits: { maxRate: 20_000, stopAtErrors: 0.5 },
    })
    expect(settings.cluster).toMatchObject({ mode: 'redis', address: 'rediss://redis.lan:6380', priority: 8 })
    expect(settings.limits).toEqual({
      maxRate: 20_000,
      maxDurationMs: null,
      maxInFlight: null,
      stopAtErrors: 0.5,
      threads: null,
    })
    expect((await commands['settings.set']({ limits: { maxInFlight: 100 } })).limits).toEqual({
      maxRate: 20_000,
      maxDurationMs: null,
      maxInFlight: 100,
      stopAtErrors: 0.5,
      threads: null,
    })
  })

  test('never return the password or secret, and never save them in the store', async () => {
    const settings = await commands['settings.set']({
      cluster: { password: 'p4ssw0rd', secret: 'a secret of the cluster' },
    })
    expect(settings.cluster).toMatchObject({ hasPassword: true, hasSecret: true })
    expect(storedSecrets).toEqual(
      new Map([
        ['redis-password', 'p4ssw0rd'],
        ['cluster-secret', 'a secret of the cluster'],
      ]),
    )
    expect(JSON.stringify([settings, await store.setting('settings')])).not.toMatch(/p4ssw0rd|a secret of/)
    expect((await commands['settings.set']({ cluster: { password: null } })).cluster).toMatchObject({
      hasPassword: false,
      hasSecret: true,
    })
  })

  test('of an older version are completed with defaults', async () => {
    await store.setSetting(
      'settings',
      JSON.stringify({ theme: 'dark', cluster: { mode: 'redis', address: 'redis://a:1' } }),
    )
    expect(await commands['settings.get']({})).toMatchObject({
      theme: 'dark',
      language: 'system',
      limits: { maxRate: null },
      cluster: { address: 'redis://a:1', namespace: 'default' },
    })
  })
})

test('settings.testRedis uses the given values, and the stored values for the rest', async () => {
  await commands['settings.set']({
    cluster: { address: 'redis://a:1', username: 'load', password: 'stored', secret: 'a secret of the cluster' },
  })
  await commands['settings.testRedis']({})
  await commands['settings.testRedis']({ address: 'redis://b:2', username: '', password: 'typed' })
  expect(testedConnections).toEqual([
    {
      address: 'redis://a:1',
      namespace: 'default',
      username: 'load',
      ca: '',
      password: 'stored',
      secret: 'a secret of the cluster',
    },
    {
      address: 'redis://b:2',
      namespace: 'default',
      username: '',
      ca: '',
      password: 'typed',
      secret: 'a secret of the cluster',
    },
  ])
})

const DAY = 86_400_000
const NOW = 100 * DAY

function storeOf(runs: Run[]) {
  const remaining = new Map(runs.map((run) => [run.id, run]))
  return {
    remaining: () => [...remaining.keys()].sort(),
    runs: async ({ limit = 200, before = Infinity }: { limit?: number; before?: number }) =>
      [...remaining.values()]
        .filter(({ startedAt }) => startedAt < before)
        .sort((a, b) => b.startedAt - a.startedAt)
        .slice(0, limit),
    deleteRun: async (id: string) => void remaining.delete(id),
    bytesOfRuns: async () => remaining.size * 1e6,
  }
}

/** A run that started the given number of days ago, and has ended unless `changes` says otherwise. */
const run = (id: string, days: number, changes: Partial<Run> = {}): Run =>
  openRunOf(id, 't', { startedAt: NOW - days * DAY, endedAt: NOW - days * DAY + 1000, ...changes })
const ALL = [
  run('a', 1),
  run('b', 2),
  run('c', 3),
  run('d', 4, { pinned: true }),
  run('e', 5, { baseline: true }),
  run('f', 6, { endedAt: null }),
  run('g', 7),
]

test('applyRetention keeps the newest runs, pinned runs, baselines and runs in progress', async () => {
  const store = storeOf(ALL)
  expect(await applyRetention(store, { runs: 2, days: null, megabytes: null }, NOW)).toEqual(['g', 'c'])
  expect(store.remaining()).toEqual(['a', 'b', 'd', 'e', 'f'])
})

test('applyRetention deletes runs that are older than the given number of days', async () => {
  const store = storeOf(ALL)
  await applyRetention(store, { runs: null, days: 3, megabytes: null }, NOW - 1)
  expect(store.remaining()).toEqual(['a', 'b', 'c', 'd', 'e', 'f'])
})

test('applyRetention keeps the copy of a run that was pinned in the cluster later', async () => {
  const cluster = { run: async (id: string) => (id === 'g' ? run(id, 7, { pinned: true }) : null) }
  expect(await applyRetention(storeOf(ALL), { runs: 2, days: null, megabytes: null }, NOW, cluster)).toEqual(['c'])
})

test('applyRetention deletes nothing without limits', async () => {
  const store = storeOf(ALL)
  expect(await applyRetention(store, { runs: null, days: null, megabytes: null }, NOW)).toEqual([])
})

test('applyRetention deletes the oldest runs until the others fit into the given space, but never the newest', async () => {
  const store = storeOf(ALL)
  expect(await applyRetention(store, { runs: null, days: null, megabytes: 7 }, NOW)).toEqual([])
  expect(await applyRetention(store, { runs: null, days: null, megabytes: 5 }, NOW)).toEqual(['g', 'c'])
  expect(await applyRetention(store, { runs: null, days: null, megabytes: 1 }, NOW)).toEqual(['b'])
  expect(store.remaining()).toEqual(['a', 'd', 'e', 'f'])
})

test('the space of runs in the store does not include tasks, and shrinks when a run is deleted', async () => {
  const local = openSqliteTaskStore(':memory:')
  const empty = await local.bytesOfRuns()
  const body = 'b'.repeat(300_000)
  await local.create(specOf({ request: { method: 'POST', url: 'http://127.0.0.1:9/', headers: {}, body } }))
  await local.create(specOf({ name: 'n'.repeat(50_000) }))
  expect(Math.abs((await local.bytesOfRuns()) - empty)).toBeLessThan(40_000)
  await local.openRun(openRunOf('run', 'task'))
  const points = Array.from({ length: 1000 }, (_, second) => pointOf(second * 1000))
  await local.appendPoints('run', points, [])
  await local.closeRun('run', summaryOf(openRunOf('run', 'task')))
  const full = await local.bytesOfRuns()
  expect(full - empty).toBeGreaterThan(JSON.stringify(points).length)
  await local.deleteRun('run')
  expect(full - (await local.bytesOfRuns())).toBeGreaterThan(JSON.stringify(points).length * 0.9)
  await local.close()
})
