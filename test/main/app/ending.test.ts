import { afterEach, expect, test, vi } from 'vitest'
import { endRuns } from '../../../src/main/app/ending.ts'
import type { NodeInfo } from '../../../src/shared/cluster/cluster.ts'
import type { Starter } from '../../../src/shared/task/task.ts'
import { nodeOf, openRunOf } from '../../contract/fixtures.ts'

afterEach(() => void vi.useRealTimers())

test.each<[string, Partial<NodeInfo>[], Partial<Starter>, string[]]>([
  ['all runs if it is the last node', [], {}, ['mine', 'theirs']],
  ['no run if a worker goes on', [{}], {}, []],
  ['its own run if only another tester stays', [{ ownRunsOnly: true }], {}, ['mine']],
  ['its own run if that must stay on this machine', [{ machine: 'there' }], { onlyMachine: 'here' }, ['mine']],
])('a process that closes stops %s', async (_, others, starter, expected) => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  let beat = 0
  const stopped: string[] = []
  const backend = {
    mode: 'redis',
    cluster: { nodes: async () => others.map((other) => nodeOf('other', { ...other, beat: beat++ })) },
    live: { views: () => ['mine', 'theirs'].map((id) => ({ run: openRunOf(id, id) })), watch: () => undefined },
  }
  const api = { 'task.stop': async ({ id }: { id: string }) => stopped.push(id) }
  const ownRuns = { has: (id: string) => id === 'mine', starterOf: () => ({ nodeId: 'me', ...starter }) }
  const ending = endRuns(backend as never, 'me', api as never, ownRuns)
  await vi.advanceTimersByTimeAsync(20_000)
  await ending
  expect(stopped).toEqual(expected)
})
