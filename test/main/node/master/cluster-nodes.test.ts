import { describe, expect, test } from 'vitest'
import { ClusterNodes } from '../../../../src/main/node/master/cluster-nodes.ts'
import { TIMINGS } from '../../../../src/shared/cluster/timings.ts'
import type { NodeInfo } from '../../../../src/shared/cluster/cluster.ts'
import { nodeOf } from '../../../contract/fixtures.ts'

const newNodes = (): ClusterNodes => new ClusterNodes(TIMINGS)
const member = (info: NodeInfo, connected: boolean | null = null) => ({ info, connected })

/** Updates the list every half second, as the master does, with the nodes that `at` returns. */
function watch(
  nodes: ClusterNodes,
  from: number,
  to: number,
  at: (ms: number) => NodeInfo[],
  connected: boolean | null = null,
): void {
  for (let ms = from; ms <= to; ms += 500)
    nodes.update(
      at(ms).map((info) => member(info, connected)),
      ms,
    )
}
const beating = (id: string) => (ms: number) => [nodeOf(id, { beat: Math.floor(ms / 1000) })]

test('a node is alive as long as its heartbeat number changes', () => {
  const nodes = newNodes()
  watch(nodes, 0, 60_000, beating('a'))
  expect(nodes.presenceOf('a', 'a-boot')).toBe('alive')
})

test('a node without a new heartbeat gets no work after 3 s, is lost after 12 s, and returns with its next heartbeat', () => {
  const nodes = newNodes()
  watch(nodes, 0, 2500, () => [nodeOf('a')])
  expect([nodes.presenceOf('a', 'a-boot'), nodes.usable().length]).toEqual(['alive', 1])
  watch(nodes, 3000, 12_000, () => [nodeOf('a')])
  expect([nodes.presenceOf('a', 'a-boot'), nodes.usable(), nodes.lost()]).toEqual(['silent', [], []])
  watch(nodes, 12_500, 12_500, () => [nodeOf('a')])
  expect(nodes.presenceOf('a', 'a-boot')).toBe('lost')
  expect(nodes.lost()).toEqual([{ nodeId: 'a', boot: 'a-boot', beat: 1 }])
  watch(nodes, 13_000, 13_000, () => [nodeOf('a', { beat: 2 })])
  expect([nodes.presenceOf('a', 'a-boot'), nodes.usable().length]).toEqual(['alive', 1])
})

test('a node that is missing from the list gets no work, until it is listed again', () => {
  const nodes = newNodes()
  watch(nodes, 0, 1000, beating('a'))
  watch(nodes, 1500, 1500, () => [])
  const { version } = nodes
  expect([nodes.presenceOf('a', 'a-boot'), nodes.usable()]).toEqual(['alive', []])
  watch(nodes, 2000, 2000, beating('a'))
  expect([nodes.usable().length, nodes.version > version]).toEqual([1, true])
})

test('silence before the first update counts towards the time limits', () => {
  const nodes = new ClusterNodes(TIMINGS, ({ id }) => (id === 'a' ? 5000 : 0))
  watch(nodes, 0, 7000, () => [nodeOf('a'), nodeOf('b')])
  expect(['a', 'b'].map((id) => nodes.presenceOf(id, `${id}-boot`))).toEqual(['silent', 'silent'])
  watch(nodes, 7500, 7500, () => [nodeOf('a'), nodeOf('b')])
  expect(['a', 'b'].map((id) => nodes.presenceOf(id, `${id}-boot`))).toEqual(['lost', 'silent'])
  watch(nodes, 8000, 8000, () => [nodeOf('a', { beat: 2 }), nodeOf('b')])
  expect(nodes.presenceOf('a', 'a-boot')).toBe('alive')
})

test('a silent node with a closed connection is lost after 3 s', () => {
  const nodes = newNodes()
  watch(nodes, 0, 2500, () => [nodeOf('a')], false)
  expect(nodes.presenceOf('a', 'a-boot')).toBe('alive')
  watch(nodes, 3000, 3000, () => [nodeOf('a')], true)
  expect(nodes.presenceOf('a', 'a-boot')).toBe('silent')
  watch(nodes, 3500, 3500, () => [nodeOf('a')], false)
  expect(nodes.presenceOf('a', 'a-boot')).toBe('lost')
})

test('a node that sends heartbeats is not lost, even if its connection is reported as closed', () => {
  const nodes = newNodes()
  watch(nodes, 0, 20_000, beating('a'), false)
  expect(nodes.presenceOf('a', 'a-boot')).toBe('alive')
})

test('a pause of the master does not make nodes silent', () => {
  const nodes = newNodes()
  nodes.update([member(nodeOf('a'))], 0)
  nodes.update([member(nodeOf('a'), false)], 20_000)
  expect(nodes.usable()).toHaveLength(1)
})

test('a restarted node replaces its previous process', () => {
  const nodes = newNodes()
  nodes.update([member(nodeOf('a', { boot: 'first' }))], 0)
  nodes.update([member(nodeOf('a', { boot: 'second' }))], 500)
  expect(nodes.find('a', 'first')).toBeNull()
  expect(nodes.find('a', 'second')).not.toBeNull()
  expect([nodes.presenceOf('a', 'first'), nodes.presenceOf('a', 'second')]).toEqual(['gone', 'alive'])
})

