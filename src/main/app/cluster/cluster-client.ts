import type { Text } from '../../../shared/messages/message.ts'
import { ulid } from 'ulid'
import type { NodeInfo } from '../../../shared/cluster/cluster.ts'
import { checkHeartbeats } from '../../../shared/cluster/membership.ts'
import { QUIET_MS } from '../../../shared/cluster/timings.ts'
import { AppError, errorReason } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/script.ts'
import { msg as clusterMsg } from '../../../shared/messages/en/cluster.ts'
import { msg as taskMsg } from '../../../shared/messages/en/task.ts'
import { mentions } from '../../../shared/task/script.ts'
import { withPlannedUsers } from '../lifecycle/planned-users.ts'
import { hasLifecycleSteps } from '../../../shared/task/steps/steps.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import type { ConnectionStep } from '../../../shared/contract/contract.ts'
import { createClientApi, type ClientApi } from '../../api/api.ts'
import { guardTargets } from '../../api/target-guard.ts'
import type { ClusterState } from '../../backend/cluster-state.ts'
import type { RedisAccess } from '../../../shared/cluster/redis-access.ts'
import type { LocalTaskStore, TaskStore } from '../../backend/task-store.ts'
import { guardedStore } from '../../backend/without-secrets.ts'
import { OfferedFiles } from '../nodes/offered-files.ts'
import { withSender, type SenderOptions } from './sender.ts'
import { startProblems } from './start-problems.ts'
import { requireFiles } from '../../task-files/scripts/local-scripts.ts'

/** A cluster connection for short CLI commands. It can read data and send commands, but is not a node. */
export interface ClusterClient {
  cluster: ClusterState
  tasks: TaskStore
  /** The address of Redis, without user and password. */
  address: string
  /** Warnings about this Redis. */
  notices: Text[]
  /** The commands of the api, with the same checks. */
  api: ClientApi
  close(): Promise<void>
}

/** A short command does not follow runs. */
const NOTHING_FOLLOWED = { view: () => null, views: () => [] }

/**
 * Throws the errors of `openRedisBackend`.
 * @param allowedHosts public hosts that are allowed as targets.
 * @param local the store of this machine, if its tasks and runs are wanted together with those of the cluster.
 */
export async function connectToCluster(
  redis: RedisAccess,
  onNotice: (text: Text) => void,
  allowedHosts: () => Promise<readonly string[]> = async () => [],
  local?: LocalTaskStore,
  sender: SenderOptions = {},
): Promise<ClusterClient> {
  const { openRedisBackend } = await import('../../backend/redis/backend.ts')
  const {
    cluster,
    tasks: stored,
    files,
    link,
  } = await openRedisBackend({ ...redis, name: 'stampede-command' }, { onNotice })
  const { clusterKeyOf, combineStores } = await import('../../backend/combined/combined-store.ts')
  const shared = guardedStore(stored, redis.secret)
  const clusterKey = clusterKeyOf(link.label, redis.namespace)
  const tasks = local === undefined ? shared : combineStores({ local, cluster: shared, clusterKey, onNotice }).store
  const offered = new OfferedFiles(files)
  const commands: ClientApi = createClientApi({
    cluster,
    tasks: withSender(offered.watching(tasks), sender),
    live: NOTHING_FOLLOWED,
    thisNode: { id: '', mode: 'redis', address: link.label, namespace: redis.namespace, secured: redis.secret !== '' },
    admit: async (spec) => {
      requireFiles(spec)
      await guardTargets()(spec, await allowedHosts())
    },
    place: async (task) =>
      (await import('./placement.ts')).placed(task, await commands['node.list']({}), {
        nodeId: '',
        address: link.label,
        mayStayHere: redis.fromJoinCode === true,
        isPersonal: redis.fromJoinCode !== true,
        lacksSecret: redis.secret === '',
      }),
    startProblems,
    startAfterSetup: async ({ spec }, _runId, start) => start(withoutStages(spec)),
    newId: ulid,
  })
  const start: ClientApi['start'] = async (...args) => {
    const started = await commands.start(...args)
    await offered.untilReceived(started.runId, cluster)
    return started
  }
  const api = { ...commands, start }
  const close = async (): Promise<void> => {
    await offered.close()
    await cluster.close()
    link.close()
  }
  return { cluster, tasks, address: link.label, notices: link.notices, api, close }
}

