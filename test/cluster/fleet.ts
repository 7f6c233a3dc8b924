import type { ClusterState } from '../../src/main/backend/cluster-state.ts'
import type { Engine } from '../../src/main/engine/run/plan.ts'
import type { MasterDeps, Term } from '../../src/main/node/common/driver.ts'
import { stressDrivers, type DriverKit } from '../../src/main/node/drivers.ts'
import { StressMasterDriver } from '../../src/main/node/coordinator/master-driver.ts'
import { startNode, type NodeOptions, type RunningNode } from '../../src/main/node/node.ts'
import { SentinelDriver } from '../../src/main/node/leadership/sentinel.ts'
import type { Role } from '../../src/shared/cluster/cluster.ts'
import { measure } from '../../src/shared/cluster/split.ts'
import { Registry } from '../../src/shared/registry.ts'
import { FaultyLink, GOOD_LINK } from '../main/node/faulty-link.ts'
import type { VirtualProcess, VirtualTime } from '../main/node/virtual-time.ts'
import { decorated } from '../../src/shared/decorated.ts'
import { Invariants } from './invariants.ts'
import { SimulatedEngine, steady } from './simulated-engine.ts'
import { SimulatedRedis } from './simulated-redis.ts'
import { Traffic } from './traffic.ts'

/** Mostly fast, with rare spikes. */
const LINK = { ...GOOD_LINK, delayMs: [1, 6] as [number, number], spikes: 0.01 }

/** Calls over a link that is refused fail within this time, ms. */
const ENDED_AFTER_MS = 100

export interface Member extends VirtualProcess {
  boot: string
  link: FaultyLink
}

export interface SimulatedNode extends Member {
  role: Exclude<Role, 'sentinel'>
  priority: number
  engine: SimulatedEngine
  running: RunningNode
  /** Times when this process was master. */
  terms: Term[]
  /** Send time of the last heartbeat that was answered, and when the reply arrived. */
  lastHeartbeatAt: number
  lastReplyAt: number
}

/** Deliberate defects of the product, to verify that the checks detect them. */
export interface Defects {
  /** Changes the rules of the cluster state. */
  state?: (state: ClusterState) => ClusterState
  /** Changes what a node receives from the cluster state. */
  seen?: (cluster: ClusterState) => ClusterState
  options?: (clocks: { monotonic: () => number }) => Partial<NodeOptions>
  /** False: engines check their lease only on the monotonic clock. */
  wallClockLeases?: boolean
  /** Changes the dependencies of masters. */
  master?: (deps: MasterDeps) => MasterDeps
  /** Adds to the engine of each node. */
  engine?: (node: SimulatedNode, fleet: Fleet) => Engine
  /** Fraction of the notifications that arrive. */
  notifications?: number
}

/** Runs complete nodes and sentinels with one simulated Redis in virtual time. */
export class Fleet {
  readonly time: VirtualTime
  readonly redis: SimulatedRedis
  readonly invariants: Invariants
  readonly traffic = new Traffic()
  /** The iterations of virtual users, numbered by their time and their user. */
  readonly userTraffic = new Traffic()
  readonly nodes = new Map<string, SimulatedNode>()
  readonly sentinels = new Map<string, Member>()
  /** All processes, including those that have ended. */
  readonly all: Member[] = []
  readonly notices: string[] = []
  readonly random: () => number
  readonly #defects: Defects
  readonly #ending = new AbortController()
  #boots = 0

  constructor(time: VirtualTime, random: () => number, defects: Defects = {}) {
    this.time = time
    this.random = random
    this.#defects = defects
    this.invariants = new Invariants(
      () => time.now,
      () => this.redis.lost || this.redis.rolledBack,
    )
    this.redis = new SimulatedRedis(time, (state) => this.invariants.watch(defects.state?.(state) ?? state))
  }

