import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { clusterCommands, nodeCommands } from '../../../src/main/api/cluster-commands.ts'
import { ClusterWatch } from '../../../src/main/api/cluster-watch.ts'
import type { ApiParts } from '../../../src/main/api/parts.ts'
import { Stops } from '../../../src/main/api/stops.ts'
import type { Acquired } from '../../../src/main/backend/cluster-state.ts'
import { MemoryClusterState } from '../../../src/main/backend/memory/cluster-state.ts'
import type { Run } from '../../../src/shared/results/run.ts'
import { nodeOf } from '../../contract/fixtures.ts'

let cluster: MemoryClusterState
let commands: ReturnType<typeof clusterCommands>
let runs: Pick<Run, 'verdict' | 'sentence' | 'headline' | 'onlyNodeId' | 'spec'>[]

beforeEach(async () => {
  cluster = new MemoryClusterState()
  for (const node of [
    nodeOf('desk'),
    nodeOf('w1', { priority: 5 }),
    nodeOf('w2', { role: 'worker' }),
    nodeOf('w3', { priority: 0 }),
    nodeOf('s1', { role: 'sentinel', priority: 0 }),
  ])
    await cluster.heartbeat(node, { epoch: 0, revision: 0 })
  runs = []
  const parts = {
    cluster,
    newId: () => 'id',
    tasks: { runs: async () => runs },
    thisNode: { id: 'desk', mode: 'redis' },
    data: () => null,
    recordings: { canOpen: async () => false },
  } as unknown as ApiParts
  const watch = new ClusterWatch(cluster, {
    id: 'desk',
    mode: 'redis',
    address: 'redis://10.0.0.5:6379',
    namespace: 'default',
    secured: true,
  })
  commands = clusterCommands(parts, watch, new Stops(parts))
})
afterEach(() => cluster.close())

const acquireLease = async () => ((await cluster.acquire('desk', 0, 'token')) as Acquired).lease
const storedCommands = async () => {
  const polled = await cluster.poll(await acquireLease(), '')
  return polled.ok ? polled.value.intents : []
}

describe('node commands', () => {
  test('are passed on to the master', async () => {
    await commands['node.drain']({ id: 'w1' })
    await commands['node.resume']({ id: 'w1' })
    await commands['node.setPriority']({ id: 'w1', priority: 8 })
    await commands['node.makeMaster']({ id: 'w1', reason: 'desk is to be updated' })
    await commands['node.markLost']({ id: 'w2' })
    expect(await storedCommands()).toEqual([
      { id: 'id', op: 'drain', nodeId: 'w1' },
      { id: 'id', op: 'resume', nodeId: 'w1' },
      { id: 'id', op: 'set-priority', nodeId: 'w1', value: 8 },
      { id: 'id', op: 'make-master', nodeId: 'w1', reason: 'desk is to be updated' },
      { id: 'id', op: 'mark-lost', nodeId: 'w2' },
    ])
  })

  test.each([
    ['node.drain', 's1', 'conflict', 'sentinel'],
    ['node.drain', 'w9', 'not-found', 'no node w9'],
    ['node.makeMaster', 'w2', 'conflict', 'worker'],
    ['node.makeMaster', 'w3', 'conflict', 'priority 0'],
  ] as const)('%s refuses %s when the node cannot do it', async (command, id, code, words) => {
    await expect(commands[command]({ id })).rejects.toMatchObject({ code, message: expect.stringContaining(words) })
  })

  test('a lost node that one console removes is gone from the others, until it is lost anew', async () => {
    let now = 0
    const settings = new Map<string, string>()
    const tasks = {
      setting: async (key) => settings.get(key) ?? null,
      setSetting: async (key, value) => void settings.set(key, value),
    }
    const here = { id: 'desk', mode: 'redis', address: null, namespace: null, secured: true } as const
    const consoles = [1, 2].map(() =>
      nodeCommands(
        { cluster, tasks, newId: () => 'id' },
        new ClusterWatch(cluster, here, { now: () => now, monotonic: () => now }),
      ),
    )
    const states = () =>
      Promise.all(consoles.map(async (one) => (await one['node.list']({})).find(({ info }) => info.id === 'w1')?.state))
    const afterSilence = async () => {
      for (const end = now + 7000; now < end; now += 1000) await states()
      return states()
    }
    expect(await afterSilence()).toEqual(['lost', 'lost'])
    await consoles[0]['node.markLost']({ id: 'w1' })
    expect(await states()).toEqual([undefined, undefined])
    await cluster.heartbeat(nodeOf('w1', { beat: 99 }), { epoch: 0, revision: 0 })
    expect(await afterSilence()).toEqual(['lost', 'lost'])
  })

  test('node.makeMaster refuses the current master', async () => {
    await acquireLease()
    await expect(commands['node.makeMaster']({ id: 'desk' })).rejects.toMatchObject({
      code: 'conflict',
      message: expect.stringContaining('already'),
    })
  })
})

