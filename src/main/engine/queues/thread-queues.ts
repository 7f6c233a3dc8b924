import { SYSTEM_TIMERS, type Timers } from '../schedule/pacer.ts'
import type { QueueAnswer, QueueItem, QueueRequest, Queues } from './queue-messages.ts'

/** A thread's side of the queues. The requests of one turn of the event loop travel in one message. */
export class ThreadQueues implements Queues {
  readonly #send: (requests: QueueRequest[]) => void
  readonly #timers: Timers
  readonly #takers = new Map<number, (item: QueueItem | null) => void>()
  #unsent: QueueRequest[] = []
  #lastId = 0

  constructor(send: (requests: QueueRequest[]) => void, timers: Timers = SYSTEM_TIMERS) {
    this.#send = send
    this.#timers = timers
  }

  put(queue: string, item: QueueItem): void {
    this.#request({ do: 'put', queue, item })
  }

  take(queue: string, waitMs: number, answer: (item: QueueItem | null) => void): () => void {
    const id = ++this.#lastId
    this.#takers.set(id, answer)
    this.#request({ do: 'take', queue, id, waitMs })
    return () => this.#takers.has(id) && this.#request({ do: 'end', queue, id })
  }

  receive(answers: readonly QueueAnswer[]): void {
    for (const { id, item } of answers) {
      const answer = this.#takers.get(id)
      this.#takers.delete(id)
      answer?.(item)
    }
  }

  /** Must be called before the thread reports a second, so that the last one has all counts. */
  flush(): void {
    const requests = this.#unsent
    this.#unsent = []
    if (requests.length > 0) this.#send(requests)
  }

  #request(request: QueueRequest): void {
    if (this.#unsent.push(request) === 1) this.#timers.nextTurn(() => this.flush())
  }
}
