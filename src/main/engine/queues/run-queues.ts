import { noQueueCounts, type QueueCounts } from '../../../shared/results/queue-counts.ts'
import { SYSTEM_TIMERS, type Timers } from '../schedule/pacer.ts'
import type { QueueAnswer, QueueItem, QueueRequest } from './queue-messages.ts'

/** `values` is the limit of each queue, and `characters` that of all queues of a run together. */
export const QUEUE_LIMITS = { values: 100_000, characters: 32_000_000 }
/** A user who gave up at once would ask again at once, and so keep its thread busy. */
const SHORTEST_WAIT_MS = 100

/** The users of one scenario on this machine. */
export interface QueueClient {
  request(thread: number, requests: readonly QueueRequest[]): void
  /** The counts since the last call. */
  drain(): QueueCounts[]
  /** Forgets its waiting users, so that no value goes to them. */
  close(): void
}

interface Taker {
  counts: QueueCounts
  timer: unknown
  answer(item: QueueItem | null): void
}

/** Either `items` or `takers` is empty. */
interface Queue {
  items: Fifo<QueueItem>
  /** In the order of their arrival, by client, thread and id. */
  takers: Map<string, Taker>
}

/** The queues of one run on this machine. Each value goes to one user: the oldest to the one that has waited longest. */
export class RunQueues {
  readonly #queues = new Map<string, Queue>()
  readonly #timers: Timers
  readonly #limits: typeof QUEUE_LIMITS
  #characters = 0
  #clients = 0

  constructor(timers: Timers = SYSTEM_TIMERS, limits = QUEUE_LIMITS) {
    this.#timers = timers
    this.#limits = limits
  }

  /** @param names the queues that the scenario may use. */
  join(names: readonly string[], answer: (thread: number, answer: QueueAnswer) => void): QueueClient {
    const client = `${++this.#clients}.`
    const counts = new Map(names.map((name) => [name, noQueueCounts(name)]))
    return {
      request: (thread, requests) => {
        for (const request of requests) {
          const own = counts.get(request.queue)
          if (own === undefined) continue
          const queue = this.#queueNamed(own.name)
          if (request.do === 'put') {
            this.#put(queue, request.item, own)
            continue
          }
          const { id } = request
          const key = `${client}${thread}.${id}`
          if (request.do === 'end') this.#release(queue, key, null, 'stillWaiting')
          else this.#take(queue, key, request.waitMs, own, (item) => answer(thread, { id, item }))
        }
      },
      drain: () =>
        Array.from(counts.values(), (own) => {
          const drained = { ...own }
          Object.assign(own, noQueueCounts(own.name))
          return drained
        }),
      close: () => {
        for (const queue of this.#queues.values())
          for (const key of queue.takers.keys())
            if (key.startsWith(client)) this.#release(queue, key, null, 'stillWaiting')
      },
    }
  }

  #queueNamed(name: string): Queue {
    return this.#queues.get(name) ?? this.#queues.set(name, { items: new Fifo(), takers: new Map() }).get(name)!
  }

  #put(queue: Queue, item: QueueItem, counts: QueueCounts): void {
    const [first] = queue.takers.keys()
    const characters = this.#characters + charactersOf(item)
    const isFull = queue.items.size >= this.#limits.values || characters > this.#limits.characters
    if (first === undefined && isFull) return void counts.didNotFit++
    counts.put++
    if (first !== undefined) return this.#release(queue, first, item, 'taken')
    this.#characters = characters
    queue.items.push(item)
  }

  #take(queue: Queue, key: string, waitMs: number, counts: QueueCounts, answer: Taker['answer']): void {
    const item = queue.items.shift()
    if (item === undefined) {
      const giveUp = (): void => this.#release(queue, key, null, 'givenUp')
      queue.takers.set(key, { counts, answer, timer: this.#timers.set(giveUp, Math.max(SHORTEST_WAIT_MS, waitMs)) })
    } else {
      this.#characters -= charactersOf(item)
      counts.taken++
      answer(item)
    }
  }

  #release({ takers }: Queue, key: string, item: QueueItem | null, as: 'taken' | 'givenUp' | 'stillWaiting'): void {
    const taker = takers.get(key)
    if (taker === undefined) return
    takers.delete(key)
    this.#timers.clear(taker.timer)
    taker.counts[as]++
    taker.answer(item)
  }
}

function charactersOf({ text, secrets = [] }: QueueItem): number {
  return secrets.reduce((sum, secret) => sum + secret.length, text.length)
}

/** `Array.shift` would move all items of a long list each time. */
class Fifo<T> {
  #incoming: T[] = []
  /** The oldest is last. */
  #outgoing: T[] = []

  get size(): number {
    return this.#incoming.length + this.#outgoing.length
  }

  push(item: T): void {
    this.#incoming.push(item)
  }

  shift(): T | undefined {
    if (this.#outgoing.length === 0) [this.#incoming, this.#outgoing] = [this.#outgoing, this.#incoming.reverse()]
    return this.#outgoing.pop()
  }
}
