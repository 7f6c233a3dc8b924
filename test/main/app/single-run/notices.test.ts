import { expect, test } from 'vitest'
import { clusterNotices } from '../../../../src/main/app/single-run/notices.ts'
import '../../../../src/shared/locales/load-chinese.ts'
import { translate } from '../../../../src/shared/locales/translate.ts'
import type { ClusterView } from '../../../../src/shared/contract/contract.ts'

const LED: ClusterView = {
  mode: 'redis',
  address: 'redis://10.0.0.5:6379',
  namespace: 'default',
  connected: true,
  lastContactAt: 1,
  master: { nodeId: 'w1', name: 'w1', epoch: 7, renewedMs: 100 },
  masterlessMs: null,
  formerMaster: null,
  sentinels: { alive: 3, registered: 3, quorum: 2 },
  workersStopInMs: null,
  queuedStops: [],
  thisNode: 'me',
  joinCommand: null,
  sentinelCommand: null,
}
const textsOf = (views: ClusterView[], language: 'en' | 'zh-CN' = 'en'): unknown[] => {
  const news = clusterNotices()
  return views
    .map(news)
    .flatMap((notice) => (notice === null ? [] : [[notice.level, translate(language, notice.sentence)]]))
}

test('prints nothing while the cluster is healthy, or when the master changes within seconds', () => {
  expect(textsOf([LED, LED, { ...LED, master: null, masterlessMs: 1500, formerMaster: 'w1' }, LED])).toEqual([])
})

test('reports a lost master, an unreachable Redis and each recovery once', () => {
  const masterless = { ...LED, master: null, masterlessMs: 3000, formerMaster: 'w1' }
  const cutOff = { ...LED, connected: false, workersStopInMs: 8000 }
  expect(
    textsOf([
      masterless,
      { ...masterless, masterlessMs: 4000 },
      LED,
      cutOff,
      { ...cutOff, workersStopInMs: 7000 },
      LED,
    ]),
  ).toEqual([
    ['warn', 'The master w1 is not responding. The load continues while a new master is elected.'],
    ['info', 'The cluster is working again. Its master is w1.'],
    [
      'warn',
      'redis://10.0.0.5:6379 is not responding. If the workers cannot reach it either, they will stop sending in 00:08.',
    ],
    ['info', 'The cluster is working again. Its master is w1.'],
  ])
})

test('reports in Chinese', () => {
  expect(textsOf([{ ...LED, connected: false, workersStopInMs: 8000 }], 'zh-CN')).toEqual([
    ['warn', 'redis://10.0.0.5:6379 无响应。同样无法连接它的工作节点将在 00:08 后停止发送。'],
  ])
})
