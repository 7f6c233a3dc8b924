import dns from 'node:dns'
import { isIP } from 'node:net'
import type { ErrorKind } from '../../../../shared/errors.ts'
import { usedAddresses } from '../../../../shared/task/request/allowed-hosts.ts'

/** One address of the target. The object stays the same as long as the name resolves to it. */
export interface Address {
  readonly address: string
  /** Avoid the address until this instant while there is another one; `performance.now()` ms. */
  asideUntil: number
  /** A connection to it has been opened at some time. */
  hasWorked: boolean
  /** Why the last attempt failed; null after a success. */
  lastError: ErrorKind | null
}

export interface ResolverOptions {
  lookup?: Lookup
  /**
   * Called before each lookup, also for addresses that need none. If it rejects, the lookup fails with this error.
   * `find` returns the addresses that will be used.
   */
  guard?: (find: () => Promise<readonly string[]>) => Promise<void>
  now?: () => number
  /**
   * If set, addresses expire after this time, and new connections wait for the next lookup. By default old addresses
   * are used until the next lookup has finished.
   */
  freshMs?: number
  /** With which address to begin; counted around. */
  firstTurn?: number
}

export type Lookup = (host: string, done: (error: NodeJS.ErrnoException | null, addresses: string[]) => void) => void

/**
 * These names always mean this machine (RFC 6761 §6.3). A server may listen on only one of the two address families.
 */
const LOCAL_NAME = /^(.+\.)?localhost\.?$/i
const LOOPBACKS = ['127.0.0.1', '::1']

/** How long addresses are cached, and how long one that failed is avoided, ms. */
const FRESH_MS = 30_000
/** How long a failed lookup is cached, ms. */
const FAILURE_MS = 1_000

/** Looks a name up like the system does (with the hosts file), in the order the system prefers. */
export const systemLookup: Lookup = (host, done) => {
  dns.lookup(host, { all: true, order: 'verbatim' }, (error, found) =>
    done(error, error === null ? usedAddresses(found) : []),
  )
}

/** A lookup as a promise. */
export function addressesOf(host: string, lookup = systemLookup): Promise<string[]> {
  return new Promise((resolve, reject) =>
    lookup(host, (error, addresses) => (error === null ? resolve(addresses) : reject(error))),
  )
}

/**
 * Resolves the name of one host for all connections, with one lookup at a time. Results are cached for 30 s, failures
 * for 1 s, and the old addresses stay in use during a refresh. IP addresses and `localhost` need no lookup.
 *
 * Addresses are used in turn. One that failed is avoided for 30 s if there is another, which is how `localhost` finds
 * the address family that the server listens on.
 */
export class Resolver {
  /** Duration of the last lookup, until {@link consumeLookupMs} returns it. */
  private lookupMs = NaN
  private addresses: Address[] = []
  private turn: number
  private pending = false
  private wasFound = false
  private freshUntil = 0
  private readonly host: string
  private readonly ready: (failure: NodeJS.ErrnoException | null) => void
  /** Empty for a name that must be looked up. */
  private readonly known: readonly string[]
  private readonly lookup: Lookup
  private readonly guard: ResolverOptions['guard']
  private readonly now: () => number
  private readonly freshMs: number
  private readonly waitsForLookup: boolean

  /**
   * @param host a name, or its addresses if they are known. @param ready called at the end of every lookup, with the
   * error if it failed.
   */
  constructor(
    host: string | readonly string[],
    ready: (failure: NodeJS.ErrnoException | null) => void,
    { lookup = systemLookup, guard, now = () => performance.now(), freshMs, firstTurn = 0 }: ResolverOptions = {},
  ) {
    this.host = typeof host === 'string' ? host : ''
    this.ready = ready
    this.turn = firstTurn
    this.lookup = lookup
    this.guard = guard
    this.now = now
    this.freshMs = freshMs ?? FRESH_MS
    this.waitsForLookup = freshMs !== undefined
    this.known = typeof host !== 'string' ? host : isIP(host) !== 0 ? [host] : LOCAL_NAME.test(host) ? LOOPBACKS : []
    if (this.known.length === 0 || guard !== undefined) return
    this.addresses = this.known.map(newAddress)
    this.freshUntil = Infinity
  }

  /** True while the first lookup is running. */
  get waiting(): boolean {
    return this.pending && this.addresses.length === 0
  }

