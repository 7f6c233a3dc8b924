import { createPinia, setActivePinia } from 'pinia'
import { beforeEach, expect, test, vi } from 'vitest'
import { createApp } from 'vue'
import { BRIDGE } from '../../../src/renderer/src/stores/bridge.ts'
import { useRecording } from '../../../src/renderer/src/stores/recording.ts'
import { recordingView } from '../record-scenes.ts'
import { createScriptedBridge, emptyScript, type ScriptedBridge } from '../scripted-bridge.ts'

let bridge: ScriptedBridge

beforeEach(() => {
  bridge = createScriptedBridge(emptyScript(0))
  const app = createApp({})
  app.provide(BRIDGE, bridge)
  app.use(createPinia())
  setActivePinia(app.config.globalProperties.$pinia)
})

test('shows each state of a recording until it is discarded', async () => {
  const recording = useRecording()
  await recording.start({ url: 'https://staging.shop.example/' })
  expect(recording.view).toMatchObject({ url: 'https://staging.shop.example/', state: 'recording' })
  await recording.stop()
  expect(recording.view?.state).toBe('recorded')
  await recording.correlate({ thinkTime: false })
  expect(recording.view?.state).toBe('correlating')
  await recording.close()
  expect(recording.view).toBeNull()
  expect(bridge.script.recording).toBeNull()
})

test('keeps the state of an event that arrives before an older reply', async () => {
  const recording = useRecording()
  const stop = recording.listen()
  const reply = Promise.withResolvers<never>()
  bridge.invoke = () => reply.promise
  const loading = recording.load()
  bridge.send('record:changed', recordingView({ state: 'recording' }, 3))
  reply.resolve(recordingView({ state: 'recording' }, 1) as never)
  await loading
  expect(recording.view?.requests).toHaveLength(3)
  stop()
})

test('takes the fields of the review from the node, and sends it those that change', async () => {
  const target = { as: 'scenario', task: 'shop', scenario: '', after: '' }
  const draft = { plan: { name: 'Notes', users: '3' }, target, transactionChoices: {}, replaced: 'old' }
  bridge.script.recording = recordingView({ state: 'ready', draft })
  const invoke = vi.spyOn(bridge, 'invoke')
  const recording = useRecording()
  await recording.load()
  expect(recording).toMatchObject(draft)
  recording.plan.users = '4'
  await vi.waitFor(() => expect(invoke.mock.calls.slice(1)).toEqual([['record.draft', { plan: { users: '4' } }]]))
})
