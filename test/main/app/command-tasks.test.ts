import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { applyRetention } from '../../../src/main/api/settings.ts'
import { CommandTasks } from '../../../src/main/app/command-tasks.ts'
import { openSqliteTaskStore } from '../../../src/main/backend/sqlite/task-store.ts'
import type { LocalTaskStore } from '../../../src/main/backend/task-store.ts'
import { openRunOf, specOf, summaryOf } from '../../contract/fixtures.ts'

const FILE = import.meta.filename
const OTHER_FILE = process.execPath

let store: LocalTaskStore
let runs = 0
beforeEach(() => {
  store = openSqliteTaskStore(':memory:', { now: () => Date.now() })
})
afterEach(() => (vi.useRealTimers(), store.close()))

async function reserve(target: unknown = FILE, spec = specOf(), closeOrphans = async () => {}): Promise<string> {
  return (await new CommandTasks(store).reserve(spec, target, closeOrphans)).id
}

/** Executes a task, and returns its id. */
async function run(id: string): Promise<string> {
  const runId = `run${1000 + runs++}`
  await store.change(id, { type: 'start', runId })
  await store.keepRun(openRunOf(runId, id), summaryOf(runId, id))
  await store.change(id, { type: 'finished', runId })
  return id
}

test('the runs of one file share a task, which has the spec of the latest', async () => {
  const id = await run(await reserve())
  const spec = specOf({ tags: { git: '8f21c' } })
  expect(await run(await reserve(FILE, spec))).toBe(id)
  expect(await store.tasks()).toMatchObject([{ id, spec }])
})

test('each file, and each name, has its task', async () => {
  const ids = []
  for (const target of [FILE, OTHER_FILE, import.meta.dirname, 'http://127.0.0.1:9/'])
    ids.push(await run(await reserve(target)))
  ids.push(await run(await reserve(FILE, specOf({ name: 'other' }))))
  expect(new Set(ids).size).toBe(5)
  expect(await reserve('http://127.0.0.1:9/')).toBe(ids[3])
})

test.each([0, 1])('commands at the same time get different tasks, also before their start (%i earlier)', async (n) => {
  if (n > 0) await run(await reserve())
  const ids = await Promise.all([reserve(), reserve(), reserve()])
  expect(new Set([...ids, await reserve()]).size).toBe(4)
})

test('a running task is taken only if its process has died', async () => {
  const id = await reserve()
  await store.change(id, { type: 'start', runId: 'r' })
  expect(await reserve()).not.toBe(id)
  expect(await reserve(FILE, specOf(), async () => void (await store.change(id, { type: 'finished' })))).toBe(id)
})

test('a task that was never started is free when its command ends, or an hour after that was killed', async () => {
  const command = new CommandTasks(store)
  const { id } = await command.reserve(specOf(), FILE, async () => {})
  await command.release(() => false)
  expect(await reserve()).toBe(id)
  vi.setSystemTime(Date.now() + 3_600_000)
  expect(await reserve()).toBe(id)
})

test('a task that a user has edited or deleted stays as it is', async () => {
  const [edited, spec] = [await run(await reserve()), specOf({ tags: { by: 'user' } })]
  await store.update(edited, spec)
  const deleted = await run(await reserve())
  await store.delete(deleted)
  const third = await run(await reserve())
  expect(await reserve()).toBe(third)
  expect((await store.tasks()).map(({ id }) => id).sort()).toEqual([edited, third].sort())
  expect((await store.task(edited))?.spec).toEqual(spec)
  expect(await store.deleted()).toMatchObject([{ task: { id: deleted } }])
})

test('retention removes a task with its last run, unless a user or a command needs it', async () => {
  const named = (name: string): Promise<string> => reserve(FILE, specOf({ name }))
  await run(await named('gone'))
  await run((await store.create(specOf({ name: 'created' }))).id)
  await store.update(await run(await named('edited')), specOf({ name: 'edited' }))
  await run(await named('reserved'))
  await named('reserved')
  await run(await run(await named('with a run')))
  expect(await applyRetention(store, { runs: 1, days: null, megabytes: null }, Date.now())).toHaveLength(5)
  const names = (await store.tasks()).map(({ spec }) => spec.name)
  expect(names.sort()).toEqual(['created', 'edited', 'reserved', 'with a run'])
  expect(await store.deleted()).toEqual([])
})
