import { MAX_BODY_MIB } from '../../script/host.ts'
import { isIP } from 'node:net'
import { errorReason } from '../../../shared/errors.ts'
import { withoutBrackets } from '../../../shared/task/request/url-host.ts'
import { requestPath } from '../../script/request-path.ts'
import { compileRequest } from '../request/compile-request.ts'
import { decideLane } from '../transport/choose-lane.ts'
import type { CompiledRequest, RequestSource } from '../transport/common/compiled-request.ts'
import { LaneFailure } from '../transport/common/failure.ts'
import type { Failure } from '../transport/common/failure.ts'
import type { Lane, LaneOptions, LaneSink, MayReach } from '../transport/common/lane.ts'
import { checkPermission, hostForbidden } from '../transport/common/permission.ts'
import { closeSurplus } from '../transport/common/surplus-lanes.ts'
import { loadChallengeLane, loadLane } from '../transport/load-lane.ts'
import type { RequestTarget } from './request-text.ts'
import { tlsOf, type Origin } from './script-reply.ts'
import { inBackground } from './in-background.ts'
import { connectionScopeOf } from '../../../shared/task/running/connection-scope.ts'
import type { UserConnections } from '../transport/common/user-connections.ts'
import type { ScriptTransport } from '../request/destination.ts'
import { tlsLimitsOf } from './script-tls.ts'
import type { Workload } from '../../../shared/task/workload.ts'

/** A server to which the script sends requests. If users share connections, it has a target for each range of timeouts. */
export interface ScriptTarget extends RequestTarget, Origin {
  /** Scheme, host and port. */
  origin: string
  /** Timeout of the lane. Single requests can have another one. */
  timeoutMs: number
  /** For requests with NTLM, which have connections of their own. */
  logsIn: boolean
  /** Describes how to connect to the server; null until its host has passed the permission check. */
  request: CompiledRequest | null
  /** Null until the lane is created, see `waiting`. */
  lane: Lane | null
  /** Why nothing can be sent to it. */
  failure: Failure | null
  /** Slots of the requests that wait for the lane. */
  waiting: number[]
}

/** The parts of a URL, cached because scripts repeat most of them. */
export interface KnownUrl {
  /** Scheme, host and port. */
  origin: string
  path: string
  /** Names under which its requests are counted, by method. */
  names: Map<string, string>
  /** By {@link keyOf}. */
  targets: Map<number, ScriptTarget>
}

export interface ScriptTargetsParts {
  spec: Workload
  /** If the task sets `load.connections`, the targets share `maxConnections` evenly. Otherwise each can use all of it. */
  options: Omit<LaneOptions, 'maxBodyBytes'>
  mayReach: MayReach
  source: RequestSource
  /** The connections of the user that sends a request. */
  connectionsOf: (slot: number) => UserConnections
  sinkFor: (target: ScriptTarget) => LaneSink
  /** Called when the lane of a target exists, or cannot be created. */
  opened: (target: ScriptTarget) => void
  /** Connections that each virtual user may have to one target; null: `maxConnections` applies. */
  perUser: number | null
}

const MAX_URLS = 1000
/** The default timeout of k6. */
const USUAL_TIMEOUT_MS = 60_000
/** Upper bound for the timeout of a lane, because the timers of Node cannot wait longer than 2^31 ms. */
const LONGEST_TIMEOUT_MS = 2 ** 30
/** Makes a lane for all timeouts notice them within 20 ms. */
const WATCH_MS = 2_000
/** One byte more than a script can read, which shows that a body is too long. */
export const MAX_BODY_BYTES: number = MAX_BODY_MIB * 2 ** 20 + 1

/** One lane for each target of a script, created when the script first sends to it. */
export class ScriptTargets {
  readonly #parts: ScriptTargetsParts
  readonly #urls = new Map<string, KnownUrl>()
  readonly #targets = new Map<string, Map<number, ScriptTarget>>()
  readonly #lanes = new Map<ScriptTarget, Lane>()
  readonly #isPerUser: boolean
  #isClosed = false

  constructor(parts: ScriptTargetsParts) {
    this.#parts = parts
    this.#isPerUser = usersOwnConnections(parts)
  }

