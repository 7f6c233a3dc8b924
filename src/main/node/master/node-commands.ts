import type { Text } from '../../../shared/messages/message.ts'
import { msg } from '../../../shared/messages/en/cluster.ts'
import type { Intent, Manifest, NodeInfo, NodeOrders } from '../../../shared/cluster/cluster.ts'
import { canLead, isOwnRelease } from '../../../shared/cluster/releases.ts'
import type { MasterDeps } from '../common/driver.ts'
import { bootKey } from '../common/process.ts'
import { succession } from '../leadership/succession.ts'
import type { ClusterNodes } from './cluster-nodes.ts'

/** Carries out users' commands for nodes, such as drain or make master. Commands for tasks are in the task store. */
export class NodeCommands {
  readonly #deps: MasterDeps
  readonly #nodes: ClusterNodes
  readonly #settings: NodeSettings
  readonly #waiting: Intent[] = []

  constructor(deps: MasterDeps, nodes: ClusterNodes, settings: NodeSettings) {
    this.#deps = deps
    this.#nodes = nodes
    this.#settings = settings
  }

  add(intents: readonly Intent[]): void {
    this.#waiting.push(...intents.filter(({ op }) => op !== 'look'))
  }

  /**
   * Carries out all waiting commands in order. Call it once the nodes are known. Handing over the mastership ends the
   * term.
   */
  async carryOut(): Promise<void> {
    for (let command = this.#waiting.shift(); command !== undefined; command = this.#waiting.shift())
      await this.#carryOut(command)
  }

  async #carryOut({ op, nodeId = '', value, reason }: Intent): Promise<void> {
    const node = this.#nodes.named(nodeId)
    if (node === null) return op === 'mark-lost' ? undefined : this.#notify(msg('node.gone', { nodeId }))
    switch (op) {
      case 'look':
        return
      case 'drain':
        return this.#settings.change(node.id, node.boot, { drained: true })
      case 'resume':
        return this.#settings.change(node.id, node.boot, { drained: false })
      case 'set-priority':
        return this.#settings.change(node.id, node.boot, { priority: value ?? null })
      case 'mark-lost':
        return this.#nodes.declareDead(nodeId) ? undefined : this.#notify(msg('node.alive', { name: node.name }))
      case 'make-master':
        return this.#handOver(node, reason)
      default:
        return op satisfies never
    }
  }

  /** Hands over to the requested node. The nodes that an election would choose are its fallbacks. */
  async #handOver(node: NodeInfo, reason: string | undefined): Promise<void> {
    const { cluster, term, workDriver } = this.#deps
    const self = workDriver.info.id
    if (node.id === self) return
    if (!canLead(node) || !isOwnRelease(node) || this.#nodes.presenceOf(node.id, node.boot) !== 'alive')
      return this.#notify(msg('node.cannotLead', { name: node.name }))
    const { deputies, considered } = succession(this.#nodes.sightings(), self)
    const names = new Map(this.#nodes.known().map(({ id, name }) => [id, name]))
    const log = considered.map((each) => ({
      ...each,
      name: names.get(each.nodeId) ?? each.nodeId,
      chosen: each.nodeId === node.id,
      ...(each.nodeId === node.id
        ? { why: `requested: ${each.why}`, said: [msg('succession.asked'), ...(each.said ?? [])] }
        : {}),
    }))
    await cluster.sentinels.handover(term.lease, [node.id, ...deputies.filter((id) => id !== node.id)], log, reason)
    term.fenced()
  }

  #notify(text: Text): void {
    this.#deps.onNotice({ id: 'node-command', level: 'info', text })
  }
}

const NONE: NodeOrders = { drained: null, priority: null }

/**
 * Users' settings for single nodes (drained, priority). They are saved in the manifests, so that the next master knows
 * them. Over a restart, the node itself keeps them.
 */
export class NodeSettings {
  readonly #settings: Map<string, NodeOrders>
  /** Rises with each change. */
  version = 0

  constructor(manifests: readonly Manifest[]) {
    this.#settings = new Map(manifests.map((manifest) => [bootKey(manifest), manifest.orders]))
  }

  of(nodeId: string, boot: string): NodeOrders {
    return this.#settings.get(bootKey({ nodeId, boot })) ?? NONE
  }

  change(nodeId: string, boot: string, changes: Partial<NodeOrders>): void {
    this.version += 1
    this.#settings.set(bootKey({ nodeId, boot }), { ...this.of(nodeId, boot), ...changes })
  }
}