test('cluster.elections lists elections, newest first, with node names and reasons', async () => {
  await commands['node.list']({})
  await cluster.sentinels.handover(
    await acquireLease(),
    ['w1'],
    [
      { nodeId: 'w1', chosen: true, why: 'requested' },
      { nodeId: 'gone', name: 'old-box', chosen: false, why: 'no heartbeat for 9.0 s' },
    ],
    'desk is to be updated',
  )
  expect(await commands['cluster.elections']({})).toMatchObject([
    {
      kind: 'handover',
      by: 'desk',
      deputies: ['w1'],
      reason: 'desk is to be updated',
      considered: [
        { name: 'w1', chosen: true, why: 'requested' },
        { name: 'old-box', chosen: false, why: 'no heartbeat for 9.0 s' },
      ],
    },
  ])
})

test('app.capabilities reports the highest rate only from runs that were limited by the CPU of this machine', async () => {
  const runWith = (achievedRate: number, targetRate: number, cause: string | null): (typeof runs)[number] => ({
    onlyNodeId: 'desk',
    spec: {} as Run['spec'],
    verdict: cause === null ? 'passed' : 'not-trustworthy',
    ending: { cause: cause ?? 'thresholds-met' },
    headline: { targetRate, achievedRate, p99: 1, errorRate: 0, durationMs: 10_000 },
  })
  const reportedRates = async () => {
    const { measuredRate, mostRate } = await commands['app.capabilities']({})
    return [measuredRate, mostRate]
  }
  expect(await reportedRates()).toEqual([null, null])
  runs = [
    runWith(50, 50, null),
    runWith(500, 500, 'generator-cpu'),
    runWith(300, 1000, 'generator-late'),
    runWith(70, 1000, 'load-differs'),
  ]
  expect(await reportedRates()).toEqual([50, null])
  runs = [...runs, runWith(30_000, 90_000, 'generator-cpu')]
  expect(await reportedRates()).toEqual([50, 30_000])
  runs = [...runs, runWith(40_000, 40_000, null)]
  expect(await reportedRates()).toEqual([40_000, null])
  runs = [...runs, ...['w1', null, undefined].map((onlyNodeId) => ({ ...runWith(80_000, 80_000, null), onlyNodeId }))]
  expect(await reportedRates()).toEqual([40_000, null])
})

test('app.capabilities counts requests, and reports a limit only if the CPU of this machine was one', async () => {
  const runWith = (headline: object, cause = 'thresholds-met'): (typeof runs)[number] => ({
    onlyNodeId: 'desk',
    verdict: cause === 'thresholds-met' ? 'passed' : 'not-trustworthy',
    ending: { cause },
    headline: { targetRate: null, achievedRate: 0.54, p99: 1, errorRate: 0, durationMs: 10_000, ...headline },
  })
  const after = async (run: (typeof runs)[number]) => {
    runs = [...runs, run]
    const { requestRate, requestLimit } = await commands['app.capabilities']({})
    return [requestRate, requestLimit]
  }
  expect(await after(runWith({}))).toEqual([null, null])
  expect(await after(runWith({ requestRate: 3.89 }))).toEqual([3.89, null])
  expect(await after(runWith({ requestRate: 20 }, 'generator-late'))).toEqual([20, null])
  expect(await after(runWith({ requestRate: 9000 }, 'generator-cpu'))).toEqual([9000, 9000])
  expect(await after(runWith({ requestRate: 12_000 }))).toEqual([12_000, null])
})