/** Connects once. Throws the errors of `openRedisBackend`. */
export async function testCluster(redis: RedisAccess): Promise<void> {
  await (await connectToCluster(redis, () => undefined)).close()
}

/** Refuses tasks with a setup or teardown: a short command ends before the run does, so it cannot tear down. */
function withoutStages(spec: TaskSpec): TaskSpec {
  if (hasLifecycleSteps(spec))
    throw new AppError('conflict', taskMsg('step.stagesNeedNode'), { hint: taskMsg('step.startElsewhere') })
  if (spec.script === undefined) return spec
  if (mentions(spec.script, /\b(?:setup|teardown)\b/))
    throw new AppError('conflict', msg('script.needsNode'), { hint: msg('script.startElsewhere') })
  return { ...spec, script: withPlannedUsers(spec, spec.script) }
}

/**
 * Checks the connection to a cluster step by step, without changing the cluster. Throws `bad-input` for an invalid
 * address.
 */
export async function probeCluster({
  secret,
  username = '',
  password,
  ca = '',
  name: _name,
  ...more
}: RedisAccess): Promise<ConnectionStep[]> {
  const { probeRedis } = await import('../../backend/redis/probe.ts')
  return probeRedis({ ...more, username, password: password ?? null, secret: secret === '' ? null : secret, ca })
}

/** The live nodes of a cluster, and the difference between its clock and the local one. */
export interface ClusterStatus {
  nodes: NodeInfo[]
  /** How far the clock of this machine is ahead of that of Redis, ms; null if Redis does not report its time. */
  aheadMs: number | null
}

/** Reads the state of a cluster without writing anything. Throws AppError if Redis cannot be used. */
export async function readClusterStatus({ namespace, secret, ...login }: RedisAccess): Promise<ClusterStatus> {
  const [{ connectRedis }, { RedisClusterState }] = await Promise.all([
    import('../../backend/redis/link/connection.ts'),
    import('../../backend/redis/cluster/cluster-state.ts'),
  ])
  const link = await connectRedis({ ...login, name: 'stampede-doctor' })
  const cluster = new RedisClusterState(link, { namespace, secret })
  try {
    const { alive: nodes } = await checkHeartbeats(() => cluster.nodes(), QUIET_MS)
    return { nodes, aheadMs: await clockOffsetOf(() => link.commands.time()) }
  } finally {
    await cluster.close()
    link.close()
  }
}

/**
 * Gives a cluster the secret of `access`, and keeps its tasks and runs. Throws AppError unless the cluster has the `former`
 * secret, and all its nodes are stopped.
 */
export async function changeClusterSecret(access: RedisAccess, former: string): Promise<void> {
  const { namespace, secret, ...login } = access
  const [{ connectRedis }, { openRedisClusterState }, { changeSecret }] = await Promise.all([
    import('../../backend/redis/link/connection.ts'),
    import('../../backend/redis/cluster/cluster-state.ts'),
    import('../../backend/redis/change-secret.ts'),
  ])
  const link = await connectRedis({ ...login, name: 'stampede-command' })
  try {
    const cluster = await openRedisClusterState(link, { namespace, secret: former }).catch((error: unknown) => {
      if (!(error instanceof AppError) || error.cause !== undefined) throw error
      throw new AppError(error.code, errorReason(error), { hint: 'Name its present secret with --former-secret-file.' })
    })
    const { alive } = await checkHeartbeats(() => cluster.nodes(), QUIET_MS).finally(() => cluster.close())
    if (alive.length > 0)
      throw new AppError(
        'conflict',
        clusterMsg('cluster.nodesRunning', { names: alive.map(({ name }) => name).join(', ') }),
        { hint: clusterMsg('cluster.stopNodes') },
      )
    await changeSecret(link, { namespace, from: former, to: secret })
  } finally {
    link.close()
  }
}

/** Compares the clocks at the middle of the shortest of five round trips. */
async function clockOffsetOf(ask: () => Promise<unknown>): Promise<number | null> {
  let [best, shortest]: [number | null, number] = [null, Infinity]
  for (let i = 0; i < 5; i++) {
    const sentAt = Date.now()
    const since = performance.now()
    const reply = await ask().catch(() => null)
    const tookMs = performance.now() - since
    if (!Array.isArray(reply)) return null
    if (tookMs < shortest)
      [best, shortest] = [sentAt + tookMs / 2 - (Number(reply[0]) * 1000 + Number(reply[1]) / 1000), tookMs]
  }
  return best
}
