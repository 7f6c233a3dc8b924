import { createPinia, setActivePinia } from 'pinia'
import { afterAll, expect, test, vi } from 'vitest'
import { createApp } from 'vue'
import { useExamples } from '../../../src/renderer/src/composables/use-examples.ts'
import { BRIDGE } from '../../../src/renderer/src/stores/bridge.ts'
import { useEnvironments } from '../../../src/renderer/src/stores/environments.ts'
import { useNotices } from '../../../src/renderer/src/stores/notices.ts'

// Test files share their modules. Those that another file has loaded would not see these mocks, and the reverse.
vi.hoisted(() => vi.resetModules())
afterAll(() => void vi.resetModules())
const openTexts = vi.hoisted(() => vi.fn())
vi.mock('../../../src/renderer/src/composables/use-open-files.ts', () => ({ useOpenFiles: () => ({ openTexts }) }))
vi.mock('../../../src/renderer/src/locales/use-text.ts', () => ({
  useText: () => ({ language: { value: 'en' }, t: (key: string) => key }),
}))

test('an example opens without the selected environment, whose server would get its load', async () => {
  const app = createApp({})
    .provide(BRIDGE, { invoke: async () => ({ url: 'http://127.0.0.1:1/' }) } as never)
    .use(createPinia())
  setActivePinia(app.config.globalProperties.$pinia)
  const environments = useEnvironments()
  environments.selected = 'staging'
  const choiceAtOpening = new Promise((resolve) => openTexts.mockImplementation(() => resolve(environments.choice)))
  app.runWithContext(useExamples).value[0]!.run()
  expect(await choiceAtOpening).toEqual({})
  expect(useNotices().rows.map(({ text }) => text)).toEqual(['first.noEnvironment'])
})
