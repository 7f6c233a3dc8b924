import { msg } from '../../../../shared/messages/en/store.ts'
import type { NodeInfo } from '../../../../shared/cluster/cluster.ts'
import { NAMESPACE } from '../../../../shared/cluster/redis-address.ts'
import { AppError } from '../../../../shared/errors.ts'
import type { Guarded, LastHeartbeat } from '../../cluster-state.ts'
import type { RedisClient } from './clients.ts'
import type { RedisLink } from './connection.ts'
import { explainRedis } from './failures.ts'
import type { Script } from './script.ts'
import type { Subscriptions } from './subscriptions.ts'

/**
 * Heartbeats and the master's lease wait behind other commands. So larger writes get a connection of their own, and
 * streams are read in pages of this size. It takes a second at 1 Mbit/s.
 */
export const MAX_SHARED_BYTES = 128_000
/** How many entries of a stream are read before their size is known. */
export const FIRST_PAGE = 20
const MAX_PAGE = 2000

/**
 * The part of Redis that belongs to one cluster: all its keys begin with `{stampede:<namespace>}:`. Errors are
 * converted to AppError.
 */
export class RedisSpace {
  readonly namespace: string
  readonly prefix: string
  readonly #link: RedisLink
  readonly #area: string
  #aside: RedisSpace | null = null

  /**
   * Throws AppError `bad-input` for an invalid namespace.
   * @param area added to the prefix, for data that the nodes of the cluster must not see.
   */
  constructor(link: RedisLink, namespace: string, area = '') {
    if (!NAMESPACE.test(namespace))
      throw new AppError('bad-input', msg('namespace.invalid', { namespace }), { hint: msg('namespace.example') })
    this.#link = link
    this.#area = area
    this.namespace = namespace
    this.prefix = `{stampede:${namespace}}:${area}`
  }

  get label(): string {
    return this.#link.label
  }

