import type { Fleet, Member, SimulatedNode } from './fleet.ts'
import { RESTARTS, Restarts, type Restart } from './restart-faults.ts'

/** Faults that a schedule can contain. Repeated ones are chosen more often. */
export const FAULTS = [
  'crash',
  'crash',
  'crash-for-good',
  'stop',
  'stop',
  'sleep',
  'cut',
  'cut',
  'reset',
  'lossy',
  'slow',
  'redis-pause',
  'redis-restart',
  'redis-roll-back',
  'redis-loss',
  'redis-clock',
  'wall-clock',
  'rate',
  'rate',
  'stop-start',
  'join',
  'drain',
] as const
export type Fault = (typeof FAULTS)[number] | Restart

/** Commands that a schedule can give to the simulated user. */
export interface User {
  changeRate(rate: number): void
  stopAndStart(pauseMs: number): void
}

export interface InjectedFault {
  at: number
  fault: Fault
  victim: string
  lastsMs: number
}

/** Redis is down for less than 8 s, so that the load continues (guarantee 7 in docs/reference/cluster.md). */
const OUTAGE_MS = 7000
/**
 * A run ends if no node executes it for a while, so the last node that can execute it restarts within this time, ms.
 */
const CARRIED_AGAIN_WITHIN_MS = 12_000
/** The master waits this long for nodes to report the progress of a run, and may have to be elected first, ms. */
const SAYS_SO_WITHIN_MS = 12_000
/** A node receives the new time with one heartbeat and reports its progress with the next one. */
const BEAT_MS = 1000
const SHORTEST_SLEEP_MS = 2000
const RATES = [10, 15, 20, 30, 40]
/** Share of the faults that hit the master. */
const AT_MASTER = 0.5

export function isRestart(fault: Fault): fault is Restart {
  return (RESTARTS as readonly Fault[]).includes(fault)
}

/** Injects faults into a simulated cluster and records them. */
export class FaultInjector {
  readonly injected: InjectedFault[] = []
  /** When masters died or were paused for long. */
  readonly masterLostAt: number[] = []
  /** Boot ids of processes that Redis saw disconnect, although they were alive and only unable to reconnect. */
  readonly unreachable = new Set<string>()
  /** True if the clock of Redis was changed and no node could report the progress of the run in time. */
  progressUnknown = false
  readonly #fleet: Fleet
  readonly #user: User
  readonly #endsBy: number
  readonly #restarts: Restarts
  #joined = 0
  /** Nodes that will not execute load again. */
  readonly #missing = new Set<string>()

  /** @param endsBy virtual time by which all temporary faults are over */
  constructor(fleet: Fleet, user: User, endsBy: number) {
    this.#fleet = fleet
    this.#user = user
    this.#restarts = new Restarts(fleet)
    this.#endsBy = endsBy
  }

  /** End of the last fault. */
  get overAt(): number {
    return this.injected.reduce((latest, { at, lastsMs }) => Math.max(latest, at + lastsMs), 0)
  }

