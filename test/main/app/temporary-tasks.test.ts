import { expect, onTestFinished, test } from 'vitest'
import { OwnRuns, TemporaryTasks } from '../../../src/main/app/own-runs.ts'
import { openSqliteTaskStore } from '../../../src/main/backend/sqlite/task-store.ts'
import { english } from '../../../src/shared/messages/message.ts'
import { specOf } from '../../contract/fixtures.ts'

function open() {
  const store = openSqliteTaskStore(':memory:')
  onTestFinished(() => store.close())
  const temporary = new TemporaryTasks((id) => store.delete(id), 'all')
  return { store, temporary, tasks: temporary.watching(store) }
}

test('removes only the tasks of this process, and stops one that still runs', async () => {
  const { store, temporary, tasks } = open()
  const other = await store.create(specOf())
  await tasks.create(specOf())
  const running = await tasks.create(specOf())
  await tasks.change(running.id, { type: 'start', runId: 'run' })
  const warnings = await temporary.remove((id) => store.change(id, { type: 'stop' }))
  expect((await store.task(running.id))?.status).toBe('pending-stop')
  expect(warnings.map(english)).toEqual([expect.stringContaining(`task delete ${running.id}`)])
  expect((await store.tasks()).map(({ id }) => id).sort()).toEqual([other.id, running.id].sort())
})

test('starts no run after the command has ended', async () => {
  const ownRuns = new OwnRuns()
  const tasks = ownRuns.watching(open().store)
  const { id } = await tasks.create(specOf())
  ownRuns.close()
  await expect(tasks.change(id, { type: 'start', runId: 'run' })).rejects.toMatchObject({ code: 'conflict' })
})
