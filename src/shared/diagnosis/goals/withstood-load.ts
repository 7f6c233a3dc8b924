import { ITERATION_DURATION } from '../../results/counting/figures/iterations.ts'
import type { Diagnosis, GoalName, WithstoodLoad } from '../../results/diagnosis.ts'
import { allThresholds } from '../../results/scenarios/all-thresholds.ts'
import type { Point, Summary } from '../../results/summary.ts'
import { stepIn } from '../../results/views/step-seconds.ts'
import { highest, sum } from '../evidence/statistics.ts'
import type { Second } from '../evidence/timeline.ts'
import { droppingSeconds } from '../rules/generator.ts'
import { measuresOf, type GoalMeasure, type Usage } from './goal-measures.ts'

type Level = Usage & { load: number }

/** Neighbouring loads are judged together until they have this many responses, or more for a high percentile. */
const MIN_RESPONSES = 20
/** Fewer slow or failed responses may be chance, unless they make the whole run fail. */
const MIN_BAD = 3
/** The time that a load needs at least to show its effect. */
const SETTLE_MS = 3000
/** With these warnings, the target did not get the load that was planned. Only stored results have the first. */
const OTHER_LOAD: ReadonlySet<string> = new Set(['users-not-started', 'users-held-back', 'users-idle'])

/**
 * Up to which load the thresholds of a run held. Null if it has none that can be judged by load, or if they were missed
 * for another reason, such as a passing outage.
 * @param rising the seconds of the run without its ramp-downs.
 */
export function withstoodLoad(
  summary: Summary,
  rising: readonly Second[],
  { curve, findings }: Diagnosis,
): WithstoodLoad | null {
  const ownLimitMs = findings.find(({ rule }) => rule === 'generator')?.fromMs
  if (summary.verdict === 'not-trustworthy' && ownLimitMs === undefined) return null
  if (summary.ending?.warnings.some(({ kind }) => OTHER_LOAD.has(kind))) return null
  const seconds = rising.filter(({ atMs }) => atMs <= (ownLimitMs ?? Infinity))
  const goals = allThresholds(summary).map((goal) => ({ goal, measures: measuresOf(goal, summary) }))
  const loads = new Map(seconds.map(({ atMs, load }) => [atMs, load]))
  const all = goals.flatMap(({ measures }) => measures)
  const judged = all
    .map((measure) => ({ ...measure, levels: levelsOf(measure, summary.points, loads) }))
    .filter(({ levels }) => levels.length > 0)
  const [first] = judged
    .flatMap((one) => crossingOf(one, one.levels) ?? [])
    .sort((a, b) => a.held - b.held || a.load - b.load)
  // A goal has no levels if all its iterations ended after the load.
  const isUnexplained = first === undefined && ownLimitMs === undefined && all.some(({ goal }) => !goal.ok)
  if (judged.length === 0 || isUnexplained) return null
  // A load that was not sent in full, or never answered, was not tested.
  const sent = seconds.slice(0, seconds.length - droppingSeconds(seconds).length)
  const answered = highest(judged.map(({ levels }) => levels.at(-1)!.load))
  // Beyond the rate that the target handles, goals hold only until the backlog has grown.
  const load = Math.min(first?.held ?? answered, highest(sent.map((second) => second.load)), curve?.handled ?? Infinity)
  return {
    load: load === 0 ? null : load,
    missed: first === undefined ? null : { load: first.load, ...nameOf(first.goal) },
    notJudged: goals.flatMap(({ goal, measures }) => (measures.length === 0 ? [nameOf(goal)] : [])),
    ...(load > 0 && isSteep(seconds, load, summary) && { rough: true }),
  }
}

function nameOf({ expression, scenario }: GoalName): GoalName {
  return { expression, ...(scenario && { scenario }) }
}

/** By rising load. Slow responses count for the load at which they were sent. */
function levelsOf({ place, usageIn }: GoalMeasure, points: readonly Point[], loads: Map<number, number>): Level[] {
  const all = points.flatMap((point) => {
    const second = (place.scenario ?? place.step) === undefined ? point : stepIn(point, place)
    const load = loads.get(point.atMs - 1000 * Math.floor((second?.p50 ?? 0) / 1000))
    return second === undefined || load === undefined ? [] : [{ load, ...usageIn(second) }]
  })
  return [...Map.groupBy(all, ({ load }) => load)]
    .map(([load, same]) => ({ load, ...totalOf(same) }))
    .filter(({ count }) => count > 0)
    .sort((a, b) => a.load - b.load)
}

function totalOf(parts: readonly Usage[]): Usage {
  return { count: sum(parts.map(({ count }) => count)), used: sum(parts.map(({ used }) => used)) }
}

/** The load from which a goal stays missed, and the one before it, or 0. Null if it holds at the highest load. */
function crossingOf(
  { goal, budget }: GoalMeasure,
  levels: readonly Level[],
): { goal: GoalName; load: number; held: number } | null {
  const excessOf = ({ count, used }: Usage): number => used - budget * count
  const groups = grouped(levels, Math.max(MIN_RESPONSES, 2 / budget))
  // However bad a group is, it outweighs only one good group. Otherwise a short stall would condemn all higher loads.
  const border = worstTail(groups.map(totalOf).map((group) => Math.min(excessOf(group), budget * group.count)))
  const from = groups.slice(0, Math.max(0, border - 1)).flat().length
  const start = from + worstTail(levels.slice(from).map(excessOf))
  if (start === levels.length || (goal.ok && totalOf(levels.slice(start)).used < MIN_BAD)) return null
  return { goal, load: levels[start]!.load, held: levels[start - 1]?.load ?? 0 }
}

function grouped(levels: readonly Level[], minCount: number): Level[][] {
  const groups: Level[][] = []
  let count = Infinity
  for (const level of levels) {
    if (count >= minCount) {
      groups.push([])
      count = 0
    }
    groups.at(-1)!.push(level)
    count += level.count
  }
  return groups
}

/** The index from which the rest has the highest sum above 0; the length if there is none. */
function worstTail(values: readonly number[]): number {
  let [start, worst, total] = [values.length, 0, 0]
  for (let i = values.length - 1; i >= 0; i--) {
    total += values[i]!
    if (total > worst + 1e-9) [start, worst] = [i, total]
  }
  return start
}

/** Whether the run had been near a load for less than a visit when it left that load. */
function isSteep(seconds: readonly Second[], load: number, summary: Summary): boolean {
  const visits = (summary.scenarios ?? [summary])
    .flatMap(({ metrics = [] }) => metrics)
    .map((metric) => (metric.name === ITERATION_DURATION.name && metric.type === 'trend' ? (metric.p50 ?? 0) : 0))
  const near = seconds.filter((second) => second.load >= 0.75 * load && second.load <= load)
  return near.length > 0 && near.at(-1)!.atMs - near[0]!.atMs + 1000 < Math.max(SETTLE_MS, ...visits)
}
