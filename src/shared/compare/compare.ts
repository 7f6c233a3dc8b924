import { rateUnitOf } from '../results/counting/figures/iterations.ts'
import { scenarioAsRun } from '../results/scenarios/scenario-as-run.ts'
import type { Summary } from '../results/summary.ts'
import { msg } from '../messages/en/results.ts'
import type { Message } from '../messages/message.ts'
import type { TaskSpec } from '../task/task.ts'
import { cannotTellOf, isUndecided } from './cannot-tell.ts'
import { comparisonsFor, judgeChange, notJudged } from './judge.ts'
import type {
  Change,
  ComparedFigure,
  ComparedMetric,
  ComparedRun,
  ComparedScenario,
  ComparedStep,
  Comparison,
} from './comparison.ts'
import { measurementsOf, stepMeasurementsOf, type Measurements } from './measurements.ts'
import { METRICS, STEP_METRICS, unitOf, type Metric } from './metrics.ts'
import { findObstacles, otherScenarios } from './obstacles.ts'
import { partKey, type PartName } from './part-name.ts'
import { specDifferences } from './spec-differences.ts'
import { stepRowsOf } from '../results/views/step-rows.ts'
import { compareSeries } from './series.ts'
import { otherCourse, scenarioOf } from './other-load.ts'
import { compareAnswers, compareHeld, compareOtherMetrics } from './other-metrics.ts'
import { compareTiming, matchAnswers, matchTimings, type MatchedTiming } from './timings.ts'
import { namesAround, tolerated, toleranceOf, tolerancesOf, withRoomFor, type InnerPart } from './tolerate.ts'
import type { Tolerance } from '../task/thresholds/tolerance.ts'
import { releaseIn } from '../results/release.ts'

/** A run to compare. `spec` is null if only a result file is available. */
export interface ComparableRun {
  summary: Summary
  spec: TaskSpec | null
  tags?: Record<string, string>
}

export type { Change, ComparedFigure, ComparedMetric, ComparedRun, Comparison }

/** Whole runs, or the same scenario of each run. */
interface Group {
  part: PartName
  summaries: readonly Summary[]
  obstacles: Message[]
}

type Rated<Part> = Part & InnerPart

interface Rules {
  comparable: boolean
  /** See {@link judge}. */
  comparisons: number
}

/** @param runs two to four runs; the others are compared with the first. */
export function compareRuns(runs: readonly ComparableRun[]): Comparison {
  const { whole, scenarios: groups } = groupsOf(runs.map(({ summary }) => summary))
  const tolerances = tolerancesOf(runs.at(-1)!.summary)
  const rated = compareSteps([whole, ...groups], tolerances)
  const steps = rated.map(({ tolerance: _, responses: __, ...step }) => step)
  const stepResults = runs.map(({ summary }) => stepRowsOf(summary))
  const series = compareSeries(runs.map(({ summary }) => summary))
  const comparisons = 1 + groups.length
  const [timings = [], ...ofScenarios] = compareTimings([whole, ...groups], runs)
  const scenarios = groups.map(({ name, ...group }, i) => ({
    name,
    ...compareGroup(
      group,
      comparisons,
      ofScenarios[i]!,
      tolerances,
      rated.filter(({ scenario }) => scenario === name),
    ),
  }))
  const ratedScenarios = scenarios.map((one, i) => ({
    ...one,
    tolerance: toleranceIn(groups[i]!, tolerances),
    responses: measurementsOf(groups[i]!.summaries[0]!).responses,
  }))
  return {
    schema: 'stampede.comparison/1',
    runs: runs.map(comparedRun),
    warnings: warningsOf(runs),
    differences: specDifferences(runs.map(({ spec }) => spec)),
    tolerances,
    ...compareGroup(whole, comparisons, timings, tolerances, rated, ratedScenarios),
    ...(scenarios.length === 0 ? {} : { scenarios }),
    ...(steps.length === 0 ? {} : { steps }),
    ...(stepResults.some((rows) => rows.length > 1) ? { stepResults } : {}),
    ...(series.length === 0 ? {} : { series }),
  }
}

/** Why the runs cannot be compared, and other remarks. */
export function warningsOf(runs: readonly ComparableRun[]): Message[] {
  const { whole, remarks } = groupsOf(runs.map(({ summary }) => summary))
  const course = whole.obstacles.length > 0 ? [] : runs.slice(1).flatMap((run) => otherCourse(runs[0]!, run) ?? [])
  return [...whole.obstacles, ...course.slice(0, 1), ...remarks]
}

/** Why no change between these runs can be judged. Empty if they are comparable. */
export function obstaclesOf(summaries: readonly Summary[]): Message[] {
  return groupsOf(summaries).whole.obstacles
}

