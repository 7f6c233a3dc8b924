import type { Summary } from '../../../../src/shared/results/summary.ts'
import { arrivedBetween, mostWithin } from '../../../support/arrivals.ts'
import { constantLoad, resultOf, startRun } from '../../../support/cluster-runs.ts'
import { until, wait } from '../../../support/until.ts'
import { FAULTS, type Fault } from './faults.ts'
import { flawsAfterRestart, type RollingRestart } from './restarts.ts'
import type { World } from './world.ts'

export const RATE = 200
const RUN_SECONDS = 60
/** Enough for four restarts, and for the last share to move. */
const RESTART_RUN_SECONDS = 80
const FAULT_EVERY_MS = 5000
/** After a loss of data, only harmless faults follow for this time. */
const GENTLE_MS = 12_000
/** A living node whose connection was closed can overlap with its replacement for up to 7 s (docs/reference/cluster.md). */
const OVERLAP_S = 7

/** Executes one run with a random fault every five seconds, waits for recovery and returns the violations. */
export async function chaosRound(world: World, random: () => number, say: (line: string) => void): Promise<string[]> {
  const inject = (endsAt: number): Promise<Fault[]> => injectAll(world, random, endsAt - FAULT_EVERY_MS, say)
  return (await runWith(world, RUN_SECONDS, inject)).wrong
}

/** Executes one run during which all nodes are restarted, and also checks that its load is spread again. */
export async function restartRound(world: World, restart: RollingRestart, random: () => number): Promise<string[]> {
  const { summary, wrong } = await runWith(world, RESTART_RUN_SECONDS, async () => {
    await wait(2000)
    await restart.inject(world, random)
    return [restart]
  })
  return [...wrong, ...flawsAfterRestart(summary, restart, world)]
}

async function runWith(
  world: World,
  seconds: number,
  inject: (endsAt: number) => Promise<Fault[]>,
): Promise<{ summary: Summary; wrong: string[] }> {
  const { desk, nginx } = world
  const before = nginx.arrivals().length
  const { runId } = await startRun(desk, constantLoad(nginx.url, RATE, `${seconds}s`))
  const begunAt = (await desk.call('run.get', { id: runId })).run.startedAt
  const injected = await inject(begunAt + seconds * 1000)
  const summary = await resultOf(desk, runId, 180_000)
  await settled(world)
  await wait(1500)
  return { summary, wrong: violations(summary, nginx.arrivals().slice(before), { begunAt, seconds }, injected) }
}

async function injectAll(
  world: World,
  random: () => number,
  endsAt: number,
  say: (line: string) => void,
): Promise<Fault[]> {
  const injected: Fault[] = []
  const going: Promise<void>[] = []
  let gentleUntil = 0
  let busyUntil = 0
  while (Date.now() < endsAt) {
    const now = Date.now()
    // Guarantees apply to one severe fault at a time, so the next one waits for the end of the last.
    if (now >= busyUntil) {
      const possible = now < gentleUntil ? FAULTS.filter(({ name }) => /sentinel|slow wire/.test(name)) : FAULTS
      const fault = possible[Math.floor(random() * possible.length)] as Fault
      say(`    ${fault.name}`)
      injected.push(fault)
      if (fault.losesData === true) gentleUntil = now + GENTLE_MS
      busyUntil = Infinity
      going.push(
        fault.inject(world, random).finally(() => {
          busyUntil = 0
        }),
      )
    }
    await wait(FAULT_EVERY_MS)
  }
  await Promise.all(going)
  return injected
}

/** Waits until all nodes are back and there is a master. */
async function settled({ cluster, desk, nodes }: World): Promise<void> {
  await cluster.joined(desk, 'desk', ...nodes.map(({ name }) => name))
  await until('a master', async () => cluster.master())
}

/** Compares the result of the run with the requests that nginx received. */
function violations(
  summary: Summary,
  arrivals: readonly number[],
  { begunAt, seconds }: { begunAt: number; seconds: number },
  injected: readonly Fault[],
): string[] {
  const { ledger, points, imbalance, status, verdict } = summary
  const wrong: string[] = []
  const check = (holds: boolean, what: string): void => void (holds || wrong.push(what))
  check(status === 'finished', `the run ended as ${status}: ${summary.reason}`)
  check(imbalance === null, `imbalance: ${imbalance}`)
  const overlaps = injected.filter(({ losesData, mayOverlap }) => losesData === true || mayOverlap === true).length
  const over = ledger.planned - RATE * seconds
  check(over >= 0 && over <= overlaps * OVERLAP_S * RATE, `${ledger.planned} planned of ${RATE * seconds}`)
  check(over === 0 || verdict === 'not-trustworthy', `${over} were sent twice, and the verdict is ${verdict}`)
  check(
    points.every(({ atMs }, i) => atMs === (i + 1) * 1000),
    `a second is missing or doubled: ${points.map(({ atMs }) => atMs / 1000).join(' ')}`,
  )
  check(arrivals.length >= ledger.started, `${ledger.started} started, but only ${arrivals.length} served`)
  check(
    arrivals.length <= ledger.started + ledger.lost,
    `${arrivals.length} served, but only ${ledger.started} started and ${ledger.lost} lost`,
  )
  check(arrivedBetween(arrivals, begunAt + seconds * 1000 + 1000, Infinity) === 0, 'load after the end')
  check(
    overlaps > 0 || mostWithin(arrivals, 3000) <= RATE * 3 * 1.2,
    `${mostWithin(arrivals, 3000)} within 3 s at ${RATE}/s`,
  )
  return wrong
}