  /** Starts a process. With a known id, it is a restart of that node. */
  node(id: string, role: SimulatedNode['role'] = 'auto', priority = 1): SimulatedNode {
    const member = this.#member(id)
    const { wallClockLeases = true } = this.#defects
    const engine = new SimulatedEngine({
      time: this.time,
      process: member,
      random: this.random,
      wallClockLeases,
      sent: (...sent) => this.#sent(node, ...sent),
      acted: (runId, user, roundMs, at) =>
        this.userTraffic.note(runId, roundMs * 1000 + user, { nodeId: id, boot: member.boot, at }, false),
    })
    const node: SimulatedNode = Object.assign(member, {
      role,
      priority,
      engine,
      terms: [],
      lastHeartbeatAt: -Infinity,
      lastReplyAt: -Infinity,
      running: undefined as never,
    })
    this.nodes.set(id, node)
    this.time.run(node, () => (node.running = startNode(this.#optionsOf(node))))
    return node
  }

  /** @param configured how many sentinels the cluster should have. */
  sentinel(id: string, configured = 3): Member {
    const sentinel = this.#member(id)
    const driver = new SentinelDriver({
      cluster: sentinel.link.cluster,
      vitals: async () => ({ cpuPercent: 5, memoryPercent: 10, memoryBytes: 2 ** 30, cores: 2, loopLagMs: 0 }),
      identity: { id, name: id, boot: sentinel.boot, version: '0.1.0' },
      configured,
      onNotice: ({ text }) => this.notices.push(`${id}: ${text}`),
      monotonic: () => this.time.monotonic(sentinel),
      random: this.random,
    })
    this.sentinels.set(id, sentinel)
    this.time.run(sentinel, () => void driver.run(this.#ending.signal))
    return sentinel
  }

  /**
   * Ends all processes, including dead ones, to free their memory: Node.js keeps the listeners of a signal that is
   * never aborted, and everything they refer to.
   */
  async end(): Promise<void> {
    this.#ending.abort()
    for (const member of this.all) {
      Object.assign(member, { dead: false, stoppedUntil: 0 })
      member.link.worsen({ refused: true })
      if ('running' in member) this.time.run(member, () => void (member as SimulatedNode).running.close())
    }
    await this.pass(ENDED_AFTER_MS)
  }

  /** Simulates `kill -9`. */
  kill(member: Member): void {
    this.#catchUp(member)
    member.dead = true
    this.redis.setConnected(member.boot, false)
  }

  /** Simulates SIGTERM: the node hands its work over, and then its process ends. */
  terminate(node: SimulatedNode, onEnd: () => void = () => undefined): void {
    if (node.dead) return
    const end = (): void => {
      this.kill(node)
      if (!this.#ending.signal.aborted) onEnd()
    }
    this.time.after(0, () => void node.running.close().then(end), node)
  }

  /** Simulates SIGSTOP: the connection stays open. */
  stop(member: Member, ms: number): void {
    this.#catchUp(member)
    this.time.stop(member, ms)
  }

  /** Simulates a sleeping machine: its connection is interrupted too. */
  sleep(member: Member, ms: number): void {
    if (member.stoppedUntil > this.time.now) return
    this.#catchUp(member)
    this.time.sleep(member, ms)
  }

  /** Changes the wall clock of the machine. */
  setWall(member: Member, byMs: number): void {
    this.#catchUp(member)
    member.wallOffMs += byMs
  }

  pass(ms: number): Promise<void> {
    return this.time.passTo(this.time.now + ms)
  }

  /** Advances the time until the condition holds. Returns the time that took, or null if it did not hold in time. */
  async until(condition: () => boolean | Promise<boolean>, atMostMs: number, stepMs = 250): Promise<number | null> {
    const from = this.time.now
    while (this.time.now - from < atMostMs) {
      if (await condition()) return this.time.now - from
      await this.pass(stepMs)
    }
    return (await condition()) ? atMostMs : null
  }

  /** The fraction of a run that each node's engine was last given, for the nodes that have one. */
  sharesOf(runId: string): Map<string, number> {
    const shares = this.alive.map(({ id, engine }): [string, number] => {
      const run = engine.runs.findLast((each) => each.runId === runId)
      return [id, run?.isSending === true ? measure(run.share) : 0]
    })
    return new Map(shares.filter(([, share]) => share > 0))
  }

  /** Nodes that act as master at this moment. */
  get actingMasters(): string[] {
    return this.alive.filter(({ terms }) => terms.some(({ signal }) => !signal.aborted)).map(({ id }) => id)
  }

  get alive(): SimulatedNode[] {
    return [...this.nodes.values()].filter(({ dead }) => !dead)
  }

  /** The node that became master last, if it is alive. */
  get master(): SimulatedNode | null {
    const node = this.nodes.get(this.invariants.acquired.at(-1)?.nodeId ?? '')
    return node === undefined || node.dead ? null : node
  }

  #member(id: string): Member {
    const process = this.time.process(id)
    const member = Object.assign(process, {
      boot: `${id}#${this.#boots++}`,
      link: new FaultyLink(() => this.redis.cluster, process, this.time, this.random, {
        ...LINK,
        notifications: this.#defects.notifications ?? LINK.notifications,
      }),
    })
    this.all.push(member)
    this.redis.setConnected(member.boot, true)
    return member
  }

  #optionsOf(node: SimulatedNode): NodeOptions {
    const { id, boot, role, priority } = node
    const vitals = {
      cpuPercent: Math.round(this.random() * 90),
      memoryPercent: 20,
      memoryBytes: 8 * 2 ** 30,
      cores: 4,
      loopLagMs: 0,
    }
    const cluster = this.#trackHeartbeats(node)
    return {
      cluster: this.#defects.seen?.(cluster) ?? cluster,
      tasks: node.link.remote(() => this.redis.tasks),
      engine: this.#defects.engine?.(node, this) ?? node.engine,
      vitals: async () => vitals,
      identity: { id, name: id, boot, startedAt: this.time.wall(node), role, priority, version: '0.1.0' },
      drivers: { kit: this.#kit(node) },
      now: () => steady({ time: this.time, process: node }),
      monotonic: () => this.time.monotonic(node),
      wall: () => this.time.wall(node),
      uptime: () => this.time.uptime(node),
      onNotice: ({ text }) => this.notices.push(`${Math.round(this.time.now)} ${boot}: ${text}`),
      ...this.#defects.options?.({ monotonic: () => this.time.monotonic(node) }),
    }
  }

  /** Records the time of the last successful heartbeat. */
  #trackHeartbeats(node: SimulatedNode): ClusterState {
    const { cluster } = node.link
    const heartbeat: ClusterState['heartbeat'] = async (...input) => {
      const sentAt = this.time.now
      const reply = await cluster.heartbeat(...input)
      this.#catchUp(node)
      node.lastHeartbeatAt = sentAt
      node.lastReplyAt = this.time.now
      return reply
    }
    return decorated(cluster, { heartbeat })
  }

  #kit(node: SimulatedNode): DriverKit {
    const { workers, strategies } = stressDrivers()
    const masters = new Registry<MasterDeps, StressMasterDriver>('master driver').register('stress', (deps) => {
      node.terms.push(deps.term)
      return new StressMasterDriver(this.#defects.master?.(deps) ?? deps)
    })
    return { masters, workers, strategies }
  }

  #catchUp(member: Member): void {
    if ('engine' in member) (member as SimulatedNode).engine.catchUp()
  }

  #sent(node: SimulatedNode, runId: string, arrival: number, at: number, late: boolean): void {
    this.traffic.note(runId, arrival, { nodeId: node.id, boot: node.boot, at }, late)
    this.invariants.sent(node, runId, at)
  }
}
