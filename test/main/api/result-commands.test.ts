import { afterEach, beforeEach, expect, test } from 'vitest'
import { resultCommands } from '../../../src/main/api/result-commands.ts'
import { exportComparison, exportRun } from '../../../src/main/report/exports.ts'
import { openSqliteTaskStore } from '../../../src/main/backend/sqlite/task-store.ts'
import type { TaskStore } from '../../../src/main/backend/task-store.ts'
import { openRunOf, specOf } from '../../contract/fixtures.ts'
import { syntheticSummary } from '../report/report-run.ts'

let tasks: TaskStore

beforeEach(async () => {
  tasks = openSqliteTaskStore(':memory:')
  for (const [i, id] of ['one', 'two', 'three'].entries()) {
    const summary = syntheticSummary(60)
    await tasks.openRun(
      openRunOf(id, 'task', { startedAt: 1000 + i, spec: specOf({ load: { rate: 100 + i, duration: '10s' } }) }),
    )
    await tasks.appendPoints(id, summary.points, [])
    await tasks.closeRun(id, { ...summary, run: { ...summary.run, id, taskId: 'task' } })
  }
})
afterEach(() => tasks.close())

const commands = () =>
  resultCommands({
    tasks,
    live: { view: () => null, views: () => [], summary: () => null, points: async () => null },
    exportRun: (format, source, language) => exportRun(format, source, { language }),
    exportComparison: (runs, language) => exportComparison(runs, { language }),
  })

test('run.setBaseline keeps one baseline per task, and reports compare with it', async () => {
  await commands()['run.setBaseline']({ id: 'one' })
  await commands()['run.setBaseline']({ id: 'two' })
  expect((await tasks.runs({})).filter(({ baseline }) => baseline === true).map(({ id }) => id)).toEqual(['two'])
  const { text, fileName, mediaType } = await commands()['run.report']({ id: 'three', language: 'zh-CN' })
  expect(text).toMatch(/aria-labelledby="against">\s*<h3 id="against">\s*与基线比较/)
  expect([fileName, mediaType]).toEqual(['checkout-api-three.html', 'text/html'])
  expect((await commands()['run.report']({ id: 'two' })).text).not.toContain('aria-labelledby="against"')
  await commands()['run.setBaseline']({ id: 'two', on: false })
  expect((await commands()['run.report']({ id: 'three', format: 'md' })).text).not.toContain('Baseline')
})

test('run.setBaseline leaves the baseline alone when the mark of another run is removed', async () => {
  await commands()['run.setBaseline']({ id: 'two' })
  await commands()['run.setBaseline']({ id: 'one', on: false })
  expect(await tasks.runs({ baseline: true })).toMatchObject([{ id: 'two' }])
})

test('run.setBaseline refuses a run without a response, and keeps the baseline', async () => {
  const ending = { outcome: 'no-response', cause: 'no-response', warnings: [] }
  await tasks.closeRun('three', { ...(await tasks.summary('three')), ending })
  await commands()['run.setBaseline']({ id: 'two' })
  await expect(commands()['run.setBaseline']({ id: 'three' })).rejects.toThrow('got no response')
  expect(await tasks.runs({ baseline: true })).toMatchObject([{ id: 'two' }])
})

test('run.compare shows the settings that differ', async () => {
  const comparison = await commands()['run.compare']({ ids: ['one', 'three'] })
  expect(comparison).toMatchObject({
    verdict: 'within-noise',
    comparable: true,
    differences: [{ path: 'load.rate', values: ['100', '102'] }],
  })
  await expect(commands()['run.compare']({ ids: ['one', 'nobody'] })).rejects.toMatchObject({ code: 'not-found' })
})
