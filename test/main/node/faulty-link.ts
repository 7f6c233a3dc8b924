import type { ClusterState, Topic } from '../../../src/main/backend/cluster-state.ts'
import type { VirtualProcess, VirtualTime } from './virtual-time.ts'

/** Conditions of the link between one process and the cluster state. Times are in ms, probabilities in [0, 1]. */
export interface LinkConditions {
  delayMs: [least: number, most: number]
  /** Probability that a message takes 50 to 350 ms. */
  spikes: number
  /** Probability that a request never arrives. */
  lost: number
  /** Probability that a reply never arrives, although the request was executed. */
  unanswered: number
  /** Nothing gets through. Messages are held back until the link works again. */
  cut: boolean
  /** Probability that a notification arrives. No code may depend on notifications. */
  notifications: number
  /** Connections are refused at once. */
  refused: boolean
}

export const GOOD_LINK: LinkConditions = {
  delayMs: [1, 3],
  spikes: 0,
  lost: 0,
  unanswered: 0,
  cut: false,
  notifications: 0.05,
  refused: false,
}

/** Same as in the Redis adapter. After a timeout, the request may still be executed. */
const COMMAND_TIMEOUT_MS = 1500
const SPIKE_MS = [50, 350] as const
const REFUSED_AFTER_MS = 2
/**
 * Probability that a request is dropped after its sender gave up. The others are executed, however late they arrive.
 */
const DROPPED_WITH_ITS_CONNECTION = 0.5

/** A message that was sent while the link was cut. */
interface Held {
  deliver: () => void
  to: VirtualProcess | null
}

/** Connects one process to the cluster state, and to other objects there, over a link with faults. */
export class FaultyLink {
  conditions: LinkConditions
  /** Conditions without faults. */
  readonly #good: LinkConditions
  readonly #hub: () => ClusterState
  readonly #process: VirtualProcess
  readonly #time: VirtualTime
  readonly #random: () => number
  readonly #open = new Set<(error: Error) => void>()
  #held: Held[] = []
  /** Messages in one direction keep their order, as on a single connection. */
  #lastThere = 0
  #lastBack = 0

  constructor(
    hub: () => ClusterState,
    process: VirtualProcess,
    time: VirtualTime,
    random: () => number,
    good: LinkConditions = GOOD_LINK,
  ) {
    this.#hub = hub
    this.#process = process
    this.#time = time
    this.#random = random
    this.#good = good
    this.conditions = good
  }

  get cluster(): ClusterState {
    const sentinels = this.remote(() => this.#hub().sentinels)
    return this.remote(() => this.#hub(), {
      sentinels,
      watch: (topic: Topic, listener: () => void) => this.#watch(topic, listener),
    })
  }

  worsen(conditions: Partial<LinkConditions>): void {
    this.conditions = { ...this.#good, ...conditions }
  }

  /** Repairs the link. Messages that were held back arrive late. */
  heal(): void {
    this.conditions = this.#good
    for (const { deliver, to } of this.#held.splice(0)) this.#time.after(this.#delay(), deliver, to)
  }

  /** Breaks the connection. The outcome of open requests is unknown. */
  reset(): void {
    for (const fail of [...this.#open]) fail(new Error('Connection is closed.'))
    this.#open.clear()
  }

  /** Turns every method into a request over the link, except those in `own`. */
  remote<T extends object>(target: () => T, own: Record<string, unknown> = {}): T {
    const methods = new Map<PropertyKey, unknown>(Object.entries(own))
    const method = (name: PropertyKey) => Reflect.get(target(), name) as (...input: unknown[]) => Promise<unknown>
    return new Proxy({} as T, {
      get: (_, name) => {
        if (!methods.has(name))
          methods.set(name, (...input: unknown[]) => this.#call(() => method(name).apply(target(), input)))
        return methods.get(name)
      },
    })
  }

  #call(request: () => Promise<unknown>): Promise<unknown> {
    return new Promise((resolve, reject) => {
      let givenUp = false
      const over = (): void => {
        this.#time.cancel(timeout)
        this.#open.delete(fail)
      }
      const fail = (error: Error): void => {
        over()
        givenUp = true
        this.#time.after(0, () => reject(error), this.#process)
      }
      const timeout = this.#time.after(COMMAND_TIMEOUT_MS, () => fail(new Error('Command timed out')), this.#process)
      this.#open.add(fail)
      const { lost, unanswered, refused } = this.conditions
      if (refused)
        return void this.#time.after(REFUSED_AFTER_MS, () => fail(new Error('connect ECONNREFUSED')), this.#process)
      if (this.#random() < lost) return
      const back = (settle: () => void): void => {
        if (this.#random() >= unanswered) this.#send({ deliver: () => (over(), settle()), to: this.#process })
      }
      const ask = (): void => {
        if (givenUp && this.#random() < DROPPED_WITH_ITS_CONNECTION) return
        request().then(
          (answer) => back(() => resolve(answer)),
          (error: Error) => back(() => reject(error)),
        )
      }
      this.#send({ deliver: ask, to: null })
    })
  }

  /** `to` is null for messages to the cluster state. */
  #send(message: Held): void {
    if (this.conditions.cut) return void this.#held.push(message)
    const at = Math.max(this.#time.now + this.#delay(), message.to === null ? this.#lastThere : this.#lastBack)
    if (message.to === null) this.#lastThere = at
    else this.#lastBack = at
    this.#time.after(at - this.#time.now, message.deliver, message.to)
  }

  #watch(topic: Topic, listener: () => void): () => void {
    return this.#hub().watch(topic, () => {
      const { cut, refused, notifications } = this.conditions
      if (!this.#process.dead && !cut && !refused && this.#random() < notifications)
        this.#time.after(this.#delay(), listener, this.#process)
    })
  }

  #delay(): number {
    const { delayMs, spikes } = this.conditions
    const [least, most] = spikes > 0 && this.#random() < spikes ? SPIKE_MS : delayMs
    return least + this.#random() * (most - least)
  }
}
