import { createPinia, setActivePinia } from 'pinia'
import { afterAll, afterEach, beforeEach, expect, test, vi } from 'vitest'
import { createApp } from 'vue'
import { useStart } from '../../../src/renderer/src/composables/use-start.ts'
import { createDraftSlot } from '../../../src/renderer/src/stores/documents/drafts.ts'
import { draftKey } from '../../../src/renderer/src/stores/draft-key.ts'
import { BRIDGE } from '../../../src/renderer/src/stores/bridge.ts'
import { useNotices } from '../../../src/renderer/src/stores/notices.ts'
import { stubStorage } from '../../support/browser-storage.ts'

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
  vi.useFakeTimers()
  stubStorage('localStorage')
  const slot = createDraftSlot()
  slot.keep(draftKey('edited'), { value: {}, version: '1' })
  slot.release()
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
