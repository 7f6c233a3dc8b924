import { TASK_FORMAT } from '../../../../src/shared/upgrade/task.ts'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { openSqliteTaskStore } from '../../../../src/main/backend/sqlite/task-store.ts'
import { describeLargeTexts } from '../../../contract/large-texts.contract.ts'
import { describeTaskStore } from '../../../contract/task-store.contract.ts'
import { openRunOf, pointOf, specOf, summaryOf } from '../../../contract/fixtures.ts'

describeTaskStore('SqliteTaskStore', async () => {
  let now = 1_700_000_000_000
  const store = openSqliteTaskStore(':memory:', { now: () => now })
  return { store, pass: (ms) => void (now += ms), close: () => store.close() }
})

describeLargeTexts('SqliteTaskStore', async () => {
  let now = 1_700_000_000_000
  const folder = mkdtempSync(join(tmpdir(), 'stampede-store-'))
  const store = openSqliteTaskStore(join(folder, 'stampede.db'), { now: () => now })
  const reader = new DatabaseSync(join(folder, 'stampede.db'), { readOnly: true })
  const ask = (sql: string): number => Object.values(reader.prepare(sql).get()!)[0] as number
  return {
    store,
    count: async () => ask('SELECT count(*) FROM large_texts'),
    written: async () =>
      ask(
        'SELECT (SELECT sum(length(spec)) FROM tasks) + (SELECT sum(length(run) + coalesce(length(state), 0)) FROM runs)',
      ),
    pass: (ms) => void (now += ms),
    close: async () => {
      reader.close()
      await store.close()
      rmSync(folder, { recursive: true })
    },
  }
})

