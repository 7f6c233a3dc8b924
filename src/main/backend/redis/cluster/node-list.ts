import { isOwnRelease } from '../../../../shared/cluster/releases.ts'
import { createHash } from 'node:crypto'
import type { NodeInfo } from '../../../../shared/cluster/cluster.ts'
import { FORGOTTEN_MS } from '../../../../shared/cluster/timings.ts'
import { VERSION } from '../../../../shared/version.ts'
import type { Vault } from '../envelopes/envelopes.ts'
import { nodeShape } from '../envelopes/shapes.ts'
import { pairsOf, replyText } from '../link/space.ts'

interface Seen {
  raw: string
  info: NodeInfo | null
  /** When this entry was first seen, monotonic ms. */
  at: number
}

/** The last heartbeats of all nodes. Only entries that have changed are checked and parsed again. */
export class NodeList {
  readonly #vault: Vault
  #seen = new Map<string, Seen>()

  constructor(vault: Vault) {
    this.#vault = vault
  }

  /** `reply`: the whole hash of nodes. `now`: monotonic, ms. */
  read(reply: unknown, now: number): NodeInfo[] {
    const before = this.#seen
    this.#seen = new Map(
      pairsOf(reply).map(([id, value]) => {
        const raw = replyText(value)
        const known = before.get(id)
        return [id, known?.raw === raw ? known : { raw, info: this.open(id, raw), at: now }]
      }),
    )
    return [...this.#seen.values()].flatMap(({ info }) => info ?? [])
  }

  /** The nodes that have been silent long enough to be removed, as a flat list: id, SHA-1 of its entry, id, … */
  longSilent(now: number): string[] {
    return [...this.#seen]
      .filter(([, { at }]) => now - at > FORGOTTEN_MS)
      .flatMap(([id, { raw }]) => [id, createHash('sha1').update(raw).digest('hex')])
  }

  /** Our release if all nodes that were read last have it, otherwise ''. */
  get soleRelease(): string {
    return this.#seen.values().every(({ info }) => info === null || isOwnRelease(info)) ? VERSION : ''
  }

  /** `raw`: the entry of the node; empty if there is none. */
  open(id: string, raw: string): NodeInfo | null {
    return this.#vault.open<NodeInfo>('node', nodePlace(id), raw, nodeShape, (info) => info.id === id)
  }
}

export function nodePlace(id: string): string {
  return `nodes/${id}`
}
