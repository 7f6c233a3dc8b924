import { expect, test, vi } from 'vitest'
import { MemoryClusterState } from '../../../../src/main/backend/memory/cluster-state.ts'
import type { MasterDeps } from '../../../../src/main/node/common/driver.ts'
import { ManifestWriter } from '../../../../src/main/node/coordinator/manifest-writer.ts'
import { ClusterNodes } from '../../../../src/main/node/master/cluster-nodes.ts'
import { ManifestCommits } from '../../../../src/main/node/master/manifest-commits.ts'
import { NodeSettings } from '../../../../src/main/node/master/node-commands.ts'
import { ActiveRun } from '../../../../src/main/node/run/active-run.ts'
import { TIMINGS } from '../../../../src/shared/cluster/timings.ts'
import { WHOLE } from '../../../../src/shared/cluster/share.ts'
import { rateAt } from '../../../../src/shared/task/load/load.ts'
import { nodeOf } from '../../../contract/fixtures.ts'
import { runOf } from '../run/run-fixtures.ts'

const node = nodeOf('a')

test('manifests are written again when their content changes, even if the number of the command was used before', async () => {
  const cluster = new MemoryClusterState()
  const acquired = await cluster.acquire('a', 0, 'token')
  if (!acquired.acquired) throw new Error('There is another master.')
  const run = new ActiveRun(runOf({ a: WHOLE }))
  run.begin(0, 1000)
  const nodes = new ClusterNodes(TIMINGS)
  nodes.update([{ info: node, connected: null }], 0)
  const { lease, snapshot } = acquired
  const manifests = new ManifestWriter(
    new ManifestCommits({ cluster, term: { lease, snapshot, fenced: vi.fn() }, former: null } as unknown as MasterDeps),
    nodes,
    new NodeSettings([]),
  )
  const written = async (): Promise<[outcome: unknown, revision: number, rate: number]> => {
    const outcome = await manifests.write([run])
    const { manifest } = await cluster.heartbeat(node, { epoch: 0, revision: 0 })
    const load = manifest?.assignments[0]?.load
    return [outcome, manifest?.revision ?? 0, load?.model === 'open' ? rateAt(load.profile, 30_000) : NaN]
  }

  expect(await written()).toEqual(['written', 1, 100])
  expect(await written()).toEqual(['unchanged', 1, 100])
  run.changeLoad({ rate: 40 }, 4, 5000, 300)
  expect(await written()).toEqual(['written', 2, 40])
  run.changeLoad({ rate: 70 }, 4, 6000, 300)
  expect(await written()).toEqual(['written', 3, 70])
})
