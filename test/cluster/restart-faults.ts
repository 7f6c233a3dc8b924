import type { Fleet, SimulatedNode } from './fleet.ts'
import type { SimulatedUser } from './simulated-user.ts'

/** What operators do to workers. The rolling ones treat every node in turn. */
export const RESTARTS = [
  'restart',
  'replace',
  'drain-resume',
  'rolling-restart',
  'rolling-replace',
  'rolling-kill',
] as const
export type Restart = (typeof RESTARTS)[number]

/** The longest time that a process needs to end after SIGTERM, ms. */
const ENDS_WITHIN_MS = 12_000
/** After the cluster has recovered, an idle node gets its share within this time, ms. */
const SPREAD_WITHIN_MS = 15_000
/** No node may have more than this many times its fair share. */
const MAX_OF_FAIR = 1.5
/** A node that is lost this often within a minute gets no load for a while (docs/reference/cluster.md). */
const FLAPPING_LOSSES = 3

/** Restarts the nodes of a simulated cluster. */
export class Restarts {
  readonly #fleet: Fleet
  /** Processes that have received SIGTERM. */
  readonly #ending = new Set<SimulatedNode>()

  constructor(fleet: Fleet) {
    this.#fleet = fleet
  }

  /** Returns how long it may take, ms. @param ids the nodes, in the order of their turns. */
  begin(restart: Restart, ids: readonly string[]): number {
    const { time, random, nodes } = this.#fleet
    const gapMs = 1000 + random() * 4000
    const turns = restart.startsWith('rolling') ? ids : ids.slice(0, 1)
    for (const [index, id] of turns.entries())
      time.after(index * gapMs, () => this.#apply(restart, nodes.get(id)!, gapMs), null)
    return turns.length * gapMs + (restart === 'rolling-kill' || restart === 'drain-resume' ? 0 : ENDS_WITHIN_MS)
  }

  #apply(restart: Restart, node: SimulatedNode, gapMs: number): void {
    const fleet = this.#fleet
    const { time, random } = fleet
    if (node.dead || this.#ending.has(node)) return
    const start = (id = node.id): void => {
      if ((fleet.nodes.get(id) ?? node) === node) fleet.node(id, node.role, node.priority)
    }
    if (restart === 'drain-resume') {
      this.#order('drain', node)
      return void time.after(gapMs, () => this.#order('resume', node), null)
    }
    this.#ending.add(node)
    if (restart === 'rolling-kill') {
      fleet.kill(node)
      time.after(random() * gapMs, () => start(), null)
    } else if (restart.endsWith('replace')) {
      start(`${node.id}+`)
      time.after(random() * gapMs, () => fleet.terminate(node), null)
    } else fleet.terminate(node, () => time.after(random() * 1000, () => start(), null))
  }

  /** Fails while Redis is down. */
  #order(op: 'drain' | 'resume', { id }: SimulatedNode): void {
    const { redis, random } = this.#fleet
    redis.cluster.request({ id: `${op}-${random()}`, op, nodeId: id }).catch(() => undefined)
  }
}

/**
 * Checks that the load of nodes with equal weights is spread again: over as many as had it before the faults, or over all
 * that are left.
 * @param before the number of nodes that had load before the faults.
 */
export async function checkSpread(fleet: Fleet, user: SimulatedUser, before: number): Promise<void> {
  let flaw = ''
  const isSpread = async (): Promise<boolean> => (flaw = await unevenSpread(fleet, user, before)) === ''
  if ((await fleet.until(isSpread, SPREAD_WITHIN_MS, 500)) === null) fleet.invariants.misses(flaw)
}

async function unevenSpread(fleet: Fleet, user: SimulatedUser, before: number): Promise<string> {
  const run = await fleet.redis.cluster.live(user.runs[0]!, Infinity)
  if (run === null || run.view.run.endedAt !== null) return ''
  const lossesOf = (id: string): number =>
    run.events.filter(({ kind, detail }) => kind === 'node-lost' && String(detail['node']).split(' ')[0] === id).length
  const restartsOf = (id: string): number => fleet.all.filter((member) => member.id === id).length - 1
  const usable = fleet.alive.filter(
    ({ id, running }) => !running.info.drained && lossesOf(id) + restartsOf(id) < 2 * FLAPPING_LOSSES - 1,
  )
  const count = Math.min(before, usable.length)
  const uneven = user
    .executed(user.runs[0]!)
    .map((runId) => fleet.sharesOf(runId))
    .find((shares) => Math.max(...shares.values()) > MAX_OF_FAIR / count + 1e-6 || shares.size < count)
  return uneven === undefined ? '' : `the load is not spread over ${count} nodes: ${JSON.stringify([...uneven])}`
}
