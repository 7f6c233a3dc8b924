import { expect, test } from 'vitest'
import { eventLine, isPrinted } from '../../../../src/main/cli/output/words.ts'
import { renderSummary } from '../../../../src/main/cli/output/summary.ts'
import type { RunEvent, Summary } from '../../../../src/shared/results/summary.ts'
import { summaryOf } from '../../../contract/fixtures.ts'

const events: RunEvent[] = [
  { atMs: 1000, kind: 'rate-changed', detail: { from: 100, to: 200 } },
  { atMs: 5000, kind: 'node-lost', detail: { node: 'w4', share: 0.25 } },
  { atMs: 6000, kind: 'shares-moved', detail: { node: 'w4', to: 'w1, w2' } },
  { atMs: 62_000, kind: 'master-changed', detail: { node: 'w2', epoch: 8, afterMs: 3400 } },
  { atMs: 63_000, kind: 'deficit', detail: { perSecond: 50 } },
]

test('eventLine describes a cluster event in a few words with its time', () => {
  expect(events.map((event) => eventLine(event, 'en'))).toEqual([
    '00:01 rate 100/s → 200/s',
    '00:05 w4 lost',
    '00:06 load moved from w4 to w1, w2',
    '01:02 w2 is master, after 3.40 s',
    '01:03 no node can take 50/s',
  ])
  expect(events.slice(1, 4).map((event) => eventLine(event, 'zh-CN'))).toEqual([
    '00:05 w4 离线',
    '00:06 w4 的负载移至 w1, w2',
    '01:02 w2 成为主节点，历时 3.40 s',
  ])
})

test('isPrinted leaves out generator problems, which are reported elsewhere', () => {
  expect(isPrinted({ atMs: 0, kind: 'generator-problem', detail: {} })).toBe(false)
  expect(events.every(isPrinted)).toBe(true)
})

test('nodeRows returns a row per node when a run had several nodes, and none for a single node', () => {
  const node = {
    id: 'a',
    name: 'desk',
    share: 0.5,
    started: 2500,
    completed: 2500,
    cpuPercent: 31,
    loopLagMsP99: 0.4,
    lostAtMs: null,
  }
  const of = (nodes: Summary['nodes']): string[] =>
    renderSummary({ ...summaryOf('run', 'task'), nodes }, 'en', false).match(
      /(?<=^ {3}(?:nodes| {5}) {7})(?:desk|w4).*/gm,
    ) ?? []
  expect(of([node])).toEqual([])
  expect(of([node, { ...node, id: 'b', name: 'w4', started: 100, lostAtMs: 5000 }])).toEqual([
    expect.stringMatching(/^desk +50% +started 2,500 +cpu 31% {2}loop lag 0\.4 ms$/),
    expect.stringMatching(/^w4 +50% +started 100 +✕ lost 00:05$/),
  ])
})
