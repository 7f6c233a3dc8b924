import { SENTINEL_TIMES } from '../../../../shared/cluster/timings.ts'
import { msg } from '../../../../shared/messages/en/store.ts'
import { randomUUID } from 'node:crypto'
import type { Intent, Lease, Manifest, NodeInfo, ReportBatch } from '../../../../shared/cluster/cluster.ts'
import type { GivenTurns, TurnRequest } from '../../../../shared/cluster/limit-turns.ts'
import { AppError, errorReason } from '../../../../shared/errors.ts'
import type { Run, RunView } from '../../../../shared/results/run.ts'
import { VERSION } from '../../../../shared/version.ts'
import type {
  Acquired,
  AggregateCommit,
  Applied,
  ClusterState,
  Commit,
  Guarded,
  HeartbeatReply,
  LiveRun,
  Member,
  NotAcquired,
  Notify,
  Occupant,
  Poll,
  StaleLease,
  StopRecord,
  Topic,
} from '../../cluster-state.ts'
import { NotificationChannel, Presence } from '../link/channels.ts'
import {
  acquire,
  claim,
  commit,
  heartbeat,
  intents,
  leave,
  open,
  poll,
  release,
  removeSilent,
  renew,
  request,
  stop,
} from './cluster-scripts.ts'
import type { RedisLink } from '../link/connection.ts'
import { Envelopes, isReadable, Vault } from '../envelopes/envelopes.ts'
import { explainRedis } from '../link/failures.ts'
import { RedisJobs } from './jobs.ts'
import { takeTurns } from './limit-turns.ts'
import { NodeList, nodePlace } from './node-list.ts'
import { agoOf, positionsOf, RedisResults } from './results.ts'
import { RunViews } from './run-views.ts'
import { RedisSavedRun } from './saved-runs.ts'
import { electionOf, RedisSentinels } from './sentinels.ts'
import { intentShape, manifestShape, stopShape } from '../envelopes/shapes.ts'
import {
  beatBefore,
  guardedOf,
  lastHeartbeatOf,
  replyList,
  numberOf,
  otherBefore,
  pairsOf,
  RedisSpace,
  replyText,
} from '../link/space.ts'

export interface RedisClusterOptions {
  /** Up to 32 lower-case letters, digits and hyphens. Clusters with different namespaces are separate. */
  namespace: string
  /**
   * The cluster's secret. Nodes ignore everything that is not signed with it. May be empty only if Redis cannot be
   * reached from other machines.
   */
  secret: string
  /** Keeps this state apart from that of the nodes in the namespace; see {@link RedisSpace}. */
  area?: string
  /** How long a lease is valid without being renewed, ms. */
  leaseTtlMs?: number
  /** Receives messages for the user, each once. */
  onNotice?: Notify
  /** Monotonic clock, ms. */
  monotonic?: () => number
}

/** Version of the layout of the keys. Namespaces with a newer one are refused. */
const SCHEMA = 1
/** What the heartbeat script returns in place of a manifest that the node has already applied. */
const SAME = '='

/**
 * Opens the cluster state in Redis. The caller owns the connection. Throws AppError `cannot-start` for a namespace with
 * another secret or a newer version, and for a Redis that accepts no writes.
 */
export async function openRedisClusterState(link: RedisLink, options: RedisClusterOptions): Promise<RedisClusterState> {
  const state = new RedisClusterState(link, options)
  await state.open().catch((error: unknown) => {
    throw error instanceof AppError && error.code === 'store-unavailable'
      ? explainRedis(error.cause, link.label, true)
      : error
  })
  return state
}

/**
 * The cluster state in Redis. Each method that writes is one Lua script (`cluster-scripts.ts`), which Redis executes
 * atomically. {@link Vault} checks the signature of everything that is read.
 */
export class RedisClusterState implements ClusterState {
  readonly sentinels: RedisSentinels
  readonly jobs: RedisJobs
  readonly #space: RedisSpace
  readonly #envelopes: Envelopes
  readonly #vault: Vault
  readonly #results: RedisResults
  readonly #views: RunViews
  readonly #notifications: NotificationChannel
  readonly #list: NodeList
  readonly #presence: Presence
  readonly #leaseTtlMs: number
  readonly #monotonic: () => number
  readonly #onNotice: Notify
  #lastContent = ''
  #warned = false

