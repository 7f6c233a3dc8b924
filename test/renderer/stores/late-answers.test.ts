import { createPinia, setActivePinia } from 'pinia'
import { expect, test } from 'vitest'
import { createApp } from 'vue'
import { BRIDGE } from '../../../src/renderer/src/stores/bridge.ts'
import { useCapacity } from '../../../src/renderer/src/stores/capacity.ts'
import { useEnvironments } from '../../../src/renderer/src/stores/environments.ts'

/** Gives the stores a bridge. The result answers a command or sends an event, by its name. */
function manualBridge() {
  const receivers = new Map()
  const bridge = {
    invoke: (command: string) => new Promise((resolve) => receivers.set(command, resolve)),
    on: (event: string, listener: unknown) => receivers.set(event, listener),
  }
  setActivePinia(createApp({}).provide(BRIDGE, bridge).use(createPinia()).config.globalProperties.$pinia)
  return (name: string, value: unknown) => receivers.get(name)(value)
}

test('a capacity search that has ended is not shown as running again', async () => {
  const [send, store] = [manualBridge(), useCapacity()]
  store.listen()
  const answered = Promise.all([store.start({ id: 'task' }), store.load()])
  send('capacity:changed', { id: 'a', status: 'failed' })
  send('capacity.start', { id: 'a', status: 'running' })
  send('capacity.list', [{ id: 'a', status: 'running' }])
  await answered
  expect(store.searches).toEqual([{ id: 'a', status: 'failed' }])
})

test('a list from before a save does not remove the new environment', async () => {
  const [send, store] = [manualBridge(), useEnvironments()]
  const answered = Promise.all([store.load(), store.save({ environment: { name: 'qa' } })])
  send('environment.save', { environments: [{ name: 'qa' }] })
  send('environment.list', { environments: [] })
  await answered
  expect(store.all).toEqual([{ name: 'qa' }])
})
