import type { Text } from '../../../shared/messages/message.ts'
import type { NodeInfo } from '../../../shared/cluster/cluster.ts'
import { createEngine } from '../../engine/engine.ts'
import type { EngineEntries } from '../../engine/threads/thread-supply.ts'
import type { MetricFamily } from '../../api/http/metrics-text.ts'
import { claimNodeId, type NodeId } from '../../backend/node-file.ts'
import { awaitRedisBackend, type RedisParts } from '../../backend/redis/backend.ts'
import type { Notify } from '../../backend/cluster-state.ts'
import type { NodeConfig } from '../../config/cluster.ts'
import type { RedisAccess } from '../../../shared/cluster/redis-access.ts'
import { newBoot } from '../../node/common/process.ts'
import type { Delivery, NodeIdentity, NodeNotice } from '../../node/common/driver.ts'
import { startNode } from '../../node/node.ts'
import { startSentinel } from '../../node/leadership/sentinel.ts'
import { machineId } from '../../system/machine.ts'
import { createVitals } from '../../system/vitals.ts'
import { VERSION } from '../../../shared/version.ts'
import { DeliveredResults, infoMetric } from './node-metrics.ts'
import { resolveNodeId } from './node-id.ts'
import { LogSenders } from '../request-log/log-senders.ts'
import type { NodeLog } from '../request-log/node-log.ts'
import { requiringRights } from './run-rights.ts'
import { RunFiles } from './run-files.ts'
import { useLocalIps } from '../../system/local-ips.ts'
import { usePrivateHosts } from '../../system/private-hosts.ts'
import { monitorWatcher } from './monitor-watcher.ts'
import { withSocketLimits } from '../../system/socket-limits.ts'

/** A process that only takes part in a cluster. It has no screens, and stores nothing but its id. */
export interface Member {
  /** The address of Redis, without user and password. */
  readonly address: string
  /** Warnings about this Redis. */
  readonly notices: readonly Text[]
  readonly cluster: RedisParts['cluster']
  readonly tasks: RedisParts['tasks']
  /** The current state of this node, as it would report it; null for a sentinel, which gets no load. */
  info(): NodeInfo | null
  /** Whether its results and its lines of the request log have arrived. */
  delivery(): { samples: Delivery; logLines: Delivery }
  /** For Prometheus. */
  metrics(): MetricFamily[]
  /** Resolves when the node has stopped because another live process uses its id. */
  readonly idTaken: Promise<void>
  /** Leaves cleanly: hands over its work and the role of master first. */
  close(): Promise<void>
}

export interface MemberOptions {
  redis: RedisAccess
  node: NodeConfig
  dataDir: string
  /** Stops waiting for a Redis that cannot be used yet. */
  until: AbortSignal
  onNotice: (notice: Pick<NodeNotice, 'level' | 'text'>) => void
}

export interface WorkerOptions extends MemberOptions {
  entries: EngineEntries & { monitor: URL }
  /** Priority in elections; 0: never becomes master. */
  priority: number
  /** Engine threads per run; 0: the engine chooses. */
  threads: number
  requestLog?: NodeLog | undefined
}

/** Joins as a load node. Throws the errors of `awaitRedisBackend`. */
export function joinAsWorker(options: WorkerOptions): Promise<Member> {
  const { node: config, priority, onNotice } = options
  useLocalIps(config.localIps)
  usePrivateHosts(config.privateHosts)
  return join(options, 'node', ({ parts, identity, nodeId, vitals, onIdTaken }) => {
    const results = new DeliveredResults(parts.cluster)
    const engine = createEngine(options.entries, undefined, async () => config.allowHosts)
    const files = new RunFiles(parts.files, options.dataDir, options.redis.fromJoinCode === true)
    const senders = new LogSenders({ ...parts, node: identity })
    const node = startNode({
      ...parts,
      withFiles: (request) => files.provide(request),
      cluster: results.cluster,
      engine: senders.sending(options.requestLog?.logging(engine, parts.tasks) ?? engine),
      vitals: withSocketLimits(vitals),
      identity: {
        ...identity,
        strategy: config.strategy,
        startedAt: Date.now(),
        role: priority > 0 ? 'auto' : 'worker',
        priority,
      },
      keptOrders: nodeId.orders({ name: identity.name, priority }),
      threads: options.threads,
      admit: requiringRights({ allowScripts: config.allowScripts, allowedHosts: async () => config.allowHosts }),
      watchMonitors: monitorWatcher(options.entries.monitor, async () => config.allowHosts),
      limits: config,
      rebalance: config.rebalance,
      drivers: { strategy: config.strategy },
      onNotice,
      onIdTaken,
    })
    return {
      info: () => node.info,
      delivery: () => ({ samples: node.delivery ?? 'complete', logLines: senders.delivery }),
      metrics: () => [infoMetric(identity), ...results.metrics(node.info)],
      close: () => node.close().finally(() => Promise.all([files.close(), senders.close()])),
    }
  })
}

export interface SentinelOptions extends MemberOptions {
  /** Number of sentinels there should be in all. */
  configured: number
}

/** Joins as a sentinel, which watches the master. Throws the errors of `awaitRedisBackend`. */
export function joinAsSentinel(options: SentinelOptions): Promise<Member> {
  const { configured, onNotice } = options
  return join(options, 'sentinel', ({ parts: { cluster }, identity, vitals, onIdTaken }) => {
    const sentinel = startSentinel({ cluster, vitals, identity, configured, onNotice, onIdTaken })
    return {
      info: () => null,
      delivery: () => ({ samples: 'complete', logLines: 'complete' }),
      metrics: () => [infoMetric(identity)],
      close: () => sentinel.close(),
    }
  })
}

/** What a member needs to start once it is connected and has its id. */
interface Joined {
  parts: RedisParts
  identity: Pick<NodeIdentity, 'id' | 'name' | 'boot' | 'version' | 'runtime' | 'machine'>
  nodeId: NodeId
  vitals: ReturnType<typeof createVitals>['read']
  onIdTaken: () => void
}

async function join(
  { redis, node: { name }, dataDir, until, onNotice }: MemberOptions,
  kind: 'node' | 'sentinel',
  start: (joined: Joined) => Pick<Member, 'info' | 'delivery' | 'metrics' | 'close'>,
): Promise<Member> {
  const notify: Notify = (text, level = 'warn') => onNotice({ level, text })
  const parts = await awaitRedisBackend(redis, { onNotice: notify }, { until, notify })
  const { cluster, tasks, link } = parts
  const [nodeId, boot, taken] = [claimNodeId(dataDir, kind), newBoot(), Promise.withResolvers<void>()]
  const id = await resolveNodeId({ cluster, nodeId, boot, onNotice })
  const vitals = createVitals({ detailAfterMs: 0 })
  const { info, delivery, metrics, close } = start({
    parts,
    identity: { id, name, boot, version: VERSION, runtime: process.versions.node, machine: machineId() },
    nodeId,
    vitals: vitals.read,
    onIdTaken: taken.resolve,
  })
  return {
    cluster,
    tasks,
    address: link.label,
    notices: link.notices,
    info,
    delivery,
    metrics,
    idTaken: taken.promise,
    async close() {
      await close()
      vitals.close()
      nodeId.release()
      await cluster.close()
      link.close()
    },
  }
}