  constructor(link: RedisLink, options: RedisClusterOptions) {
    const onNotice = options.onNotice ?? (() => undefined)
    this.#onNotice = onNotice
    this.#space = new RedisSpace(link, options.namespace, options.area)
    this.#envelopes = new Envelopes(options.secret, options.namespace)
    this.#vault = new Vault(this.#envelopes, onNotice)
    this.#results = new RedisResults(this.#space, this.#vault)
    this.#views = new RunViews(this.#space.aside, this.#vault)
    this.#notifications = new NotificationChannel(this.#space, (error) =>
      onNotice(msg('redis.slowNotifications', { reason: errorReason(explainRedis(error, link.label)) })),
    )
    this.#list = new NodeList(this.#vault)
    this.#presence = new Presence(this.#space)
    this.#leaseTtlMs = options.leaseTtlMs ?? 5000
    this.#monotonic = options.monotonic ?? (() => performance.now())
    this.jobs = new RedisJobs(this.#space, this.#vault)
    this.sentinels = new RedisSentinels(this.#space, this.#vault, this.#monotonic)
  }

  /** How many entries in Redis have been ignored: forged, damaged, or signed with another secret. */
  get refused(): number {
    return this.#vault.refused
  }

  async open(): Promise<void> {
    const [incarnation, schema] = replyList(await this.#space.aside.run(open, [this.#newDataSetName()])).map(replyText)
    const where = msg('redis.namespaceAt', { namespace: this.#space.namespace, label: this.#space.label })
    if (Number(schema) > SCHEMA)
      throw new AppError('cannot-start', msg('redis.newerVersion', { namespace: where }), {
        hint: msg('redis.updateOrNamespace'),
      })
    if (incarnation?.split('.')[0] === this.#envelopes.keyId) return
    throw new AppError('cannot-start', msg('redis.otherSecret', { namespace: where }), {
      hint: msg('redis.sameSecret'),
    })
  }

  async heartbeat(info: NodeInfo, applied: Applied): Promise<HeartbeatReply> {
    const listens = this.#presence.join(info)
    const sealed = this.#vault.seal('node', nodePlace(info.id), info)
    const reply = await this.#space.run(heartbeat, [
      info.id,
      info.boot,
      sealed,
      this.#newDataSetName(),
      stampOf({ ...applied, boot: info.boot }),
      this.#hasChanged(info) ? '1' : '',
      SENTINEL_TIMES.alive,
      listens ? '1' : '',
      info.beat,
    ])
    const [now, incarnation, master, epoch, renews, manifest, stops, accepted, election, sentinels, lastEpoch, before] =
      replyList(reply)
    this.#presence.afterHeartbeat(info, {
      hasAnnounced: listens,
      wasRemoved: replyText(before) === '',
      incarnation: replyText(incarnation),
    })
    return {
      now: Number(now),
      incarnation: replyText(incarnation),
      master:
        replyText(master) === ''
          ? null
          : { nodeId: replyText(master), epoch: numberOf(epoch), renews: numberOf(renews) },
      ...(replyText(master) !== '' && replyList(reply).at(-1) !== VERSION && { isMixed: true }),
      epoch: numberOf(lastEpoch),
      manifest: manifest === SAME ? null : this.#manifest(info.id, replyText(manifest), info.boot),
      confirmed: manifest === SAME,
      stops: pairsOf(stops).flatMap(([taskId, record]) => this.#stopOf(taskId, replyText(record)) ?? []),
      accepted: Object.fromEntries(pairsOf(accepted).map(([runId, last]) => [runId, numberOf(last)])),
      election: electionOf(election),
      sentinels: numberOf(sentinels),
      heardBefore: replyText(master) === '' ? beatBefore(info, before) : null,
      other: otherBefore(info, before),
    }
  }

  async claim(nodeId: string, boot: string, former: Pick<Occupant, 'boot' | 'beat'> | null): Promise<Occupant | null> {
    const [known, now, listening] = replyList(
      await this.#space.run(claim, [nodeId, boot, former?.beat ?? '', former?.boot ?? '']),
    )
    const last = lastHeartbeatOf(nodeId, known)
    if (last === null) return null
    const connected =
      replyText(listening) === last.boot ? await this.#presence.isConnected({ id: nodeId, boot: last.boot }) : null
    return { boot: last.boot, beat: last.beat, silentMs: Number(now) - last.at, connected }
  }

  async leave(nodeId: string, boot: string): Promise<void> {
    this.#presence.leave(nodeId, boot)
    await this.#space.run(leave, [nodeId, boot])
  }

  async nodes(urgency?: 'urgent'): Promise<NodeInfo[]> {
    return this.#list.read(
      await this.#spaceFor(urgency).ask((redis) => redis.call('HGETALL', `${this.#space.prefix}nodes`)),
      this.#monotonic(),
    )
  }

  async node(id: string): Promise<NodeInfo | null> {
    return this.#list.open(
      id,
      replyText(await this.#space.aside.ask((redis) => redis.hget(`${this.#space.prefix}nodes`, id))),
    )
  }

  async members(): Promise<Member[]> {
    return this.#presence.of(await this.nodes('urgent'))
  }

  async acquire(nodeId: string, claimed: number, token: string, stale?: StaleLease): Promise<Acquired | NotAcquired> {
    const [outcome, ...rest] = replyList(
      await this.#space.run(acquire, [
        nodeId,
        claimed,
        token,
        this.#leaseTtlMs,
        this.#newDataSetName(),
        stale?.epoch ?? '',
        stale?.renews ?? '',
        SENTINEL_TIMES.deputyStep,
        this.#list.soleRelease,
      ]),
    )
    if (outcome !== 'acquired') {
      if (rest.at(-1) === '-1') this.#warnOfEndlessLock(replyText(rest[0]))
      return { acquired: false, holder: leaseOf(rest) }
    }
    const [epoch, revision, manifests, aggregates, former, heartbeats, ended, foreign] = rest
    const snapshot = {
      epoch: numberOf(former),
      revision: numberOf(revision),
      manifests: pairsOf(manifests).flatMap(([id, stamped]) => this.#manifest(id, afterLine(replyText(stamped))) ?? []),
      aggregates: this.#results.aggregates(aggregates),
      ended: pairsOf(ended).map(([runId, ttl]) => ({ runId, agoMs: agoOf(numberOf(ttl)) })),
      foreign: pairsOf(foreign).map(([runId, saved]) => ({ runId, revision: numberOf(saved) })),
      ...(pairsOf(manifests).some(([, stamped]) => isReadable(afterLine(replyText(stamped)))) && {
        wasLedBlindly: true,
      }),
      heard: pairsOf(heartbeats).flatMap(([id, last]) => lastHeartbeatOf(id, last) ?? []),
    }
    this.#results.foreign = new Set(snapshot.foreign.map(({ runId }) => runId))
    return { acquired: true, lease: { nodeId, epoch: numberOf(epoch), token, renews: 0 }, snapshot }
  }

