import { msg } from '../../shared/messages/en/common.ts'
import { english, type Text } from '../../shared/messages/message.ts'
import type { EventName, Events, Notice } from '../../shared/contract/contract.ts'

/** Subscribes to one kind of event. Returns the function that unsubscribes. */
export type On = <E extends EventName>(event: E, listener: (fact: Events[E]) => void) => () => void

/** How many notices are kept for later listeners. */
const MAX_KEPT_NOTICES = 20

/**
 * Updates the notices for clients that connect later, as after a reload. They get only what still holds: an `info` with
 * the id of a kept notice says that its trouble is over, so neither of them is kept.
 */
export function keepNotice<T>(kept: Map<string, T>, { id, level, isBrief, isOnce }: Notice, value: T): void {
  const isOver = kept.delete(id) && level === 'info'
  if (isOver || isBrief === true || isOnce === true) return
  kept.set(id, value)
  if (kept.size > MAX_KEPT_NOTICES) kept.delete(kept.keys().next().value!)
}

/**
 * Delivers events to listeners in this process; the bridges (IPC and HTTP) forward them to clients. An error in a
 * listener does not affect the others or the run. Notices are kept, and a new listener receives the earlier ones at
 * once, because some are emitted at the start, before a window is open.
 */
export class EventHub {
  readonly #listeners = new Map<EventName, Set<(fact: never) => void>>()
  readonly #notices = new Map<string, Events['notice']>()
  readonly #onError: (error: unknown) => void

  constructor(onError: (error: unknown) => void = (error) => process.emitWarning(error as Error)) {
    this.#onError = onError
  }

  readonly on: On = (event, listener) => {
    const listeners = this.#listeners.get(event) ?? new Set()
    this.#listeners.set(event, listeners.add(listener))
    if (event === 'notice')
      for (const notice of this.#notices.values()) (listener as (fact: Events['notice']) => void)(notice)
    return () => listeners.delete(listener)
  }

  emit<E extends EventName>(event: E, fact: Events[E]): void {
    if (event === 'notice') keepNotice(this.#notices, fact as Notice, fact as Notice)
    for (const listener of [...(this.#listeners.get(event) ?? [])] as ((fact: Events[E]) => void)[]) {
      try {
        listener(fact)
      } catch (error) {
        this.#onError(error)
      }
    }
  }

  /** Whether the event has listeners. Lets callers skip events that are expensive to produce. */
  hasListeners(event: EventName): boolean {
    return (this.#listeners.get(event)?.size ?? 0) > 0
  }
}

/** Sends notices to the user, without repeating them. */
export class NoticeSender {
  readonly #hub: EventHub
  /** The last text that was sent with each id. A notice without an id is stored under its text. */
  readonly #sent = new Map<string, string>()

  constructor(hub: EventHub) {
    this.#hub = hub
  }

  /** A new notice replaces an earlier one with the same `id`. */
  notify(
    level: Notice['level'],
    text: Text,
    more: Partial<Pick<Notice, 'id' | 'isBrief' | 'isOnce' | 'isNews' | 'isLog'>> = {},
  ): void {
    const words = english(text)
    const key = more.id ?? words
    if (this.#sent.get(key) === words) return
    this.#sent.set(key, words)
    this.#hub.emit('notice', {
      id: `notice-${this.#sent.size}`,
      ...more,
      level,
      sentence: msg('notice.text', { text }),
    })
  }
}
