import { english } from '../../src/shared/messages/message.ts'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { openRedisBackend, type RedisParts } from '../../src/main/backend/redis/backend.ts'
import { viewOf } from '../contract/fixtures.ts'
import { runCli } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { startRedis, type RedisServer } from '../support/redis.ts'
import { keptOf, parseWritten, RELEASES } from './samples.ts'

describe.each(RELEASES)('release $release', ({ release, copySample }) => {
  const folder = temporaryFolder()
  const notices: string[] = []
  let server: RedisServer
  let parts: RedisParts
  let before
  beforeAll(async () => {
    copySample('dump.rdb', join(folder.path, 'dump.rdb'))
    server = await startRedis({ dir: folder.path, dbfilename: 'dump.rdb' })
    parts = await openRedisBackend(
      { address: server.url, namespace: 'default', secret: '' },
      { onNotice: (text) => void notices.push(english(text)) },
    )
    before = [await parts.tasks.tasks(), await parts.tasks.runs({})]
  })
  afterAll(async () => {
    await parts.cluster.close()
    parts.link.close()
    await server.stop()
    folder.remove()
  })

  const key = (name: string): string => `{stampede:default}:store:${name}`

  /** Reads the data that a released node has signed, without code of the product. */
  function written<T>(envelope: string | null | undefined): T {
    return parseWritten<T>(envelope!.split('.').slice(3).join('.'))
  }

  async function entries<T>(stream: string): Promise<T[]> {
    return (await parts.link.commands.xrange(key(stream), '-', '+')).map(([, fields]) => written<T>(fields[1]))
  }

  test('all tasks and runs in Redis can be read', async () => {
    const tasks = Object.values(await parts.link.commands.hgetall(key('tasks'))).map((text) =>
      written<{ id: string }>(text),
    )
    expect(tasks).toHaveLength(
      { '00ce4e2': 4, c9ef0b4: 3, f02daeb: 2, '51327f2': 2, '7dbc405': 2, '3575751': 2 }[release],
    )
    expect((await parts.tasks.tasks()).sort(byId)).toEqual(
      tasks.sort(byId).map((task) => ({ ...task, version: 'first' })),
    )
    const runs = await parts.tasks.runs({})
    expect(runs).toHaveLength(2)
    for (const run of runs) {
      const stored = await parts.link.commands.hgetall(key(`run:${run.id}`))
      expect(run).toMatchObject(written(stored['run']))
      const [points, events] = [await entries(`points:${run.id}`), await entries(`events:${run.id}`)]
      expect(points.length).toBeGreaterThan(0)
      expect(await parts.tasks.summary(run.id)).toMatchObject({ ...keptOf(written(stored['summary'])), points })
      expect(await parts.tasks.events(run.id)).toEqual(events)
    }
    expect(notices).toEqual([])
  })

  // In the dump, the views have expired.
  test('a run that has ended just before an upgrade is shown with its ending', async () => {
    const { id, ending } = (await parts.tasks.runs({}))[0]!
    const stored = await parts.link.commands.hgetall(key(`run:${id}`))
    const { lease } = await parts.cluster.acquire('node', 0, 'token')
    const ended = { view: viewOf(written(stored['run'])), summary: { ...written(stored['summary']), points: [] } }
    const commit = {
      runId: id,
      expectRevision: 0,
      revision: 1,
      cursor: '',
      state: '',
      points: [],
      events: [],
      ...ended,
    }
    await parts.link.commands.del(`{stampede:default}:agg:${id}`)
    expect(await parts.cluster.commitAggregate(lease, commit)).toMatchObject({ ok: true })
    const { view, summary } = (await parts.cluster.live(id, -1))!
    expect([view.run.ending, summary!.ending]).toEqual([ending, ending])
  })

  test('a master encrypts the tasks and runs, which stay the same', async () => {
    const { commands } = parts.link
    await commands.del('{stampede:default}:master', '{stampede:default}:nodes')
    await parts.cluster.renew((await parts.cluster.acquire('node', 0, 'token')).lease)
    await expect.poll(() => commands.hget('{stampede:default}:meta', 'encrypted')).toBe('1')
    const stored = []
    for (const name of await commands.keys(key('*')))
      if (name !== key('settings') && (await commands.type(name)) === 'hash')
        stored.push(...(await commands.hvals(name)))
    expect(stored.filter((text) => text.startsWith('1.'))).toEqual([])
    expect([await parts.tasks.tasks(), await parts.tasks.runs({})]).toEqual(before)
    const [{ taskName, id }] = before[1]
    expect(await parts.tasks.runs({ taskName })).toContainEqual(expect.objectContaining({ id }))
  })

  test.runIf(release === 'c9ef0b4')('a task has its large data file, which is stored separately', async () => {
    const { id } = (await parts.tasks.tasks()).find(({ spec }) => spec.name === 'many rows')!
    expect((await parts.tasks.task(id))?.spec.data?.['rows']?.content?.trimEnd().split('\n')).toHaveLength(5001)
  })

  test('the command line shows the stored runs', async () => {
    const { stdout, stderr } = await runCli(['history', '--redis', server.url, '--json'], { dataDir: folder.path })
    expect([JSON.parse(stdout), stderr]).toEqual([await parts.tasks.runs({}), ''])
  })
})

function byId(one: { id: string }, other: { id: string }): number {
  return one.id < other.id ? -1 : 1
}
