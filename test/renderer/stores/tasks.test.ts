import { createPinia, setActivePinia } from 'pinia'
import { beforeEach, expect, test, vi } from 'vitest'
import { createApp } from 'vue'
import { BRIDGE } from '../../../src/renderer/src/stores/bridge.ts'
import { useTasks } from '../../../src/renderer/src/stores/tasks.ts'
import { createScriptedBridge, emptyScript, scriptedTask, type ScriptedBridge } from '../scripted-bridge.ts'
import { SPEC } from '../synthetic-run.ts'
import { TIMEOUT } from '../../support/until.ts'

let bridge: ScriptedBridge
/** Requests for the task list without a reply yet. Each reply contains the list at the time of its request. */
let requests: { reply: () => void }[]

beforeEach(() => {
  bridge = createScriptedBridge(emptyScript(0))
  requests = []
  const invoke = bridge.invoke.bind(bridge)
  bridge.invoke = (command, input) => {
    if (command !== 'task.rows') return invoke(command, input)
    const { promise, resolve } = Promise.withResolvers<never>()
    const rows = [...bridge.script.tasks]
    requests.push({ reply: () => resolve(rows as never) })
    return promise
  }
  const app = createApp({})
  app.provide(BRIDGE, bridge)
  app.use(createPinia())
  setActivePinia(app.config.globalProperties.$pinia)
})

function change(id: string): void {
  const row = { task: scriptedTask(id, SPEC, 0), recent: [] }
  bridge.script.tasks = [...bridge.script.tasks, row]
  bridge.send('task:changed', { id })
}
const shown = (): string[] => useTasks().rows.map(({ task }) => task.id)

test('reloads the list once for many changes, and again for a change during the reload', async () => {
  useTasks().listen()
  change('a')
  change('b')
  await vi.waitUntil(() => requests.length === 1, TIMEOUT)
  change('c')
  change('d')
  requests[0]?.reply()
  await vi.waitUntil(() => requests.length === 2, TIMEOUT)
  expect(shown()).toEqual(['a', 'b'])
  requests[1]?.reply()
  await vi.waitUntil(() => shown().length === 4, TIMEOUT)
  expect(requests).toHaveLength(2)
})

test('shows the newest list when replies arrive in another order', async () => {
  const first = useTasks().load()
  change('a')
  const second = useTasks().load()
  requests[1]?.reply()
  await second
  requests[0]?.reply()
  await first
  expect(shown()).toEqual(['a'])
})
