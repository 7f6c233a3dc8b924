import type { Fault, FaultInjector } from './faults.ts'
import type { Fleet } from './fleet.ts'
import { hasUsers } from './simulated-loads.ts'
import type { SimulatedUser } from './simulated-user.ts'

/**
 * A disconnected worker can still send a share that was reassigned, or at a rate that was lowered, for this time, ms.
 */
const MAY_LAST_MS = 18_000
/** Time from a stop to the last arrival if all nodes receive it, ms. */
const STOPPED_WITHIN_MS = 3000
/** Calls made over a bad link can still fail this long after the link has recovered, ms (`faulty-link.ts`). */
const GIVEN_UP_AFTER_MS = 1500
/** A stop waits this long for the next master if the current one is about to be replaced, ms. */
const NEXT_MASTER_WITHIN_MS = 10_000
const SETTLED_MS = 2500
/** Nodes only estimate the time of Redis (`member-driver.ts`), so they can be out of step by this much, ms. */
const OUT_OF_STEP_MS = 100
const NOTHING_SENT = `no arrivals in ${SETTLED_MS} ms`
/** Extra arrivals allowed per second and scenario: those near the boundary can be counted in either second. */
const TOLERATED = 3
/** A machine that slept detects it at the next check of its uptime, ms. */
const LOOK_MS = 250
/** By then, all nodes send load. */
const BEGUN_MS = 6000
/** Number of last arrivals that may be missing, because nodes receive a stop one after the other. */
const AT_THE_END = 60
/**
 * Longest Redis outage that does not pause the load, ms: the lease, minus the age of the last heartbeat and the time to
 * reconnect (guarantee 7 in docs/reference/cluster.md).
 */
const OUTAGE_BORNE_MS = 8000
/** A heartbeat over a slow link is answered this much later, ms (`slow` in `faults.ts`). */
const SLOWER_MS = 700
const OUTAGES: ReadonlySet<Fault> = new Set<Fault>(['redis-pause', 'redis-restart', 'redis-loss', 'redis-roll-back'])
const HARMLESS: ReadonlySet<Fault> = new Set<Fault>(['redis-clock', 'rate', 'join', 'slow'])

/**
 * Describes which arrivals that were due in the last seconds are missing. Empty if there are none. A node that received
 * a lower rate late has sent arrivals in advance. They are not missing, although the node pauses until they are due.
 */
export function arrivalsMissing(fleet: Fleet, user: SimulatedUser): string {
  for (const node of fleet.alive) node.engine.catchUp()
  const runs = user.executed(user.runs.at(-1)!)
  const check = hasUsers(user.load) ? missingUsersOf : user.load === 'poisson' ? missingRandomOf : missingOf
  const missing = runs.map((runId) => check(fleet, runId, user.rate / runs.length))
  // After a lower rate, all nodes may have sent in advance and be pausing, so sending nothing is not an error.
  return missing.find((what) => what !== '' && !(what === NOTHING_SENT && wasLowered(user))) ?? ''
}

export function wasLowered({ commands }: SimulatedUser): boolean {
  return commands.some(({ rate }, index) => rate > 0 && rate < (commands[index - 1]?.rate ?? 0))
}

function missingOf({ time, traffic }: Fleet, runId: string, rate: number): string {
  const until = time.now - 500
  const from = until - SETTLED_MS
  const sent = traffic.of(runId)
  const recent = traffic.lastOf(runId, from, until)
  const [first, last] = [recent[0], recent.at(-1)]
  if (first === undefined || last === undefined) return NOTHING_SENT
  const dueBetween = (start: number, end: number): number => (rate * (end - start)) / 1000
  if (Math.abs(last.arrival - first.arrival - dueBetween(first.at, last.at)) > 2 + dueBetween(0, OUT_OF_STEP_MS))
    return `arrivals ${first.arrival} to ${last.arrival} were sent in ${Math.round(last.at - first.at)} ms, at a planned rate of ${rate}`
  const due = range(
    last.arrival - dueBetween(from, last.at) + 1,
    last.arrival + dueBetween(last.at, until - OUT_OF_STEP_MS),
  )
  const missing = due.filter((arrival) => (sent.get(arrival)?.at ?? Infinity) >= until)
  return missing.length > 1 ? `${missing.length} of the last ${due.length} arrivals were not sent` : ''
}

/** Random arrivals have no fixed intervals, so only gaps between their numbers show that some are missing. */
function missingRandomOf({ time, traffic }: Fleet, runId: string): string {
  const recent = traffic.lastOf(runId, time.now - 500 - SETTLED_MS, time.now - 500)
  if (recent.length === 0) return NOTHING_SENT
  const missing = range(recent[0]!.arrival, recent.at(-1)!.arrival).filter((n) => !traffic.of(runId).has(n))
  return missing.length > 0 ? `${missing.length} of the last arrivals were not sent` : ''
}

