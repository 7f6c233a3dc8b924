import { createPinia, setActivePinia } from 'pinia'
import { afterAll, afterEach, beforeEach, expect, test, vi } from 'vitest'
import { createApp } from 'vue'
import { useStart } from '../../../src/renderer/src/composables/use-start.ts'
import { storeDraft } from '../../../src/renderer/src/editor/draft/draft-storage.ts'
import { emptyForm } from '../../../src/renderer/src/editor/draft/task-form.ts'
import { BRIDGE } from '../../../src/renderer/src/stores/bridge.ts'
import { useNotices } from '../../../src/renderer/src/stores/notices.ts'

// Test files share their modules. Those that another file has loaded would not see these mocks, and the reverse.
vi.hoisted(() => vi.resetModules())
afterAll(() => void vi.resetModules())
vi.mock('../../../src/renderer/src/locales/use-text.ts', () => ({ useText: () => ({ t: (key: string) => key }) }))
vi.mock('vue-router', () => ({ useRouter: () => ({ push: async () => undefined }) }))

const url = 'http://127.0.0.1:1/'
let started: string[]

beforeEach(() => {
  started = []
  const invoke = async (_: string, { id }: { id: string }) => ({ runId: `r${started.push(id)}` })
  const app = createApp({})
    .provide(BRIDGE, { invoke } as never)
    .use(createPinia())
  setActivePinia(app.config.globalProperties.$pinia)
  const items = new Map<string, string>()
  vi.useFakeTimers()
  vi.stubGlobal('localStorage', { getItem: (key: string) => items.get(key) ?? null, setItem: items.set.bind(items) })
  storeDraft('edited', emptyForm())
})
afterEach(() => {
  vi.useRealTimers()
  vi.unstubAllGlobals()
})

test('a task with a draft starts only when the user agrees to run it without the changes', async () => {
  await useStart().start('edited', url)
  const [question] = useNotices().rows
  expect([started, question?.text]).toEqual([[], 'tasks.hasDraft'])
  question?.action?.run()
  expect(started).toEqual(['edited'])
})

test('of several tasks, those without a draft start at once', async () => {
  await useStart().startTogether(['edited', 'saved'].map((id) => ({ id, url })))
  expect(started).toEqual(['saved'])
  useNotices().rows[0]?.action?.run()
  expect(started).toEqual(['saved', 'edited'])
})