  get lanes(): Lane[] {
    return [...this.#lanes.values()]
  }

  /** Null for a text that is not an http or https URL. */
  read(text: string): KnownUrl | null {
    return this.#urls.get(text) ?? this.#parse(text)
  }

  /** @param url from {@link read}. */
  target(url: KnownUrl, timeoutMs: number, logsIn = false): ScriptTarget {
    const ofLane = this.#isPerUser ? USUAL_TIMEOUT_MS : laneTimeoutFor(timeoutMs)
    return url.targets.get(keyOf(ofLane, logsIn)) ?? this.#add(url, ofLane, logsIn)
  }

  close(): void {
    this.#isClosed = true
    for (const lane of this.lanes) lane.close()
  }

  #parse(text: string): KnownUrl | null {
    const url = URL.parse(text)
    if (url === null || (url.protocol !== 'http:' && url.protocol !== 'https:')) return null
    const targets = this.#targets.get(url.origin) ?? new Map<number, ScriptTarget>()
    this.#targets.set(url.origin, targets)
    const known: KnownUrl = { origin: url.origin, path: requestPath(text, url), names: new Map(), targets }
    if (this.#urls.size >= MAX_URLS) this.#urls.clear()
    this.#urls.set(text, known)
    return known
  }

  #add({ origin, targets }: KnownUrl, timeoutMs: number, logsIn: boolean): ScriptTarget {
    const { host, hostname, port, protocol } = new URL(origin)
    const address = withoutBrackets(hostname)
    const target: ScriptTarget = {
      origin,
      timeoutMs,
      logsIn,
      authority: host,
      keepAlive: this.#parts.options.keepAlive,
      address: isIP(address) === 0 ? '' : address,
      port: port === '' ? (protocol === 'https:' ? 443 : 80) : Number(port),
      request: null,
      lane: null,
      failure: null,
      tls: undefined,
      waiting: [],
    }
    targets.set(keyOf(timeoutMs, logsIn), target)
    inBackground(this.#open(target))
    return target
  }

  async #open(target: ScriptTarget): Promise<void> {
    const { mayReach, source, sinkFor, opened } = this.#parts
    try {
      const spec = specOfTarget(this.#parts.spec, target.origin)
      const request = compileRequest(spec)
      await checkPermission(request, { mayReach, forbidden: hostForbidden })
      const createLane = await (target.logsIn ? loadChallengeLane() : loadLane((await decideLane(spec, request)).lane))
      target.request = request
      target.lane = createLane({ ...request, source }, this.#optionsFor(target), sinkFor(target))
      this.#lanes.set(target, target.lane)
      for (const unused of closeSurplus(this.#lanes, [target.lane])) this.#forget(unused)
      if (this.#isClosed) target.lane.close()
    } catch (error) {
      target.failure = error instanceof LaneFailure ? error.failure : { kind: 'other', message: errorReason(error) }
    }
    opened(target)
  }

  /** The next request to this server creates a new target. */
  #forget({ origin, timeoutMs, logsIn }: ScriptTarget): void {
    this.#targets.get(origin)!.delete(keyOf(timeoutMs, logsIn))
  }

  #optionsFor(target: ScriptTarget): LaneOptions {
    const { spec, options, mayReach, perUser, connectionsOf } = this.#parts
    const lanes = this.#lanes
    const { maxConnections: _, ...same } = options
    return {
      get maxConnections() {
        if (perUser !== null) return options.maxConnections * perUser
        const targets = spec.load.connections === undefined ? 1 : Math.max(1, lanes.size)
        return Math.max(1, Math.floor(options.maxConnections / targets))
      },
      ...same,
      maxInFlight: Infinity,
      timeoutMs: target.timeoutMs,
      secured: (socket) => (target.tls = tlsOf(socket)),
      transport: spec.transport,
      maxBodyBytes: MAX_BODY_BYTES,
      mayReach,
      forbidden: hostForbidden,
      ...(this.#isPerUser ? { connectionsOf, watchMs: WATCH_MS } : {}),
    }
  }
}

/** Tells the targets of one server apart. */
function keyOf(timeoutMs: number, logsIn: boolean): number {
  return logsIn ? -timeoutMs : timeoutMs
}

export function usersOwnConnections({ spec, options }: Pick<ScriptTargetsParts, 'spec' | 'options'>): boolean {
  return (options.keepAlive || spec.transport.tlsResumption === true) && connectionScopeOf(spec) !== 'shared'
}

/**
 * Rounds a timeout up to 60 s times a power of two, so that a script which computes its timeouts needs only a few
 * lanes. Requests wait for shared connections in order, so a single lane would notice short timeouts too late.
 */
function laneTimeoutFor(timeoutMs: number): number {
  const ms = Math.min(Math.max(1, timeoutMs), LONGEST_TIMEOUT_MS)
  return USUAL_TIMEOUT_MS * 2 ** Math.ceil(Math.log2(ms / USUAL_TIMEOUT_MS))
}

/** A task that sends to one target of a script, with its transport settings. Scripts follow redirects themselves. */
export function specOfTarget({ schema, name, load, tags, transport, script }: Workload, origin: string): Workload {
  const own: ScriptTransport = { ...transport, follow: false, limits: tlsLimitsOf(script?.options) }
  return {
    schema,
    name,
    load,
    tags,
    checks: [],
    thresholds: [],
    request: { method: 'GET', url: `${origin}/`, headers: {} },
    transport: own,
  }
}
