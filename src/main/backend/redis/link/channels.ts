import { Cluster } from 'ioredis'
import type { NodeInfo } from '../../../../shared/cluster/cluster.ts'
import { TIMINGS } from '../../../../shared/cluster/timings.ts'
import type { Member, Topic } from '../../cluster-state.ts'
import { Notifications } from '../../notifications.ts'
import { numberOf, pairsOf, replyText, type RedisSpace } from './space.ts'

/**
 * Notifications that follow each other within this time are merged into one, ms. Otherwise a thousand nodes would make
 * the master poll a thousand times.
 */
const PACE_MS = 50

/**
 * Notifications over pub/sub. A channel is subscribed to while there are listeners. After each subscription and each
 * reconnect the listeners get one notification, because others may have been missed. Without pub/sub there are no
 * notifications, and everything still works by polling.
 */
export class NotificationChannel {
  readonly #space: RedisSpace
  readonly #onRefused: (error: Error) => void
  readonly #notifications = new Notifications()
  readonly #waiting = new Map<Topic, number>()
  readonly #paced = new Map<Topic, { timer: NodeJS.Timeout; again: boolean }>()

  /** `onRefused`: called if Redis does not allow this user to subscribe. */
  constructor(space: RedisSpace, onRefused: (error: Error) => void) {
    this.#space = space
    this.#onRefused = onRefused
    space.subscriber.on('message', this.#onMessage)
    space.subscriber.on('ready', this.#lookAtAll)
  }

  watch(topic: Topic, listener: () => void): () => void {
    const unsubscribe = this.#notifications.watch(topic, listener)
    const others = this.#waiting.get(topic) ?? 0
    this.#waiting.set(topic, others + 1)
    if (others === 0)
      this.#space.subscriptions.add(this.#nameOf(topic)).then(() => this.#notify(topic), this.#onRefused)
    let listening = true
    return () => {
      unsubscribe()
      if (listening) this.#leave(topic)
      listening = false
    }
  }

  close(): void {
    this.#space.subscriber.off('message', this.#onMessage)
    this.#space.subscriber.off('ready', this.#lookAtAll)
    for (const topic of this.#waiting.keys()) this.#space.subscriptions.remove(this.#nameOf(topic))
    for (const { timer } of this.#paced.values()) clearTimeout(timer)
    this.#notifications.clear()
  }

  readonly #onMessage = (channel: string): void => {
    for (const topic of this.#waiting.keys()) if (this.#nameOf(topic) === channel) this.#notify(topic)
  }

  readonly #lookAtAll = (): void => {
    for (const topic of this.#waiting.keys()) this.#notify(topic)
  }

  #notify(topic: Topic): void {
    const paced = this.#paced.get(topic)
    if (paced !== undefined) {
      paced.again = true
      return
    }
    this.#notifications.notify(topic)
    const timer = setTimeout(() => this.#goOn(topic), PACE_MS).unref()
    this.#paced.set(topic, { timer, again: false })
  }

  #goOn(topic: Topic): void {
    const again = this.#paced.get(topic)?.again === true
    this.#paced.delete(topic)
    if (again) this.#notify(topic)
  }

  #leave(topic: Topic): void {
    const left = (this.#waiting.get(topic) ?? 1) - 1
    if (left > 0) this.#waiting.set(topic, left)
    else if (this.#waiting.delete(topic)) this.#space.subscriptions.remove(this.#nameOf(topic))
  }

  #nameOf(topic: Topic): string {
    return `${this.#space.prefix}ch:${topic}`
  }
}

type Boot = Pick<NodeInfo, 'id' | 'boot'>

/**
 * Detects dead processes by counting the subscribers of a per-node channel. Each node subscribes to its own channel, on
 * which nothing is ever sent, and records the subscription in Redis. When the process dies, its connection closes and
 * the count drops to 0. When it only hangs, the connection stays open. A node without such a record has an unknown
 * state, because it may not be allowed to subscribe.
 */
export class Presence {
  readonly #space: RedisSpace
  /** The channels of this process; true: subscribed. */
  readonly #own = new Map<string, boolean>()
  /** For each channel, the id of the Redis data set (`incarnation`) in which the subscription was recorded. */
  readonly #noted = new Map<string, string>()
  /** When each listed node's channel last had a subscriber, by `performance.now()`. */
  #seenAt = new Map<string, number>()

  constructor(space: RedisSpace) {
    this.#space = space
  }

  /** Subscribes to the channel of this boot. Returns whether the next heartbeat has to announce the subscription. */
  join(node: Boot): boolean {
    const channel = this.#channelOf(node)
    const isListening = this.#own.get(channel)
    if (isListening === undefined) this.#listen(node)
    return isListening === true && !this.#noted.has(channel)
  }

  /**
   * Call this after a heartbeat. The subscription must be announced again if Redis has lost its data, or if the node
   * had been removed as lost.
   */
  afterHeartbeat(node: Boot, heartbeat: { hasAnnounced: boolean; wasRemoved: boolean; incarnation: string }): void {
    const channel = this.#channelOf(node)
    if (heartbeat.hasAnnounced) this.#noted.set(channel, heartbeat.incarnation)
    else if (heartbeat.wasRemoved || this.#noted.get(channel) !== heartbeat.incarnation) this.#noted.delete(channel)
  }

  leave(id: string, boot: string): void {
    const channel = this.#channelOf({ id, boot })
    if (this.#own.delete(channel)) this.#space.subscriptions.remove(channel)
  }

  /**
   * A failover or restart of Redis closes the connections of all nodes, and they return one by one while they go on
   * sending load. So after this process has reconnected, a node that has not been back yet is not taken for dead.
   */
  async of(nodes: readonly NodeInfo[]): Promise<Member[]> {
    const listeners = await this.#listeners(nodes)
    const [now, before, { reconnectedAt }] = [performance.now(), this.#seenAt, this.#space]
    this.#seenAt = new Map(
      [...listeners].map(([channel, count]) => [channel, count > 0 ? now : (before.get(channel) ?? -Infinity)]),
    )
    return nodes.map((info) => {
      const channel = this.#channelOf(info)
      const [count, seenAt = -Infinity] = [listeners.get(channel), this.#seenAt.get(channel)]
      const mayReturn = seenAt < reconnectedAt && now - reconnectedAt < TIMINGS.runLeaseMs
      return { info, connected: count === undefined || mayReturn ? null : count > 0 }
    })
  }

  /** Whether a node that has announced its subscription is still connected; null if Redis does not say. */
  async isConnected(node: Boot): Promise<boolean | null> {
    if (this.#space.subscriber instanceof Cluster) return null
    const count = (await this.#count([this.#channelOf(node)])).get(this.#channelOf(node))
    return count === undefined ? null : count > 0
  }

  close(): void {
    for (const channel of this.#own.keys()) this.#space.subscriptions.remove(channel)
    this.#own.clear()
  }

  #listen(node: Boot): void {
    const channel = this.#channelOf(node)
    this.#own.set(channel, false)
    const done = (): void => void (this.#own.has(channel) && this.#own.set(channel, true))
    // If Redis refuses, the next heartbeat tries again.
    this.#space.subscriptions.add(channel).then(done, () => this.leave(node.id, node.boot))
  }

  /**
   * Subscribers per channel, for nodes that have recorded their subscription. Not available in a Redis Cluster, where
   * each server counts only its own subscribers.
   */
  async #listeners(nodes: readonly NodeInfo[]): Promise<Map<string, number>> {
    if (nodes.length === 0 || this.#space.subscriber instanceof Cluster) return new Map()
    const noted = new Map(
      pairsOf(await this.#space.ask((redis) => redis.call('HGETALL', `${this.#space.prefix}listen`))).map(
        ([id, boot]) => [id, replyText(boot)],
      ),
    )
    const channels = nodes.filter(({ id, boot }) => noted.get(id) === boot).map((node) => this.#channelOf(node))
    return channels.length === 0 ? new Map() : this.#count(channels)
  }

  async #count(channels: readonly string[]): Promise<Map<string, number>> {
    // If the user may not run this command, nothing is known.
    const counts = await this.#space.ask((redis) => redis.call('PUBSUB', 'NUMSUB', ...channels)).catch(() => [])
    return new Map(pairsOf(counts).map(([channel, count]) => [channel, numberOf(count)]))
  }

  #channelOf({ id, boot }: Boot): string {
    return `${this.#space.prefix}ch:node:${id}:${boot}`
  }
}