function missingUsersOf({ time, traffic }: Fleet, runId: string, rate: number): string {
  const sent = traffic.lastOf(runId, time.now - 500 - SETTLED_MS, time.now - 500).length
  const planned = (rate * SETTLED_MS) / 1000
  return sent === planned ? '' : `${sent} instead of ${planned} iterations in ${SETTLED_MS} ms`
}

/** The positive integers from `from` to `to`, inclusive. */
function range(from: number, to: number): number[] {
  const first = Math.max(1, Math.ceil(from))
  return Array.from({ length: Math.max(0, Math.floor(to) - first + 1) }, (_, k) => first + k)
}

/** Checks that there was never more load than planned, no arrival was sent twice, and none after a stop. */
export function checkLoad(fleet: Fleet, user: SimulatedUser, injector: FaultInjector, stoppedAt: number): void {
  const { traffic, invariants, redis } = fleet
  for (const node of fleet.alive) node.engine.catchUp()
  const takenAt = Math.max(
    stoppedAt,
    injector.overAt + GIVEN_UP_AFTER_MS,
    ...invariants.acquiredAt.filter((at) => at <= stoppedAt + NEXT_MASTER_WITHIN_MS),
  )
  const late = traffic.since(takenAt + STOPPED_WITHIN_MS)
  // No node could report the progress of the run when the clock of Redis changed, so nodes may use different start
  // times ("What is not guaranteed" in docs/reference/cluster.md).
  if (injector.progressUnknown) return
  if (late > 0)
    invariants.misses(
      `${late} arrivals were sent more than ${STOPPED_WITHIN_MS} ms after the stop at ${Math.round(stoppedAt)}`,
    )
  if (isUninterrupted(injector) && !hasUsers(user.load)) checkUninterrupted(fleet, user, stoppedAt)
  if (redis.lost || redis.rolledBack) return // Loads may overlap for a while if another fault happens as well
  checkTwice(fleet, injector)
  checkUsersApart(fleet, injector)
  // The number of random arrivals in a second has no upper limit.
  if (injector.unreachable.size > 0 || user.load === 'poisson') return
  const injected = (kind: Fault): boolean => injector.injected.some(({ fault }) => fault === kind)
  // A machine that has just woken up still sends its old share. That share may have been reassigned if the node was
  // drained, or if its lease expired on a changed clock.
  // Virtual users of its old and its new engine can both start an iteration in that time.
  const sendsBeside = injected('sleep') && (injected('wall-clock') || injected('drain') || hasUsers(user.load))
  const tolerated = TOLERATED * user.executed(user.runs.at(-1)!).length // all scenarios have the same due times
  for (const [second, sent] of traffic.perSecond) {
    const wanted = highestRate(user, second * 1000 - MAY_LAST_MS, (second + 1) * 1000)
    const bound = wanted * (sendsBeside ? 1 + LOOK_MS / 1000 : 1)
    if (sent > bound + tolerated)
      invariants.misses(`${sent} arrivals in second ${second}, at most ${bound} were wanted`)
  }
}

/** Checks that no arrival was sent twice, except in the cases of "What is not guaranteed" in docs/reference/cluster.md. */
function checkTwice({ traffic, invariants }: Fleet, { unreachable }: FaultInjector): void {
  // Nodes that could not reconnect to Redis can overlap with their replacement for less than the lease.
  const twice = traffic.twice.filter(
    ({ first, second }) => !unreachable.has(first.boot) && !unreachable.has(second.boot),
  )
  if (twice.length === 0) return
  const { runId, arrival, first, second } = twice[0]!
  invariants.breaks(
    `${twice.length} arrivals were sent twice, the first is ${arrival} of ${runId}: by ${first.boot} at ${Math.round(first.at)} and by ${second.boot} at ${Math.round(second.at)}`,
  )
}

/** Checks that no virtual user, and so no account, was active on two nodes at the same time of the run. */
function checkUsersApart({ userTraffic, invariants }: Fleet, { unreachable }: FaultInjector): void {
  for (const { runId, arrival, first, second } of userTraffic.twice)
    if (first.boot !== second.boot && !unreachable.has(first.boot) && !unreachable.has(second.boot))
      invariants.breaks(
        `user ${arrival % 1000} of ${runId} ran on ${first.boot} and ${second.boot} at ${Math.round(second.at)}`,
      )
}

/** Returns true if only Redis was down, for less than the lease: no node had a reason to stop. */
function isUninterrupted({ injected }: FaultInjector): boolean {
  const outageMs = injected.filter(({ fault }) => OUTAGES.has(fault)).reduce((sum, { lastsMs }) => sum + lastsMs, 0)
  const borneMs = OUTAGE_BORNE_MS - (injected.some(({ fault }) => fault === 'slow') ? SLOWER_MS : 0)
  return (
    outageMs < borneMs &&
    (injected[0]?.at ?? 0) > BEGUN_MS &&
    injected.every(({ fault }) => OUTAGES.has(fault) || HARMLESS.has(fault))
  )
}