  /** Number of servers that can get load. The two addresses of `localhost` are one server. */
  get servers(): number {
    return this.known === LOOPBACKS ? 1 : this.usable(this.now()).length
  }

  /** True from a failed lookup until the next one begins. */
  get hasFailed(): boolean {
    return !this.pending && this.addresses.length === 0 && this.freshUntil > 0
  }

  /**
   * The next address to connect to; null: none is known yet, and `ready` will be called. Starts a lookup when one is
   * due.
   * @param inUse the addresses of the existing connections, to prefer an address with the fewest.
   */
  next(inUse: readonly Address[] = []): Address | null {
    const now = this.now()
    if (now >= this.freshUntil && !this.pending) this.begin(now)
    if (this.pending && this.waitsForLookup) return null
    const count = this.addresses.length
    const uses = (one: Address): number => inUse.filter((other) => other === one).length
    const fewest = inUse.length === 0 ? 0 : Math.min(...this.usable(now).map(uses))
    for (let i = 0; i < count; i++) {
      const one = this.addresses[this.turn++ % count]!
      if (one.asideUntil <= now && uses(one) === fewest) return one
    }
    return count === 0 ? null : this.addresses[this.turn++ % count]!
  }

  /** Connecting to the address failed. Returns true if another address is worth trying immediately. */
  failed(address: Address, error: ErrorKind): boolean {
    address.asideUntil = this.now() + FRESH_MS
    address.lastError = error
    return this.alternativesTo(address) > 0
  }

  worked(address: Address): void {
    address.asideUntil = 0
    address.hasWorked = true
    address.lastError = null
  }

  /** Counts the other addresses that are worth trying: those that are not avoided, or are more likely to work. */
  alternativesTo(address: Address): number {
    const now = this.now()
    const rank = rankOf(address)
    return this.addresses.filter((one) => one !== address && (one.asideUntil <= now || rankOf(one) > rank)).length
  }

  /** Duration of the lookup that the caller waited for, ms; NaN if it did not wait. */
  consumeLookupMs(): number {
    const ms = this.lookupMs
    this.lookupMs = NaN
    return ms
  }

  private usable(now: number): Address[] {
    return this.addresses.filter(({ asideUntil }) => asideUntil <= now)
  }

  private begin(startedAt: number): void {
    this.pending = true
    this.find((problem, found) => {
      const now = this.now()
      const error = problem ?? (found.length === 0 ? Object.assign(new Error('no address'), { code: 'ENODATA' }) : null)
      this.pending = false
      this.wasFound ||= error === null
      const hasWaited = this.known.length === 0 && (this.addresses.length === 0 || this.waitsForLookup)
      this.lookupMs = hasWaited ? now - startedAt : NaN
      this.freshUntil = now + (error === null ? this.freshMs : FAILURE_MS)
      this.addresses = found.map(
        (address) => this.addresses.find((old) => old.address === address) ?? newAddress(address),
      )
      this.ready(error)
    })
  }

  private find(done: (error: NodeJS.ErrnoException | null, addresses: readonly string[]) => void): void {
    const { host, known, lookup, guard } = this
    if (guard === undefined) return lookup(host, done)
    let found = known.length > 0 ? Promise.resolve(known) : null
    const findOnce = (): Promise<readonly string[]> => (found ??= addressesOf(host, lookup))
    guard(findOnce)
      .catch(async (refusal: unknown) => {
        // The guard also refuses a name whose lookup fails. If an earlier lookup worked, report the DNS error instead.
        if (this.wasFound) await found
        throw refusal
      })
      .then(findOnce)
      .then(
        (addresses) => done(null, addresses),
        (error: Error) => done(error, []),
      )
  }
}

function newAddress(address: string): Address {
  return { address, asideUntil: 0, hasWorked: false, lastError: null }
}

/**
 * A higher rank is more likely to work. If all addresses fail, only errors of the highest rank are reported. Otherwise an
 * overloaded server at 127.0.0.1 would seem to refuse connections, because nothing listens at ::1.
 */
function rankOf({ hasWorked, lastError }: Address): number {
  // Prefer an address that has worked before. After that, the last error decides: a timeout ranks highest, because the
  // server may only be overloaded. A refusal comes next, because it shows that the host is reachable.
  return (hasWorked ? 3 : 0) + (lastError === 'connect-timeout' ? 2 : lastError === 'refused' ? 1 : 0)
}
