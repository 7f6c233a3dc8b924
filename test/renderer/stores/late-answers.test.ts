import { createPinia, setActivePinia } from 'pinia'
import { expect, test } from 'vitest'
import { createApp } from 'vue'
import { BRIDGE } from '../../../src/renderer/src/stores/bridge.ts'
import { useCapacity } from '../../../src/renderer/src/stores/capacity.ts'
import { useEnvironments } from '../../../src/renderer/src/stores/environments.ts'
import { useCluster } from '../../../src/renderer/src/stores/cluster.ts'
import { useRecording } from '../../../src/renderer/src/stores/recording.ts'
import { useSettings } from '../../../src/renderer/src/stores/settings.ts'

/** Gives the stores a bridge. The result answers a command or sends an event, by its name; the newest first. */
function manualBridge() {
  const receivers = new Map()
  const requests: [command: string, answer: (value: unknown) => void][] = []
  const bridge = {
    invoke: (command: string) => new Promise((resolve) => requests.unshift([command, resolve])),
    on: (event: string, listener: unknown) => receivers.set(event, listener),
  }
  setActivePinia(createApp({}).provide(BRIDGE, bridge).use(createPinia()).config.globalProperties.$pinia)
  return (name: string, value: unknown) => {
    const place = requests.findIndex(([command]) => command === name)
    if (place < 0) receivers.get(name)(value)
    else requests.splice(place, 1)[0]![1](value)
  }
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

test.each([
  ['cluster.elections', () => useCluster().loadElections(), () => useCluster().elections],
  ['app.capabilities', () => useSettings().refreshCapabilities(), () => useSettings().capabilities],
  ['record.get', () => useRecording().load(), () => useRecording().view],
])('an older answer to %s does not replace a newer one', async (command, load, shown) => {
  const send = manualBridge()
  const answered = Promise.all([load(), load()])
  send(command, ['new'])
  send(command, ['old'])
  await answered
  expect(shown()).toEqual(['new'])
})

test('a recording that was discarded does not come back', async () => {
  const [send, store] = [manualBridge(), useRecording()]
  const answered = Promise.all([store.load(), store.close()])
  send('record.close', {})
  send('record.get', { state: 'ready' })
  await answered
  expect(store.view).toBeNull()
})
