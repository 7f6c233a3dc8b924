import type { UserReuse } from '../../../shared/task/load/user-numbering.ts'
import { KeptUser } from './kept-user.ts'
import { ScriptRequests, type ScriptRequestSink, type ScriptRequestsParts } from './script-requests.ts'
import { usersOwnConnections } from './script-targets.ts'
import type { ScriptUser } from './script-user.ts'

type Parts = ScriptRequestsParts<ScriptUser>

/**
 * The scenarios of a script that have the same virtual users, one after the other, on one thread. A user keeps its
 * connections, so they also share the lanes to their targets.
 */
export class ScenarioGroup {
  /** By their number in the whole task. */
  readonly #users = new Map<number, KeptUser<ScriptUser>>()
  /** The scenarios that have not ended, each with its number of iterations in progress. */
  readonly #members = new Map<Parts, () => number>()
  readonly #atEnd: (() => void)[] = []
  #requests: ScriptRequests<ScriptUser> | undefined

  /** Whether any scenario is in an iteration. */
  get isBusy(): boolean {
    return [...this.#members.values()].some((active) => active() > 0)
  }

  /** Returns what sends the requests of the scenario; undefined if users keep no connections. */
  join(parts: Parts, active: () => number): ScriptRequests<ScriptUser> | undefined {
    this.#members.set(parts, active)
    if (!usersOwnConnections(parts)) return undefined
    return (this.#requests ??= new ScriptRequests({
      ...parts,
      options: this.#optionsOfAll(parts),
      perUser: 1,
      sink: sinkByUser(),
    }))
  }

  /** @param close is called when the last scenario has left. */
  leave(parts: Parts, close: () => void): void {
    this.#members.delete(parts)
    this.#atEnd.push(close)
    if (this.#members.size > 0) return
    this.#requests = undefined
    for (const one of this.#atEnd.splice(0)) one()
  }

  userOf(number: number): KeptUser<ScriptUser> {
    if (this.#users.get(number)?.isGone !== false) this.#users.set(number, new KeptUser())
    return this.#users.get(number)!
  }

  #optionsOfAll(first: Parts): Parts['options'] {
    const members = this.#members
    return {
      ...first.options,
      get maxConnections() {
        let sum = 0
        for (const { options, perUser } of members.keys()) sum += options.maxConnections * (perUser ?? 1)
        return sum
      },
      maySend: (now) => [...members.keys()].some(({ options }) => options.maySend?.(now) !== false),
      noteLane: (lane) => members.forEach((_, { options }) => options.noteLane?.(lane)),
    }
  }
}

/** As in k6, a scenario begins with the users that others have used least. Unplanned ones come last. */
export function rankOf({ id }: ScriptUser, reuse: UserReuse | undefined): number {
  if (reuse === undefined) return 0
  return id > reuse.count ? reuse.earlier.length : earlierOf(id, reuse).length
}

function earlierOf(id: number, reuse: UserReuse): UserReuse['earlier'] {
  const number = reuse.offset + id
  return reuse.earlier.filter(({ offset, count }) => offset < number && number <= offset + count)
}

/** Reports each request to the scenario of its user, and a new connection with the request that is sent next. */
function sinkByUser(): ScriptRequestSink<ScriptUser> {
  const opened: Parameters<Parts['sink']['connected']>[] = []
  return {
    connected: (...times) => void opened.push(times),
    sent(exchange, bytes) {
      const { sink } = exchange.user!.services
      while (opened.length > 0) sink.connected(...opened.pop()!)
      sink.sent(exchange, bytes)
    },
    resent: (exchange, bytes) => exchange.user!.services.sink.resent(exchange, bytes),
    read: (exchange, status, head, body) => exchange.user!.services.sink.read?.(exchange, status, head, body),
    responded: (exchange, status, head, body) => exchange.user!.services.sink.responded(exchange, status, head, body),
    failed: (exchange, failure) => exchange.user!.services.sink.failed(exchange, failure),
    cancelled: (user) => user.services.sink.cancelled(user),
  }
}
