import type { RunEvent } from '../summary.ts'
import { isPauseEvent } from '../pauses.ts'

/** Events about a node or the whole run. Several scenario runs report them, but they are listed once. */
const ABOUT_ALL: ReadonlySet<RunEvent['kind']> = new Set([
  'node-joined',
  'node-lost',
  'node-drained',
  'master-changed',
  'gap',
  'storage-failed',
  'generator-problem',
  'stop-requested',
])
/**
 * Events of the same kind and node within this time (ms) count as one. Scenario runs notice them at different times.
 */
const SAME_TIME_MS = 3000

/**
 * Merges the events of the scenario runs into one list for the whole run. Events about a node and commands for all
 * scenarios are listed once. In other events, `detail.scenario` names the scenario.
 */
export class ParentEvents {
  /** When each kind of event was last listed for each node, ms of the run. */
  readonly #ofNodes = new Map<string, number>()
  readonly #listed = new Set<string>()

  /** @param listed the events of the whole run so far. */
  constructor(listed: readonly RunEvent[] = []) {
    for (const event of listed) {
      if (ABOUT_ALL.has(event.kind)) this.#ofNodes.set(nodeKey(event), event.atMs)
      else this.#listed.add(keyOf(event))
    }
  }

  /** Returns the events that are not listed yet, in order. @param scenarios all events or the latest ones of each run. */
  add(scenarios: readonly { name: string; events: readonly RunEvent[] }[]): RunEvent[] {
    const all = scenarios.flatMap(({ name, events }) => events.map((event) => ({ name, event })))
    const [nodes, others] = [
      all.filter(({ event }) => ABOUT_ALL.has(event.kind)).map(({ event }) => event),
      all.filter(({ event }) => !ABOUT_ALL.has(event.kind)),
    ]
    const same = [...Map.groupBy(others, ({ event }) => keyOf(event)).values()]
    const listed = same.flatMap((group) =>
      // Without the name of its scenario, a number of users would be read as the total.
      scenarios.length > 1 && group.length === scenarios.length && group[0]!.event.kind !== 'users-changed'
        ? [group[0]!.event]
        : group.map(({ name, event }) => ({ ...event, detail: { ...event.detail, scenario: name } })),
    )
    return [
      ...nodes.sort((a, b) => a.atMs - b.atMs).filter((event) => this.#isNewForNode(event)),
      ...listed.filter((event) => this.#isNew(event)),
    ].sort((a, b) => a.atMs - b.atMs)
  }

  #isNewForNode(event: RunEvent): boolean {
    const key = nodeKey(event)
    if (event.atMs <= (this.#ofNodes.get(key) ?? -Infinity) + SAME_TIME_MS) return false
    this.#ofNodes.set(key, event.atMs)
    return true
  }

  #isNew(event: RunEvent): boolean {
    const { scenario: _, ...detail } = event.detail
    const key = keyOf(event)
    // A command for all scenarios is listed without the name of a scenario. After some have ended, the same command can
    // appear again with a name, and must not be listed twice.
    if (this.#listed.has(key) || this.#listed.has(keyOf({ ...event, detail }))) return false
    this.#listed.add(key)
    return true
  }
}

function keyOf({ atMs, kind, detail }: RunEvent): string {
  return JSON.stringify([atMs, kind, Object.entries(detail).sort(([one], [other]) => (one < other ? -1 : 1))])
}

function nodeKey(event: RunEvent): string {
  const { kind, detail } = event
  return `${kind} ${String(detail['node'])} ${isPauseEvent(event) ? 'paused' : String(detail['kind'] ?? detail['cause'] ?? '')}`
}
