import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest'
import { hasForeignCode, noteCreated } from '../../../../src/main/backend/code-origin.ts'
import { combineStores, type CombinedStore } from '../../../../src/main/backend/combined/combined-store.ts'
import { forCopies, recordingDeletions } from '../../../../src/main/backend/combined/copied-runs.ts'
import { connectRedis, type RedisLink } from '../../../../src/main/backend/redis/link/connection.ts'
import { openRedisTaskStore } from '../../../../src/main/backend/redis/store/task-store.ts'
import { openSqliteTaskStore } from '../../../../src/main/backend/sqlite/task-store.ts'
import type { ClusterTaskStore, LocalTaskStore, TaskStore } from '../../../../src/main/backend/task-store.ts'
import { english } from '../../../../src/shared/messages/message.ts'
import { openRunOf, pointOf, specOf, summaryOf } from '../../../contract/fixtures.ts'
import { startRedis, type RedisServer } from '../../../support/redis.ts'
import { waitForSlowRedis } from '../../../support/redis-time.ts'

waitForSlowRedis()

let server: RedisServer
let link: RedisLink
let spaces = 0
/** The store of this machine, as it is used outside the cluster. */
let alone: LocalTaskStore
/** The store of the cluster, as colleagues and the master use it. */
let cluster: ClusterTaskStore
let notices: string[]

beforeAll(async () => {
  server = await startRedis()
  link = await connectRedis({ address: server.url })
})
afterAll(async () => {
  link.close()
  await server.stop()
})
beforeEach(() => {
  spaces++
  alone = recordingDeletions(openSqliteTaskStore(':memory:'))
  cluster = storeOver(link)
  notices = []
})
afterEach(() => alone.close())

const storeOver = (over: RedisLink): ClusterTaskStore =>
  openRedisTaskStore(over, { namespace: `n${spaces}`, secret: '' })
const names = async (store: TaskStore): Promise<string[]> => (await store.tasks()).map(({ spec }) => spec.name).sort()
const runIds = async (store: TaskStore, filter = {}): Promise<string[]> =>
  (await store.runs(filter)).map(({ id }) => id)

async function join(shared = cluster): Promise<CombinedStore> {
  const combined = combineStores({
    local: alone,
    cluster: shared,
    clusterKey: 'a',
    onNotice: (text) => notices.push(english(text)),
  })
  await combined.sync()
  return combined
}

async function addRun(store: TaskStore, id: string, taskId = 'task'): Promise<void> {
  await store.openRun(openRunOf(id, taskId))
  await store.appendPoints(id, [pointOf(1000)], [])
  await store.closeRun(id, summaryOf(id, taskId))
}

/** Starts a task through `store`, and ends it as a master on another machine would. */
async function execute(store: TaskStore, id: string, runId: string): Promise<void> {
  await store.change(id, { type: 'start', runId })
  await addRun(cluster, runId, id)
  await cluster.change(id, { type: 'finished' })
}

