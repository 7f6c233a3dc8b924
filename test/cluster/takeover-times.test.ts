import { describe, expect, test } from 'vitest'
import type { Fleet, SimulatedNode } from './fleet.ts'
import { withFleet } from './simulate.ts'
import { SimulatedUser } from './simulated-user.ts'

/** Guarantee 3 in docs/reference/cluster.md. */
const KILLED_MOVED_WITHIN_MS = 5000
/** Guarantee 4 in docs/reference/cluster.md. */
const MOVED_WITHIN_MS = 15_000
/** The load of a silent node may not be sent by others before its lease has expired, because it may still send. */
const LEASE_MS = 10_000
const RATE = 60
const SEEDS = 8

interface Moved {
  seed: number
  /** Time from the fault to the last arrival that was not sent. */
  afterMs: number
  twice: number
  /** How often a node has become master. */
  terms: number
}

/** Causes a fault during a run on three nodes. The master executes load too. */
async function runWith(fault: (fleet: Fleet) => void, seed: number, sentinels = 0): Promise<Moved> {
  return withFleet(seed, {}, async (fleet) => {
    for (let k = 0; k < 3; k++) fleet.node(`n${k}`)
    for (let k = 0; k < sentinels; k++) fleet.sentinel(`s${k}`)
    await fleet.pass(3000)
    const user = new SimulatedUser(fleet, RATE, 60_000, false)
    await user.begin()
    await fleet.pass(16_000 + fleet.random() * 1000)
    const faultAt = fleet.time.now
    fault(fleet)
    await fleet.pass(20_000)
    for (const node of fleet.alive) node.engine.catchUp()
    const sent = fleet.traffic.of(user.runs[0]!)
    const last = Math.max(...sent.keys())
    const missing = Array.from({ length: last }, (_, n) => n + 1).filter((n) => !sent.has(n))
    return {
      seed,
      afterMs: missing.length === 0 ? 0 : Math.round(sent.get(Math.max(...missing) + 1)!.at - faultAt),
      twice: fleet.traffic.twice.length,
      terms: fleet.alive.flatMap(({ terms }) => terms).length,
    }
  })
}

describe('load of a master that freezes', () => {
  test.each([0, 3])(
    `is sent by others within ${MOVED_WITHIN_MS / 1000} s, but not before its lease has expired, with %i sentinels`,
    async (sentinels) => {
      const all: Moved[] = []
      for (let seed = 1; seed <= SEEDS; seed++)
        all.push(await runWith((fleet) => fleet.stop(fleet.master!, 100_000), seed, sentinels))
      expect(all.filter(({ afterMs, twice }) => afterMs > MOVED_WITHIN_MS || afterMs < LEASE_MS || twice > 0)).toEqual(
        [],
      )
    },
  )
})

const workerOf = (fleet: Fleet): SimulatedNode => fleet.alive.find((node) => node !== fleet.master)!

test.each<[string, number, number, (fleet: Fleet) => void]>([
  ['is killed', 0, KILLED_MOVED_WITHIN_MS, (fleet) => fleet.kill(workerOf(fleet))],
  ['freezes', LEASE_MS, MOVED_WITHIN_MS, (fleet) => fleet.stop(workerOf(fleet), 100_000)],
  ['sleeps without a connection', LEASE_MS, MOVED_WITHIN_MS, (fleet) => fleet.sleep(workerOf(fleet), 100_000)],
])('the load of a worker that %s is sent by others after %i to %i ms', async (_, fromMs, toMs, fault) => {
  for (const seed of [1, 2, 3]) {
    const { afterMs, twice } = await runWith(fault, seed)
    expect(afterMs).toBeGreaterThan(fromMs)
    expect(afterMs).toBeLessThanOrEqual(toMs)
    expect(twice).toBe(0)
  }
})

test('a master that freezes for 3 s stays master', async () => {
  for (const seed of [1, 2, 3])
    expect(await runWith((fleet) => fleet.stop(fleet.master!, 3000), seed, 3)).toMatchObject({ terms: 1, twice: 0 })
})
