import { significant } from '../../../shared/format.ts'
import { msg } from '../../../shared/messages/en/findings.ts'
import type { Message } from '../../../shared/messages/message.ts'
import type { Diagnosis, Finding } from '../../../shared/results/diagnosis.ts'
import type { Point, Summary } from '../../../shared/results/summary.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { finding, findingsOf, loadText, MAX_FINDINGS } from './findings.ts'
import { findKnee, type Knee } from './evidence/knee.ts'
import { loadAxisOf } from './evidence/load-axis.ts'
import { atLowLoad, curveOf, MIN_BASELINE, risingPart } from './evidence/load-curve.ts'
import { Overload } from './evidence/overload.ts'
import { droppingSeconds, generatorProblem } from './rules/generator.ts'
import { growthIn } from './rules/growth.ts'
import { timelineOf, type Second, type Timeline } from './evidence/timeline.ts'
import { heldLoad } from './goals/held-load.ts'
import { isClosed, totalIterations } from '../../../shared/task/load/load.ts'
import { workloadsIn } from '../../../shared/task/scenarios/scenarios.ts'

/** Adds the diagnosis to a summary, if there is a curve or a finding. */
export function withDiagnosis(summary: Summary, spec: TaskSpec, points: Point[] = summary.points): Summary {
  if (points.length <= MIN_BASELINE) return summary
  const whole = { ...summary, points }
  const timeline = timelineOf(whole, loadAxisOf(spec, summary))
  const diagnosis = diagnose(timeline)
  const held = diagnosis.curve && isPlainRamp(spec) && heldLoad(whole, risingPart(timeline.seconds), diagnosis.findings)
  if (held) diagnosis.held = held
  return diagnosis.curve === undefined && diagnosis.findings.length === 0 ? summary : { ...summary, diagnosis }
}

/** A search has its own answer. Users with a number of iterations leave at times that the plan does not know. */
function isPlainRamp(task: TaskSpec): boolean {
  const isCounted = ({ load }: TaskSpec): boolean => isClosed(load) && totalIterations(load) !== undefined
  return task.tags['capacity'] === undefined && !workloadsIn(task).every(({ spec }) => isCounted(spec))
}

/** Why the target got slow in a run. Without a knee or growth there is no finding about it. */
export function diagnose(timeline: Timeline): Diagnosis {
  const rising = { ...timeline, seconds: risingPart(timeline.seconds) }
  const ofRamp =
    atLowLoad(rising.seconds).length < MIN_BASELINE ? { findings: [] } : diagnoseKnee(rising, findKnee(rising), true)
  const growth = growthIn(timeline).map(({ rule, sentence, seconds, index }) =>
    finding(rule, sentence, seconds, [index]),
  )
  return { ...ofRamp, findings: [...ofRamp.findings, ...growth].slice(0, MAX_FINDINGS) }
}

/** @param timeline its seconds are ordered by rising load. */
export function diagnoseKnee(timeline: Timeline, knee: Knee | null, isRamp = false): Diagnosis {
  const { seconds } = timeline
  const curve = curveOf(timeline, isRamp)
  const ofGenerator = (reason: Message, { load }: Second, during: readonly Second[]): Finding[] => [
    finding('generator', msg('finding.generator', { load: loadText(load, timeline), reason }), during),
  ]
  if (knee === null) {
    const dropping = droppingSeconds(seconds)
    return {
      curve,
      findings: dropping[0] === undefined ? [] : ofGenerator(msg('finding.generator.dropped'), dropping[0], dropping),
    }
  }
  const overload = new Overload(knee, timeline)
  const problem = generatorProblem(overload)
  if (problem !== null) return { curve, findings: ofGenerator(problem, knee.at, knee.after) }
  return {
    curve: { ...curve, knee: { load: significant(knee.at.load), atMs: knee.at.atMs } },
    findings: findingsOf(overload, timeline),
  }
}
