import { expect, test } from 'vitest'
import { createTexts } from '../../../src/renderer/src/locales/use-text.ts'
import { clusterSummary } from '../../../src/renderer/src/labels/cluster-state.ts'
import type { ClusterView } from '../../../src/shared/contract/contract.ts'
import { ALONE } from '../scripted-bridge.ts'

const { global } = createTexts('en')
const summaryText = (
  working: number,
  view: ClusterView,
  highest: number | null = null,
  limit: number | null = null,
): string =>
  clusterSummary(
    working,
    view,
    { highest, limit },
    {
      language: 'en',
      t: (key, params = {}) => (typeof params.n === 'number' ? global.t(key, params, params.n) : global.t(key, params)),
    },
  )
    .filter(Boolean)
    .join(' ')
const LED: ClusterView = {
  ...ALONE,
  mode: 'redis',
  master: { nodeId: 'desk', name: 'desk', epoch: 7, renewedMs: 820 },
  sentinels: { alive: 3, registered: 3, quorum: 2 },
}

test('describes a single machine by its highest rate, and advises workers only if it was the limit', () => {
  expect(summaryText(1, ALONE)).toBe('Only this machine.')
  expect(summaryText(1, ALONE, 3.89)).toBe(
    'Only this machine. The fastest recent run on this machine alone averaged 3.89 req/s.',
  )
  expect(summaryText(1, ALONE, 21_300, 21_300)).toBe(
    'Only this machine. The CPU of this machine was the limit at 21,300 req/s. Add workers to go higher.',
  )
})

test('describes a cluster with its master, lease and sentinels', () => {
  expect(summaryText(4, LED, 46_000)).toBe(
    '4 nodes. The fastest recent run on this machine alone averaged 46,000 req/s. desk is master (epoch 7, lease renewed 0.8 s ago). 3 sentinels, quorum 2.',
  )
  expect(summaryText(1, { ...LED, sentinels: { alive: 2, registered: 3, quorum: 2 } })).toContain(
    '2 of 3 sentinels are online, quorum 2.',
  )
})

test('warns about missing sentinels', () => {
  expect(summaryText(2, { ...LED, sentinels: { alive: 0, registered: 0, quorum: 1 } })).toMatch(/No sentinels\.$/)
  expect(summaryText(2, { ...LED, sentinels: { alive: 1, registered: 3, quorum: 2 } })).toContain(
    'Only 1 of 3 sentinels',
  )
  expect(summaryText(2, { ...LED, master: null, masterlessMs: 4000 })).toContain('There is no master.')
  expect(summaryText(2, { ...LED, connected: false })).toContain('desk was master (epoch 7).')
})
