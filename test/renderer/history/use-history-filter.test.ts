import { createPinia, setActivePinia } from 'pinia'
import { afterAll, expect, test, vi } from 'vitest'
import { createApp, nextTick } from 'vue'
import { createMemoryHistory, createRouter } from 'vue-router'
import { useHistoryFilter } from '../../../src/renderer/src/history/use-history-filter.ts'
import { BRIDGE } from '../../../src/renderer/src/stores/bridge.ts'
import { useRuns } from '../../../src/renderer/src/stores/runs.ts'
import { useTasks } from '../../../src/renderer/src/stores/tasks.ts'
import { createScriptedBridge, emptyScript } from '../scripted-bridge.ts'
import { runView } from '../synthetic-run.ts'

// Test files share their modules. Those that another file has loaded would not see these mocks, and the reverse.
vi.hoisted(() => vi.resetModules())
afterAll(() => void vi.resetModules())
vi.mock('../../../src/renderer/src/locales/use-text.ts', () => ({ useText: () => ({ t: (key: string) => key }) }))

test('the runs of a task that is no longer stored can be chosen by its name', async () => {
  const app = createApp({})
    .provide(BRIDGE, createScriptedBridge(emptyScript(0)))
    .use(createPinia())
    .use(createRouter({ history: createMemoryHistory(), routes: [] }))
  setActivePinia(app.config.globalProperties.$pinia)
  const { task, options, filter, only } = app.runWithContext(useHistoryFilter)
  useTasks().loaded = true
  useRuns().list = ['orders', 'search'].map((taskName) => ({ ...runView(0).run, taskName }))
  await nextTick()
  task.value = '=orders'
  useRuns().list = []
  await nextTick()
  expect(options.value.tasks.map(({ value }) => value)).toEqual(['all', '=orders', '=search'])
  expect([filter.value, only.value]).toEqual([{ taskName: 'orders' }, { taskName: 'orders' }])
})