describe('tasks', () => {
  test('from before joining reach Redis only when they start, with their id and large parts', async () => {
    const { id } = await alone.create(specOf({ name: 'mine' }))
    await cluster.create(specOf({ name: 'theirs' }))
    const { store, sync } = await join()
    const spec = specOf({ name: 'edited', script: { file: 'a.js', modules: { 'a.js': '/'.repeat(200_000) } } as never })
    await store.update(id, spec)
    expect([await names(store), await names(cluster)]).toEqual([['edited', 'theirs'], ['theirs']])
    await store.change(id, { type: 'start', runId: 'r' })
    expect(await cluster.task(id)).toMatchObject({ status: 'pending-run', spec })
    expect((await store.task(id))?.status).toBe('pending-run')
    await expect(store.update(id, spec)).rejects.toMatchObject({ code: 'conflict' })
    await expect(store.delete(id)).rejects.toMatchObject({ code: 'conflict' })
    await cluster.change(id, { type: 'finished' })
    await sync()
    expect(await alone.task(id)).toMatchObject({ status: 'finished', runId: 'r', spec })
    expect(await names(alone)).toEqual(['edited'])
  })

  test('that are made or edited in the cluster are shared, and stay after leaving', async () => {
    const { id } = await cluster.create(specOf({ name: 'theirs' }))
    const { store } = await join()
    await store.create(specOf({ name: 'made' }))
    await store.update(id, specOf({ name: 'edited' }))
    for (const side of [alone, cluster, store]) expect(await names(side)).toEqual(['edited', 'made'])
  })

  describe('with code', () => {
    const coded = (name: string) => specOf({ name, script: { file: 'a.js', modules: { 'a.js': '1' } } as never })
    const isOwn = async (store: TaskStore, id: string) => !(await hasForeignCode(alone, (await store.task(id))!))

    test('are own if their code was written here', async () => {
      const before = await alone.create(coded('before joining'))
      const plain = await cluster.create(specOf({ name: 'theirs, without code' }))
      const { store } = await join()
      const made = await store.create(coded('made'))
      await execute(store, before.id, 'r')
      for (const { id } of [before, plain, made]) {
        await store.update(id, coded('edited'))
        expect(await isOwn(store, id)).toBe(true)
        await alone.update(id, coded('edited apart'))
        expect(await isOwn(store, id)).toBe(true)
      }
    })

    test('need no permission if they only have steps from Postman without scripts', async () => {
      const { store } = await join()
      const steps = [{ name: 'one', request: specOf({}).request, postman: {} }]
      const { id } = await cluster.create(specOf({ name: 'theirs', steps }))
      expect(await isOwn(store, id)).toBe(true)
      await store.update(id, specOf({ name: 'renamed', steps }))
      await cluster.update(id, specOf({ name: 'theirs', steps: [{ ...steps[0], after: 'console.log(1)' }] }))
      expect(await isOwn(store, id)).toBe(false)
    })

    test('of a colleague do not become own if their code is removed and brought back', async () => {
      const { store } = await join()
      const { id } = await store.create(specOf({ name: 'mine' }))
      await cluster.update(id, coded('theirs'))
      expect(await isOwn(store, id)).toBe(false)
      await store.update(id, specOf({ name: 'mine' }))
      await store.update(id, coded('theirs'))
      expect(await isOwn(store, id)).toBe(false)
    })

    test('of a colleague do not become own by an edit', async () => {
      const { store } = await join()
      const [theirs, changed] = [await cluster.create(coded('theirs')), await store.create(specOf({ name: 'mine' }))]
      await cluster.update(changed.id, coded('changed there'))
      const deleted = await store.create(coded('deleted here'))
      await alone.delete(deleted.id)
      await cluster.update(deleted.id, coded('kept there'))
      for (const { id } of [theirs, changed, deleted]) {
        expect(await isOwn(store, id)).toBe(false)
        await store.update(id, coded('renamed'))
        expect(await isOwn(store, id)).toBe(false)
        await alone.update(id, coded('renamed apart'))
        expect([await isOwn(alone, id), await isOwn(store, id)]).toEqual([false, false])
      }
    })

    test('of a colleague do not become own in the copy that a conflict leaves', async () => {
      const { store } = await join()
      const { id } = await cluster.create(coded('theirs'))
      await store.update(id, coded('renamed'))
      await alone.update(id, coded('here'))
      await cluster.update(id, coded('there'))
      const copy = (await store.tasks()).find((task) => task.id !== id)
      expect(await isOwn(store, copy.id)).toBe(false)
    })

    test('that a command has created are own, until a colleague changes them', async () => {
      const { store } = await join()
      const [kept, changed] = [await cluster.create(coded('kept')), await cluster.create(coded('changed'))]
      for (const task of [kept, changed]) await noteCreated(alone, task)
      await cluster.update(changed.id, coded('changed there'))
      expect([await isOwn(store, kept.id), await isOwn(store, changed.id)]).toEqual([true, false])
      await store.update(kept.id, coded('edited'))
      expect(await isOwn(store, kept.id)).toBe(true)
    })

    test('are not own if an older release has copied them', async () => {
      const { store } = await join()
      const { id } = await store.create(coded('author unknown'))
      const records = alone.sync.tasks('a')
      const { onlyOwnCode: _, ...older } = records.get(id)!
      records.set(id, older)
      expect(await isOwn(store, id)).toBe(false)
    })
  })

  test('keep the edits of both sides from the time apart', async () => {
    const { store } = await join()
    const [a, b, c] = await Promise.all(['a', 'b', 'c'].map((name) => store.create(specOf({ name }))))
    await alone.update(a!.id, specOf({ name: 'a here' }))
    await execute(cluster, a!.id, 'later')
    await cluster.update(b!.id, specOf({ name: 'b there' }))
    await alone.update(c!.id, specOf({ name: 'c here' }))
    await cluster.update(c!.id, specOf({ name: 'c there' }))
    await join()
    expect(await names(alone)).toEqual(['a here', 'b there', 'c here (conflict)', 'c there'])
    expect(await names(cluster)).toEqual(['a here', 'b there', 'c there'])
    expect(notices).toEqual([expect.stringContaining('"c here (conflict)"')])
  })

  test('have the same version on both sides, also during a run', async () => {
    const { id, version } = await alone.create(specOf())
    const { store } = await join()
    expect(await store.change(id, { type: 'start', runId: 'r1' })).toMatchObject({ version })
    await cluster.change(id, { type: 'finished' })
    const offline = await alone.update(id, specOf({ name: 'offline' }))
    await store.tasks()
    for (const side of [store, alone, cluster]) expect(await side.task(id)).toMatchObject({ version: offline.version })
  })

  test.each(['a colleague', 'another process'])('refuse an edit of a version that %s has replaced', async (who) => {
    const { store } = await join()
    const { id, version } = await store.create(specOf())
    const other = await (who === 'a colleague' ? cluster : alone).update(id, specOf({ name: 'other' }))
    await expect(store.update(id, specOf(), { over: version })).rejects.toMatchObject({ code: 'conflict' })
    await store.update(id, specOf({ name: 'merged' }), { over: other.version })
    for (const side of [store, alone, cluster]) expect(await names(side)).toEqual(['merged'])
  })

  test('keep a version of the cluster that this machine has never seen, when it starts its own', async () => {
    const own = await alone.create(specOf({ name: 'mine' }))
    await cluster.putBack(own)
    await cluster.update(own.id, specOf({ name: 'theirs' }))
    await execute((await join()).store, own.id, 'r1')
    expect(await names(cluster)).toEqual(['mine', 'theirs (conflict)'])
    expect(notices).toEqual([expect.stringContaining('"theirs (conflict)"')])
  })

  test('of both sides have one bin, and are erased from both', async () => {
    const ids = [(await alone.create(specOf())).id, (await cluster.create(specOf())).id]
    const { store } = await join()
    ids.push((await store.create(specOf())).id)
    for (const id of ids) await store.delete(id)
    expect((await store.deleted()).map(({ task }) => task.id).sort()).toEqual(ids.toSorted())
    for (const id of ids) await store.erase(id)
    for (const side of [alone, cluster]) expect(await side.deleted()).toEqual([])
  })

  test('count another order of fields as an edit, but not the separate storage of large parts', async () => {
    const { store, sync } = await join()
    const script = { modules: { 'a.js': '/'.repeat(200_000) }, file: 'a.js' } as never
    const { id } = await store.create(specOf({ script, vars: { a: '1', b: '2' } }))
    await alone.update(id, specOf({ script, vars: { b: '2', a: '1' } }))
    await sync()
    expect(Object.keys((await cluster.task(id))!.spec.vars!)).toEqual(['b', 'a'])
    expect(notices).toEqual([])
  })

  test('are not changed by the environment of a run', async () => {
    const { id, spec } = await alone.create(specOf())
    const { store, sync } = await join()
    await store.change(id, { type: 'start', runId: 'r', spec: specOf({ env: { TOKEN: 't' } }), environment: 'staging' })
    await sync()
    await cluster.change(id, { type: 'finished' })
    await sync()
    expect((await alone.task(id))?.spec).toEqual(spec)
  })

  test('are deleted and restored on both sides', async () => {
    const { store } = await join()
    const { id } = await store.create(specOf({ name: 'a' }))
    await store.delete(id)
    for (const side of [store, alone, cluster]) expect(await names(side)).toEqual([])
    await store.restore(id)
    for (const side of [store, alone, cluster]) expect(await names(side)).toEqual(['a'])
  })

  test('that are deleted after leaving do not come back, except those of colleagues', async () => {
    const theirs = await cluster.create(specOf())
    const { store } = await join()
    await store.update(theirs.id, specOf({ name: 'theirs' }))
    await alone.delete((await store.create(specOf())).id)
    await alone.delete(theirs.id)
    expect(await names((await join()).store)).toEqual(['theirs'])
    expect(await names(cluster)).toEqual(['theirs'])
  })

  test('that a colleague deletes stay only if they were brought along, and can start again', async () => {
    const brought = await alone.create(specOf({ name: 'brought' }))
    const { store } = await join()
    await execute(store, brought.id, 'r1')
    await cluster.delete((await store.create(specOf())).id)
    await cluster.delete(brought.id)
    expect(await names(store)).toEqual(['brought'])
    await execute(store, brought.id, 'r2')
    expect(await store.task(brought.id)).toMatchObject({ status: 'finished', runId: 'r2' })
  })

  test('stay if Redis loses them or their last edit', async () => {
    const { store } = await join()
    const first = await store.create(specOf())
    await store.update(first.id, specOf({ name: 'edited' }))
    await link.commands.flushall()
    expect(await names(store)).toEqual(['edited'])
    await cluster.putBack(first)
    expect([await names(store), await names(cluster)]).toEqual([['edited'], ['edited']])
  })

  test('have their last run after leaving, even if the master has not marked them as ended yet', async () => {
    const { store, sync } = await join()
    const { id } = await store.create(specOf())
    await store.change(id, { type: 'start', runId: 'r' })
    await addRun(cluster, 'r', id)
    await sync()
    expect(await alone.task(id)).toMatchObject({ status: 'finished', runId: 'r' })
  })
})

