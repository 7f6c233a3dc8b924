import { expect, test } from 'vitest'
import type { ClusterState } from '../../src/main/backend/cluster-state.ts'
import { randomOf, VirtualTime } from '../main/node/virtual-time.ts'
import { decorated } from '../../src/shared/decorated.ts'
import { textOfState } from '../../src/shared/changes/edition.ts'
import { Fleet } from './fleet.ts'
import { withFleet } from './simulate.ts'
import { SimulatedUser } from './simulated-user.ts'

const RATES = [20, 35, 50, 10, 45]
/** What masters write, in characters of JSON: the manifests of a change, and the result of each second. */
interface Written {
  at: number
  what: 'orders' | 'result'
  characters: number
}

function weighed(time: VirtualTime, written: Written[], state: ClusterState): ClusterState {
  const note = (what: Written['what'], value: unknown): void =>
    void written.push({ at: time.now, what, characters: JSON.stringify(value).length })
  return decorated(state, {
    commit: (lease, commit) => {
      note('orders', commit.manifests)
      return state.commit(lease, commit)
    },
    commitAggregate: (lease, aggregate) => {
      note('result', [textOfState(aggregate.state), aggregate.view])
      return state.commitAggregate(lease, aggregate)
    },
  })
}

test('a long run with 320 changes of rate: writes do not grow, and every arrival is sent once, even when a node and a master are lost', async () => {
  const time = new VirtualTime()
  const written: Written[] = []
  const fleet = new Fleet(time, randomOf(7), { state: (state) => weighed(time, written, state) })
  time.install()
  try {
    for (const id of ['a', 'b', 'c', 'd']) fleet.node(id)
    await fleet.pass(3000)
    const user = new SimulatedUser(fleet, 20, 400_000, false)
    await user.begin()
    await fleet.pass(5000)
    const from = time.now
    for (let k = 0; k < 320; k++) {
      user.changeRate(RATES[k % RATES.length]!)
      await fleet.pass(1000)
      if (k === 180) fleet.kill(fleet.alive.find(({ id }) => id !== fleet.master?.id)!)
      if (k === 250) fleet.kill(fleet.master!)
    }
    const mean = (what: Written['what'], seconds: number): number => {
      const sizes = written
        .filter(
          (each) => each.what === what && each.at >= from + seconds * 1000 && each.at < from + (seconds + 20) * 1000,
        )
        .map(({ characters }) => characters)
      return sizes.reduce((sum, size) => sum + size, 0) / sizes.length
    }
    // Both sizes vary by about 10%. If they grew with each change of rate, they would double.
    expect(mean('orders', 290)).toBeLessThan(1.25 * mean('orders', 140))
    expect(mean('result', 290)).toBeLessThan(1.25 * mean('result', 140))
    for (const node of fleet.alive) node.engine.catchUp()
    expect(fleet.traffic.twice).toEqual([])
    // Only the arrivals of a killed node are lost, for a few seconds.
    const sent = fleet.traffic.of(user.runs[0]!)
    const last = Math.max(...sent.keys())
    const missing = Array.from({ length: last }, (_, n) => n + 1).filter((n) => !sent.has(n))
    const nextSent = (n: number): number => (sent.has(n) ? n : nextSent(n + 1))
    const lostAt = missing.map((n) => sent.get(nextSent(n))!.at - from)
    // Ignores the last seconds, because some nodes are further along than others.
    expect(
      lostAt.filter((at) => at < 315_000 && !(at >= 180_000 && at < 196_000) && !(at >= 250_000 && at < 266_000)),
    ).toEqual([])
  } finally {
    time.uninstall()
  }
}, 240_000)

test('a change of rate and a stop reach every node within a second', () =>
  withFleet(1, {}, async (fleet) => {
    for (const id of ['a', 'b', 'c']) fleet.node(id)
    await fleet.pass(3000)
    const user = new SimulatedUser(fleet, 20, 60_000, false)
    await user.begin()
    const sentAfter = async (ms: number): Promise<number> => {
      await fleet.pass(ms)
      for (const node of fleet.alive) node.engine.catchUp()
      return fleet.traffic.of(user.runs[0]!).size
    }
    await fleet.pass(5000)
    user.changeRate(50)
    const changed = await sentAfter(1000)
    expect((await sentAfter(2000)) - changed).toBe(100)
    user.stop()
    const stopped = await sentAfter(1000)
    expect(await sentAfter(3000)).toBe(stopped)
  }))