test('a late heartbeat of the previous process changes nothing, unless the new one sends none', () => {
  const nodes = newNodes()
  const first = nodeOf('a', { boot: 'first', startedAt: 1000, beat: 7 })
  nodes.update([member(nodeOf('a', { boot: 'second', startedAt: 2000 }))], 0)
  nodes.update([member(first)], 500)
  expect([nodes.presenceOf('a', 'first'), nodes.presenceOf('a', 'second'), nodes.version]).toEqual(['gone', 'alive', 1])
  watch(nodes, 1000, 4000, () => [first])
  expect(nodes.presenceOf('a', 'first')).toBe('alive') // the clock of the machine was set back between the two starts
})

test('a node that has left is gone after the time of its next heartbeat', () => {
  const nodes = newNodes()
  nodes.update([member(nodeOf('a'))], 0)
  watch(nodes, 500, 1500, () => [])
  expect(nodes.presenceOf('a', 'a-boot')).toBe('alive')
  nodes.update([], 2000)
  expect(nodes.presenceOf('a', 'a-boot')).toBe('gone')
})

test('all nodes stay alive when the list of nodes is lost and filled again', () => {
  const nodes = newNodes()
  nodes.update([member(nodeOf('a')), member(nodeOf('b'))], 0)
  nodes.update([], 500)
  nodes.update([member(nodeOf('a', { beat: 2 }))], 1000)
  nodes.update([member(nodeOf('a', { beat: 2 })), member(nodeOf('b', { beat: 2 }))], 1500)
  watch(nodes, 2000, 3000, (ms) => ['a', 'b'].map((id) => nodeOf(id, { beat: ms })))
  expect([nodes.presenceOf('a', 'a-boot'), nodes.presenceOf('b', 'b-boot')]).toEqual(['alive', 'alive'])
})

test('a node that only the previous master knew has 12 s to return', () => {
  const nodes = newNodes()
  watch(nodes, 0, 12_000, () => [])
  expect(nodes.presenceOf('a', 'a-boot')).toBe('silent')
  watch(nodes, 12_500, 12_500, () => [])
  expect(nodes.presenceOf('a', 'a-boot')).toBe('gone')
})

test('a heartbeat that only the cluster state has received also counts', () => {
  const nodes = newNodes()
  watch(nodes, 0, 12_500, () => [nodeOf('a')])
  nodes.markAlive('a')
  expect([nodes.presenceOf('a', 'a-boot'), nodes.lost()]).toEqual(['alive', []])
})

test('a user can mark a node as lost only when it is silent', () => {
  const nodes = newNodes()
  watch(nodes, 0, 2000, () => [nodeOf('a')])
  expect([nodes.declareDead('a'), nodes.presenceOf('a', 'a-boot')]).toEqual([false, 'alive'])
  watch(nodes, 2500, 3500, () => [nodeOf('a')])
  expect([nodes.declareDead('a'), nodes.presenceOf('a', 'a-boot')]).toEqual([true, 'lost'])
  watch(nodes, 4000, 4000, () => [nodeOf('a', { beat: 2 })])
  expect(nodes.presenceOf('a', 'a-boot')).toBe('alive')
})

test('drained nodes, sentinels and nodes with another protocol get no work', () => {
  const nodes = newNodes()
  const all = [
    nodeOf('ok'),
    nodeOf('d', { drained: true }),
    nodeOf('s', { role: 'sentinel' }),
    nodeOf('p', { protocol: { major: 2, minor: 0 } }),
  ]
  nodes.update(
    all.map((info) => member(info)),
    0,
  )
  expect(nodes.usable().map((node) => node.id)).toEqual(['ok'])
  expect(nodes.known().map((node) => node.id)).toEqual(['ok', 'd'])
})

describe('a node that restarts often', () => {
  /** Restarts the node `times` times, every two seconds. */
  function flap(nodes: ClusterNodes, times: number, from = 0): number {
    for (let k = 0; k < times; k++)
      watch(nodes, from + 2000 * k, from + 2000 * k + 1500, () => [nodeOf('a', { boot: `boot-${k}`, beat: k })])
    return from + 2000 * times
  }

  test('is used until it was lost three times within a minute', () => {
    const nodes = newNodes()
    flap(nodes, 3)
    expect(nodes.usable()).toHaveLength(1)
    flap(nodes, 1, 6000)
    expect(nodes.usable()).toEqual([])
  })

  test('is lost once per crash, although it is first given up and then restarts', () => {
    const nodes = newNodes()
    const usable = [0, 1, 2, 3].map((k) => {
      watch(nodes, 5000 * k, 5000 * k + 500, () => [nodeOf('a', { boot: `boot-${k}` })])
      const { length } = nodes.usable()
      nodes.countLoss('a')
      return length
    })
    expect(usable).toEqual([1, 1, 1, 0])
  })

  test('is used again after five minutes without a restart', () => {
    const nodes = newNodes()
    const stays = flap(nodes, 6)
    watch(nodes, stays, stays + 290_000, (ms) => [nodeOf('a', { boot: 'boot-5', beat: ms })])
    expect(nodes.usable()).toEqual([])
    watch(nodes, stays + 290_500, stays + 301_000, (ms) => [nodeOf('a', { boot: 'boot-5', beat: ms })])
    expect(nodes.usable()).toHaveLength(1)
  })

  test('is still used when the restarts are far apart', () => {
    const nodes = newNodes()
    for (let k = 0; k < 6; k++) {
      watch(nodes, 40_000 * k, 40_000 * k + 39_500, (ms) => [nodeOf('a', { boot: `boot-${k}`, beat: ms })])
      expect(nodes.usable()).toHaveLength(1)
    }
  })
})
