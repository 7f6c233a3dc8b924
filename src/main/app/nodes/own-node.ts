import { hostname } from 'node:os'
import { ulid } from 'ulid'
import { ALONE } from '../../../shared/cluster/timings.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import type { Backend } from '../../backend/open/backend.ts'
import type { NodeId } from '../../backend/node-file.ts'
import type { TaskStore } from '../../backend/task-store.ts'
import type { NodeConfig } from '../../config/cluster.ts'
import { createEngine } from '../../engine/engine.ts'
import type { EngineEntries, ThreadSupply } from '../../engine/threads/thread-supply.ts'
import { countWindowAsOwn } from '../../engine/threads/vitals.ts'
import { newBoot } from '../../node/common/process.ts'
import type { MasterDeps, NodeLimits, NodeNotice } from '../../node/common/driver.ts'
import { startNode, type RunningNode } from '../../node/node.ts'
import { createVitals, firstVitals } from '../../system/vitals.ts'
import { VERSION } from '../../../shared/version.ts'
import type { LogSenders } from '../request-log/log-senders.ts'
import type { NodeLog } from '../request-log/node-log.ts'
import type { RunFiles } from './run-files.ts'
import { useLocalIps } from '../../system/local-ips.ts'
import { usePrivateHosts } from '../../system/private-hosts.ts'
import type { Engine } from '../../engine/run/plan.ts'
import { withLocalEnv } from '../../task-files/scripts/local-scripts.ts'
import { monitorWatcher } from './monitor-watcher.ts'
import { withSocketLimits } from '../../system/socket-limits.ts'

export interface OwnNodeOptions {
  entries: EngineEntries & { monitor: URL }
  /** Threads that `ahead.ts` has already started. */
  ahead?: ThreadSupply
  /** Engine threads per run; 0 (default): the engine chooses. */
  threads?: number
  /** Evaluate the thresholds although the generator was saturated. */
  allowSaturated?: boolean
  /** Priority in elections, unless the configuration sets one. Higher is preferred; 0: never becomes master. */
  priority?: number
  /** The process keeps running after its run has ended. */
  stays?: boolean
  /** False if only the other nodes of the cluster generate load. */
  carriesLoad?: boolean
  requestLog?: NodeLog | undefined
  /** Whether this process shows the second of its run that ends at `atMs`. By default it shows all. */
  showsSecond?: (atMs: number) => boolean
  /** CPU time that the processes of the desktop app's window have used so far, ms. */
  windowCpuMs?: () => number
}

export interface OwnNodeParts {
  backend: Backend
  tasks: TaskStore
  /** The folder that stores its id. */
  dataDir: string
  /** Keep nothing after the process has ended. */
  isTemporary: boolean
  config: NodeConfig | undefined
  limits: NodeLimits
  /** Throws `target-not-allowed`. */
  admit: (spec: TaskSpec, runId: string) => Promise<void>
  /** Public hosts that this node may load in a run. */
  allowedHosts: (runId: string) => Promise<readonly string[]>
  /** Null without a cluster. */
  files: RunFiles | null
  /** Whether this process has started a run. */
  isOwn: (runId: string) => boolean
  onNotice: (notice: NodeNotice) => void
}

export type OwnNode = Pick<RunningNode, 'close' | 'suspend' | 'resume'> & { readonly id: string }

const PRIORITY = 5

