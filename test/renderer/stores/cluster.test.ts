import { createPinia, setActivePinia } from 'pinia'
import { beforeEach, expect, test } from 'vitest'
import { createApp } from 'vue'
import { BRIDGE } from '../../../src/renderer/src/stores/bridge.ts'
import { detectClusterChange, useCluster } from '../../../src/renderer/src/stores/cluster.ts'
import { scriptedNode } from '../cluster-scenes.ts'
import { ALONE, createScriptedBridge, emptyScript, type ScriptedBridge } from '../scripted-bridge.ts'

let bridge: ScriptedBridge

beforeEach(() => {
  const script = emptyScript(0)
  script.nodes = [
    scriptedNode('w1', {}, { cpuPercent: 10 }),
    scriptedNode('s1', {}, { role: 'sentinel' }),
    scriptedNode('w4', { state: 'lost', silentMs: 9000 }),
  ]
  script.cluster = { ...ALONE, mode: 'redis', master: { nodeId: 'w1', name: 'w1', epoch: 7, renewedMs: 100 } }
  bridge = createScriptedBridge(script)
  const app = createApp({})
  app.provide(BRIDGE, bridge)
  app.use(createPinia())
  setActivePinia(app.config.globalProperties.$pinia)
})

test('counts the nodes that can generate load', async () => {
  const cluster = useCluster()
  await cluster.load()
  expect(cluster.working).toBe(1)
  expect(cluster.epoch).toBe(7)
})

test('keeps the last twelve CPU values of each node that reports', async () => {
  const cluster = useCluster()
  cluster.listen()
  await cluster.load()
  for (let cpuPercent = 20; cpuPercent < 35; cpuPercent++)
    bridge.send('node:changed', [
      scriptedNode('w1', {}, { cpuPercent }),
      scriptedNode('w4', { state: 'lost', silentMs: 9000 }),
    ])
  expect(cluster.trends.get('w1')).toEqual([23, 24, 25, 26, 27, 28, 29, 30, 31, 32, 33, 34])
  expect(cluster.trends.get('w4')).toBeUndefined()
})

test('still knows the name of a node that has left', async () => {
  const cluster = useCluster()
  cluster.listen()
  await cluster.load()
  bridge.send('node:changed', [])
  expect(cluster.nameOf('w1')).toBe('w1')
  expect(cluster.nameOf('01JABCDEFGHJKMNPQRSTVWXYZ0')).toBe('01JABCDE')
})

test('follows changes of the master', async () => {
  const cluster = useCluster()
  cluster.listen()
  await cluster.load()
  bridge.send('cluster:changed', { ...bridge.script.cluster, master: null, masterlessMs: 3000, formerMaster: 'w1' })
  expect(cluster.epoch).toBeNull()
  expect(cluster.view?.formerMaster).toBe('w1')
})

test('detects a switch to another cluster, and ignores changes of connection state or master', () => {
  let changes = 0
  const update = detectClusterChange(() => changes++)
  const other = { ...ALONE, mode: 'redis', address: 'redis://10.0.0.5:6379', namespace: 'default' } as const
  for (const view of [ALONE, { ...ALONE, connected: false }, { ...ALONE, master: null }]) update(view)
  expect(changes).toBe(0)
  update(other)
  expect(changes).toBe(1)
  update({ ...other, connected: false })
  update({ ...other, namespace: 'other' })
  expect(changes).toBe(2)
})

test('adds the end of the id to names that several nodes have', () => {
  const cluster = useCluster()
  cluster.listen()
  const copies = ['01AAAAAA', '01BBBBBB'].map((id) => scriptedNode('vm', {}, { id }))
  bridge.send('node:changed', [...copies, scriptedNode('desk')])
  expect(cluster.nodes.map(({ info }) => info.name)).toEqual(['vm [AAAAAA]', 'vm [BBBBBB]', 'desk'])
  expect(cluster.nameOf('01BBBBBB')).toBe('vm [BBBBBB]')
})
