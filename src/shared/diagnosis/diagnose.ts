import { roundedRate, significant } from '../format.ts'
import { msg } from '../messages/en/findings.ts'
import type { Message } from '../messages/message.ts'
import type { Diagnosis, Finding, LoadCurve } from '../results/diagnosis.ts'
import type { Point, Summary } from '../results/summary.ts'
import type { TaskSpec } from '../task/task.ts'
import { finding, findingsOf, MAX_FINDINGS } from './findings.ts'
import { loadMessage } from './symptom-text.ts'
import { constantOverload, hasBacklog, isSlow } from './evidence/constant-overload.ts'
import { findEpisodes } from './evidence/episodes.ts'
import type { Slowdown } from './evidence/slowdown.ts'
import { handledRate } from './evidence/handled-rate.ts'
import { findKnee } from './evidence/knee.ts'
import { loadAxisOf } from './evidence/load-axis.ts'
import { atLowLoad, curveOf, MIN_BASELINE, risingPart } from './evidence/load-curve.ts'
import { Overload } from './evidence/overload.ts'
import { droppingSeconds, generatorProblem } from './rules/generator.ts'
import { growthIn } from './rules/growth.ts'
import { timelineOf, type LoadAxis, type Second, type Timeline } from './evidence/timeline.ts'
import { withstoodLoad } from './goals/withstood-load.ts'
import { isClosed, totalIterations } from '../task/load/load.ts'
import { workloadsIn } from '../task/scenarios/scenarios.ts'

/** Adds the diagnosis to a summary, if there is a curve or a finding. */
export function withDiagnosis(summary: Summary, spec: TaskSpec, points: Point[] = summary.points): Summary {
  if (points.length <= MIN_BASELINE) return summary
  const whole = { ...summary, points }
  const diagnoseBy = (axis: LoadAxis): Diagnosis => {
    const timeline = timelineOf(whole, axis)
    const found = diagnose(timeline)
    const held = found.curve && isPlainRamp(spec) && withstoodLoad(whole, rampOf(timeline), found)
    return held ? { ...found, held } : found
  }
  const first = diagnoseBy(loadAxisOf(spec, summary))
  const byRates = isAboutRates(first, summary) ? diagnoseBy(loadAxisOf(spec, summary, true)) : undefined
  const diagnosis = byRates?.curve === undefined ? first : byRates
  return diagnosis.curve === undefined && diagnosis.findings.length === 0 ? summary : { ...summary, diagnosis }
}

/** Whether the load was counted in users, although what got slow or missed its goal is a scenario with a rate. */
function isAboutRates({ curve, held }: Diagnosis, { scenarios = [] }: Summary): boolean {
  const name = curve?.step ?? held?.missed?.scenario ?? held?.missed?.expression.split(':')[0]
  const isNamed = (scenario: string): boolean => name === scenario || name?.startsWith(`${scenario} › `) === true
  return curve?.unit === 'users' && scenarios.some((one) => one.run.model === 'open' && isNamed(one.name))
}

/** A search has its own answer. Users with a number of iterations leave at times that the plan does not know. */
function isPlainRamp(task: TaskSpec): boolean {
  const isCounted = ({ load }: TaskSpec): boolean => isClosed(load) && totalIterations(load) !== undefined
  return task.tags['capacity'] === undefined && !workloadsIn(task).every(({ spec }) => isCounted(spec))
}

/** Why the target got slow in a run: from a certain load on, at certain times, or throughout. */
export function diagnose(timeline: Timeline): Diagnosis {
  const rising = { ...timeline, seconds: rampOf(timeline) }
  const isRamp = atLowLoad(rising.seconds).length >= MIN_BASELINE
  const ofRamp = isRamp ? diagnoseRamp(timeline, rising.seconds) : { findings: [] }
  const ofTarget = ofRamp.findings.length > 0 ? ofRamp.findings : withoutKnee(timeline)
  const growth = growthIn(timeline).map(({ rule, sentence, seconds, index }) =>
    finding(rule, sentence, seconds, [index]),
  )
  return { ...ofRamp, findings: [...ofTarget, ...growth].slice(0, MAX_FINDINGS) }
}