describe('a SQLite file with tasks and runs', () => {
  let folder: string
  let path: string
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'stampede-store-'))
    path = join(folder, 'data', 'stampede.db')
  })
  afterEach(() => rmSync(folder, { recursive: true, force: true }))

  /** A process that has ended. Linux never assigns this id, because it is above pid_max. */
  const GONE = { pid: 2 ** 22 + 1, ticks: 1, at: Date.now() }

  test('keeps tasks, runs, points and settings after a restart', async () => {
    const first = openSqliteTaskStore(path)
    const task = await first.create(specOf({ name: 'kept' }))
    await first.openRun(openRunOf('run', task.id))
    await first.appendPoints('run', [pointOf(1000)], [])
    await first.closeRun('run', summaryOf('run', task.id))
    await first.setSetting('theme', 'dark')
    await first.close()
    const second = openSqliteTaskStore(path)
    expect(await second.task(task.id)).toEqual(task)
    expect((await second.summary('run'))?.points).toHaveLength(1)
    expect(await second.setting('theme')).toBe('dark')
    expect(second.notices()).toEqual([])
    await second.close()
  })

  test.for(['a "quoted" \\ 名字', 'h:80/a', '/'])('finds the runs of the task %s', async (taskName) => {
    const store = openSqliteTaskStore(path)
    await store.openRun(openRunOf('wanted', 'task', { taskName }))
    await store.openRun(openRunOf('other', 'task', { taskName: `${taskName}2` }))
    expect((await store.runs({ taskName })).map(({ id }) => id)).toEqual(['wanted'])
    await store.close()
  })

  test('keeps no trace of the secrets that a task and its run held while it ran', async () => {
    const store = openSqliteTaskStore(path)
    const task = await store.create(specOf())
    const spec = specOf({ env: { TOKEN: 'of-the-setup '.repeat(1000) } })
    await store.change(task.id, { type: 'start', runId: 'run', spec })
    await store.openRun(openRunOf('run', task.id, { spec }))
    await store.appendPoints('run', [pointOf(1000)], [], JSON.stringify({ spec }))
    await store.closeRun('run', summaryOf('run', task.id))
    await store.change(task.id, { type: 'finished' })
    await store.close()
    expect(readFileSync(path).includes('of-the-setup')).toBe(false)
  })

  test('lists the changes of other processes, and parses only changed tasks again', async () => {
    const [store, other] = [openSqliteTaskStore(path), openSqliteTaskStore(path)]
    const [same, changed, started, deleted] = [
      await store.create(specOf({ name: 'same' })),
      await store.create(specOf({ name: 'changed' })),
      await store.create(specOf({ name: 'started' })),
      await store.create(specOf({ name: 'deleted' })),
    ]
    const before = await store.tasks()
    await other.update(changed.id, specOf({ name: 'new name' }))
    await other.change(started.id, { type: 'start', runId: 'r' })
    await other.delete(deleted.id)
    const added = await other.create(specOf({ name: 'added' }))
    const after = await store.tasks()
    expect(new Set(after)).toEqual(new Set(await other.tasks()))
    expect(after.map(({ id }) => id).sort()).toEqual([same.id, changed.id, started.id, added.id].sort())
    expect(after.find(({ id }) => id === changed.id)?.spec.name).toBe('new name')
    expect(after.find(({ id }) => id === started.id)?.status).toBe('pending-run')
    expect(after.find(({ id }) => id === same.id)).toBe(before.find(({ id }) => id === same.id))
    await other.restore(deleted.id)
    expect(await store.tasks()).toHaveLength(5)
    await store.close()
    await other.close()
  })

  test('lets other work go on while it reads a long list', async () => {
    const store = openSqliteTaskStore(path)
    for (let n = 0; n < 450; n++) await store.create(specOf({ name: `task ${n}` }))
    let [turns, isRead] = [0, false]
    const reading = store.tasks().finally(() => (isRead = true))
    setImmediate(function other() {
      turns++
      if (!isRead) setImmediate(other)
    })
    const tasks = await reading
    expect(new Set(tasks.map(({ spec }) => spec.name)).size).toBe(450)
    expect(turns).toBeGreaterThan(0)
    await store.close()
  })

  test('returns pending tasks only to the process that started them', async () => {
    const here = openSqliteTaskStore(path, { owner: { pid: 1, ticks: 1, at: 1 } })
    const there = openSqliteTaskStore(path, { owner: { pid: 2, ticks: 2, at: 2 } })
    const { id } = await here.create(specOf())
    await here.change(id, { type: 'start', runId: 'run' })
    expect(await here.pending()).toHaveLength(1)
    expect(await there.pending()).toEqual([])
    await here.change(id, { type: 'started' })
    await there.change(id, { type: 'stop' })
    expect(await here.pending()).toMatchObject([{ status: 'pending-stop' }])
    await Promise.all([here.close(), there.close()])
  })

  describe('after a process has ended', () => {
    test('closes its runs and tasks as aborted, with the recorded points', async () => {
      const former = openSqliteTaskStore(path, { owner: GONE })
      const { id } = await former.create(specOf())
      await former.change(id, { type: 'start', runId: 'run' })
      await former.openRun(openRunOf('run', id))
      await former.appendPoints('run', [pointOf(1000), pointOf(2000)], [])
      const next = openSqliteTaskStore(path)
      expect(await next.closeOrphans()).toEqual(['run'])
      expect(await next.task(id)).toMatchObject({
        status: 'aborted',
        reason: 'The process of this run ended before the run did.',
      })
      expect(await next.run('run')).toMatchObject({ status: 'aborted' })
      expect((await next.summary('run'))?.points.map((point) => point.atMs)).toEqual([1000, 2000])
      expect(await next.closeOrphans()).toEqual([])
      await next.close()
    })

    test('aborts a task whose run was never opened', async () => {
      const former = openSqliteTaskStore(path, { owner: GONE })
      const { id } = await former.create(specOf())
      await former.change(id, { type: 'start', runId: 'run' })
      const next = openSqliteTaskStore(path)
      expect(await next.closeOrphans()).toEqual([])
      expect(await next.task(id)).toMatchObject({ status: 'aborted' })
      await next.close()
    })

    test('leaves the runs of a living process open', async () => {
      const living = openSqliteTaskStore(path)
      const { id } = await living.create(specOf())
      await living.change(id, { type: 'start', runId: 'run' })
      await living.openRun(openRunOf('run', id))
      const second = openSqliteTaskStore(path, { owner: { pid: process.ppid, ticks: null, at: Date.now() } })
      expect(await second.closeOrphans()).toEqual([])
      expect(await second.run('run')).toMatchObject({ endedAt: null })
      await Promise.all([living.close(), second.close()])
    })

    test('closes its runs even if its process id is in use again', async () => {
      const former = openSqliteTaskStore(path, { owner: { pid: process.pid, ticks: 1, at: 0 } })
      await former.openRun(openRunOf('run', 'task'))
      const next = openSqliteTaskStore(path)
      expect(await next.closeOrphans()).toEqual(['run'])
      await next.close()
    })

    test('closes its runs if it exited normally', async () => {
      const left = openSqliteTaskStore(path)
      await left.openRun(openRunOf('run', 'task'))
      await left.close()
      const next = openSqliteTaskStore(path)
      expect(await next.closeOrphans()).toEqual(['run'])
      await next.close()
    })

    test('closes its runs even if the saved state cannot be read', async () => {
      const former = openSqliteTaskStore(path, { owner: GONE })
      await former.openRun(openRunOf('run', 'task'))
      await former.appendPoints('run', [pointOf(1000)], [], '{"half": ')
      const next = openSqliteTaskStore(path)
      expect(await next.closeOrphans()).toEqual(['run'])
      expect((await next.summary('run'))?.points).toHaveLength(1)
      await next.close()
    })
  })

  describe('that cannot be used', () => {
    test('is refused and left unchanged if a newer version wrote it', async () => {
      await openSqliteTaskStore(path).close()
      const database = new DatabaseSync(path)
      database.exec('PRAGMA user_version = 99')
      database.close()
      expect(() => openSqliteTaskStore(path)).toThrow(
        expect.objectContaining({ code: 'cannot-start', message: expect.stringContaining('newer version') }),
      )
      expect(existsSync(path)).toBe(true)
    })

    test('keeps the format with each task and run, whatever changes them', async () => {
      const store = openSqliteTaskStore(path)
      const { id } = await store.create(specOf())
      await store.change(id, { type: 'start', runId: 'run', spec: specOf({ name: 'executed' }) })
      await store.openRun(openRunOf('run', id))
      await store.closeRun('run', summaryOf('run', id))
      await store.annotateRun('run', { pinned: true })
      expect(await store.task(id)).toMatchObject({ spec: { name: 'executed' }, savedSpec: specOf() })
      expect(JSON.stringify([await store.task(id), await store.run('run')])).not.toContain('"format"')
      await store.close()
      using database = new DatabaseSync(path)
      const formats = "spec ->> '$.format', executed ->> '$.spec.format', run ->> '$.spec.format'"
      expect(Object.values(database.prepare(`SELECT ${formats} FROM tasks, runs`).get()!)).toEqual(
        Array(3).fill(TASK_FORMAT),
      )
    })

    test('is reported as unavailable if its folder cannot be created', () => {
      writeFileSync(join(folder, 'data'), 'a file where a folder should be')
      expect(() => openSqliteTaskStore(path)).toThrow(expect.objectContaining({ code: 'store-unavailable' }))
    })
  })
})
