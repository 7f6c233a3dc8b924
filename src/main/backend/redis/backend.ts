import { msg } from '../../../shared/messages/en/store.ts'
import { setTimeout } from 'node:timers/promises'
import type { RedisAccess } from '../../../shared/cluster/redis-access.ts'
import { isLoopback, labelOf, parseRedisAddress } from '../../../shared/cluster/redis-address.ts'
import { formatDuration } from '../../../shared/duration.ts'
import { AppError, explanationOf } from '../../../shared/errors.ts'
import type { ClusterState, Notify, Patience } from '../cluster-state.ts'
import type { SavedRunReader } from '../saved-run.ts'
import type { LogMailbox } from '../log-mailbox.ts'
import { SENDING_TASK, type ClusterTaskStore } from '../task-store.ts'
import { openRedisClusterState } from './cluster/cluster-state.ts'
import { connectRedis, type RedisLink } from './link/connection.ts'
import { encryptingEarlier } from './encrypt-earlier.ts'
import { Envelopes, Vault } from './envelopes/envelopes.ts'
import { redisFileExchange } from './files/file-exchange.ts'
import { RedisSpace } from './link/space.ts'
import type { FileExchange } from '../run-files.ts'
import { explainRedis, failureOf, type RedisFailure } from './link/failures.ts'
import { explainCodeFailure } from './join-code-failures.ts'
import { redisLogMailbox } from './cluster/log-mailbox.ts'
import { RedisSavedRun } from './cluster/saved-runs.ts'
import type { Run } from '../../../shared/results/run.ts'
import { Rehearsal } from './rehearsal.ts'
import { openRedisTaskStore } from './store/task-store.ts'

/** Cluster state and task store on one pair of connections, which they own. */
export interface RedisParts {
  cluster: ClusterState
  tasks: ClusterTaskStore
  files: FileExchange
  logs: LogMailbox
  savedRun: (run: Pick<Run, 'id' | 'spec'>) => SavedRunReader
  link: RedisLink
}

interface OpenOptions {
  now?: () => number
  onNotice: Notify
  /** What to do if Redis refuses a command that a run needs. Default: this is not tested. */
  ifRefused?: 'fail' | 'warn'
}

/**
 * Opens the cluster state and the task store. Throws AppError `bad-input` for an invalid address or namespace. Throws
 * `cannot-start`, with advice, if Redis cannot be used, if the secret is wrong, or if there is no secret although other
 * machines can reach Redis.
 */
export async function openRedisBackend(redis: RedisAccess, options: OpenOptions): Promise<RedisParts> {
  return openParts(redis, options).catch((error: unknown) => {
    throw error instanceof AppError ? reworded(error, redis) : error
  })
}

function reworded(error: AppError, { address, fromJoinCode }: RedisAccess): AppError {
  return fromJoinCode === true ? explainCodeFailure(error, labelOf(parseRedisAddress(address))) : error
}

async function openParts(redis: RedisAccess, options: OpenOptions): Promise<RedisParts> {
  const { namespace, secret, name, ...login } = redis
  refuseWithoutSecret(redis)
  const link = await connectRedis({
    ...login,
    ...(name === undefined ? {} : { name: name.replace(/[^\x21-\x7e]/g, '-') }),
  })
  try {
    const cluster = await openRedisClusterState(link, { namespace, secret, onNotice: options.onNotice })
    const tasks = openRedisTaskStore(link, {
      namespace,
      secret,
      onProgress: (text) => options.onNotice(text, 'info', SENDING_TASK),
      ...(options.now === undefined ? {} : { now: options.now }),
    })
    if (options.ifRefused !== undefined) await checkCommands(link, namespace, options)
    followOutages(link, redis, options.onNotice)
    const [space, envelopes] = [new RedisSpace(link, namespace), new Envelopes(secret, namespace)]
    const vault = new Vault(envelopes, options.onNotice)
    const savedRun: RedisParts['savedRun'] = (run) => new RedisSavedRun(space, vault, run)
    return {
      cluster: encryptingEarlier(cluster, space.aside, envelopes, redis.fromJoinCode === true),
      tasks,
      savedRun,
      files: redisFileExchange(space, vault),
      logs: redisLogMailbox(space, vault),
      link,
    }
  } catch (error) {
    link.close()
    throw error
  }
}

/**
 * A command that is refused only in the middle of a run would make it wait forever, or lose its results. Other
 * failures, such as a full Redis, may pass, and are reported where they matter.
 */
async function checkCommands(link: RedisLink, namespace: string, { ifRefused, onNotice }: OpenOptions): Promise<void> {
  const refused = await new Rehearsal(link, namespace).refusedInScripts().catch(() => [])
  if (refused.length === 0) return
  const error = new AppError(
    'cannot-start',
    msg('redis.refused-command', { label: link.label, command: refused.join(', ') }),
    { hint: msg('redis.refused-command.cure') },
  )
  if (ifRefused === 'fail') throw error
  onNotice(explanationOf(error))
}

/** Without a secret, everyone who reaches Redis could make this machine send load to any target. */
function refuseWithoutSecret({ address, secret }: RedisAccess): void {
  if (secret !== '' || isLoopback(parseRedisAddress(address))) return
  throw new AppError('cannot-start', msg('redis.secretNeeded'), { hint: msg('redis.secretExample') })
}

