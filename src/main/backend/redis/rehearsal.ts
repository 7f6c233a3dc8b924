import { randomUUID } from 'node:crypto'
import { setTimeout } from 'node:timers/promises'
import { Cluster } from 'ioredis'
import type { NodeInfo } from '../../../shared/cluster/cluster.ts'
import { RedisClusterState } from './cluster/cluster-state.ts'
import type { RedisLink } from './link/connection.ts'
import { explainRedis, failureOf } from './link/failures.ts'
import { script } from './link/script.ts'
import { RedisSpace, pairsOf, replyText } from './link/space.ts'

type Use = readonly [command: string, key: string, ...args: string[]]

/** Every command that a run needs for its data, in the newest form that is used. */
const COMMANDS: readonly Use[] = [
  ['SET', 'text', '1'],
  ['GET', 'text'],
  ['EXISTS', 'text'],
  ['PEXPIRE', 'text', '60000'],
  ['PTTL', 'text'],
  ['HSET', 'hash', 'a', '1'],
  ['HSETNX', 'hash', 'a', '1'],
  ['HGET', 'hash', 'a'],
  ['HMGET', 'hash', 'a'],
  ['HGETALL', 'hash'],
  ['HEXISTS', 'hash', 'a'],
  ['HKEYS', 'hash'],
  ['HVALS', 'hash'],
  ['HLEN', 'hash'],
  ['HDEL', 'hash', 'a'],
  ['XADD', 'stream', 'MAXLEN', '~', '1', '*', 'a', '1'],
  ['XRANGE', 'stream', '(0-0', '+'],
  ['XREVRANGE', 'stream', '+', '-'],
  ['XTRIM', 'stream', 'MINID', '0-1'],
  ['ZADD', 'sorted', '1', 'a'],
  ['ZREVRANGEBYSCORE', 'sorted', '+inf', '-inf'],
  ['ZREM', 'sorted', 'a'],
]
/** All keys that a rehearsal writes, apart from those of its run. The user of a cluster may not list keys. */
const KEYS = 'text hash stream sorted meta nodes heard listen epoch master rev want req stop runs'.split(' ')
/** How long a subscription and its first message may take, ms. */
const NOTIFIED_MS = 3000

const NODE: NodeInfo = {
  id: 'doctor',
  name: 'doctor',
  boot: 'doctor',
  beat: 1,
  role: 'auto',
  priority: 1,
  version: '',
  protocol: { major: 1, minor: 0 },
  cpuPercent: 0,
  memoryPercent: 0,
  memoryBytes: 0,
  cores: 1,
  loopLagMs: 0,
  maxRate: null,
  startedPerSecond: 0,
  rttMs: 0,
  clockOffsetMs: 0,
  clockErrorMs: 0,
  drained: false,
  parked: false,
  maxEpoch: 0,
  work: [],
}

/**
 * Tries what a run needs of Redis. Its keys and channels are inside the namespace, which is all that the user of a
 * cluster may access, but have a random prefix that no node reads. Each method removes what it has written, and throws
 * AppError `store-unavailable` if Redis fails.
 */
export class Rehearsal {
  readonly #link: RedisLink
  readonly #namespace: string
  readonly #area = `doctor:${randomUUID()}:`
  readonly #space: RedisSpace

  constructor(link: RedisLink, namespace: string) {
    this.#link = link
    this.#namespace = namespace
    this.#space = new RedisSpace(link, namespace, this.#area).aside
  }

  /** Returns all commands that Redis refuses, so that the user need not find them one by one. */
  async refusedCommands(): Promise<string[]> {
    const inScripts = await this.refusedInScripts()
    if (inScripts.length > 0) return inScripts
    // A proxy sees only the commands outside of scripts.
    const errors = await Promise.all(
      COMMANDS.map(async ([name, key, ...args]) => {
        const reply = this.#link.commands.call(name.toLowerCase(), this.#space.prefix + key, ...args)
        return reply.then(
          () => [],
          (error: unknown): [string, unknown][] => [[name, error]],
        )
      }),
    )
    await this.#space.run(cleanUp)
    return this.#refusedOf(errors.flat())
  }

