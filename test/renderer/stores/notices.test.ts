import { createPinia, setActivePinia } from 'pinia'
import { afterEach, expect, test, vi } from 'vitest'
import { createApp } from 'vue'
import { BRIDGE } from '../../../src/renderer/src/stores/bridge.ts'
import { UNDO_MS, useNotices } from '../../../src/renderer/src/stores/notices.ts'
import { createScriptedBridge, emptyScript } from '../scripted-bridge.ts'

afterEach(() => vi.useRealTimers())

test('only the last lines that a script logs are shown, and they disappear while other warnings stay', () => {
  vi.useFakeTimers()
  const bridge = createScriptedBridge(emptyScript())
  const pinia = createPinia()
  createApp({}).provide(BRIDGE, bridge).use(pinia)
  setActivePinia(pinia)
  const notices = useNotices()
  notices.listen()
  const sentence = { key: 'notice.text', params: { text: 'hi' } }
  bridge.send('notice', { id: 'store', level: 'warn', sentence })
  for (const id of ['a', 'b', 'c', 'd']) bridge.send('notice', { id, level: 'warn', sentence, isBrief: true })
  expect(notices.rows.map(({ id }) => id)).toEqual(['store', 'b', 'c', 'd'])
  vi.advanceTimersByTime(UNDO_MS)
  expect(notices.rows.map(({ id }) => id)).toEqual(['store'])
})

test('news are not shown again after a reload, but a lasting problem is', ({ onTestFinished }) => {
  const stored = new Map()
  vi.stubGlobal('localStorage', { getItem: (key) => stored.get(key), setItem: (key, text) => stored.set(key, text) })
  onTestFinished(() => void vi.unstubAllGlobals())
  const shownOnLoad = () => {
    const [bridge, pinia] = [createScriptedBridge(emptyScript()), createPinia()]
    createApp({}).provide(BRIDGE, bridge).use(pinia)
    const notices = useNotices(pinia)
    notices.listen()
    const sentence = { key: 'notice.text', params: { text: 'hi' } }
    bridge.send('notice', { id: 'interrupted', level: 'warn', sentence, isNews: true })
    bridge.send('notice', { id: 'store', level: 'bad', sentence })
    return notices.rows.map(({ id }) => id)
  }
  expect([shownOnLoad(), shownOnLoad()]).toEqual([['interrupted', 'store'], ['store']])
})
