import { english } from '../../../src/shared/messages/message.ts'
import { Redis } from 'ioredis'
import { followLiveRuns } from '../../../src/main/backend/live-runs.ts'
import { openRedisClusterState } from '../../../src/main/backend/redis/cluster/cluster-state.ts'
import { openRedisTaskStore } from '../../../src/main/backend/redis/store/task-store.ts'
import { connectRedis, type RedisLink } from '../../../src/main/backend/redis/link/connection.ts'
import type { ClusterState } from '../../../src/main/backend/cluster-state.ts'
import type { TaskStore } from '../../../src/main/backend/task-store.ts'
import type { NodeNotice } from '../../../src/main/node/common/driver.ts'
import { startNode, type NodeOptions, type RunningNode } from '../../../src/main/node/node.ts'
import type { Lease } from '../../../src/shared/cluster/cluster.ts'
import type { Timings } from '../../../src/shared/cluster/timings.ts'
import type { TaskSpec } from '../../../src/shared/task/task.ts'
import { specOf } from '../../contract/fixtures.ts'
import { startRedis, type RedisServer } from '../../support/redis.ts'
import { until } from '../../support/until.ts'
import { ScriptedEngine } from './scripted-engine.ts'
import { soon } from './soon.ts'

/** Nothing expires during a test, however slow the machine is. Time limits are tested in virtual time. */
const PATIENT = {
  leaseTtlMs: 600_000,
  runLeaseMs: 600_000,
  goneAfterMs: 600_000,
  leaveMs: 600_000,
  lostAfterMs: 900_000,
  ordersMs: 900_000,
} satisfies Partial<Timings>
const SHARED = { namespace: 'world', secret: 'secret', leaseTtlMs: PATIENT.leaseTtlMs }

export interface RedisNodeOptions extends Partial<NodeOptions> {
  role?: 'auto' | 'worker'
  priority?: number
  boot?: string
  /** Its requests fail if Redis is silent, as in the product. By default they wait. */
  timesOut?: boolean
}

export interface RedisNode {
  node: RunningNode
  engine: ScriptedEngine
  cluster: ClusterState
  /** Closes its connections, as if its machine had failed. */
  disconnect(): void
}

/** Nodes that use a real Redis server, each with its own connections and an engine that the test controls. */
export class RedisWorld {
  readonly redis: RedisServer
  /** For plain commands, as an operator sends them. */
  readonly client: Redis
  readonly notices: NodeNotice[] = []
  readonly #ends: (() => Promise<void>)[] = []
  #shortLeases: ClusterState | null = null
  #runs = 0
  /** The state as seen from outside the nodes. Its requests wait for Redis, also while it restarts. */
  cluster!: ClusterState
  store!: TaskStore
  live!: ReturnType<typeof followLiveRuns>

  private constructor(redis: RedisServer) {
    this.redis = redis
    this.client = new Redis({ port: redis.port, retryStrategy: () => 100, maxRetriesPerRequest: null, protocol: 2 })
    this.client.on('error', () => undefined) // Redis is killed on purpose
  }

  static async start(options: Record<string, string> = {}): Promise<RedisWorld> {
    const world = new RedisWorld(await startRedis(options))
    const { cluster, tasks } = await world.#connect((link) => over(world.client, link))
    world.cluster = cluster
    world.store = tasks
    world.live = followLiveRuns(cluster)
    return world
  }

  async node(id: string, options: RedisNodeOptions = {}): Promise<RedisNode> {
    const { role = 'auto', priority = 1, boot = `${id}-boot`, timings, timesOut = false, ...rest } = options
    const { cluster, tasks, disconnect } = await this.#connect((link) => (timesOut ? link : patient(link)))
    const engine = new ScriptedEngine()
    const node = startNode({
      cluster,
      tasks,
      engine,
      vitals: async () => ({ cpuPercent: 10, memoryPercent: 10, memoryBytes: 8 * 2 ** 30, cores: 4, loopLagMs: 0 }),
      identity: { id, name: `${id}-name`, boot, role, priority, version: '0.1.0' },
      onNotice: (notice) => this.notices.push({ ...notice, text: english(notice.text) }),
      timings: { ...PATIENT, ...timings },
      ...rest,
    })
    this.#ends.push(() => node.close(AbortSignal.abort()))
    return { node, engine, cluster, disconnect }
  }

  /** Waits until the master has written manifests for these nodes. A run is divided among the nodes that it knows. */
  async known(...ids: string[]): Promise<void> {
    await soon(async () =>
      (await this.client.hmget(`{stampede:${SHARED.namespace}}:want`, ...ids)).every((manifest) => manifest !== null),
    )
  }

  /** Lets a lease run out now, if it is still held. */
  async expire(lease: Lease): Promise<void> {
    this.#shortLeases ??= (await this.#connect((link) => over(this.client, link), 1)).cluster
    await this.#shortLeases.renew(lease)
  }

  async start(changes: Partial<TaskSpec> = {}): Promise<{ taskId: string; runId: string }> {
    const { id: taskId } = await this.store.create(specOf(changes))
    const runId = `run-${++this.#runs}`
    await this.store.change(taskId, { type: 'start', runId })
    await this.cluster.request({ id: 'look', op: 'look' })
    return { taskId, runId }
  }

  async close(): Promise<void> {
    for (const end of this.#ends.splice(0).reverse()) await end()
    this.live.close()
    this.client.disconnect()
    await this.redis.stop()
  }

  #connect(
    change: (link: RedisLink) => RedisLink,
    leaseTtlMs = SHARED.leaseTtlMs,
  ): Promise<{ cluster: ClusterState; tasks: TaskStore; disconnect: () => void }> {
    // Opening fails if Redis does not respond in time.
    return until('a connection to Redis', async () => {
      const link = change(await connectRedis({ address: this.redis.url }))
      this.#ends.push(async () => link.close())
      return {
        cluster: await openRedisClusterState(link, { ...SHARED, leaseTtlMs }),
        tasks: openRedisTaskStore(link, SHARED),
        disconnect: () => link.close(),
      }
    })
  }
}

/** The link, with all its commands sent by this client. */
function over(client: Redis, link: RedisLink): RedisLink {
  const send: RedisLink['aside'] = (command) => command(client)
  return { ...link, commands: client, aside: send, transfer: send }
}

/** The link, with commands that wait for a silent Redis. */
function patient(link: RedisLink): RedisLink {
  const client = link.commands as Redis
  client.options.commandTimeout = PATIENT.leaseTtlMs
  return over(client, link)
}
