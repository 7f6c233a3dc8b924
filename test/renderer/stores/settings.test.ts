import { createPinia, setActivePinia } from 'pinia'
import { expect, test, vi } from 'vitest'
import { createApp } from 'vue'
import { BRIDGE } from '../../../src/renderer/src/stores/bridge.ts'
import { useSettings } from '../../../src/renderer/src/stores/settings.ts'
import { createScriptedBridge, emptyScript } from '../scripted-bridge.ts'

test('a value that was refused is not shown as the setting', async () => {
  const bridge = createScriptedBridge(emptyScript(0))
  const app = createApp({}).provide(BRIDGE, bridge).use(createPinia())
  setActivePinia(app.config.globalProperties.$pinia)
  const store = useSettings()
  await store.change({ limits: { maxDurationMs: 60_000 } })
  vi.spyOn(bridge, 'invoke').mockRejectedValue(new Error('too small'))
  await expect(store.change({ limits: { maxDurationMs: 1 } })).rejects.toThrow('too small')
  expect(store.settings.limits.maxDurationMs).toBe(60_000)
})

test('allowing hosts keeps the changes of another window', async () => {
  const bridge = createScriptedBridge(emptyScript(0))
  const app = createApp({}).provide(BRIDGE, bridge).use(createPinia())
  setActivePinia(app.config.globalProperties.$pinia)
  const store = useSettings()
  await store.setHostAllowed('removed.example', true)
  await bridge.invoke('settings.set', { allowedHosts: ['a.example'] })
  await Promise.all([store.setHostAllowed('b.example', true), store.setHostAllowed('c.example', true)])
  expect(store.settings.allowedHosts).toEqual(['a.example', 'b.example', 'c.example'])
})

test('the answer to one change does not take back the next', async () => {
  const bridge = createScriptedBridge(emptyScript(0))
  const app = createApp({}).provide(BRIDGE, bridge).use(createPinia())
  setActivePinia(app.config.globalProperties.$pinia)
  const store = useSettings()
  vi.spyOn(bridge, 'invoke')
    .mockResolvedValueOnce({ ...store.settings, theme: 'light' })
    .mockReturnValueOnce(new Promise(() => {}))
  await Promise.race([store.change({ theme: 'light' }), store.change({ language: 'zh-CN' })])
  expect([store.theme, store.language]).toEqual(['light', 'zh-CN'])
})

test('settings that were read before a change do not take it back', async () => {
  const bridge = createScriptedBridge(emptyScript(0))
  const app = createApp({}).provide(BRIDGE, bridge).use(createPinia())
  setActivePinia(app.config.globalProperties.$pinia)
  const store = useSettings()
  const [old, late] = [store.saved, Promise.withResolvers<never>()]
  vi.spyOn(bridge, 'invoke').mockReturnValueOnce(late.promise)
  const loading = store.load()
  await store.change({ language: 'zh-CN' })
  late.resolve(old as never)
  await loading
  expect(store.language).toBe('zh-CN')
})
