import { formatDuration } from '../duration.ts'
import { count, latency, PERIOD_SECONDS, rate, rateNumber, timeTick, unitPer } from '../format.ts'
import { msg } from '../messages/en/capacity.ts'
import type { Message, Text } from '../messages/message.ts'
import type { CapacityHold, CapacityView, LevelThreshold, OwnLimit } from '../results/capacity.ts'
import { partName, shownResult } from '../results/counting/figures/threshold-value.ts'
import { endedWithoutResponse } from '../results/outcome.ts'
import { allThresholds } from '../results/scenarios/all-thresholds.ts'
import type { Summary } from '../results/summary.ts'
import { isClosed, totalIterations } from '../task/load/load.ts'
import { onlyStays } from '../task/running/held-users.ts'
import { mayStay } from '../task/steps/hold.ts'
import type { SearchPlan } from '../task/running/search-plan.ts'
import { workloadsIn } from '../task/scenarios/scenarios.ts'
import type { TaskSpec } from '../task/task.ts'
import { formatThreshold, withoutWindows, type Stat, type Threshold } from '../task/thresholds/threshold.ts'
import { holdsAccounts, rowsOfUsers } from '../task/users/user-rows.ts'
import { aboutTime } from '../task/scenarios/load-amount.ts'
import { visitLength } from '../task/workload/visit-length.ts'
import { thresholdOf } from '../task/thresholds/threshold-parser.ts'
import { namedScenarios, taskAndScenarios } from '../task/parts.ts'

/** The result of a capacity search in words. */

/** `140 users`, or `600 iter/h`. */
export function levelText({ by, unit, shownPer = 's' }: CapacityView, level: number): Text {
  if (by !== 'users') return rate(level, unitPer(unit, shownPer))
  return level === 1 ? msg('capacity.oneUser') : msg('capacity.users', { n: count(level) })
}

/** The result of a completed search. @param data the name of the accounts or unique rows that have run out. */
export function answer(view: CapacityView, data: string): Message {
  const { holds, failsAt, limitedBy } = view.bounds
  if (view.levels !== undefined && (holds !== null || limitedBy === 'target')) return sweepAnswer(view, data)
  const lowest = levelText(view, Math.min(...view.holds.map((hold) => hold.rate)))
  if (holds === null && limitedBy === 'target')
    return view.by === 'users'
      ? msg('capacity.noUsers', { miss: missText(view, failsAt!) })
      : msg('capacity.none', { rate: lowest })
  if (holds === null) return msg('capacity.untested', { why: limitText(limitedBy as OwnLimit, data) })
  const load = passedText(view, holds)
  if (limitedBy !== 'target') return msg('capacity.atLeast', { load, why: limitText(limitedBy!, data) })
  const miss = missText(view, failsAt!)
  const isCutShort = view.notes?.some(({ key }) => key === 'capacity.note.notRecovered') === true
  return isCutShort ? msg('capacity.atLeast', { load, why: miss }) : msg('capacity.answer', { load, miss })
}

function sweepAnswer(view: CapacityView, data: string): Message {
  const { holds, failsAt, limitedBy } = view.bounds
  if (holds === null) return msg('sweep.none', { miss: missText(view, failsAt!) })
  const passed = passedText(view, holds)
  const goals = (holdAt(view, holds)?.thresholds ?? []).flatMap(goalText)
  const load =
    goals.length === 0
      ? passed
      : msg('sweep.with', { load: passed, goals: goals.reduce((first, second) => msg('sweep.and', { first, second })) })
  if (limitedBy === 'target') return msg('sweep.answer', { load, miss: missText(view, failsAt!) })
  return msg('sweep.atLeast', {
    load,
    why: limitedBy === 'ceiling' ? msg('sweep.highest') : limitText(limitedBy!, data),
  })
}

/** A threshold that was met, in words if there are any. Empty for those that every search has. */
function goalText({ worst: _, ...whole }: LevelThreshold): Text[] {
  const threshold = thresholdOf(whole)
  if (threshold == null || whole.value === null || ['errors', 'rate'].includes(threshold.metric)) return []
  const { name, goal } = missFigures(whole)
  const text = goalWords(threshold) ?? goal
  return [name === undefined ? text : msg('sweep.goal.named', { goal: text, name })]
}

