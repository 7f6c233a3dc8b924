import type { LoadPlan } from '../../task/load/load.ts'
import type { AssignmentPhase, Run, RunNode, RunView, ScenarioView } from '../run.ts'
import { planOf } from '../views/shown-plan.ts'
import { judgeLive, resultsSoFar } from '../verdict/summarize.ts'
import type { RunEvent } from '../summary.ts'
import type { ScenarioResults } from './scenario-results.ts'
import { sum } from '../../sum.ts'
import { decisiveThresholds, judgeLiveParent, messageOf } from './parent-verdict.ts'
import type { LiveVerdict } from '../verdict/verdict.ts'
import { isSuccess } from '../verdict/decide-ending.ts'
import { joinLanes } from '../lane-names.ts'
import { slowestTransfer, startingSentence, sumOfUsers } from '../start-progress.ts'
import { withoutLog } from '../run-log.ts'
import { tracingOfScenarios, withoutTracing } from '../counting/totals/tracing-total.ts'
import { amountAt } from '../../task/workload/changed-load.ts'

/** The view of a scenario run, which may have ended. */
export interface ViewedScenario {
  name: string
  view: RunView
}

/**
 * Everything that screens show of an active run with several scenarios, except its points.
 * @param scenarios in the order of the task.
 * @param events of the whole run.
 */
export function viewOfScenarios(
  run: Run,
  results: ScenarioResults,
  scenarios: readonly ViewedScenario[],
  events: readonly RunEvent[],
): RunView {
  const views = scenarios.map(({ view }) => view)
  const nodes = nodesOf(results, views)
  return {
    run,
    ...planOf(results.load),
    ...commonScale(views),
    elapsedMs: Math.max(...views.map(({ elapsedMs }) => elapsedMs)),
    lane: laneOf(views),
    ...judge(results, scenarios, { nodes, events }),
    ...resultsSoFar(results),
    ...tracingOfScenarios(scenarios.map(({ name, view }) => [name, view])),
    pending: pendingOf(results, views),
    events: [...events],
    nodes,
    deficitPerSecond: sum(views.map(({ deficitPerSecond }) => deficitPerSecond)),
    scenarios: scenarios.map(scenarioView),
  }
}

function scenarioView({ name, view }: ViewedScenario): ScenarioView {
  const { run, events: _, nodes: __, scenarios: ___, ...rest } = withoutTracing(withoutLog(view))
  return {
    name,
    status: run.status,
    verdict: run.verdict,
    ...(run.ending === undefined ? {} : { ending: run.ending }),
    ...rest,
  }
}

function judge(
  results: ScenarioResults,
  scenarios: readonly ViewedScenario[],
  meta: { nodes: RunNode[]; events: readonly RunEvent[] },
): LiveVerdict {
  if (scenarios.every(({ view }) => view.run.status === 'starting'))
    return {
      sentence: startingSentence(
        pendingOf(
          results,
          scenarios.map(({ view }) => view),
        ) ?? {},
      ),
      tone: 'pending',
    }
  const judged = scenarios.map(({ name, view: { run, cause, sentence, tone, thresholds } }) => ({
    name,
    ...(cause === undefined ? {} : { cause }),
    // If a scenario has ended with a warning, that is what the user must see.
    sentence: messageOf(
      (cause !== undefined && isSuccess(cause) ? run.ending?.warnings[0]?.messages?.['text'] : undefined) ?? sentence,
    ),
    tone,
    thresholds,
  }))
  const own = judgeLive(results, { ...meta, scenarioThresholds: decisiveThresholds(judged) }, results.figures.queued)
  return judgeLiveParent(own, results.figures.thresholds(), judged)
}

function commonScale(views: readonly RunView[]): Pick<RunView, 'scale'> {
  const [scale, ...others] = views.filter(({ run }) => run.endedAt === null).map((view) => view.scale)
  return scale !== undefined && others.every((other) => other === scale) ? { scale } : {}
}

/** The transport, if all scenarios use the same one; otherwise all of them. */
function laneOf(views: readonly RunView[]): RunView['lane'] {
  const lanes = views.flatMap(({ lane }) => (lane === null ? [] : [lane]))
  const names = [...new Set(lanes.map(({ lane }) => lane))]
  return names.length <= 1 ? (lanes[0] ?? null) : { lane: joinLanes(names), reason: '' }
}

/** The command that some scenarios have not confirmed yet. */
function pendingOf(results: ScenarioResults, views: readonly RunView[]): RunView['pending'] {
  const pending = views.flatMap((view) => (view.pending === null ? [] : [view.pending]))
  const [first] = pending
  if (first === undefined) return null
  const total = (field: 'toRate' | 'toUsers', model: LoadPlan['model']): object => {
    const amounts = results.scenarios.map(({ aggregate: { load, ended } }, i) =>
      load.model !== model || ended ? 0 : (views[i]?.pending?.[field] ?? amountAt(load, views[i]?.elapsedMs ?? 0)),
    )
    return pending.some((one) => field in one) ? { [field]: sum(amounts) } : {}
  }
  const users = sumOfUsers(pending.map((each) => each.users))
  return {
    ...(users.wanted > 0 ? { users } : {}),
    ...slowestTransfer(pending.map(({ files }) => files)),
    order: first.order,
    waitingFor: [...new Set(pending.flatMap(({ waitingFor }) => waitingFor))],
    of: Math.max(...pending.map(({ of }) => of)),
    ...total('toRate', 'open'),
    ...total('toUsers', 'closed'),
  }
}

/** Phases by priority. A node shows the first that it has in any scenario, so it is running while any scenario is. */
const PHASES: readonly (AssignmentPhase | null)[] = ['run', 'drain', 'armed', 'prepare', null, 'stop']

/** A node's share is its part of each scenario's present load, weighted by the planned iterations of the scenarios. */
function nodesOf({ measurements }: ScenarioResults, views: readonly RunView[]): RunNode[] {
  const planned = measurements.map((one) => one.ledger().planned)
  const all = sum(planned)
  const weightOf = (place: number): number => (all === 0 ? 1 / planned.length : (planned[place] ?? 0) / all)
  const nodes = views.flatMap((view, i) => view.nodes.map((node) => ({ ...node, share: node.share * weightOf(i) })))
  return [...Map.groupBy(nodes, ({ id }) => id)].map(([id, parts]) => ({
    id,
    name: parts[0]!.name,
    share: sum(parts.map(({ share }) => share)),
    phase: PHASES.find((phase) => parts.some((node) => node.phase === phase)) ?? null,
    lostAtMs: parts.find(({ lostAtMs }) => lostAtMs !== null)?.lostAtMs ?? null,
  }))
}