const FIRST_DELAY_MS = 500
const LONGEST_DELAY_MS = 15_000
/** Failures that only another configuration can solve. */
const FOR_GOOD: ReadonlySet<RedisFailure | null> = new Set<RedisFailure>(['no-database', 'cluster', 'foreign-keys'])

/**
 * Like `openRedisBackend`, but retries after temporary failures, and only warns of refused commands, which can be allowed
 * while the node runs. If `until` is aborted, it stops and rejects.
 */
export async function awaitRedisBackend(
  redis: RedisAccess,
  options: Omit<OpenOptions, 'ifRefused'>,
  { until, notify }: Patience,
): Promise<RedisParts> {
  const outage = new Outage(labelOf(parseRedisAddress(redis.address)), notify)
  for (let attempt = 1; ; attempt++) {
    try {
      const parts = await openRedisBackend(redis, { ...options, ifRefused: 'warn' })
      outage.over()
      return parts
    } catch (error) {
      if (!mayBeTemporary(error)) throw error
      until.throwIfAborted()
      outage.failed(error)
    }
    await setTimeout(delayBefore(attempt), undefined, { signal: until })
  }
}

/** Doubles with each attempt. Half of the delay is random, so that the nodes of a cluster do not all return at once. */
export function delayBefore(attempt: number, random: () => number = Math.random): number {
  return Math.min(FIRST_DELAY_MS * 2 ** (attempt - 1), LONGEST_DELAY_MS) * (0.5 + random() / 2)
}

/**
 * Whether the failure came from the network or the server, and so may be temporary. This includes a wrong password or
 * certificate, because someone may be replacing it right now. Errors that this process detects itself, such as a
 * different secret, have no `cause` and are permanent.
 */
function mayBeTemporary(error: unknown): error is AppError {
  return (
    error instanceof AppError &&
    error.code === 'cannot-start' &&
    error.cause !== undefined &&
    !FOR_GOOD.has(failureOf(error.cause, true))
  )
}

/** How often the same problem is reported again, ms. */
const REPORT_AGAIN_MS = 60_000
/**
 * Outages up to this length are not reported, ms: a restart or failover takes no longer. Failed heartbeats are reported
 * by the node itself.
 */
const SHORT_MS = 5000
/** An outage shorter than this needs no message when it is over, ms. */
const UNSEEN_MS = 1000
/** The id of all messages about an outage, so that each replaces the one before. */
export const OUTAGE_NOTICE = 'redis-outage'

/**
 * Reports that Redis is not available, and why. The message is repeated once a minute and whenever the reason
 * changes. Also reports when Redis is back.
 */
export class Outage {
  readonly #label: string
  readonly #notify: Notify
  readonly #quietMs: number
  readonly #now: () => number
  #since: number | null = null
  #reportedAt: number | null = null
  #reason = ''

  /** `quietMs`: how long an outage must last before it is reported. */
  constructor(
    label: string,
    notify: Notify,
    { quietMs = 0, now = () => performance.now() }: { quietMs?: number; now?: () => number } = {},
  ) {
    this.#label = label
    this.#notify = notify
    this.#quietMs = quietMs
    this.#now = now
  }

  /** To be called after each failed attempt. */
  failed(error: AppError): void {
    const { message } = error
    const now = this.#now()
    this.#since ??= now
    const isNew = message !== this.#reason || this.#reportedAt === null || now - this.#reportedAt >= REPORT_AGAIN_MS
    if (now - this.#since < this.#quietMs || !isNew) return
    const reason = explanationOf(error)
    this.#notify(
      this.#reportedAt === null
        ? msg('redis.waiting', { reason })
        : msg('redis.waitingFor', { time: inSeconds(now - this.#since), reason }),
      'warn',
      OUTAGE_NOTICE,
    )
    this.#reason = message
    this.#reportedAt = now
  }

  /** To be called when Redis works again. */
  over(): void {
    const lastedMs = this.#since === null ? 0 : this.#now() - this.#since
    if (this.#reportedAt !== null || lastedMs >= UNSEEN_MS)
      this.#notify(msg('redis.back', { label: this.#label, time: inSeconds(lastedMs) }), 'info', OUTAGE_NOTICE)
    this.#since = this.#reportedAt = null
    this.#reason = ''
  }
}

/** Reports outages of a connection that has worked before. */
function followOutages({ commands, label, isClosed }: RedisLink, redis: RedisAccess, notify: Notify): void {
  const outage = new Outage(label, notify, { quietMs: SHORT_MS })
  let reason: unknown = null
  const failed = (): void => {
    if (!isClosed()) outage.failed(reworded(explainRedis(reason ?? new Error('Connection is closed'), label), redis))
    reason = null
  }
  commands.on('error', (error: unknown) => {
    if (failureOf(error, false) !== 'not-connected') reason = error
  })
  // An attempt that finds no primary ends without a socket that could close.
  commands.on('close', failed).on('end', failed)
  commands.on('ready', () => {
    reason = null
    outage.over()
  })
}

function inSeconds(ms: number): string {
  return formatDuration(Math.max(1, Math.round(ms / 1000)) * 1000)
}