/** Starts the node of an app with screens or commands: it generates load and may become master. */
export async function startOwnNode(options: OwnNodeOptions, parts: OwnNodeParts): Promise<OwnNode> {
  const { backend, tasks, config, limits, admit, allowedHosts, files, onNotice } = parts
  useLocalIps(config?.localIps)
  usePrivateHosts(config?.privateHosts)
  if (options.windowCpuMs !== undefined) countWindowAsOwn(options.windowCpuMs)
  const boot = newBoot()
  const nodeId = await idOf(parts, boot)
  if (backend.mode === 'redis' && options.stays !== true)
    await (await import('./last-command.ts')).announceCommand(backend.tasks, nodeId.id, boot)
  const vitals = vitalsOf(options, backend)
  const name = config?.name ?? hostname()
  // Without a cluster, no other node could lead if this one had priority 0.
  const priority = (backend.mode === 'local' ? null : config?.priority) ?? options.priority ?? PRIORITY
  const { engine, senders } = await engineOf(options, parts, { id: nodeId.id, name })
  const node = startNode({
    cluster: backend.cluster,
    tasks,
    identity: {
      id: nodeId.id,
      name,
      boot,
      startedAt: Date.now(),
      role: 'auto',
      priority,
      version: VERSION,
      runtime: process.versions.node,
      ...(config && { strategy: config.strategy }),
      ...(backend.mode === 'redis' && { machine: (await import('../../system/machine.ts')).machineId() }),
    },
    engine,
    vitals: options.stays === true && backend.mode === 'redis' ? withSocketLimits(vitals.read) : vitals.read,
    threads: options.threads ?? 0,
    // In a cluster, this is stored with each own run instead, because a master also judges the runs of others.
    allowSaturated: backend.mode === 'local' && options.allowSaturated === true,
    rebalance: config?.rebalance ?? 'never',
    ...(config === undefined ? {} : { drivers: { strategy: config.strategy } }),
    limits,
    withFiles: files?.provide.bind(files),
    carriesLoad: options.carriesLoad !== false,
    // A command can get the id of an app that was drained.
    keptOrders: options.stays === true ? nodeId.orders?.({ name, priority }) : undefined,
    // On a single machine, permission for the target is checked before the run is started.
    ...(backend.mode === 'local' ? { timings: ALONE, isWatched: watchOf(options, backend) } : { admit }),
    watchMonitors: monitorWatcher(options.entries.monitor, async (runId) =>
      backend.mode === 'local' ? ['*'] : allowedHosts(runId),
    ),
    onNotice,
  })
  const close = async (hurry?: AbortSignal): Promise<void> => {
    await node.close(hurry)
    await senders?.close()
    vitals.close()
    nodeId.release()
  }
  return { id: nodeId.id, close, suspend: () => node.suspend(), resume: () => node.resume() }
}

function watchOf({ showsSecond }: OwnNodeOptions, { local }: Backend): MasterDeps['isWatched'] {
  return showsSecond && ((atMs) => showsSecond(atMs) || local.isFollowed())
}

/** Only node lists and clusters follow these figures. The engine measures those of a result. */
function vitalsOf({ stays }: OwnNodeOptions, { mode }: Backend): ReturnType<typeof createVitals> {
  if (stays === true) return createVitals({})
  return mode === 'local' ? firstVitals() : createVitals({ detailAfterMs: Infinity })
}

/** The engine logs to the file of this process, and for other processes that want a log of their run. */
async function engineOf(
  { entries, ahead, requestLog, stays }: OwnNodeOptions,
  { backend: { logs, cluster }, tasks, allowedHosts, isOwn }: OwnNodeParts,
  node: { id: string; name: string },
): Promise<{ engine: Engine; senders?: LogSenders }> {
  // A process that stays can join a cluster later.
  if (requestLog !== undefined && (logs !== null || stays === true)) requestLog.node = node
  const plain = withLocalScripts(createEngine(entries, ahead, allowedHosts))
  const engine = requestLog?.logging(plain, tasks) ?? plain
  if (logs === null) return { engine }
  const senders = new (await import('../request-log/log-senders.ts')).LogSenders({ logs, cluster, tasks, node, isOwn })
  return { engine: senders.sending(engine), senders }
}

/**
 * In a cluster the id is stored, so that the node is recognized after a restart. A single machine needs no file for it.
 */
async function idOf(
  { backend, dataDir, isTemporary, onNotice }: OwnNodeParts,
  boot: string,
): Promise<Pick<NodeId, 'id' | 'release'> & Partial<Pick<NodeId, 'orders'>>> {
  if (backend.mode === 'local' || isTemporary) return { id: ulid(), release: () => undefined }
  const [{ claimNodeId }, { resolveNodeId }] = await Promise.all([
    import('../../backend/node-file.ts'),
    import('./node-id.ts'),
  ])
  const nodeId = claimNodeId(dataDir, 'node')
  const id = await resolveNodeId({
    cluster: backend.cluster,
    nodeId,
    boot,
    onNotice: (notice) => onNotice({ id: 'node-id', ...notice }),
  })
  return { ...nodeId, id }
}

/** Gives the scripts that this process has read the variables that are not part of their tasks. */
function withLocalScripts(engine: Engine): Engine {
  return {
    ...engine,
    prepare: (plan, ...others) => engine.prepare({ ...plan, spec: withLocalEnv(plan.spec) }, ...others),
  }
}
