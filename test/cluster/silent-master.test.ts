import { describe, expect, test } from 'vitest'
import { withFleet } from './simulate.ts'
import { SimulatedUser } from './simulated-user.ts'

/** Guarantee 4 in docs/cluster.md. */
const MOVED_WITHIN_MS = 15_000
/** The load of a silent node may not be sent by others before its lease has expired, because it may still send. */
const LEASE_MS = 10_000
const RATE = 60
const SEEDS = 8

interface Moved {
  seed: number
  /** Time from the freeze to the last arrival that was not sent. */
  afterMs: number
  twice: number
}

/** Freezes the master, which also executes load, until the end. */
async function freezeMaster(seed: number, sentinels: number): Promise<Moved> {
  return withFleet(seed, {}, async (fleet) => {
    for (let k = 0; k < 3; k++) fleet.node(`n${k}`)
    for (let k = 0; k < sentinels; k++) fleet.sentinel(`s${k}`)
    await fleet.pass(3000)
    const user = new SimulatedUser(fleet, RATE, 60_000, false)
    await user.begin()
    await fleet.pass(16_000 + fleet.random() * 1000)
    const frozenAt = fleet.time.now
    fleet.stop(fleet.master!, 100_000)
    await fleet.pass(20_000)
    for (const node of fleet.alive) node.engine.catchUp()
    const sent = fleet.traffic.of(user.runs[0]!)
    const last = Math.max(...sent.keys())
    const missing = Array.from({ length: last }, (_, n) => n + 1).filter((n) => !sent.has(n))
    return {
      seed,
      afterMs: Math.round(sent.get(Math.max(...missing) + 1)!.at - frozenAt),
      twice: fleet.traffic.twice.length,
    }
  })
}

describe('load of a master that freezes', () => {
  test.each([0, 3])(
    `is sent by others within ${MOVED_WITHIN_MS / 1000} s, but not before its lease has expired, with %i sentinels`,
    async (sentinels) => {
      const all: Moved[] = []
      for (let seed = 1; seed <= SEEDS; seed++) all.push(await freezeMaster(seed, sentinels))
      expect(all.filter(({ afterMs, twice }) => afterMs > MOVED_WITHIN_MS || afterMs < LEASE_MS || twice > 0)).toEqual(
        [],
      )
    },
  )
})
