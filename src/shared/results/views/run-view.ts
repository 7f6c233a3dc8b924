import { msg } from '../../messages/en/results.ts'
import { messageOfField } from '../../messages/message.ts'
import type { LoadPlan } from '../../task/load/load.ts'
import { fixedServers } from '../../task/preparation.ts'
import { isSingleRequest, rateUnit } from '../../task/steps/steps.ts'
import type { Task, TaskSpec } from '../../task/task.ts'
import { parentLoad } from '../../task/load/parent-load.ts'
import type { Run, RunTotals, RunView, ScenarioView } from '../run.ts'
import type { ScenarioSummary, Summary, SummaryWithoutPoints } from '../summary.ts'
import { OUTCOME_MARKS } from '../ending.ts'
import { rareCounts } from '../rare-counts.ts'
import { listedTime } from './listed-time.ts'
import { planOf } from './shown-plan.ts'
import { loadAfterEvents } from '../../task/workload/changed-load.ts'
import { ratePeriod } from '../../task/workload/visit-length.ts'
import { totalsOfSummary } from './totals.ts'
import { failureRate } from '../failed-requests.ts'
import { hasScenarios } from '../../task/parts.ts'
import { workloadsIn } from '../../task/scenarios/scenarios.ts'

/**
 * Views of runs that have not started yet or have ended. They are built only from stored data, so an ended run looks
 * the same just after its end and years later, on every machine.
 */

/** Creates the record of a run that is about to start. */
export function newRun(
  { id: taskId, spec, environment, preparation }: Pick<Task, 'id' | 'spec' | 'environment' | 'preparation'>,
  id: string,
  startedAt: number,
): Run {
  return {
    id,
    taskId,
    taskName: spec.name,
    spec,
    status: 'starting',
    verdict: null,
    sentence: null,
    startedAt,
    endedAt: null,
    headline: null,
    tags: spec.tags,
    ...(environment === undefined ? {} : { environment }),
    // The runs of scenarios have other ids, so only the whole run gets it.
    ...(preparation?.runId === id && {
      preparation,
      ...(spec.script === undefined && { servers: fixedServers(preparation) }),
    }),
  }
}

/** Updates the record of a run with its final results. */
export function endedRun({ stoppedBy: _, preparation: __, ...run }: Run, summary: SummaryWithoutPoints): Run {
  // A node that has refused the run is listed too.
  const senders = summary.nodes.filter(({ started, lostAtMs }) => started > 0 || lostAtMs !== 0)
  return {
    ...run,
    ...(summary.run.servers && { servers: summary.run.servers }),
    ...(summary.run.machine !== undefined && { machine: summary.run.machine }),
    status: summary.status,
    verdict: summary.verdict,
    sentence: summary.sentence,
    ending: summary.ending,
    startedAt: Date.parse(summary.run.startedAt),
    endedAt: Date.parse(summary.run.endedAt),
    headline: headlineOf(summary),
    onlyNodeId: senders.length === 1 ? senders[0]!.id : null,
  }
}

function headlineOf(summary: SummaryWithoutPoints): NonNullable<Run['headline']> {
  const { ledger, rate, responseTime, run } = summary
  return {
    ...(run.users !== undefined && { users: run.users }),
    time: listedTime(summary),
    targetRate: rate.target,
    achievedRate: rate.achieved,
    requestRate: summary.requests.perSecond,
    ...(rate.shownPer && { shownPer: rate.shownPer }),
    p99: responseTime.p99,
    // Stored as a number. Read it with `headlineFailureRate`.
    errorRate: failureRate(ledger) ?? 0,
    durationMs: run.durationMs,
  }
}

/** What the live screen shows of a run that has ended. */
export function viewOfEnded(run: Run, summary: SummaryWithoutPoints): RunView {
  return {
    ...viewWithoutResults(endedRun(run, summary)),
    ...planOf(loadOf(run.spec, summary)),
    ...resultsOf(run.spec, summary),
    events: summary.events,
    ...(summary.diagnosis === undefined ? {} : { diagnosis: summary.diagnosis }),
    ...(summary.tracing === undefined ? {} : { tracing: summary.tracing }),
    ...(summary.monitoring === undefined ? {} : { monitoring: summary.monitoring }),
    ...(summary.scriptLog === undefined ? {} : { scriptLog: summary.scriptLog }),
    nodes: summary.nodes.map(({ id, name, share, lostAtMs, drainedAtMs }) => ({
      id,
      name,
      share,
      phase: 'stop',
      lostAtMs,
      drainedAtMs,
    })),
    ...(summary.scenarios === undefined ? {} : { scenarios: scenariosOf(run.spec, summary.scenarios) }),
  }
}

