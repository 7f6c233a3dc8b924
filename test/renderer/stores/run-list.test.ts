import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { createApp } from 'vue'
import { BRIDGE } from '../../../src/renderer/src/stores/bridge.ts'
import { UNDO_MS } from '../../../src/renderer/src/stores/notices.ts'
import { useRuns } from '../../../src/renderer/src/stores/runs.ts'
import { useTasks } from '../../../src/renderer/src/stores/tasks.ts'
import { createScriptedBridge, emptyScript, type ScriptedBridge } from '../scripted-bridge.ts'
import { runView, SPEC } from '../synthetic-run.ts'

let bridge: ScriptedBridge
const { run } = runView(0)
const listed = (): string[] => useRuns().list.map(({ id }) => id)
const stored = (): string[] => bridge.script.runs.map(({ id }) => id)
const remove = (id: string): (() => void) => useRuns().remove([id], (error) => expect.unreachable(String(error)))

beforeEach(async () => {
  bridge = createScriptedBridge(emptyScript(0))
  bridge.script.runs = ['a', 'b', 'c'].map((id) => ({ ...run, id, taskName: id }))
  const app = createApp({}).provide(BRIDGE, bridge).use(createPinia())
  setActivePinia(app.config.globalProperties.$pinia)
  await useRuns().loadList()
  vi.useFakeTimers()
  vi.stubGlobal('window', new EventTarget())
})
afterEach(() => {
  vi.useRealTimers()
  vi.unstubAllGlobals()
})

test('two deletions can be undone in the order in which they were made', async () => {
  for (const undo of [remove('a'), remove('b')]) undo()
  window.dispatchEvent(new Event('pagehide'))
  await vi.advanceTimersByTimeAsync(UNDO_MS)
  expect(listed()).toEqual(['a', 'b', 'c'])
  expect(stored()).toEqual(['a', 'b', 'c'])
})

test('an undo keeps the filter that was chosen after the deletion', async () => {
  const undo = remove('a')
  await useRuns().loadList({ taskName: 'b' })
  undo()
  await vi.advanceTimersByTimeAsync(0)
  expect(listed()).toEqual(['b'])
})

test('a run is deleted if the page is closed while that could still be undone', async () => {
  remove('a')
  window.dispatchEvent(new Event('pagehide'))
  await vi.advanceTimersByTimeAsync(0)
  expect(stored()).toEqual(['b', 'c'])
})

test('the list of tasks no longer shows a deleted run as the last one', async () => {
  const rowWith = (runId: string) => ({ task: { id: 't', spec: SPEC }, recent: [{ runId }] }) as never
  useTasks().rows = [rowWith('a')]
  bridge.script.tasks = [rowWith('b')]
  remove('a')
  await vi.advanceTimersByTimeAsync(UNDO_MS)
  expect(useTasks().rows[0]?.recent[0]?.runId).toBe('b')
})

test('older runs stay in the list when it is loaded again, until the filter changes', async () => {
  bridge.script.runs = Array.from({ length: 150 }, (_, i) => ({ ...run, id: `r${i}`, startedAt: 1000 - i }))
  const runs = useRuns()
  await runs.loadList()
  await runs.loadMore()
  await runs.loadList()
  expect([runs.list.length, runs.more]).toEqual([150, false])
  await runs.loadList({})
  expect([runs.list.length, runs.more]).toEqual([100, true])
})

test('a list that arrives late does not take back a new baseline', async () => {
  const [old, late] = [useRuns().list, Promise.withResolvers<never>()]
  vi.spyOn(bridge, 'invoke').mockImplementation(async (command) =>
    command === 'run.list' ? late.promise : { ...old[1]!, baseline: true },
  )
  const done = Promise.all([useRuns().loadList(), useRuns().setBaseline(old[1]!, true)])
  await vi.advanceTimersByTimeAsync(0)
  late.resolve(old.with(0, { ...old[0]!, baseline: true }) as never)
  await done
  expect(useRuns().list.filter(({ baseline }) => baseline)).toMatchObject([{ id: 'b' }])
})

test.each([
  ['loadList', 'loadMore'],
  ['loadMore', 'loadList'],
] as const)('%s and %s at the same time show each run once', async (first, second) => {
  bridge.script.runs = Array.from({ length: 150 }, (_, i) => ({ ...run, id: `r${i}`, startedAt: 1000 - i }))
  const runs = useRuns()
  await runs.loadList()
  bridge.script.runs.unshift({ ...run, id: 'new', startedAt: 2000 })
  await Promise.all([runs[first](), runs[second]()])
  expect(listed()).toEqual(stored())
})