/** The rising load up to the peak, since the last handover before that. */
function rampOf({ seconds, handoversMs = [] }: Timeline): Second[] {
  const rising = risingPart(seconds)
  const peakMs = rising.at(-1)?.atMs ?? 0
  const fromMs = Math.max(0, ...handoversMs.filter((ms) => ms + 1000 < peakMs))
  return fromMs === 0 ? rising : rising.filter(({ atMs }) => atMs - 1000 >= fromMs)
}

function diagnoseRamp(timeline: Timeline, seconds: Second[]): Diagnosis {
  const knee = findKnee({ ...timeline, seconds })
  const handled = knee === null ? Infinity : handledRate(knee, timeline)
  // A target that collapses handles less afterwards than at its knee.
  const isTooHigh =
    knee !== null && knee.symptom.step !== undefined && handled < knee.at.load && handled > 0.6 * knee.at.load
  const diagnosis = diagnoseKnee(timeline, isTooHigh ? { ...knee, at: { ...knee.at, load: handled } } : knee, seconds)
  const { curve } = diagnosis
  if (curve?.knee == null || handled === Infinity) return diagnosis
  return { ...diagnosis, curve: { ...curve, handled: Math.max(curve.knee.load, roundedRate(handled, curve.shownPer)) } }
}

/** @param ramp the seconds of a run without its ramp-downs. Without them, the timeline is ordered by rising load. */
export function diagnoseKnee(timeline: Timeline, knee: Slowdown | null, ramp?: Second[]): Diagnosis {
  const seconds = ramp ?? timeline.seconds
  const curveFor = (step?: string): LoadCurve => curveOf({ ...timeline, seconds }, ramp !== undefined, step)
  const ofGenerator = (reason: Message, { load }: Second, during: readonly Second[]): Diagnosis => ({
    curve: curveFor(),
    findings: [finding('generator', msg('finding.generator', { load: loadMessage(load, timeline), reason }), during)],
  })
  if (knee === null) {
    const dropping = droppingSeconds(seconds)
    return dropping[0] === undefined
      ? { curve: curveFor(), findings: [] }
      : ofGenerator(msg('finding.generator.dropped'), dropping[0], dropping)
  }
  const overload = new Overload(knee, timeline)
  const problem = generatorProblem(overload)
  if (problem !== null) return ofGenerator(problem, knee.at, knee.after)
  return {
    curve: { ...curveFor(knee.symptom.step), knee: { load: significant(knee.at.load), atMs: knee.at.atMs } },
    findings: findingsOf(overload),
  }
}

function withoutKnee(timeline: Timeline): Finding[] {
  const isBehind = hasBacklog(timeline)
  const episodes = isBehind ? null : findEpisodes(timeline)
  const isExplained = ({ rule }: Finding): boolean => rule !== 'unknown'
  if (episodes !== null) {
    const overload = new Overload(episodes, timeline)
    if (episodes.symptom.kind !== 'errors') return findingsOf(overload)
    // The errors of a run speak for themselves. Many have nothing to do with load, such as those of an expired token.
    const findings = generatorProblem(overload) === null ? findingsOf(overload).filter(isExplained) : []
    if (findings.length > 0) return findings
  }
  const constant = constantOverload(timeline)
  if (constant === null) return []
  const findings = findingsOf(new Overload(constant, timeline))
  return isBehind
    ? findings
    : findings.filter(({ rule }) => showsQueue(rule) || (rule !== 'unknown' && isSlow(constant, timeline)))
}

/** Elsewhere, a process that uses a whole core may just have that much to do. */
function showsQueue(rule: string): boolean {
  return ['pool', 'workers', 'proxy', 'place'].includes(rule)
}