  async renew(lease: Lease): Promise<Guarded> {
    return guardedOf(
      await this.#space.run(renew, [lease.epoch, lease.token, this.#leaseTtlMs, this.#list.soleRelease]),
      () => 'done',
    )
  }

  async release(lease: Lease): Promise<void> {
    await this.#space.run(release, [lease.epoch, lease.token])
  }

  async master(urgency?: 'urgent'): Promise<Lease | null> {
    return leaseOf(
      await this.#spaceFor(urgency).ask((redis) =>
        redis.hmget(`${this.#space.prefix}master`, 'node', 'epoch', 'token', 'renews'),
      ),
    )
  }

  async poll(lease: Lease, cursor: string): Promise<Guarded<Poll>> {
    const polled = guardedOf(
      await this.#space.run(poll, [lease.epoch, lease.token, ...[...positionsOf(cursor)].flat()]),
      ([now, revision, nodes, commands, results, cut]) => ({
        now: Number(now),
        revision: numberOf(revision),
        nodes: this.#list.read(nodes, this.#monotonic()),
        intents: this.#intentsOf(commands),
        ...this.#results.read(results, cut, cursor),
      }),
    )
    const silent = polled.ok ? this.#list.longSilent(this.#monotonic()) : []
    if (silent.length > 0) await this.#space.run(removeSilent, silent)
    return polled
  }

  async intents(lease: Lease): Promise<Guarded<Intent[]>> {
    return guardedOf(await this.#space.run(intents, [lease.epoch, lease.token]), ([found]) => this.#intentsOf(found))
  }

  async commit(
    lease: Lease,
    { expectRevision, revision, manifests, removed }: Commit,
  ): Promise<Guarded<'done' | 'conflict' | { alive: string }>> {
    const reply = await this.#space.run(commit, [
      lease.epoch,
      lease.token,
      expectRevision,
      revision,
      removed.length,
      manifests.length,
      ...removed.flatMap(({ nodeId, boot, beat }) => [nodeId, boot, beat]),
      ...manifests.flatMap((manifest) => [
        manifest.nodeId,
        `${stampOf(manifest)}\n${this.#vault.seal('manifest', manifestPlace(manifest.nodeId), manifest)}`,
      ]),
      ...new Set(manifests.flatMap(({ assignments }) => assignments.map(({ taskId }) => taskId))),
    ])
    return guardedOf(reply, ([outcome, nodeId]) =>
      outcome === 'alive' ? { alive: replyText(nodeId) } : outcome === 'done' ? 'done' : 'conflict',
    )
  }

  report(batch: ReportBatch): Promise<{ accepted: number }> {
    return this.#results.report(batch)
  }

  commitAggregate(lease: Lease, aggregate: AggregateCommit): Promise<Guarded<'done' | 'conflict'>> {
    return this.#results.commit(lease, aggregate)
  }

  views(): Promise<RunView[]> {
    return this.#views.all()
  }

  live(runId: string, afterMs: number, limit?: number): Promise<LiveRun | null> {
    return this.#views.live(runId, afterMs, limit)
  }

  async savedState(run: Pick<Run, 'id' | 'spec'>): Promise<string | null> {
    const saved = new RedisSavedRun(this.#space, this.#vault, run)
    await saved.update()
    return saved.state()
  }

  forget(runId: string): Promise<void> {
    return this.#results.forget(runId)
  }

  async request(intent: Intent): Promise<void> {
    await this.#space.aside.run(request, [this.#vault.seal('intent', 'req', intent)])
  }

  takeTurns(asked: TurnRequest): Promise<GivenTurns> {
    return takeTurns(this.#space, asked)
  }

  async stop(record: StopRecord): Promise<void> {
    await this.#space.aside.run(stop, [
      record.taskId,
      record.orderNo,
      this.#vault.seal('stop', stopPlace(record.taskId), record),
    ])
  }

  watch(topic: Topic, listener: () => void): () => void {
    return this.#notifications.watch(topic, listener)
  }

  async close(): Promise<void> {
    this.#notifications.close()
    this.#presence.close()
  }

  /**
   * Warns of a master lock without an expiry. Stampede's locks always expire, so another program has changed this one.
   * If its holder is dead, no node can become master.
   */
  #warnOfEndlessLock(nodeId: string): void {
    if (this.#warned) return
    this.#warned = true
    this.#onNotice(msg('redis.endlessMaster', { name: nodeId, label: this.#space.label, prefix: this.#space.prefix }))
  }

  #spaceFor(urgency: 'urgent' | undefined): RedisSpace {
    return urgency === 'urgent' ? this.#space : this.#space.aside
  }

  /** Name for a new data set. It contains the fingerprint of the secret. */
  #newDataSetName(): string {
    return `${this.#envelopes.keyId}.${randomUUID()}`
  }

  /**
   * Whether the node's boot, settings or work have changed since the last heartbeat. If not, the other nodes need no
   * notification, because the master polls anyway. During a run, each heartbeat has a new elapsed time, so the master
   * reads it at once. `RunClock` needs that to recognise heartbeats that the network has delayed.
   */
  #hasChanged({ boot, drained, priority, work }: NodeInfo): boolean {
    // `startAt` is measured again with each heartbeat, so a change of it is ignored.
    const content = JSON.stringify([boot, drained, priority, work], (name, value: unknown) =>
      name === 'startAt' ? undefined : value,
    )
    const hasChanged = content !== this.#lastContent
    this.#lastContent = content
    return hasChanged
  }

  /**
   * A manifest is for one boot: a restarted node never gets the manifest of its previous process. A manifest that was
   * copied from another place in Redis is refused too.
   */
  #manifest(nodeId: string, sealed: string, boot?: string): Manifest | null {
    const manifest = this.#vault.open<Manifest>(
      'manifest',
      manifestPlace(nodeId),
      sealed,
      manifestShape,
      (value) => value.nodeId === nodeId,
    )
    return manifest !== null && boot !== undefined && manifest.boot !== boot ? null : manifest
  }

  #intentsOf(reply: unknown): Intent[] {
    return replyList(reply).flatMap(
      (intent) => this.#vault.open<Intent>('intent', 'req', replyText(intent), intentShape) ?? [],
    )
  }

  #stopOf(taskId: string, numbered: string): StopRecord | null {
    return this.#vault.open<StopRecord>(
      'stop',
      stopPlace(taskId),
      afterLine(numbered),
      stopShape,
      (record) => record.taskId === taskId,
    )
  }
}

function manifestPlace(nodeId: string): string {
  return `want/${nodeId}`
}

function stopPlace(taskId: string): string {
  return `stop/${taskId}`
}

/** Redis compares this stamp, so that an applied manifest is not sent again. */
function stampOf({ epoch, revision, boot }: Applied & { boot: string }): string {
  return `${epoch}:${revision}:${boot}`
}

function afterLine(text: string): string {
  return text.slice(text.indexOf('\n') + 1)
}

function leaseOf(fields: unknown[]): Lease | null {
  const [nodeId = '', epoch = '', token = '', renews = ''] = fields.map(replyText)
  return nodeId === '' || token === '' ? null : { nodeId, epoch: numberOf(epoch), token, renews: numberOf(renews) }
}