function checkUninterrupted({ traffic, invariants }: Fleet, user: SimulatedUser, stoppedAt: number): void {
  for (const runId of user.runs.flatMap((run) => user.executed(run))) {
    const sent = traffic.of(runId)
    const sentSince = (from: number): number[] =>
      [...sent].flatMap(([arrival, { at }]) => (at >= from && at < stoppedAt ? [arrival] : []))
    // A node that received a lower rate late is ahead of the others. So check only as far as the slowest node has got.
    const last = Math.min(Math.max(0, ...sentSince(0)) - AT_THE_END, ...sentSince(stoppedAt - 1000))
    const missing = Array.from({ length: Math.max(0, last) }, (_, index) => index + 1).filter(
      (arrival) => !sent.has(arrival),
    )
    if (missing.length > 0)
      invariants.misses(
        `${missing.length} of ${last} arrivals of ${runId} were not sent, though the load had no reason to stop, the first is ${missing[0]}`,
      )
  }
}

/**
 * Returns the highest rate that applied at any time between the two moments. A rate applies until the next command has
 * been executed.
 */
function highestRate({ commands }: SimulatedUser, from: number, to: number): number {
  const inForce = commands.filter(({ at }, index) => at < to && (commands[index + 1]?.carriedOutAt ?? Infinity) > from)
  return Math.max(0, ...inForce.map(({ rate }) => rate))
}

/** Compares the counts of all runs with the reported results. */
export async function checkEnd(fleet: Fleet, user: SimulatedUser): Promise<void> {
  // After a loss of data, runs that had already ended are not in the cluster any more.
  for (const runId of fleet.redis.lost ? user.runs.slice(-1) : user.runs)
    await checkRun(fleet, runId, new Set(user.executed(runId)))
}

/** @param executed ids of the runs that nodes execute for `runId`: its own, or those of its scenarios */
async function checkRun(fleet: Fleet, runId: string, executed: ReadonlySet<string>): Promise<void> {
  const { invariants, redis } = fleet
  const summary = await redis.tasks.summary(runId)
  const reported = reportedIn(fleet, executed)
  if (summary === null) {
    if (reported.size > 0) invariants.misses(`${runId} has no summary`)
    return
  }
  if (summary.imbalance !== null) invariants.breaks(`the ledger of ${runId} does not balance: ${summary.imbalance}`)
  // Every run with a target rate is stopped long before its planned end.
  const wasStopped = summary.status === 'finished' && summary.ledger.started > 0 && summary.rate.target !== null
  if (wasStopped && !redis.lost && !redis.rolledBack && !summary.events.some(({ kind }) => kind === 'stop-requested'))
    invariants.misses(`the summary of ${runId} does not show that it was stopped`)
  const measured = measuredByTheLiving(fleet, executed)
  for (const [nodeId, total] of reported) {
    const parts = summary.nodes.filter(({ id }) => id === nodeId || id.startsWith(`${nodeId}.`))
    const counted = parts.reduce((sum, { completed }) => sum + completed, 0)
    if (counted > total) invariants.breaks(`${runId}: ${counted} counted of ${nodeId}, ${total} reported`)
    // Results of a lost node can arrive after the run has ended.
    if (parts.some(({ lostAtMs }) => lostAtMs !== null)) continue
    if (counted < total && !redis.lost && !redis.rolledBack)
      invariants.breaks(`${runId}: only ${counted} counted of ${nodeId}, ${total} reported`)
    const missing = (measured.get(nodeId) ?? 0) - counted
    // After a loss of data, results can be missing if nodes had already deleted their copy. They must be shown as a gap
    // (guarantee 9 in docs/reference/cluster.md).
    const isShown = redis.lost && summary.events.some(({ kind, detail }) => kind === 'gap' && detail.node === nodeId)
    if (missing > 0 && !isShown) invariants.breaks(`${runId}: ${missing} not counted that ${nodeId} has measured`)
  }
}

/** Sums up all results that the cluster state has accepted, each sample once, by node. */
function reportedIn({ invariants }: Fleet, runIds: ReadonlySet<string>): Map<string, number> {
  const sums = new Map<string, number>()
  for (const [key, numbers] of invariants.accepted) {
    const [run, boot = ''] = key.split(' ')
    const nodeId = boot.split('#')[0]!
    if (runIds.has(run ?? ''))
      for (const { started } of numbers.values()) sums.set(nodeId, (sums.get(nodeId) ?? 0) + started)
  }
  return sums
}

/** Sums up what the living nodes have measured since their last start. */
function measuredByTheLiving({ alive }: Fleet, runIds: ReadonlySet<string>): Map<string, number> {
  return new Map(
    alive.map(({ id, engine }) => {
      const runs = engine.runs.filter((run) => runIds.has(run.runId))
      return [
        id,
        runs.reduce((sum, run) => sum + [...run.reported.values()].reduce((all, started) => all + started, 0), 0),
      ]
    }),
  )
}