function goalWords(threshold: Threshold): Message | undefined {
  const [{ limit, status }, isUpper] = [threshold, threshold.operator.startsWith('<')]
  const named = (stat: Stat): string => (typeof stat === 'number' ? `p${stat}` : stat)
  if ('speed' in threshold && !isUpper) return msg('sweep.goal.speed', { n: limit, stat: named(threshold.speed) })
  const kind = threshold.metric === 'stream' ? threshold.figure : threshold.metric
  if (!('stat' in threshold) || !isUpper || status !== undefined) return undefined
  return kind === 'response' || kind === 'firstText' || kind === 'tokenGap'
    ? msg(`sweep.goal.${kind}`, { time: timeTick(limit), stat: named(threshold.stat) })
    : undefined
}

export function limitText(limit: OwnLimit | 'ceiling', data: string): Message {
  return msg(`capacity.limit.${limit}`, { data })
}

/** How the target has fallen behind a level, if it has. @param missing the users without a connection. */
export function behindText(behind: CapacityHold['behind'], missing: number): Message | undefined {
  if (behind !== undefined) return msg('capacity.behind', riseFigures(behind))
  return missing > 0 ? msg('capacity.unconnected', { n: count(missing) }) : undefined
}

/** Names all that a level has missed. Undefined if the headline of its result does that. */
export function missesText(summary: Summary, behind: CapacityHold['behind']): { sentence: Message } | undefined {
  const missed = allThresholds(summary).filter(({ ok }) => !ok)
  if (behind === undefined ? missed.length < 2 || endedWithoutResponse(summary) : missed.length === 0) return undefined
  const texts = missed.map((result) => {
    const { name, ...figures } = missFigures(result)
    return name === undefined
      ? msg('capacity.missed.goal', figures)
      : msg('capacity.missed.named', { ...figures, name })
  })
  const all = behind === undefined ? texts : [msg('capacity.behind', riseFigures(behind)), ...texts]
  return { sentence: all.reduce((first, second) => msg('text.sentences', { first, second })) }
}

function riseFigures({ fromMs, toMs }: NonNullable<CapacityHold['behind']>): { from: string; to: string } {
  return { from: latency(fromMs), to: latency(toMs) }
}

function missFigures(result: LevelThreshold): { name: string | undefined; goal: string; value: string } {
  const { step, ...plain } = thresholdOf(result) ?? { step: undefined }
  const goal = 'metric' in plain ? formatThreshold(plain) : result.expression
  const name = result.worst === undefined ? (step ?? result.scenario) : partName(result.worst)
  return { name, goal: goal.replace(/[<>]=?/, ' $& '), value: shownResult(result) }
}

/** The result of a search that was stopped early. */
export function stoppedText(view: CapacityView): Message {
  const { holds } = view.bounds
  return holds === null ? msg('capacity.stopped.none') : msg('capacity.stopped', { holds: levelText(view, holds) })
}

function passedText(view: CapacityView, level: number): Text {
  const { by, planned, counted, unit, shownPer = 's' } = view
  const seconds = PERIOD_SECONDS[shownPer]
  const { throughput = 0, connections } = holdAt(view, level) ?? {}
  const n = rateNumber(Number((throughput * seconds).toPrecision(2)))
  const what =
    counted === undefined ? msg(`capacity.count.${unit}`, { n }) : msg('capacity.count.named', { n, counted })
  const plain = levelText(view, level)
  const passed =
    connections === undefined ? plain : msg('capacity.withConnections', { load: plain, n: count(connections) })
  const hasVisits = (by === 'users' || counted !== undefined) && (throughput > 0 || connections === undefined)
  const load = hasVisits ? msg(`capacity.per.${shownPer}`, { load: passed, what }) : passed
  if (planned === undefined) return load
  if (level === planned) return msg('capacity.asPlanned', { load })
  // Rounded down, so that a load just below the planned one does not seem to reach it.
  if (level < planned * 1.1) return msg('capacity.part', { load, percent: Math.floor((100 * level) / planned) })
  return msg('capacity.times', { load, factor: rateNumber(level / planned) })
}

function missText(view: CapacityView, level: number): Message {
  const at = levelText(view, level)
  const { thresholds, onlyConnected, behind } = holdAt(view, level) ?? {}
  if (onlyConnected !== undefined) return msg('capacity.miss.unconnected', { at, n: count(onlyConnected) })
  const result = thresholds?.find(({ ok }) => !ok)
  if (behind !== undefined && (result === undefined || thresholdOf(result)?.metric === 'rate'))
    return msg('capacity.miss.behind', { at, ...riseFigures(behind) })
  if (result === undefined) return msg('capacity.miss.errors', { at })
  const { name, ...figures } = { at, ...missFigures(result) }
  return name === undefined ? msg('capacity.miss', figures) : msg('capacity.miss.named', { ...figures, name })
}

