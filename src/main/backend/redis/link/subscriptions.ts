import type { RedisClient } from './clients.ts'

const RENEW_MS = 10_000
/**
 * A connection that has not answered for this many renewals is replaced. That is longer than a worker may send without
 * a heartbeat: when its subscription ends, the master takes it for dead and moves its load early.
 */
const SILENT_RENEWALS = 2

/**
 * The channels that a client is subscribed to. ioredis forgets a subscription that fails while it reconnects, and never
 * notices a connection that has only fallen silent, as behind a proxy. So all channels are subscribed to again after
 * each reconnect and at intervals, which Redis confirms without any other effect.
 */
export class Subscriptions {
  readonly #subscriber: RedisClient
  readonly #isRedisUp: () => boolean
  readonly #wanted = new Map<string, PromiseWithResolvers<void>>()
  readonly #timer: NodeJS.Timeout
  /** Renewals since the oldest request that has no answer; null: there is none. */
  #silentFor: number | null = null

  /** @param isRedisUp whether Redis answers on another connection. If not, a new one would not help. */
  constructor(subscriber: RedisClient, isRedisUp: () => boolean) {
    this.#subscriber = subscriber
    this.#isRedisUp = isRedisUp
    this.#timer = setInterval(() => this.#check(), RENEW_MS).unref()
    subscriber.on('ready', this.#renew)
  }

  /** Resolves when Redis has confirmed the subscription, however long that takes. Rejects if Redis refuses it. */
  add(channel: string): Promise<void> {
    const answer = Promise.withResolvers<void>()
    this.#wanted.get(channel)?.resolve(answer.promise)
    this.#wanted.set(channel, answer)
    this.#subscribe(channel)
    return answer.promise
  }

  remove(channel: string): void {
    // An error means that the connection is closed, and the subscription with it.
    if (this.#wanted.delete(channel)) this.#subscriber.unsubscribe(channel).catch(() => undefined)
  }

  close(): void {
    clearInterval(this.#timer)
    this.#subscriber.off('ready', this.#renew)
  }

  readonly #renew = (): void => {
    this.#silentFor = null
    for (const channel of this.#wanted.keys()) this.#subscribe(channel)
  }

  #check(): void {
    if (this.#subscriber.status !== 'ready') return
    if (this.#silentFor === null) this.#renew()
    else if (++this.#silentFor >= SILENT_RENEWALS && this.#isRedisUp()) this.#subscriber.disconnect(true)
  }

  #subscribe(channel: string): void {
    const answer = this.#wanted.get(channel)
    this.#silentFor ??= 0
    const request = this.#subscriber.subscribe(channel).finally(() => (this.#silentFor = null))
    request.then(
      () => answer?.resolve(),
      (error: Error) => error.name === 'ReplyError' && answer?.reject(error),
    )
  }
}
