import { even } from '../../src/main/node/shares/strategies.ts'
import type { Task } from '../../src/shared/task/task.ts'
import { randomOf, VirtualTime } from '../main/node/virtual-time.ts'
import { FAULTS, FaultInjector, type Fault, type InjectedFault } from './faults.ts'
import { Fleet, type Defects } from './fleet.ts'
import { arrivalsMissing, checkEnd, checkLoad, wasLowered } from './final-checks.ts'
import { checkSpread, RESTARTS } from './restart-faults.ts'
import { checkUsers } from './user-checks.ts'
import { COUNTED_SECONDS, type LoadKind } from './simulated-loads.ts'
import { SimulatedUser } from './simulated-user.ts'

/** Outcome of one schedule of faults. */
export interface Outcome {
  seed: number
  /** Violations of guarantees that must always hold. */
  broken: string[]
  /** Recoveries that took too long or were not complete. */
  missed: string[]
  injected: InjectedFault[]
  masterships: number
  /** Time from the loss of each master to the election of the next one, ms. */
  failOvers: number[]
  /**
   * Time from the end of the last fault until the cluster worked normally, ms. Null if it never did, or if the run had
   * ended.
   */
  convergedInMs: number | null
  /** Virtual time, ms. */
  lastedMs: number
  sent: number
}

export interface PlayOptions {
  defects?: Defects
  /** Default: all faults. */
  faults?: readonly Fault[]
  /** Receives a log of the schedule, to examine a seed. */
  log?: (line: string) => void
  /** Number of scenarios of the task; default 0: an ordinary task. */
  scenarios?: number
  /** Default: `rate`. */
  load?: LoadKind
  /** One of the faults is a restart of workers, and the spread of the load is checked. All nodes have the same weight. */
  restarts?: boolean
}

const SENTINELS = [0, 0, 1, 3, 3, 5]
const ORDERED_MS = 1500
const FIRST_FAULT_MS = 4000
/** By then, all nodes have started the run. */
const BEGUN_MS = 6000
const LAST_FAULT_MS = 15_000
const HEALED_MS = 28_000
const CONVERGED_WITHIN_MS = 30_000
/**
 * Replaces CONVERGED_WITHIN_MS if the rate was lowered. A node that was lost before it received the lower rate may have
 * sent the arrivals of 40 s in advance: its lease is 10 s, and the highest rate is four times the lowest.
 */
const CAUGHT_UP_WITHIN_MS = 50_000
const ENDED_WITHIN_MS = 40_000
/** After a loss of data with only these faults, the master restores the state. */
const LEAVES_MASTER_ALONE: ReadonlySet<Fault> = new Set<Fault>([
  'redis-loss',
  'redis-restart',
  'rate',
  'slow',
  'drain',
  'redis-clock',
  'wall-clock',
])
/** Time in which a master restores lost data, ms. */
const SEEDED_WITHIN_MS = 8000
const PLAN_MS = 100_000
/** Restarts and the check of the spread need more time. */
const PLAN_WITH_RESTARTS_MS = 140_000
const EVEN: Defects = { master: (deps) => ({ ...deps, strategy: even }) }

export async function play(
  seed: number,
  { defects, faults = FAULTS, scenarios = 0, load = 'rate', restarts = false, log = () => undefined }: PlayOptions = {},
): Promise<Outcome> {
  const time = new VirtualTime()
  const random = randomOf(seed)
  const fleet = new Fleet(time, random, restarts ? { ...EVEN, ...defects } : defects)
  time.install()
  try {
    const planMs = restarts ? PLAN_WITH_RESTARTS_MS : PLAN_MS
    const user = new SimulatedUser(fleet, 10 + Math.floor(random() * 30), planMs, random() < 0.3, scenarios, load)
    const injector = new FaultInjector(fleet, user, HEALED_MS)
    const outcomeOf = (convergedInMs: number | null): Outcome => ({
      seed,
      broken: [...fleet.invariants.broken],
      missed: [...fleet.invariants.missed],
      injected: injector.injected,
      masterships: fleet.invariants.acquired.length,
      failOvers: injector.masterLostAt.flatMap((at) => failOver(fleet, at)),
      convergedInMs,
      lastedMs: time.now,
      sent: fleet.traffic.since(0),
    })
    populate(fleet, random)
    await time.passTo(ORDERED_MS)
    await user.begin()
    const count = 1 + Math.floor(random() * 5)
    const chosen = Array.from({ length: count }, () => faults[Math.floor(random() * faults.length)]!)
    if (restarts) chosen[0] = RESTARTS[Math.floor(random() * RESTARTS.length)]!
    if (load === 'changing-users' || load === 'factor') chosen.push('rate', 'rate')
    for (const fault of chosen) {
      if (chosen.some((other) => isNotPromisedWith(fault, other))) continue
      const firstMs = fault === 'redis-clock' ? BEGUN_MS : FIRST_FAULT_MS
      time.after(
        firstMs - time.now + random() * (LAST_FAULT_MS - firstMs),
        () => {
          injector.inject(fault)
          const { at, victim, lastsMs } = injector.injected.at(-1)!
          log(`${Math.round(at)} ms: ${fault} ${victim} for ${Math.round(lastsMs)} ms`)
        },
        null,
      )
    }
    await time.passTo(FIRST_FAULT_MS)
    const nodesBefore = fleet.sharesOf(user.executed(user.runs[0]!)[0]!).size
    await time.passTo(LAST_FAULT_MS)
    await time.passTo(Math.max(LAST_FAULT_MS, injector.overAt + 10))
    const mayForget = fleet.redis.lost && injector.injected.some(({ fault }) => !LEAVES_MASTER_ALONE.has(fault))
    if (mayForget) await fleet.pass(SEEDED_WITHIN_MS)
    const convergedInMs = await converge(fleet, user)
    if (mayForget && (await isForgotten(fleet))) return outcomeOf(null)
    if (convergedInMs === null && !injector.progressUnknown)
      fleet.invariants.misses(`not converged: ${await unsettled(fleet, user)}`)
    // With a fixed number of iterations, a node finishes when it has lost the last of its few users.
    if (restarts && convergedInMs !== null && load !== 'iterations') await checkSpread(fleet, user, nodesBefore)
    if (load === 'iterations' && (await fleet.until(() => hasEnded(user), 2 * COUNTED_SECONDS * 1000, 500)) === null)
      fleet.invariants.misses('the virtual users have not finished their iterations')
    const [stoppedAt, wasStopped] = [time.now, user.rate === 0]
    user.stop()
    const ended = await fleet.until(() => hasEnded(user), ENDED_WITHIN_MS, 500)
    if (ended === null) fleet.invariants.misses(`the run has not ended: ${JSON.stringify(await statusOf(user))}`)
    else await fleet.pass(2000)
    checkLoad(fleet, user, injector, stoppedAt)
    await checkEnd(fleet, user)
    await checkUsers(fleet, user, injector, wasStopped)
    return outcomeOf(convergedInMs)
  } finally {
    for (const notice of fleet.notices) log(notice)
    await fleet.end()
    time.uninstall()
  }
}