function scenariosOf(spec: TaskSpec, summaries: readonly ScenarioSummary[]): ScenarioView[] {
  const specs = new Map(workloadsIn(spec).map((scenario) => [scenario.name, scenario.spec]))
  return summaries.map((summary) => {
    const own = specs.get(summary.name) ?? spec
    return {
      name: summary.name,
      status: summary.status,
      verdict: summary.verdict,
      ending: summary.ending,
      ...planOf(loadOf(own, summary)),
      ...resultsOf(own, summary),
      pending: null,
      deficitPerSecond: 0,
    }
  })
}

function resultsOf(spec: TaskSpec, summary: SummaryWithoutPoints | ScenarioSummary) {
  const { responseTime, serviceTime, scheduleLag, phases, bytes } = summary
  const { cause, outcome } = summary.ending
  const totals = totalsOfSummary(summary, rateUnit(spec))
  return {
    elapsedMs: summary.run.durationMs,
    lane: { lane: summary.run.lane, reason: '' },
    sentence: summary.sentence,
    cause,
    tone: OUTCOME_MARKS[outcome].tone,
    thresholds: summary.thresholds,
    totals,
    recent: totals,
    figures: { responseTime, serviceTime, scheduleLag, phases, bytes },
    health: summary.health,
    errors: summary.errors,
    statusCodes: summary.statusCodes,
    ...(summary.responseTimeByStatus === undefined ? {} : { responseTimeByStatus: summary.responseTimeByStatus }),
    checks: summary.checks,
    steps: isSingleRequest(spec) ? [] : summary.steps,
    ...rareCounts(summary.requests),
    ...(summary.metrics === undefined ? {} : { metrics: summary.metrics }),
    ...(summary.stream === undefined ? {} : { stream: summary.stream }),
  }
}

/** The view of a run that has not begun yet, or that was closed without a summary. */
export function viewWithoutResults(run: Run): RunView {
  const shownPer = ratePeriod(run.spec)
  const totals = shownPer === 's' ? NO_TOTALS : { ...NO_TOTALS, shownPer }
  return {
    run,
    ...planOf(loadOf(run.spec)),
    elapsedMs: run.endedAt === null ? 0 : run.endedAt - run.startedAt,
    lane: null,
    sentence: run.sentence ?? STARTING,
    ...(run.ending && { cause: run.ending.cause }),
    tone: run.endedAt === null ? 'pending' : 'plain',
    thresholds: [],
    totals,
    recent: totals,
    errors: [],
    statusCodes: {},
    checks: [],
    steps: [],
    pending: null,
    events: [],
    nodes: [],
    deficitPerSecond: 0,
  }
}

/** The view of a run whose task was stopped, or failed, before any node began with it. */
export function viewOfNotStarted(task: Task, id: string): RunView {
  const cause = task.status === 'failed' ? 'could-not-run' : 'aborted'
  return viewWithoutResults({
    ...newRun(task, id, task.updatedAt),
    status: task.status === 'failed' ? 'failed' : 'aborted',
    ending: { outcome: cause, cause, warnings: [] },
    endedAt: task.updatedAt,
    sentence: msg('verdict.not-started', { reason: messageOfField(task, 'reason') ?? '' }),
  })
}

const STARTING = msg('verdict.starting')

const NO_TOTALS: RunTotals = {
  targetRate: null,
  achievedRate: 0,
  planned: 0,
  started: 0,
  completed: 0,
  failed: 0,
  dropped: 0,
  errorRate: null,
  p50: null,
  p90: null,
  p95: null,
  p99: null,
  p999: null,
  max: null,
  serviceP50: null,
  serviceP99: null,
  lagP99: null,
  inFlight: 0,
  bytesReceived: 0,
}

/** The planned load, with every change made during the run. */
function loadOf(spec: TaskSpec, summary?: Pick<Summary, 'run' | 'events' | 'scenarios'>): LoadPlan {
  if (hasScenarios(spec))
    return parentLoad(
      workloadsIn(spec).map((scenario) =>
        loadOf(
          scenario.spec,
          summary?.scenarios?.find(({ name }) => name === scenario.name),
        ),
      ),
    )
  return loadAfterEvents(spec, summary?.events ?? [], summary?.run.durationMs ?? 0)
}