  /** The part of {@link refusedCommands} that takes a single round trip. */
  async refusedInScripts(): Promise<string[]> {
    const refused = pairsOf(await this.#space.run(tryCommands))
    return this.#refusedOf(refused.map(([name, said]) => [name, new Error(replyText(said))]))
  }

  /** Takes a node through the scripts of a run: it joins, becomes master, gives itself work, reports and leaves. */
  async scripts(): Promise<void> {
    const cluster = new RedisClusterState(this.#link, { namespace: this.#namespace, secret: '', area: this.#area })
    const { id, boot } = NODE
    try {
      await cluster.open()
      await cluster.claim(id, boot, null)
      await cluster.heartbeat(NODE, { epoch: 0, revision: 0 })
      await cluster.request({ id: 'look', op: 'look' })
      await cluster.report({ runId: id, nodeId: id, boot, ringFrom: 1, entries: [] })
      const term = await cluster.acquire(id, 0, boot)
      if (term.acquired) {
        await cluster.renew(term.lease)
        await cluster.commit(term.lease, { expectRevision: 0, revision: 1, manifests: [], removed: [] })
        await cluster.poll(term.lease, '')
        await cluster.release(term.lease)
      }
      await cluster.views()
      await cluster.leave(id, boot)
    } finally {
      await cluster.close()
      await Promise.all([cluster.forget(id), this.#space.run(cleanUp)])
    }
  }

  /** Sends a notification as the scripts do. Resolves with whether it has arrived. */
  async notification(): Promise<boolean> {
    const { subscriber, subscriptions, prefix } = this.#space
    const channel = `${prefix}ch:test`
    const arrival = Promise.withResolvers<boolean>()
    const listener = (from: string): void => void (from === channel && arrival.resolve(true))
    const exchange = async (): Promise<boolean> => {
      await this.#space.ask(() => subscriptions.add(channel))
      await this.#space.run(publish)
      if (!(subscriber instanceof Cluster)) await this.#space.ask((redis) => redis.call('PUBSUB', 'NUMSUB', channel))
      return arrival.promise
    }
    subscriber.on('message', listener)
    const over = new AbortController()
    try {
      return await Promise.race([exchange(), setTimeout(NOTIFIED_MS, false, { signal: over.signal })])
    } finally {
      over.abort()
      subscriber.off('message', listener)
      subscriptions.remove(channel)
    }
  }

  /** Throws an error that is not about its command, such as that of a full Redis. */
  #refusedOf(errors: [command: string, error: unknown][]): string[] {
    const other = errors.find(([, error]) => ![null, 'refused-command'].includes(failureOf(error, false)))
    if (other !== undefined) throw explainRedis(other[1], this.#link.label)
    return errors.map(([command]) => command)
  }
}

const DELETE_ALL = KEYS.map((key) => `redis.call('DEL', P .. '${key}')`).join('\n')

function luaOf([command, key, ...args]: Use): string {
  return `note('${command}', redis.pcall(${[`'${command}'`, `P .. '${key}'`, ...args.map((arg) => `'${arg}'`)].join(', ')}))`
}

/**
 * Executes each command once. It deletes first, so that it writes nothing that it could not remove.
 *
 * KEYS 1 prefix
 * returns {command, its error, …}
 */
const tryCommands = script(
  'try-commands',
  `
local refused = {}
local function note(command, reply)
  if type(reply) ~= 'table' or not reply.err then return end
  refused[#refused + 1] = command
  refused[#refused + 1] = reply.err
end
${luaOf(['DEL', 'text'])}
if #refused > 0 then return refused end
${COMMANDS.map(luaOf).join('\n')}
${DELETE_ALL}
return refused
`,
  'bulk',
)

const cleanUp = script('clean-up', `${DELETE_ALL}\nreturn 'done'`)

const publish = script('publish', `return redis.call('PUBLISH', P .. 'ch:test', '')`)
