import type { Summary } from '../../../../src/shared/results/summary.ts'
import { wait } from '../../../support/until.ts'
import { killed, type Fault } from './faults.ts'
import type { Victim, World } from './world.ts'

/** No node may have more than this many times its fair share. */
const MAX_OF_FAIR = 1.5

/** A fault that is the only one of its round, and treats every node in turn, the master too. */
export interface RollingRestart extends Fault {
  /** No iteration may be lost. */
  isOrderly: boolean
}

export const ROLLING_RESTARTS: readonly RollingRestart[] = [
  inTurn('stop and start each node', true, async (victim) => {
    await stopped(victim.node)
    await victim.restart()
  }),
  inTurn('kill and start each node', false, (victim, _, random) => killed(victim, random() * 5000)),
  inTurn('replace each node by one that starts first', true, async (victim) => {
    const former = victim.node
    await victim.startAnother()
    await stopped(former)
  }),
  inTurn('drain and resume each node', true, async ({ name }, { cluster, desk }) => {
    const { id } = (await cluster.nodes()).find((node) => node.name === name)!
    await desk.call('node.drain', { id })
    await wait(6000)
    await desk.call('node.resume', { id })
  }),
]

function inTurn(
  name: string,
  isOrderly: boolean,
  restart: (victim: Victim, world: World, random: () => number) => Promise<void>,
): RollingRestart {
  const inject: Fault['inject'] = async (world, random) => {
    for (const victim of world.nodes) {
      await restart(victim, world, random)
      await wait(random() * 4000)
    }
  }
  return { name, isOrderly, inject }
}

async function stopped(node: Victim['node']): Promise<void> {
  node.signal('SIGTERM')
  await node.ended
}

/** Checks the shares at the end of a run, which has had a place for the desk and each node. */
export function flawsAfterRestart({ points, ledger }: Summary, { isOrderly }: RollingRestart, world: World): string[] {
  const rows = points
    .filter(({ planned }) => planned > 0)
    .slice(-4, -1)
    .flatMap(({ nodes }) => nodes)
  const startedIn = (some: typeof rows): number => some.reduce((sum, { started }) => sum + started, 0)
  const shares = [...Map.groupBy(rows, ({ id }) => id)].map(([name, own]) => ({
    name,
    share: startedIn(own) / startedIn(rows),
  }))
  const isSpread = shares.every(({ share }) => share <= MAX_OF_FAIR / (world.nodes.length + 1))
  return [
    ...(isSpread ? [] : [`the load is not spread: ${shares.map(({ name, share }) => `${name} ${share}`).join(', ')}`]),
    ...(isOrderly && ledger.lost > 0 ? [`${ledger.lost} iterations were lost`] : []),
  ]
}