/** Returns true for pairs of faults after which the cluster is not guaranteed to recover by itself. */
function isNotPromisedWith(fault: Fault, other: Fault): boolean {
  // A sleeping node cannot distinguish its sleep from a change of the cluster's clock.
  if (fault === 'redis-clock' && other === 'sleep') return true
  // A node cannot determine the start time if the clock changes just before it.
  if (fault === 'redis-clock' && other === 'stop-start') return true
  // A drained node has left the run for good, but after a rollback Redis may show it as still executing the run.
  return (fault === 'drain' || fault === 'drain-resume') && other === 'redis-roll-back'
}

function populate(fleet: Fleet, random: () => number): void {
  const nodes = 2 + Math.floor(random() * 3)
  const sentinels = SENTINELS[Math.floor(random() * SENTINELS.length)]!
  for (let k = 0; k < nodes; k++)
    fleet.time.after(
      random() * 500,
      () => fleet.node(`n${k}`, k > 0 && random() < 0.2 ? 'worker' : 'auto', 1 + Math.floor(random() * 2)),
      null,
    )
  for (let k = 0; k < sentinels; k++) fleet.time.after(random() * 500, () => fleet.sentinel(`s${k}`), null)
}

/**
 * Returns true if Redis lost its data and no master could restore it. The task is then missing, or aborted with this
 * reason.
 */
async function isForgotten({ redis }: Fleet): Promise<boolean> {
  const tasks = await redis.tasks.tasks()
  return tasks.every(
    ({ status, reason }) =>
      status === 'aborted' && reason?.startsWith('The run was lost: no node is executing') === true,
  )
}

/**
 * Waits until there is one master that all nodes know, and every arrival of the last seconds was sent. Returns null if
 * that takes too long.
 */
async function converge(fleet: Fleet, user: SimulatedUser): Promise<number | null> {
  const withinMs = wasLowered(user) ? CAUGHT_UP_WITHIN_MS : CONVERGED_WITHIN_MS
  return fleet.until(async () => (await unsettled(fleet, user)) === '', withinMs, 500)
}

async function unsettled(fleet: Fleet, user: SimulatedUser): Promise<string> {
  const holder = await fleet.redis.cluster.master()
  if (holder === null) return 'nobody is master'
  if (fleet.actingMasters.length !== 1 || fleet.actingMasters[0] !== holder.nodeId)
    return `master is ${holder.nodeId}, but believe to be it: ${fleet.actingMasters.join(', ')}`
  const task = await statusOf(user)
  if (task !== null && ['finished', 'failed', 'aborted'].includes(task.status))
    // A fixed number of iterations ends early if the last node with virtual users is lost. `checkUsers` checks its result.
    return user.rate === 0 || (user.load === 'iterations' && task.status === 'finished')
      ? ''
      : `the task is ${task.status}: ${task.reason ?? ''}`
  if (task?.status !== 'running') return `the task is ${task?.status ?? 'gone'}`
  return arrivalsMissing(fleet, user)
}

async function hasEnded(user: SimulatedUser): Promise<boolean> {
  const task = await statusOf(user)
  return task !== null && ['finished', 'failed', 'aborted'].includes(task.status)
}

async function statusOf(user: SimulatedUser): Promise<Task | null> {
  return user.task().catch(() => null)
}

function failOver(fleet: Fleet, at: number): number[] {
  const next = fleet.invariants.acquiredAt.find((acquiredAt) => acquiredAt > at)
  return next === undefined ? [] : [next - at]
}
