import { createPinia, disposePinia } from 'pinia'
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { createApp } from 'vue'
import { BRIDGE } from '../../../src/renderer/src/stores/bridge.ts'
import { useSettings } from '../../../src/renderer/src/stores/settings.ts'
import { stubStorage } from '../../support/browser-storage.ts'
import { createScriptedBridge, emptyScript } from '../scripted-bridge.ts'

let bridge, storage
beforeEach(() => {
  bridge = createScriptedBridge(emptyScript(0))
  storage = stubStorage('localStorage')
  stubStorage('sessionStorage')
})

async function openTab() {
  const pinia = createPinia()
  createApp({}).provide(BRIDGE, bridge).use(pinia)
  onTestFinished(() => disposePinia(pinia))
  const store = useSettings(pinia)
  await store.load()
  return store
}
const stored = () => bridge.invoke('settings.get', {})

test('a value that was refused is not shown as the setting, and does not stop the next change', async () => {
  const store = await openTab()
  await store.change({ limits: { maxDurationMs: 60_000 } })
  vi.spyOn(bridge, 'invoke').mockRejectedValueOnce(new Error('too small'))
  const refused = store.change({ limits: { maxDurationMs: 1 } })
  await Promise.all([expect(refused).rejects.toThrow('too small'), store.change({ theme: 'light' })])
  for (const settings of [store.settings, await stored()])
    expect(settings).toMatchObject({ theme: 'light', limits: { maxDurationMs: 60_000 } })
})

test('a change is saved while a typed text is still in its field', async () => {
  const store = await openTab()
  store.type('limits.maxRate', '7')
  await store.change({ limits: { maxRate: 7 } })
  expect((await stored()).limits.maxRate).toBe(7)
})

test('allowing hosts keeps the changes of another window', async () => {
  const store = await openTab()
  await store.setHostAllowed('removed.example', true)
  await bridge.invoke('settings.set', { allowedHosts: ['a.example'] })
  await Promise.all([store.setHostAllowed('b.example', true), store.setHostAllowed('c.example', true)])
  expect((await stored()).allowedHosts).toEqual(['a.example', 'b.example', 'c.example'])
})

test('a change of another window is shown at once, and a typed text stays', async () => {
  const [store, other] = [await openTab(), await openTab()]
  onTestFinished(store.listen())
  store.type('limits.maxRate', '7')
  await other.change({ limits: { maxRate: 45 } })
  bridge.send('settings:changed', {})
  await vi.waitFor(() => expect(store.settings.limits.maxRate).toBe(45))
  expect(store.typed).toEqual({ 'limits.maxRate': '7' })
})

test('a typed text survives a reload without coming into force, unless it has a password', async () => {
  const store = await openTab()
  store.type('limits.maxRate', '1')
  store.type('cluster.address', 'redis://ada:hunter2@redis.test')
  await store.change({ theme: 'light' })
  expect([...storage.values()].join()).not.toContain('hunter2')
  expect([(await openTab()).typed, (await stored()).limits.maxRate]).toEqual([{ 'limits.maxRate': '1' }, null])
})

test('Undo takes back a saved value with its typing, and never the settings that were loaded', async () => {
  await bridge.invoke('settings.set', { limits: { maxRate: 10 } })
  const store = await openTab()
  store.type('limits.maxRate', '45')
  await store.change({ limits: { maxRate: 45 } })
  store.type('limits.maxRate', undefined)
  await store.undo()
  expect([(await stored()).limits.maxRate, store.typed, store.canUndo]).toEqual([10, {}, false])
  await store.redo()
  expect((await stored()).limits.maxRate).toBe(45)
})
