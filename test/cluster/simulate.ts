import { randomOf, VirtualTime } from '../main/node/virtual-time.ts'
import { Fleet, type Defects } from './fleet.ts'
import { SimulatedUser } from './simulated-user.ts'

export interface Simulation {
  seed: number
  /** Arrivals per second. */
  rate: number
  defects?: Defects
}

/** Runs `script` in virtual time, on a cluster that has no nodes yet. Afterwards, all nodes are ended. */
export async function withFleet<T>(seed: number, defects: Defects, script: (fleet: Fleet) => Promise<T>): Promise<T> {
  const time = new VirtualTime()
  const fleet = new Fleet(time, randomOf(seed), defects)
  time.install()
  try {
    return await script(fleet)
  } finally {
    await fleet.end()
    time.uninstall()
  }
}

/** Runs `script` in virtual time while the nodes `a`, `b` and others execute a run of a minute, and `a` is master. */
export async function simulate<T>(
  { seed, rate, defects = {} }: Simulation,
  script: (fleet: Fleet, user: SimulatedUser) => Promise<T>,
  others: readonly string[] = [],
): Promise<T> {
  return withFleet(seed, defects, async (fleet) => {
    fleet.node('a', 'auto', 2)
    await fleet.pass(1000)
    for (const id of ['b', ...others]) fleet.node(id)
    await fleet.pass(1000)
    const user = new SimulatedUser(fleet, rate, 60_000, false)
    await user.begin()
    await fleet.pass(5000)
    return script(fleet, user)
  })
}