  inject(fault: Fault): void {
    const victim = this.#victim()
    const lastsMs = this.#duration()
    const at = this.#fleet.time.now
    this.injected.push({ at, fault, victim: victim.id, lastsMs: this.#apply(fault, victim, lastsMs) })
  }

  /** Returns how long the fault really lasts, ms. */
  #apply(fault: Fault, victim: Member, lastsMs: number): number {
    const { fleet, random } = { fleet: this.#fleet, random: this.#fleet.random }
    if (isRestart(fault)) return this.#restart(fault, victim)
    switch (fault) {
      case 'crash':
        return this.#crash(victim, lastsMs)
      case 'crash-for-good':
        return 'engine' in victim && this.#mayMiss(victim) ? this.#crash(victim, Infinity) : 0
      case 'stop':
        return this.#freeze(victim, lastsMs, (ms) => fleet.stop(victim, ms))
      case 'sleep':
        return this.#freeze(victim, Math.max(lastsMs, SHORTEST_SLEEP_MS), (ms) => this.#putToSleep(victim, ms))
      case 'cut':
        return this.#worsen(victim, { cut: true }, lastsMs)
      case 'reset':
        return this.#reset(victim, random() < 0.5 ? Math.min(lastsMs, 9000) : 0)
      case 'lossy':
        return this.#worsen(victim, { lost: 0.2, unanswered: 0.2 }, lastsMs)
      case 'slow':
        return this.#worsen(victim, { delayMs: [50, 350] }, lastsMs)
      case 'redis-pause':
        return this.#pauseRedis(Math.min(lastsMs, OUTAGE_MS))
      case 'redis-restart':
        return this.#restartRedis(Math.min(lastsMs, OUTAGE_MS), () => undefined)
      case 'redis-loss':
        return this.#restartRedis(Math.min(lastsMs, OUTAGE_MS), () => fleet.redis.loseAll())
      case 'redis-roll-back':
        return this.#rollBack()
      case 'redis-clock':
        return this.#setRedisClock((random() - 0.5) * 40_000)
      case 'wall-clock':
        fleet.setWall(victim, (random() - 0.5) * 120_000)
        return 0
      case 'rate':
        this.#user.changeRate(RATES[Math.floor(random() * RATES.length)]!)
        return 0
      case 'stop-start':
        this.#user.stopAndStart(500 + random() * 8500)
        return 0
      case 'join':
        if (this.#joined < 2) fleet.node(`j${this.#joined++}`)
        return 0
      case 'drain':
        return this.#drain(victim)
      default:
        return fault satisfies never
    }
  }

  #restart(restart: Restart, victim: Member): number {
    const ids = [...this.#fleet.nodes.keys()].filter((id) => !this.#missing.has(id))
    const first = Math.max(0, ids.indexOf(victim.id))
    const turns = [...ids.slice(first), ...ids.slice(0, first)]
    // If the resume is lost, the node stays drained.
    if (restart === 'drain-resume' && !this.#mayMiss(this.#fleet.nodes.get(turns[0]!)!)) return 0
    return this.#restarts.begin(restart, turns)
  }

  #crash(victim: Member, lastsMs: number): number {
    if (victim.dead) return 0
    if ('engine' in victim && this.#able(victim.id).length === 0) lastsMs = Math.min(lastsMs, CARRIED_AGAIN_WITHIN_MS)
    this.#noteMaster(victim)
    this.#fleet.kill(victim)
    if (lastsMs === Infinity) return 0
    this.#fleet.time.after(lastsMs, () => this.#revive(victim), null)
    return lastsMs
  }

  #revive(victim: Member): void {
    const { fleet } = { fleet: this.#fleet }
    if (fleet.nodes.get(victim.id) === victim) {
      const { role, priority } = victim as SimulatedNode
      fleet.node(victim.id, role, priority)
    } else if (fleet.sentinels.get(victim.id) === victim) fleet.sentinel(victim.id)
  }

  #freeze(victim: Member, lastsMs: number, freeze: (ms: number) => void): number {
    if (victim.dead || victim.stoppedUntil > this.#fleet.time.now) return 0
    if (lastsMs > 5000) this.#noteMaster(victim)
    freeze(lastsMs)
    return lastsMs
  }

  #putToSleep(victim: Member, lastsMs: number): void {
    this.#fleet.sleep(victim, lastsMs)
    this.#worsen(victim, { cut: true }, lastsMs)
  }

  #worsen(victim: Member, conditions: Parameters<Member['link']['worsen']>[0], lastsMs: number): number {
    if (conditions.cut === true && lastsMs > 5000) this.#noteMaster(victim)
    victim.link.worsen(conditions)
    this.#fleet.time.after(lastsMs, () => victim.link.heal(), null)
    return lastsMs
  }

  /** Redis sees the connection close. The node may be unable to connect again for a while. */
  #reset(victim: Member, unreachableMs: number): number {
    const { redis, time } = this.#fleet
    victim.link.reset()
    if (unreachableMs === 0) return 0
    redis.setConnected(victim.boot, false)
    this.unreachable.add(victim.boot)
    victim.link.worsen({ refused: true })
    time.after(
      unreachableMs,
      () => {
        victim.link.heal()
        redis.setConnected(victim.boot, !victim.dead)
      },
      null,
    )
    return unreachableMs
  }

  #pauseRedis(lastsMs: number): number {
    for (const member of this.#members()) this.#worsen(member, { cut: true }, lastsMs)
    return lastsMs
  }

  #restartRedis(lastsMs: number, comeBack: () => void): number {
    const { redis, time } = this.#fleet
    if (redis.down) return 0
    redis.down = true
    for (const { link } of this.#members()) link.reset()
    time.after(
      lastsMs,
      () => {
        redis.down = false
        comeBack()
      },
      null,
    )
    return lastsMs
  }

  /**
   * Does nothing while a node waits to start a run: it could not determine the start time after the clock has changed.
   */
  #setRedisClock(byMs: number): number {
    const { alive, redis } = this.#fleet
    if (alive.some(({ engine }) => engine.runs.some(({ isWaiting }) => isWaiting))) return 0
    redis.clockOffMs += byMs
    const { time } = this.#fleet
    const carriers = alive.filter(({ engine }) => engine.runs.some(({ ended }) => !ended))
    const setAt = time.now
    time.after(
      SAYS_SO_WITHIN_MS,
      () => (this.progressUnknown ||= carriers.every(({ lastHeartbeatAt }) => lastHeartbeatAt < setAt + BEAT_MS)),
      null,
    )
    return 0
  }