function groupsOf(summaries: readonly Summary[]): {
  whole: Group
  scenarios: (Group & { name: string })[]
  remarks: Message[]
} {
  const scenarios = sharedScenarios(summaries).map((name) => {
    const own = runsOfScenario(summaries, name)
    return { name, part: { scenario: name }, summaries: own, obstacles: findObstacles(own).obstacles }
  })
  const { obstacles, remarks } = findObstacles(summaries)
  obstacles.push(
    ...otherScenarios(summaries),
    ...scenarios.flatMap(({ name, obstacles }) =>
      obstacles.map((sentence) => msg('verdict.scenario', { name, sentence })),
    ),
  )
  return { whole: { part: {}, summaries, obstacles }, scenarios, remarks }
}

/** Compares the figures of a group. The verdict also covers the steps and scenarios that belong to it. */
function compareGroup(
  group: Group,
  comparisons: number,
  timings: ComparedMetric[],
  tolerances: readonly Tolerance[],
  steps: Rated<ComparedStep>[],
  scenarios: Rated<ComparedScenario>[] = [],
): Omit<ComparedScenario, 'name'> {
  const { part, summaries, obstacles } = group
  const comparable = obstacles.length === 0
  const measured = summaries.map((summary) => measurementsOf(summary, part))
  const rateUnit = summaries[0] === undefined || rateUnitOf(summaries[0]) === 'req/s' ? '/s' : 'iter/s'
  const shownPer = summaries.at(-1)?.rate.shownPer
  const judged = METRICS.map((metric): ComparedMetric => ({
    ...compareMetric(metric, measured, { comparable, comparisons }, rateUnit),
    ...(metric === 'rate' && shownPer && { shownPer }),
  })).concat(timings, compareAnswers(summaries), compareHeld(summaries), compareOtherMetrics(summaries))
  const parts = [
    ...steps.filter(({ transaction }) => !transaction),
    ...scenarios.filter(({ name }) => !steps.some(({ scenario }) => scenario === name)),
  ]
  const metrics = withinTolerance(judged, toleranceIn(group, tolerances), parts, summaries, measured[0])
  if (!comparable) return { comparable, metrics, verdict: 'not-comparable' }
  const verdict = worst([...metrics.flatMap(({ figures }) => figures), ...scenarios, ...steps])
  return { comparable, metrics, verdict, ...cannotTellOf({ metrics, scenarios, steps }) }
}

/** The rows of each group. Like steps, they need a larger change the more of them there are. */
function compareTimings(groups: readonly Group[], runs: readonly ComparableRun[]): ComparedMetric[][] {
  const thresholds = runs.flatMap(({ summary }) => summary.thresholds)
  const matched = groups.map(({ part: { scenario }, summaries }) => {
    const specs = runs.map((run) => (scenario === undefined ? run : scenarioOf(run, scenario))?.spec ?? null)
    return matchTimings(summaries, specs, thresholds)
  })
  const comparisons = comparisonsOfTimings(matched.flat())
  return groups.map(({ obstacles }, i) =>
    matched[i]!.flatMap((timing) => compareTiming(timing, obstacles.length === 0, comparisons)),
  )
}

function comparisonsOfTimings(timings: readonly MatchedTiming[]): number {
  return comparisonsFor(timings.flatMap(({ worse, measured: [base] }) => (worse && base) ?? []))
}

function compareSteps(groups: readonly Group[], tolerances: readonly Tolerance[]): Rated<ComparedStep>[] {
  const matched = groups.flatMap((group) =>
    matchSteps(group).map((step) => {
      const answering = answeringSteps(group, step.part)
      const timings = matchAnswers(group.summaries, answering, step.measured)
      return { ...step, answering, timings, group }
    }),
  )
  const comparisons = comparisonsFor(matched.flatMap(({ measured: [base] }) => base ?? []))
  const ofTimings = comparisonsOfTimings(matched.flatMap(({ timings }) => timings))
  const judged = matched.map(({ part, measured, answering, timings, group }) => {
    const comparable = group.obstacles.length === 0
    const metrics = [
      ...STEP_METRICS.map((metric) => compareMetric(metric, measured, { comparable, comparisons })),
      ...timings.flatMap((timing) => compareTiming(timing, comparable, ofTimings)),
      ...compareAnswers(answering),
    ]
    const responses = measured[0]?.responses ?? 0
    return { part, group, metrics, responses, tolerance: toleranceIn({ ...group, part }, tolerances) }
  })
  const named = judged.filter(({ tolerance }) => tolerance.name !== undefined)
  return judged.map(({ part, group, tolerance, responses, metrics: all }) => {
    const inner = part.transaction ? named.filter((one) => one.group === group && isInside(one.part, part, group)) : []
    const step = { ...part, metrics: withinTolerance(all, tolerance, inner, group.summaries) }
    const found = worst(step.metrics.flatMap(({ figures }) => figures))
    return {
      ...step,
      tolerance,
      responses,
      verdict: found === 'within-noise' && isUndecided(step) ? 'not-judged' : found,
    }
  })
}

