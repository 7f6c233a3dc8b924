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
