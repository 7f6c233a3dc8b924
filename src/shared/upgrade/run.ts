import { roundedRate } from '../format.ts'
import type { Run } from '../results/run.ts'
import type { ScenarioSummary, StepResult, Summary, SummaryWithoutPoints } from '../results/summary.ts'
import { reachedLevel, reachedUsers } from '../results/views/reached-level.ts'
import { levelsOf } from '../task/load/load.ts'
import { enclosingTransactions } from '../task/steps/flow.ts'
import { rateUnit } from '../task/steps/steps.ts'
import type { TaskSpec } from '../task/task.ts'
import { taskLoad } from '../task/workload/task-load.ts'
import { upgradeEnding } from './ending.ts'
import { storedTask, upgradeTask, type StoredTask } from './task.ts'
import { workloadsIn } from '../task/scenarios/scenarios.ts'
import { hasScenarios } from '../task/parts.ts'

/**
 * Converts stored runs and their results of any release to today's format. A format shows by the fields that it lacks.
 * What follows from the others is added; a figure that was never measured stays missing. Points are not converted, so a
 * long run costs no more than a short one.
 */

type Lacking<T, Key extends keyof T> = Omit<T, Key> & Partial<Pick<T, Key>>
type Headline = NonNullable<Run['headline']>

/** A run as a store has it. */
export type StoredRun = Omit<Run, 'spec' | 'headline'> & {
  spec: StoredTask
  headline: Lacking<Headline, 'time'> | null
}

/** The results of a run or a scenario as a store or a file has them. */
export type StoredResults<T extends Results> = Lacking<T, 'ending'>
type Results = Omit<ScenarioSummary, 'name'>

/** The run as it is written to a store. */
export function storedRun(run: Run): StoredRun {
  return { ...run, spec: storedTask(run.spec) }
}

export function upgradeRun(run: StoredRun): Run {
  const spec = upgradeTask(run.spec)
  return {
    ...run,
    spec,
    headline: run.headline && upgradeHeadline(run.headline, spec),
    ...(run.endedAt !== null && { ending: upgradeEnding(run) }),
  }
}

function upgradeHeadline(headline: NonNullable<StoredRun['headline']>, spec: TaskSpec): Headline {
  const { time, requestRate, targetRate, achievedRate, p99, durationMs } = headline
  if (time !== undefined && requestRate !== undefined) return headline as Headline
  // Both came with 0.4.0. Changes of the users during an earlier run are not known here.
  const mayHaveUsers = time === undefined && (targetRate === null || hasScenarios(spec))
  const users = mayHaveUsers ? reachedUsers(spec, { events: [], elapsedMs: durationMs }) : null
  return {
    ...headline,
    time: time ?? { percentile: 99, ms: p99 },
    ...(users !== null && { users: users.amount }),
    ...(requestRate === undefined && rateUnit(spec) === 'req/s' && { requestRate: achievedRate }),
  }
}

/** @param spec the task of the run. A result file has none, and it is needed only if {@link needsTask}. */
export function upgradeSummary<T extends SummaryWithoutPoints>(summary: StoredResults<T>, spec: TaskSpec | null): T {
  const { scenarios } = summary as SummaryWithoutPoints
  if (scenarios === undefined) return withIterationTimes(upgradeResults(summary, spec))
  const tasks = spec === null ? [] : workloadsIn(spec)
  return {
    ...upgradeResults(summary, null),
    scenarios: scenarios.map((one) => upgradeResults(one, tasks.find(({ name }) => name === one.name)?.spec ?? null)),
  }
}

/** Whether some fields have to come from the task, see {@link fromTask}. */
export function needsTask(summary: Pick<Summary, 'run' | 'scenarios'>): boolean {
  return (summary.scenarios ?? [summary]).some(({ run }) => run.plan === undefined)
}

function upgradeResults<T extends Results>(stored: StoredResults<T>, spec: TaskSpec | null): T {
  const results = stored as StoredResults<Results>
  const { run, stream } = results
  const rated = results.unanswered === undefined ? { ...results, ...requestRates(results) } : results
  return {
    ...rated,
    ending: upgradeEnding(results),
    ...(stream?.firstText && stream.answers === undefined && { stream: { ...stream, answers: answersIn(results) } }),
    ...withReachedUsers(results),
    ...(run.plan === undefined && spec !== null && fromTask(rated, spec)),
  } as T
}

/** Up to 0.5.0, a run that was stopped during a ramp has the users that it had planned. */
function withReachedUsers({ run, events }: StoredResults<Results>): Partial<Results> {
  if (run.users === undefined || !events.some(({ kind }) => kind === 'stop-requested')) return {}
  const reached = reachedLevel(run.plan ?? [], { events, elapsedMs: run.durationMs }, false)
  return reached === null ? {} : { run: { ...run, users: Math.min(run.users, Math.round(reached.amount)) } }
}

/** Results before 0.3.0 have neither their planned load, nor the transaction that each step is in. */
function fromTask({ run, steps }: StoredResults<Results>, spec: TaskSpec): Pick<Results, 'run' | 'steps'> {
  const enclosing = enclosingTransactions(spec.flow ?? [])
  return {
    run: { ...run, plan: levelsOf(taskLoad(spec).load, run.durationMs) },
    steps: steps.map((step) => {
      const within = enclosing.get(step.name)
      return within == null ? step : { ...step, within }
    }),
  }
}

/**
 * Results of 0.1.0, which lack `unanswered`, have no rates of steps, and `requests.perSecond` can count iterations. Both
 * follow from the rate of iterations.
 */
function requestRates({ rate, requests, ledger, steps }: StoredResults<Results>): Pick<Results, 'requests' | 'steps'> {
  const iterations = rate.target === null ? ledger.started - ledger.cancelled : ledger.started
  const perSecond = iterations <= 0 ? rate.achieved : (rate.achieved * requests.sent) / iterations
  const rateOf = (step: StepResult): number => roundedRate((step.requests * perSecond) / (requests.sent || 1))
  return {
    requests: { ...requests, perSecond: roundedRate(perSecond) },
    steps: steps.map((step) => ({ ...step, perSecond: step.perSecond ?? rateOf(step) })),
  }
}

/** Early results have not counted the answers with text. Which step has them is unknown, so the rarest one is assumed. */
function answersIn({ steps, requests }: StoredResults<Results>): number {
  const executed = steps.map((step) => step.requests - step.failed).filter((count) => count > 0)
  return Math.min(requests.succeeded, ...executed)
}

/** The first build of 0.1.0, which lacks `generatorDelay`, has timed whole iterations instead of their requests. */
function withIterationTimes<T extends SummaryWithoutPoints>(summary: T): T {
  return summary.generatorDelay === undefined && summary.steps.length > 1
    ? { ...summary, timesIterations: true }
    : summary
}
