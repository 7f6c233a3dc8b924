import { expect, test } from 'vitest'
import {
  isLocalAddress,
  roleKey,
  roleOf,
  shortAddress,
  troubleOf,
  unelectedMaster,
} from '../../../src/renderer/src/labels/cluster-state.ts'
import { scriptedNode } from '../cluster-scenes.ts'
import { ALONE } from '../scripted-bridge.ts'

const REDIS = { ...ALONE, mode: 'redis' as const, address: 'redis://10.0.0.5:6379' }

test('reports an unreachable Redis before a missing master, and nothing for a single machine', () => {
  expect(troubleOf(null)).toBeNull()
  expect(troubleOf({ ...ALONE, masterlessMs: 10 })).toBeNull()
  expect(troubleOf(REDIS)).toBeNull()
  expect(troubleOf({ ...REDIS, masterlessMs: 4000 })).toBe('masterless')
  expect(troubleOf({ ...REDIS, masterlessMs: 4000, connected: false })).toBe('disconnected')
})

test('shows an address as host and port, and recognises local ones', () => {
  expect(shortAddress('rediss://redis.lan:6380/2')).toBe('redis.lan:6380/2')
  expect(shortAddress('redis+sentinel://a:26379,b:26379/mine')).toBe('a:26379')
  expect(shortAddress(null)).toBe('')
  expect(
    ['redis://127.0.0.1:6379', 'redis://localhost:6379', 'redis://[::1]:6379', 'redis://10.0.0.5:6379'].map(
      isLocalAddress,
    ),
  ).toEqual([true, true, true, false])
})

test('names the current and the possible role of a node', () => {
  const roles = [
    scriptedNode('a', { isMaster: true }),
    scriptedNode('b'),
    scriptedNode('c', {}, { role: 'worker' }),
    scriptedNode('d', {}, { priority: 0 }),
    scriptedNode('e', {}, { role: 'sentinel' }),
  ]
  expect(roles.map(roleKey)).toEqual([
    'nodes.masterWorker',
    'nodes.worker',
    'nodes.workerOnly',
    'nodes.workerOnly',
    'nodes.sentinel',
  ])
  expect(roles.map(roleOf)).toEqual(['master', 'worker', 'worker', 'worker', 'sentinel'])
})

test('the log of elections names the present master, unless its newest entry has made it master', () => {
  const view = (name: string, epoch: number) => ({ ...REDIS, master: { nodeId: name, name, epoch, renewedMs: 0 } })
  const log = [{ at: 100_000, deputies: ['w2', 'w3'] }]
  expect(unelectedMaster(view('w3', 5000), [])?.name).toBe('w3')
  expect(unelectedMaster(view('w2', 100_020), log)).toBeNull()
  expect(unelectedMaster(view('w3', 102_020), log)?.name).toBe('w3')
  expect(unelectedMaster(view('w2', 900_000), log)?.name).toBe('w2')
  expect(unelectedMaster({ ...REDIS, master: null }, log)).toBeNull()
})
