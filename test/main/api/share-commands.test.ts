import { afterEach, beforeEach, expect, test } from 'vitest'
import { shareCommands } from '../../../src/main/api/share-commands.ts'
import { openSqliteTaskStore } from '../../../src/main/backend/sqlite/task-store.ts'
import type { TaskStore } from '../../../src/main/backend/task-store.ts'
import { openRunOf, summaryOf } from '../../contract/fixtures.ts'

let tasks: TaskStore

beforeEach(async () => {
  tasks = openSqliteTaskStore(':memory:')
  for (const id of ['one', 'two']) {
    await tasks.openRun(openRunOf(id, 'task'))
    await tasks.closeRun(id, summaryOf(id, 'task'))
  }
})
afterEach(() => tasks.close())

const commands = () =>
  shareCommands(
    {
      tasks,
      settings: tasks,
      live: { view: () => null, views: () => [], summary: () => null, points: async () => null },
    },
    ({ id }) => tasks.deleteRun(id).then(() => ({})),
  )

test('a result has one link, which cannot be guessed and is the same after a restart', async () => {
  const { path } = await commands()['share.create']({ ids: ['one'] })
  expect(path).toMatch(/^\/shared\/[\w-]{32}$/)
  expect((await commands()['share.create']({ ids: ['one'] })).path).toBe(path)
  expect((await commands()['share.create']({ ids: ['one', 'two'] })).path).not.toBe(path)
})

test('simultaneous changes are all stored', async () => {
  const { 'share.create': create, 'share.list': list, 'share.revoke': revoke } = commands()
  await Promise.all([['one'], ['two'], ['one', 'two'], ['two', 'one']].map((ids) => create({ ids })))
  expect(await list({})).toHaveLength(4)
  await Promise.all([revoke({ ids: ['one'] }), revoke({ ids: ['two', 'one'] })])
  expect((await list({})).map(({ ids }) => ids.join()).sort()).toEqual(['one,two', 'two'])
})

test('only finished runs can be shared, and links to deleted runs are removed', async () => {
  const { 'share.create': create, 'share.list': list } = commands()
  await tasks.openRun(openRunOf('live', 'task'))
  await expect(create({ ids: ['live'] })).rejects.toMatchObject({ code: 'conflict' })
  await expect(create({ ids: ['one', 'nobody'] })).rejects.toMatchObject({ code: 'not-found' })
  await create({ ids: ['one'] })
  await tasks.deleteRun('one')
  await create({ ids: ['two'] })
  expect((await list({})).map(({ ids }) => ids)).toEqual([['two']])
})

test('the links to a run and to its comparisons are deleted with it', async () => {
  const api = commands()
  for (const ids of [['one'], ['two', 'one'], ['two']]) await api['share.create']({ ids })
  await api['run.delete']({ id: 'one' })
  expect([await tasks.run('one'), await api['share.list']({})]).toMatchObject([null, [{ ids: ['two'] }]])
})