function holdAt({ holds }: CapacityView, level: number): CapacityHold | undefined {
  return holds.findLast((hold) => hold.rate === level && hold.outcome !== null)
}

function thresholdsIn(spec: TaskSpec): string[] {
  return taskAndScenarios(spec).flatMap((one) => one.thresholds ?? [])
}

/** How the search differs from the task in ways that change its answer. */
export function notesOnPlan(task: TaskSpec, { by, spec }: SearchPlan): Message[] {
  const loads = namedScenarios(task).map(([, { load }]) => load)
  const thresholds = thresholdsIn(spec)
  const leftOut = taskAndScenarios(task)
    .flatMap((one) => (one.thresholds ?? []).flatMap((expression) => thresholdOf({ expression }) ?? []))
    .map((threshold) => formatThreshold(withoutWindows(threshold)))
    .filter((expression) => !thresholds.includes(expression))
  const stays = onlyStays(spec)
  const watchesMessages = workloadsIn(spec).some((one) =>
    one.spec.steps?.some(({ request }) => request.maxSilence !== undefined),
  )
  const keepsLogins = workloadsIn(task).some(
    ({ spec: { load, steps = [] } }) => isClosed(load) && steps.some(({ once }) => once === 'user'),
  )
  return [
    loads.length > 1 &&
      loads.some((load) => load.after ?? load.startAfter ?? totalIterations(load)) &&
      msg('capacity.note.together'),
    stays && !watchesMessages && msg('capacity.note.noMessageGoal'),
    by === 'rate' && keepsLogins && msg('capacity.note.logins'),
    leftOut.length > 0 && msg('capacity.note.leftOut', { thresholds: leftOut.join(', ') }),
  ].filter((note) => note !== false)
}

/** What one user does, without which a number of users says little. The pauses of scripts are not known. */
export function visitTexts(task: TaskSpec): Message[] {
  return workloadsIn(task).flatMap(({ name, spec }) => {
    const visit = visitLength(spec)
    if (visit === null) return []
    const steps = count(spec.steps?.filter(({ once }) => once === undefined).length ?? 1)
    const text = mayStay(spec)
      ? msg('capacity.visit.stays')
      : msg('capacity.visit', { steps, time: aboutTime(visit.ms) })
    return name === '' ? text : msg('text.placed', { place: name, problem: text })
  })
}

/** A level can pass on the unused quota of a whole period. Most quotas count per minute at most, so two minutes are safe. */
export function notesOnQuota(view: CapacityView, summaries: ReadonlyMap<number, Summary>): Message[] {
  const { holds, failsAt } = view.bounds
  const [held, failed] = [holds, failsAt].map((level) => (level === null ? undefined : summaries.get(level)))
  if (held === undefined || held.run.durationMs >= 120_000 || !failed?.statusCodes['429']) return []
  return [msg('capacity.note.quota', { load: levelText(view, holds!), time: formatDuration(held.run.durationMs) })]
}

/** What the highest level that passed does not show. @param spec the task at that level. */
export function notesOnAnswer(view: CapacityView, level: number, spec: TaskSpec): Message[] {
  const { thresholds = [], isBrief } = holdAt(view, level) ?? {}
  const workloads = workloadsIn(spec).map((one) => one.spec)
  const shared = Object.entries(spec.data ?? {}).filter(
    ([name, file]) => holdsAccounts(workloads, name, file) && (file.rows ?? Infinity) < rowsOfUsers(workloads, name),
  )
  return [
    ...(isBrief ? [msg('capacity.note.brief', { load: levelText(view, level) })] : []),
    ...thresholds.flatMap(({ expression, value, unit, missedBy: [slowest] = [] }) => {
      // Users who stay complete a visit only by failing.
      if (value === null && onlyStays(spec) && thresholdOf({ expression })?.metric === 'errors') return []
      if (value === null) return msg('capacity.note.unmeasured', { expression })
      if (slowest === undefined) return []
      const time = shownResult({ expression, value: slowest.value, unit })
      return msg('capacity.note.slowPart', { name: partName(slowest), expression, value: time })
    }),
    ...shared.map(([data, { rows = 0 }]) => msg('capacity.note.sharedAccounts', { data, rows: count(rows) })),
  ]
}
