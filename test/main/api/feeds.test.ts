import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { feedCluster, LostNodes } from '../../../src/main/api/feeds.ts'
import type { NodeRow } from '../../../src/shared/contract/contract.ts'
import { nodeOf } from '../../contract/fixtures.ts'
import { EventHub } from '../../../src/main/api/events.ts'
import { scriptedNode } from '../../renderer/cluster-scenes.ts'
import { ALONE } from '../../renderer/scripted-bridge.ts'

beforeEach(() => {
  vi.useFakeTimers()
})
afterEach(() => {
  vi.useRealTimers()
})

test('feedCluster sends node changes every second during a run, and every five seconds otherwise', async () => {
  let [reads, resting] = [0, false]
  let notify = (): void => undefined
  const hub = new EventHub()
  const onNodeChanged = vi.fn()
  hub.on('node:changed', onNodeChanged)
  const stop = feedCluster(
    {
      watch: (_topic, listener) => {
        notify = listener
        return () => undefined
      },
    },
    { 'node.list': async () => [scriptedNode('w1', {}, { cpuPercent: ++reads })], 'cluster.get': async () => ALONE },
    hub,
    () => resting,
  )
  await vi.advanceTimersByTimeAsync(10_000)
  expect(onNodeChanged).toHaveBeenCalledTimes(10)
  resting = true
  await vi.advanceTimersByTimeAsync(20_000)
  expect(onNodeChanged).toHaveBeenCalledTimes(14)
  notify()
  await vi.advanceTimersByTimeAsync(0)
  expect(onNodeChanged).toHaveBeenCalledTimes(15)
  resting = false
  await vi.advanceTimersByTimeAsync(1000)
  expect(onNodeChanged).toHaveBeenCalledTimes(16)
  stop()
})

const row = (id: string, beat: number, changes: Partial<NodeRow> = {}): NodeRow => ({
  info: nodeOf(id, { beat }),
  isMaster: false,
  isThis: false,
  state: 'ok',
  silentMs: null,
  ...changes,
})
const lost = { state: 'lost', silentMs: 5000 } as const
const textsOf = (nodes: LostNodes, rows: NodeRow[]) =>
  nodes.news(rows).map(({ level, sentence }) => `${level}: ${String(sentence.params['text'])}`)

test('LostNodes reports a lost worker once, and its return once', () => {
  const nodes = new LostNodes()
  expect(textsOf(nodes, [row('w1', 1), row('w2', 1)])).toEqual([])
  expect(textsOf(nodes, [row('w1', 2), row('w2', 2)])).toEqual([])
  expect(textsOf(nodes, [row('w1', 2, lost), row('w2', 7)])).toEqual(['warn: w1 stopped sending heartbeats.'])
  expect(textsOf(nodes, [row('w1', 2, lost), row('w2', 8)])).toEqual([])
  expect(textsOf(nodes, [row('w1', 3), row('w2', 9)])).toEqual(['info: Heartbeats from w1 are arriving again.'])
})

test('LostNodes speaks of the load only if the node had some, and only to those who listen at the time', () => {
  const nodes = new LostNodes()
  for (const beat of [1, 2]) nodes.news([row('w1', beat)])
  const info = nodeOf('w1', { beat: 2, work: [{ taskId: 't', runId: 'r', epoch: 1, revision: 1, phase: 'run' }] })
  expect(nodes.news([row('w1', 2, { ...lost, info })])).toMatchObject([
    { isBrief: true, sentence: { text: 'w1 stopped sending heartbeats. Other nodes are taking over the load.' } },
  ])
})

test('LostNodes does not report sentinels, this node, or nodes that were dead from the start', () => {
  const nodes = new LostNodes()
  const rows = (beat: number, state: Partial<NodeRow>) => [
    row('dead', 4, state),
    row('s1', beat, { info: nodeOf('s1', { beat, role: 'sentinel' }), ...state }),
    row('here', beat, { isThis: true, ...state }),
  ]
  for (const [beat, state] of [
    [1, {}],
    [2, {}],
    [2, lost],
  ] as const)
    expect(textsOf(nodes, rows(beat, state))).toEqual([])
})

test('LostNodes reports several nodes that are lost at the same time in one notice', () => {
  const nodes = new LostNodes()
  const names = ['a', 'b', 'c', 'd', 'e']
  for (const beat of [1, 2]) nodes.news(names.map((id) => row(id, beat)))
  expect(
    textsOf(
      nodes,
      names.map((id) => row(id, 2, lost)),
    ),
  ).toEqual(['warn: a, b, c and 2 more stopped sending heartbeats.'])
})
