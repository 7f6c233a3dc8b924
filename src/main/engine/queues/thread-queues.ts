import { SYSTEM_TIMERS, type Timers } from '../schedule/pacer.ts'
import type { Arrival, Limits, QueueAnswer, QueueItem, Queues, ThreadRequest } from './queue-messages.ts'

/** A thread's side of the queues and rate limits. The requests of one turn of the event loop travel in one message. */
export class ThreadQueues implements Queues, Limits {
  readonly #send: (requests: ThreadRequest[]) => void
  readonly #timers: Timers
  readonly #takers = new Map<number, (answer: QueueAnswer) => void>()
  #unsent: ThreadRequest[] = []
  #lastId = 0
  #users = 0

  constructor(send: (requests: ThreadRequest[]) => void, timers: Timers = SYSTEM_TIMERS) {
    this.#send = send
    this.#timers = timers
  }

  put(queue: string, item: QueueItem): void {
    this.#request({ do: 'put', queue, item })
  }

  take(queue: string, waitMs: number, answer: (item: QueueItem | null) => void): () => void {
    const id = ++this.#lastId
    this.#takers.set(id, ({ item }) => answer(item))
    this.#request({ do: 'take', queue, id, waitMs })
    return () => this.#takers.has(id) && this.#request({ do: 'end', queue, id })
  }

  pass(limit: string, arrival: Arrival, answer: (inMs: number | null) => void): () => void {
    const id = ++this.#lastId
    this.#takers.set(id, ({ inMs = null }) => answer(inMs))
    this.#request({ do: 'pass', limit, id, ...arrival })
    return () => this.#takers.delete(id) && this.#request({ do: 'leave', limit, id })
  }

  countUsers(count: number): void {
    if (count !== this.#users) this.#request({ do: 'users', count })
    this.#users = count
  }

  receive(answers: readonly QueueAnswer[]): void {
    for (const answer of answers) {
      const taker = this.#takers.get(answer.id)
      this.#takers.delete(answer.id)
      taker?.(answer)
    }
  }

  /** Must be called before the thread reports a second, so that the last one has all counts. */
  flush(): void {
    const requests = this.#unsent
    this.#unsent = []
    if (requests.length > 0) this.#send(requests)
  }

  #request(request: ThreadRequest): void {
    if (this.#unsent.push(request) === 1) this.#timers.nextTurn(() => this.flush())
  }
}
