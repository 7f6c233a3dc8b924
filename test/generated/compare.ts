import { stringify } from 'yaml'
import type { Engine } from '../../src/main/engine/run/plan.ts'
import { AppError } from '../../src/shared/errors.ts'
import { blocksIn } from '../../src/shared/task/steps/flow.ts'
import { diceOf } from './dice.ts'
import { runGenerated, sharingEngine, tryGenerated, type Measured } from './execute.ts'
import { generateTask, NO_SCENARIO, type Task, type Workload } from './generator.ts'
import { interpret, same, type Counts } from './interpreter.ts'
import { checkQueue, countsOfQueue } from './queues.ts'
import { checkRows, plannedIterations, rowOfUser, usersOf } from './rows.ts'
import { startServer, type Entry } from './server.ts'

/** Compares what the product has sent and counted with what the manual says. Times have only lower limits. */

export interface Comparison {
  requests: number
  /** The first difference, with the seed and the task; null if there is none. */
  difference: string | null
}

/** A workload whose requests agree with the manual. */
interface Interpreted {
  workload: Workload
  counts: Counts
  planned: number | undefined
  /** Without the setup and the teardown. */
  requests: Entry[]
}

/** Tasks mostly wait, so this many run at once. */
const AT_ONCE = 25
/** A thread keeps its runs in memory, so the threads are replaced after this many tasks. */
const BATCH = 250

export async function* compareTasks(firstSeed: number, count: number): AsyncGenerator<Comparison> {
  for (let done = 0; done < count; done += BATCH) {
    const engine = sharingEngine()
    const seeds = Array.from({ length: Math.min(BATCH, count - done) }, (_, i) => firstSeed + done + i)
    const waiting = seeds.entries()
    const results: Comparison[] = []
    const work = async (): Promise<void> => {
      for (const [i, seed] of waiting) results[i] = await compareTask(engine, seed)
    }
    await Promise.all(Array.from({ length: AT_ONCE }, work))
    yield* results
  }
}

async function compareTask(engine: Engine, seed: number): Promise<Comparison> {
  const { chance } = diceOf(`way ${seed}`)
  const protocol = chance(0.25) ? 'http2' : 'http1'
  const [isTried, threads] = [chance(0.15), chance(0.2) ? 2 : 1]
  const server = await startServer(seed, protocol)
  const { origin, ledger } = server
  const task = generateTask(seed, origin, protocol)
  try {
    if (isTried) compareTry(await tryGenerated(task), interpretTask(task, ledger, true))
    else compareRun(await runGenerated(engine, task, seed, threads), interpretTask(task, ledger))
    return { requests: ledger.length, difference: null }
  } catch (error) {
    const reason = error instanceof AppError ? JSON.stringify(error) : String(error)
    const difference = [
      `seed ${seed} (${isTried ? 'try' : `run --threads ${threads}`}): ${reason}`,
      `To repeat it: npm run test:chaos -- --tasks 1 --seed ${seed}`,
      stringify(task, { aliasDuplicateObjects: false, blockQuote: false, doubleQuotedAsJSON: true }),
    ]
    return { requests: ledger.length, difference: difference.join('\n') }
  } finally {
    server.close()
  }
}

function interpretTask(task: Task, ledger: readonly Entry[], isTried = false): Interpreted[] {
  return Object.entries('scenarios' in task ? task.scenarios : { [NO_SCENARIO]: task }).map(([name, workload]) => {
    const own = ledger.filter(({ scenario }) => scenario === name)
    checkRows(task.data[name]!, own)
    return {
      workload,
      counts: interpret(workload, own, isTried),
      planned: plannedIterations(workload, task.data[name]!),
      requests: own.filter(({ query }) => query.iteration !== undefined),
    }
  })
}

function compareTry(hasPassed: boolean, scenarios: readonly Interpreted[]): void {
  for (const { counts, workload } of scenarios) {
    const branches = blocksIn(workload.flow).flatMap((block) => ('choose' in block ? block.choose : []))
    same('iterations', counts.iterations, Math.max(1, Math.min(counts.iterations, branches.length)))
  }
  checkQueue(passedIn(scenarios), scenarios.length === 1)
  same('passed', hasPassed, !scenarios.some(({ counts }) => counts.failed + (counts.parts['logout']?.failed ?? 0) > 0))
}

function compareRun(results: readonly Measured[], scenarios: readonly Interpreted[]): void {
  const workloads = scenarios.map(({ workload }) => workload)
  checkQueue(passedIn(scenarios), workloads.length === 1 && workloads[0]!.load.connections === 1)
  for (const [i, scenario] of scenarios.entries()) {
    compareCounts(results[i]!, scenario)
    compareLog(results[i]!, scenario, workloads.slice(0, i))
  }
}

function passedIn(scenarios: readonly Interpreted[]): Counts['passed'] {
  return scenarios.flatMap(({ counts }) => counts.passed)
}

function compareCounts({ aggregate }: Measured, { counts, planned, requests }: Interpreted): void {
  const { completed, failed, cancelled, dropped } = aggregate.ledger()
  same('completed, failed and cancelled', [completed, failed, cancelled], [counts.iterations, counts.failed, 0])
  if (planned !== undefined) same('completed and dropped', completed + dropped, planned)
  same('requests', aggregate.figures.sent().requests, requests.length)
  for (const name of ['relogins', 'refreshes', 'refusedRefreshes', 'retries', 'missedCleanups'] as const)
    same(name, aggregate.figures.sent()[name] ?? 0, counts[name])
  const { put = 0, taken = 0, givenUp = 0, stillWaiting = 0 } = aggregate.figures.sent().queues?.[0] ?? {}
  same('queue', { put, taken, withoutValue: givenUp + stillWaiting }, countsOfQueue(counts.passed))
  const executed = aggregate.figures.steps().filter((part) => part.requests > 0)
  const parts = executed.map((part) => [part.name, { requests: part.requests, failed: part.failed }])
  same('steps and transactions', Object.fromEntries(parts), counts.parts)
  const tooShort = executed.filter(({ name, responseTime }) => (responseTime.max ?? 0) < (counts.pausedMs[name] ?? 0))
  same('transactions that lack their pauses', tooShort, [])
  const statuses: Record<number, number> = {}
  for (const { status } of requests.map(({ answer }) => answer))
    if (![0, 302, 307].includes(status)) statuses[status] = (statuses[status] ?? 0) + 1
  same('statuses', aggregate.figures.statusCodes(), statuses)
}

/** The log knows the number of each user and the server its row, so this also checks `mode: user`. */
function compareLog({ log }: Measured, { workload, requests }: Interpreted, earlier: readonly Workload[]): void {
  const rowOf = (user: number): number | null => (usersOf(workload.load) === 0 ? null : rowOfUser(user, earlier))
  const logged = log.map((line) => [line.iteration, rowOf(line.user), line.step, line.method, line.status ?? 0])
  const seen = requests.map((one) => [one.query.iteration, one.query.user, one.step, one.method, one.answer.status])
  same('request log', logged.map(String).sort(), seen.map(String).sort())
}
