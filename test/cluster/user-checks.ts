import type { Fault, FaultInjector } from './faults.ts'
import type { Fleet } from './fleet.ts'
import { COUNTED_SECONDS, hasUsers, ITERATION_MS, PER_USER } from './simulated-loads.ts'
import type { SimulatedUser } from './simulated-user.ts'
import type { Summary } from '../../src/shared/results/summary.ts'
import type { LoadPlan } from '../../src/shared/task/load/load.ts'
import { workloadsIn } from '../../src/shared/task/scenarios/scenarios.ts'
import { amountAt, loadAfterEvents } from '../../src/shared/task/workload/changed-load.ts'

/** With only these faults no node is lost, so virtual users keep their progress when they move to another node. */
const ORDERLY: ReadonlySet<Fault> = new Set<Fault>(['rate', 'join', 'drain', 'slow', 'stop-start', 'wall-clock'])
/** A trustworthy result may lack 5% of its iterations. The other 5% allow for users being counted once a second. */
const MAX_MISSING = 0.1

/**
 * Compares what the virtual users of the last run have executed with its plan, and with its verdict.
 * @param wasStopped whether the run was stopped as one of the faults.
 */
export async function checkUsers(
  fleet: Fleet,
  user: SimulatedUser,
  { injected }: FaultInjector,
  wasStopped: boolean,
): Promise<void> {
  const runId = user.runs.at(-1)!
  const summary = await fleet.redis.tasks.summary(runId)
  if (summary === null || wasStopped) return
  const loads = await storedLoads(user, summary)
  if (user.load === 'factor' || user.load === 'changing-users') checkStoredPlan(fleet, user, loads)
  if (!hasUsers(user.load)) return
  const { invariants, traffic } = fleet
  const stop = summary.events.find(({ kind }) => kind === 'stop-requested')
  // An older copy of Redis can contain the stop of an earlier run, which then ends this one.
  if (user.load === 'iterations' && stop !== undefined && fleet.redis.rolledBack) return
  const sent = user.executed(runId).flatMap((id) => [...traffic.of(id).values()])
  const rate = user.commands[0]!.rate
  // Nodes can act on a stop record up to a second before the master notices it.
  const stopMs = (stop?.atMs ?? 0) - 1000
  const planned = user.load === 'iterations' ? rate * COUNTED_SECONDS : iterationsUntil(loads, stopMs)
  const what = `${sent.length} of ${Math.round(planned)} iterations were executed`
  // Real engines report short pauses of their process as their own delay. Simulated ones do not.
  const wasPaused = injected.some(({ fault }) => fault === 'stop')
  if (sent.length < planned * (1 - MAX_MISSING) && !wasPaused && summary.verdict !== 'not-trustworthy')
    invariants.breaks(`${what}, but the verdict is ${summary.verdict}`)
  if (user.load !== 'iterations') return
  const { planned: counted, lost } = summary.ledger
  if (counted + lost < planned) invariants.breaks(`${what}, but only ${counted} are counted and ${lost} lost`)
  if (sent.length !== planned && injected.every(({ fault }) => ORDERLY.has(fault))) invariants.breaks(what)
}

/** The plan of each scenario, as screens and reports read it from the stored events. */
async function storedLoads(user: SimulatedUser, { events, scenarios }: Summary): Promise<LoadPlan[]> {
  const task = await user.task()
  return (task === null ? [] : workloadsIn(task.spec)).map(({ spec }, index) =>
    loadAfterEvents(spec, scenarios?.[index]?.events ?? events, 0),
  )
}

/** Checks that the stored plan ends with the last load that was carried out before the stop. */
function checkStoredPlan({ invariants, redis }: Fleet, user: SimulatedUser, loads: readonly LoadPlan[]): void {
  const [last, stop] = user.commands.slice(-2)
  if (redis.lost || redis.rolledBack || last!.carriedOutAt > stop!.at) return
  const stored = loads.reduce((sum, load) => sum + amountAt(load, load.change?.atMs ?? 0), 0)
  const wanted = last!.rate / (hasUsers(user.load) ? PER_USER : 1)
  if (Math.abs(stored - wanted) > 1e-6) invariants.breaks(`the stored plan ends with ${stored} instead of ${wanted}`)
}

function iterationsUntil(loads: readonly LoadPlan[], endMs: number): number {
  let iterations = 0
  for (let ms = ITERATION_MS; ms <= endMs; ms += ITERATION_MS)
    for (const load of loads) iterations += amountAt(load, ms)
  return iterations
}
