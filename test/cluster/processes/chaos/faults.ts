import { wait } from '../../../support/until.ts'
import type { Victim, World } from './world.ts'

export interface Fault {
  name: string
  /** Redis can lose data. No node may fail in the following seconds, because the run could then be lost. */
  losesData?: boolean
  /**
   * Redis sees the connection of a living node close. The node can overlap with its replacement for up to 7 s ("What is
   * not guaranteed" in docs/reference/cluster.md).
   */
  mayOverlap?: boolean
  inject(world: World, random: () => number): Promise<void>
}

/** Faults that can be caused on one machine. Each fault restores the normal state at its end. */
export const FAULTS: readonly Fault[] = [
  { name: 'kill a node', inject: (world, random) => killed(pick(world.nodes, random), 1000 + random() * 8000) },
  {
    name: 'kill the master',
    inject: async (world, random) =>
      killed((await masterOf(world)) ?? pick(world.nodes, random), 1000 + random() * 8000),
  },
  { name: 'freeze a node', inject: (world, random) => frozen(pick(world.nodes, random), 500 + random() * 20_000) },
  {
    name: 'freeze the master',
    inject: async (world, random) =>
      frozen((await masterOf(world)) ?? pick(world.nodes, random), 500 + random() * 20_000),
  },
  { name: 'cut a node off', inject: (world, random) => cutOff(pick(world.nodes, random), 500 + random() * 20_000) },
  {
    name: 'lose a node’s replies',
    inject: (world, random) => cutOff(pick(world.nodes, random), 500 + random() * 15_000, 'down'),
  },
  {
    name: 'reset a node’s connections',
    mayOverlap: true,
    inject: async (world, random) => pick(world.nodes, random).wire.reset(),
  },
  {
    name: 'refuse a node',
    mayOverlap: true,
    inject: async (world, random) => {
      const { wire } = pick(world.nodes, random)
      wire.refuse()
      await wait(500 + random() * 15_000)
      wire.heal()
    },
  },
  {
    name: 'slow wire',
    inject: async (world, random) => {
      const { wire } = pick(world.nodes, random)
      wire.delay(random() * 900)
      await wait(5000)
      wire.heal()
    },
  },
  {
    name: 'leave and come back',
    inject: async (world, random) => {
      const one = pick(world.nodes, random)
      one.node.signal('SIGTERM')
      await one.node.ended
      await one.restart()
    },
  },
  { name: 'kill a sentinel', inject: (world, random) => killed(pick(world.sentinels, random), 1000 + random() * 8000) },
  {
    name: 'cut a sentinel off',
    inject: (world, random) => cutOff(pick(world.sentinels, random), 500 + random() * 10_000),
  },
  {
    name: 'Redis drops everybody',
    mayOverlap: true,
    inject: async ({ cluster }) =>
      void (await cluster.operator.call('CLIENT', 'KILL', 'TYPE', 'normal', 'SKIPME', 'yes')),
  },
  {
    name: 'Redis pauses',
    inject: async ({ cluster }, random) =>
      void (await cluster.operator.call('CLIENT', 'PAUSE', String(Math.round(500 + random() * 6000)), 'ALL')),
  },
  {
    name: 'Redis loses its data',
    losesData: true,
    inject: async ({ cluster }) => void (await cluster.operator.flushall()),
  },
  {
    name: 'Redis crashes',
    losesData: true,
    mayOverlap: true,
    inject: async ({ cluster }, random) => {
      await cluster.redis.crash()
      await wait(500 + random() * 5000)
      await cluster.redis.restart()
    },
  },
]

function pick<T>(from: readonly T[], random: () => number): T {
  return from[Math.floor(random() * from.length)] as T
}

/** Returns null if there is no master, or if it is the node that never gets faults. */
async function masterOf({ cluster, nodes }: World): Promise<Victim | null> {
  const name = (await cluster.master().catch(() => null))?.name
  return nodes.find((node) => node.name === name) ?? null
}

export async function killed(victim: Victim, forMs: number): Promise<void> {
  await victim.node.kill()
  await wait(forMs)
  await victim.restart()
}

async function frozen({ node }: Victim, forMs: number): Promise<void> {
  node.freeze()
  await wait(forMs)
  node.thaw()
}

async function cutOff({ wire }: Victim, forMs: number, direction: 'both' | 'down' = 'both'): Promise<void> {
  wire.hold(direction)
  await wait(forMs)
  wire.heal()
}