describe('runs', () => {
  test('of both sides are one list, with each run once', async () => {
    for (const [side, id] of [
      [alone, 'a'],
      [cluster, 'b'],
      [alone, 'c'],
      [cluster, 'd'],
    ] as const)
      await addRun(side, id)
    const { store, keepCopy } = await join()
    await keepCopy('d')
    expect(await runIds(store, { limit: 3 })).toEqual(['d', 'c', 'b'])
    for (const id of ['a', 'b', 'd']) expect(await store.points(id)).toHaveLength(1)
    expect(await runIds(cluster)).toEqual(['d', 'b'])
  })

  test('that were started here and ended while the app was closed are copied at its next start', async () => {
    await addRun(cluster, 'theirs')
    await execute((await join()).store, (await alone.create(specOf())).id, 'mine')
    await join()
    expect(await runIds(alone)).toEqual(['mine'])
  })

  test('keep the notes and baselines of both sides', async () => {
    await addRun(cluster, 'r')
    const { store } = await join()
    await store.annotateRun('r', { note: 'first', baseline: true })
    for (const side of [alone, cluster]) expect(await side.run('r')).toMatchObject({ note: 'first', baseline: true })
    await alone.annotateRun('r', { note: 'second' })
    await cluster.annotateRun('r', { baseline: false })
    expect(await runIds(store, { baseline: true })).toEqual([])
    for (const side of [alone, cluster]) expect(await side.run('r')).toMatchObject({ note: 'second', baseline: false })
  })

  test('that an earlier release has copied do not overwrite the notes in the cluster', async () => {
    for (const side of [alone, cluster]) await addRun(side, 'r')
    await alone.annotateRun('r', { note: 'old', tags: { build: '1' }, pinned: true })
    await cluster.annotateRun('r', { note: 'new', tags: { build: '2' } })
    expect(await (await join()).store.run('r')).toMatchObject({ note: 'new', tags: { build: '2' }, pinned: true })
  })

  test('stay deleted, and colleagues keep theirs if only the copy was deleted', async () => {
    const { store, keepCopy } = await join()
    await execute(store, (await store.create(specOf())).id, 'mine')
    for (const id of ['a', 'theirs', 'joined']) await addRun(cluster, id)
    for (const id of ['mine', 'theirs', 'joined']) await keepCopy(id)
    await store.deleteRun('joined')
    expect(await forCopies(alone).keepRun(openRunOf('joined', 'task'), summaryOf('joined', 'task'))).toBe(false)
    for (const id of ['mine', 'theirs']) await alone.deleteRun(id)
    expect(await runIds((await join()).store, { limit: 1 })).toEqual(['a'])
    expect([await runIds(alone), await runIds(cluster)]).toEqual([[], ['theirs', 'a']])
  })
})

test('without Redis, own tasks and runs can be read, and private tasks edited', async () => {
  const failing = await connectRedis({ address: server.url })
  onTestFinished(() => failing.close())
  const { id } = await alone.create(specOf())
  await addRun(cluster, 'r')
  const { store, keepCopy } = await join(storeOver(failing))
  const shared = await store.create(specOf({ name: 'shared' }))
  await keepCopy('r')
  failing.close()
  await store.update(id, specOf({ name: 'private' }))
  await store.annotateRun('r', { note: 'offline' })
  expect([await names(store), await runIds(store)]).toEqual([['private', 'shared'], ['r']])
  expect(await store.task(shared.id)).toEqual(shared)
  expect((await store.summary('r'))?.points).toHaveLength(1)
  await expect(store.delete(shared.id)).rejects.toMatchObject({ code: 'store-unavailable' })
  await expect(store.change(id, { type: 'start', runId: 's' })).rejects.toMatchObject({ code: 'store-unavailable' })
  await join()
  expect((await cluster.run('r'))?.note).toBe('offline')
})
