import { expect, onTestFinished, test } from 'vitest'
import { resultCommands } from '../../../src/main/api/result-commands.ts'
import { readTrend } from '../../../src/main/api/run-trend.ts'
import { openSqliteTaskStore } from '../../../src/main/backend/sqlite/task-store.ts'
import type { TaskStore } from '../../../src/main/backend/task-store.ts'
import { openRunOf, specOf, summaryOf } from '../../contract/fixtures.ts'
import { commandsWith, prepared } from '../../support/prepared.ts'

function openStore(): TaskStore {
  const store = openSqliteTaskStore(':memory:')
  onTestFinished(() => store.close())
  return store
}

test('the host guard sees the replaced address, and users see the saved task during the run', async () => {
  const [tasks, guarded] = [openStore(), [] as string[]]
  const parts = {
    tasks,
    prepare: ({ fields }) => prepared(fields, { name: 'qa', target: 'http://127.0.0.1:2' }),
    cluster: { master: async () => null, nodes: async () => [], request: async () => undefined },
    startProblems: async () => [],
    tryOnce: async () => ({}),
    newId: () => 'run',
  }
  const api = commandsWith(parts, async ({ request }) => void guarded.push(new URL(request.url).host))
  const { id, spec } = await tasks.create(specOf())
  await api['task.tryOnce']({ spec })
  await api['task.start']({ id })
  expect(guarded).toEqual(['127.0.0.1:2', '127.0.0.1:2'])
  const shown = [await api['task.get']({ id }), await api['task.clone']({ id }), await api['task.list']({})]
  expect(JSON.stringify(shown)).not.toContain('127.0.0.1:2')
  expect(JSON.stringify(await tasks.pending())).toContain('127.0.0.1:2')
})

test('a preview has the executed task only on request, and without its secrets', async () => {
  const commands = commandsWith({ tasks: openStore() })
  const request = { url: 'http://shop.test/' }
  const spec = { load: { rate: 1, duration: '1s' }, request, headers: { 'X-Team': 'a' }, env: { KEY: 'hunter2' } }
  const { id } = await commands['task.create']({ spec })
  expect(await commands['task.prepare']({ id })).not.toHaveProperty('spec')
  const preview = await commands['task.prepare']({ id, withSpec: true })
  expect(preview.spec?.request.headers).toEqual({ 'X-Team': 'a' })
  expect(JSON.stringify(preview)).not.toContain('hunter2')
})

test('each environment has its own baseline and trend', async () => {
  const tasks = openStore()
  const api = resultCommands({ tasks, live: { summary: () => null, view: () => null } } as never)
  for (const [i, environment] of ['qa', '', 'prod', 'qa'].entries()) {
    await tasks.openRun(openRunOf(`r${i}`, 'task', environment === '' ? {} : { environment }))
    await tasks.closeRun(`r${i}`, summaryOf(`r${i}`, 'task'))
    await api['run.setBaseline']({ id: `r${i}` })
  }
  expect((await tasks.runs({ baseline: true })).map(({ id }) => id)).toEqual(['r3', 'r2', 'r1'])
  expect(await readTrend(tasks, { taskId: 'task' })).toMatchObject({
    environment: 'qa',
    runs: [{ id: 'r0' }, { id: 'r3' }],
  })
  expect(await readTrend(tasks, { taskId: 'task', environment: '' })).toMatchObject({ runs: [{ id: 'r1' }] })
})

test('so has each profile and factor', async () => {
  const tasks = openStore()
  const api = resultCommands({ tasks, live: { summary: () => null, view: () => null } } as never)
  for (const [i, tags] of [{}, { load_scale: '2' }, { load_profile: 'soak' }, { load_scale: '2' }].entries()) {
    await tasks.openRun(openRunOf(`r${i}`, 'task', { spec: specOf({ tags }) }))
    await tasks.closeRun(`r${i}`, summaryOf(`r${i}`, 'task'))
    await api['run.setBaseline']({ id: `r${i}` })
  }
  expect((await tasks.runs({ baseline: true })).map(({ id }) => id)).toEqual(['r3', 'r2', 'r0'])
  expect((await readTrend(tasks, { taskId: 'task', variant: { scale: 2 } })).runs).toMatchObject([
    { id: 'r1' },
    { id: 'r3' },
  ])
})