function isInside({ step, transaction }: PartName, outer: PartName, { summaries }: Group): boolean {
  return !transaction && namesAround(step, summaries.at(-1)!).includes(outer.step!)
}

function toleranceIn({ part, summaries }: Group, tolerances: readonly Tolerance[]): Tolerance {
  return toleranceOf(tolerances, part, summaries.at(-1)!)
}

/** @param parts the steps and scenarios whose times these figures contain. */
function withinTolerance(
  metrics: readonly ComparedMetric[],
  tolerance: Tolerance,
  parts: readonly InnerPart[],
  summaries: readonly Summary[],
  whole?: Measurements,
): ComparedMetric[] {
  return metrics.map((metric) => ({
    ...metric,
    figures: metric.figures.map((figure, run) =>
      tolerated(figure, metric, withRoomFor(tolerance, parts, run, metric.metric, whole), summaries[run]!),
    ),
  }))
}

/** The results of a step in each run. Empty unless several steps ask a language model; a single one has the run's figures. */
function answeringSteps({ summaries }: Group, { step, transaction }: PartName): Pick<Summary, 'stream'>[] {
  const runs = summaries.map(({ steps }) => steps.filter(({ stream }) => stream?.firstText !== undefined))
  if (transaction || runs.every(({ length }) => length < 2)) return []
  return runs.map((steps) => steps.find(({ name }) => name === step) ?? {})
}

/** Finds each step in each run by its name. The only step of a run is left out, because it has the run's figures. */
function matchSteps({ part: parent, summaries }: Group): { part: PartName; measured: (Measurements | undefined)[] }[] {
  if (summaries.every(({ steps }) => steps.length <= 1)) return []
  const runs = summaries.map(
    (summary) => new Map(stepMeasurementsOf(summary, parent).map((step) => [partKey(step.part), step])),
  )
  const all = new Map(runs.flatMap((steps) => [...steps]))
  return [...all].map(([key, { part }]) => ({
    part,
    measured: runs
      .map((steps) => steps.get(key))
      .map((step) => (step?.part.includesPauses === part.includesPauses ? step : undefined)),
  }))
}

/** Names of the scenarios that all runs have. */
function sharedScenarios([base, ...others]: readonly Summary[]): string[] {
  const names = (base?.scenarios ?? []).map(({ name }) => name)
  return names.filter((name) => others.every(({ scenarios = [] }) => scenarios.some((other) => other.name === name)))
}

function runsOfScenario(summaries: readonly Summary[], name: string): Summary[] {
  return summaries.flatMap((summary) => {
    const place = (summary.scenarios ?? []).findIndex((scenario) => scenario.name === name)
    return scenarioAsRun(summary, place) ?? []
  })
}

function comparedRun({ summary: { run, rate, verdict }, tags = {} }: ComparableRun): ComparedRun {
  const release = releaseIn(tags) ?? run.release
  return {
    id: run.id,
    name: run.name,
    startedAt: run.startedAt,
    method: run.method,
    target: run.target,
    targetRate: rate.target,
    durationMs: run.durationMs,
    verdict,
    ...(release !== undefined && { release }),
    ...(Object.keys(tags).length === 0 ? {} : { tags }),
  }
}

function compareMetric(
  metric: Metric,
  measured: readonly (Measurements | undefined)[],
  { comparable, comparisons }: Rules,
  rateUnit: ComparedMetric['unit'] = '/s',
): ComparedMetric {
  const [base] = measured
  const figures = measured.map((run, index): ComparedFigure => {
    if (index === 0 || base === undefined || run === undefined) return notJudged(run?.value(metric) ?? null)
    const figure = judgeChange(metric, base, run, comparisons)
    return comparable ? figure : { ...notJudged(figure.value, figure.change), noise: figure.noise }
  })
  return { metric, unit: metric === 'rate' ? rateUnit : unitOf(metric), figures }
}

function worst(judged: readonly { verdict: Change | Comparison['verdict'] }[]): Exclude<Change, 'not-judged'> {
  const verdicts = new Set(judged.map(({ verdict }) => verdict))
  return (['worse', 'better', 'tolerated'] as const).find((verdict) => verdicts.has(verdict)) ?? 'within-noise'
}