  /** Restarts Redis without the data of the last moments. */
  #rollBack(): number {
    const { redis, time, random } = this.#fleet
    const goBack = redis.savePoint()
    const lostMs = 100 + random() * 900
    const downMs = 100 + random() * 3000
    time.after(lostMs, () => this.#restartRedis(downMs, goBack), null)
    return lostMs + downMs
  }

  #drain(victim: Member): number {
    const { redis, random } = this.#fleet
    if (!('engine' in victim) || !this.#mayMiss(victim)) return 0
    // Fails while Redis is down.
    redis.cluster.request({ id: `drain-${random()}`, op: 'drain', nodeId: victim.id }).catch(() => undefined)
    return 0
  }

  /** Marks the node as gone for good and returns true, unless no other node can execute load and become master. */
  #mayMiss({ id }: Member): boolean {
    if (this.#able(id).length === 0) return false
    this.#missing.add(id)
    return true
  }

  /** Returns the other nodes that can execute load and become master. */
  #able(id: string): SimulatedNode[] {
    const isThere = ({ link: { conditions }, stoppedUntil }: SimulatedNode): boolean =>
      !conditions.cut && !conditions.refused && stoppedUntil <= this.#fleet.time.now
    return this.#fleet.alive.filter(
      (node) => node.id !== id && node.role === 'auto' && !this.#missing.has(node.id) && isThere(node),
    )
  }

  #noteMaster(victim: Member): void {
    if (victim === this.#fleet.master) this.masterLostAt.push(this.#fleet.time.now)
  }

  #victim(): Member {
    const { random, master, nodes, sentinels } = this.#fleet
    const chosen = random() < AT_MASTER ? master : null
    const all = [...nodes.values(), ...sentinels.values()]
    return chosen ?? all[Math.floor(random() * all.length)]!
  }

  #members(): Member[] {
    return [...this.#fleet.nodes.values(), ...this.#fleet.sentinels.values()]
  }

  /** Returns a short, medium or long duration, because each of them triggers different time limits. */
  #duration(): number {
    const [least, most] = (
      [
        [200, 2000],
        [2000, 8000],
        [8000, 24_000],
      ] as const
    )[Math.floor(this.#fleet.random() * 3)]!
    return Math.min(least + this.#fleet.random() * (most - least), this.#endsBy - this.#fleet.time.now)
  }
}