  /** The same keys, for commands on which no lease depends (`side-connection.ts`). */
  get aside(): RedisSpace {
    this.#aside ??= new RedisSpace(this.#link, this.namespace, this.#area)
    return (this.#aside.#aside = this.#aside)
  }

  get subscriber(): RedisClient {
    return this.#link.subscriber
  }

  get reconnectedAt(): number {
    return this.#link.reconnectedAt()
  }

  get subscriptions(): Subscriptions {
    return this.#link.subscriptions
  }

  /**
   * Runs a script by its SHA-1. If Redis does not know the script, nothing has run, so it is safe to send the source.
   */
  async run(script: Script, args: readonly (string | number | Buffer)[] = []): Promise<unknown> {
    const { source, sha } = this.#link.knowsFlags ? (script.pressing ?? script) : script
    const length = args.reduce<number>((sum, arg) => sum + (typeof arg === 'number' ? 0 : arg.length), 0)
    return this[length > MAX_SHARED_BYTES ? 'transfer' : 'ask'](async (redis) => {
      try {
        return await redis.evalsha(sha, 1, this.prefix, ...args)
      } catch (error) {
        if (!messageOf(error).startsWith('NOSCRIPT')) throw error
        return redis.eval(source, 1, this.prefix, ...args)
      }
    })
  }

  /** Like {@link run}, on the connection of a {@link transfer}. The texts of the reply are Buffers. */
  async runForBytes(redis: RedisClient, script: Script, args: readonly (string | number | Buffer)[]): Promise<unknown> {
    const { source, sha } = this.#link.knowsFlags ? (script.pressing ?? script) : script
    try {
      return await redis.callBuffer('evalsha', sha, 1, this.prefix, ...args)
    } catch (error) {
      if (!messageOf(error).startsWith('NOSCRIPT')) throw error
      return redis.callBuffer('eval', source, 1, this.prefix, ...args)
    }
  }

  /** Runs a single command. */
  async ask<T>(command: (redis: RedisClient) => Promise<T>): Promise<T> {
    const isAside = this.#aside === this
    try {
      return await (isAside ? this.#link.aside(command) : command(this.#link.commands))
    } catch (error) {
      if (!isAside) this.#link.dropIfSilent(error)
      throw explainRedis(error, this.#link.label)
    }
  }

  /** Runs a command that writes or reads a large value. */
  async transfer<T>(command: (redis: RedisClient) => Promise<T>): Promise<T> {
    try {
      return await this.#link.transfer(command)
    } catch (error) {
      throw explainRedis(error, this.#link.label)
    }
  }

  /**
   * Reads at most `limit` entries of a stream, page by page.
   * @param first the first {@link FIRST_PAGE} entries, if they were already read.
   */
  async wholeStream(key: string, first?: StreamEntry[], limit: number = Infinity): Promise<StreamEntry[]> {
    let length = FIRST_PAGE
    let page = first ?? (await this.streamPage(key, '-', Math.min(length, limit)))
    const all = [...page]
    while (page.length === length && all.length < limit) {
      length = Math.min(pageLengthAfter(page), limit - all.length)
      page = await this.streamPage(key, idAfter(page.at(-1)?.id ?? '0-0'), length)
      all.push(...page)
    }
    return all
  }

  /** @param from the lowest id; `-`: the start. */
  async streamPage(key: string, from: string, length: number): Promise<StreamEntry[]> {
    return streamEntries(await this.ask((redis) => redis.xrange(this.prefix + key, from, '+', 'COUNT', length)))
  }
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}

/**
 * The text of a reply. Redis may contain anything, so here and below an unexpected reply becomes an empty value, never
 * an exception.
 */
export function replyText(reply: unknown): string {
  return typeof reply === 'string' ? reply : typeof reply === 'number' ? String(reply) : ''
}

export function replyList(reply: unknown): unknown[] {
  return Array.isArray(reply) ? reply : []
}

/** A whole number without loss of precision; 0 for anything else. */
export function numberOf(reply: unknown): number {
  const value = Number(replyText(reply) || 0)
  return Number.isSafeInteger(value) ? value : 0
}

/** Reads a flat list of names and values. */
export function pairsOf(reply: unknown): [string, unknown][] {
  const flat = replyList(reply)
  return Array.from({ length: Math.floor(flat.length / 2) }, (_, index) => [
    replyText(flat[2 * index]),
    flat[2 * index + 1],
  ])
}

export interface StreamEntry {
  id: string
  fields: Map<string, string>
}

/** Reads a reply of XRANGE. */
export function streamEntries(reply: unknown): StreamEntry[] {
  return replyList(reply).map((entry) => {
    const [id, fields] = replyList(entry)
    return { id: replyText(id), fields: new Map(pairsOf(fields).map(([name, value]) => [name, replyText(value)])) }
  })
}

/** How many entries of a stream to read next, judging by the size of these. */
export function pageLengthAfter(entries: readonly StreamEntry[]): number {
  const bytes = entries.reduce((sum, { fields }) => sum + (fields.get('data')?.length ?? 0), 1)
  return Math.min(MAX_PAGE, Math.ceil((MAX_SHARED_BYTES * entries.length) / bytes))
}

/** The smallest stream id after this one. */
export function idAfter(id: string): string {
  const [ms = '0', seq = '0'] = id.split('-')
  return `${ms}-${BigInt(seq) + 1n}`
}

/** Whether a stream id is lower than another. */
export function comesBefore(id: string, other: string): boolean {
  const [[ms = 0, seq = 0], [otherMs = 0, otherSeq = 0]] = [id.split('-').map(Number), other.split('-').map(Number)]
  return ms < otherMs || (ms === otherMs && seq < otherSeq)
}

export function isStreamId(text: string): boolean {
  return /^\d{1,19}-\d{1,19}$/.test(text)
}

/** Reads the reply of a script that needs a lease: `{'ok', …}` or `{'fenced', epoch | '', node | ''}`. */
export function guardedOf<T>(reply: unknown, read: (rest: unknown[]) => T): Guarded<T> {
  const [outcome, ...rest] = replyList(reply)
  if (outcome === 'ok') return { ok: true, value: read(rest) }
  const [epoch, nodeId] = rest
  return { ok: false, fenced: numberOf(epoch) === 0 ? null : { epoch: numberOf(epoch), nodeId: replyText(nodeId) } }
}

/** `reply`: heartbeat number, time and boot, as stored with each heartbeat. Null if it has another form. */
export function lastHeartbeatOf(nodeId: string, reply: unknown): LastHeartbeat | null {
  const [, beat = '', at = '', boot = ''] = /^(\d{1,15}) (\d{1,15}(?:\.\d{1,6})?) (.+)$/.exec(replyText(reply)) ?? []
  return boot === '' ? null : { nodeId, boot, beat: Number(beat), at: Number(at) }
}

/** Number of this boot's previous heartbeat; 0: none. */
export function beatBefore({ id, boot }: Pick<NodeInfo, 'id' | 'boot'>, reply: unknown): number {
  const before = lastHeartbeatOf(id, reply)
  return before?.boot === boot ? before.beat : 0
}

/** The previous heartbeat if it came from another boot; null otherwise. */
export function otherBefore({ id, boot }: Pick<NodeInfo, 'id' | 'boot'>, reply: unknown): LastHeartbeat | null {
  const before = lastHeartbeatOf(id, reply)
  return before?.boot === boot ? null : before
}
