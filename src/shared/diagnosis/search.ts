import type { SearchDiagnosis } from '../results/diagnosis.ts'
import type { SeriesInfo } from '../results/monitoring.ts'
import { diagnoseKnee } from './diagnose.ts'
import { earliest } from './evidence/knee.ts'
import type { Slowdown } from './evidence/slowdown.ts'
import { symptomsOf, type Symptom } from './evidence/symptoms.ts'
import type { Second, Timeline } from './evidence/timeline.ts'

/** Brief levels are joined until the overload can be compared with so many seconds. */
const HEALTHY_SECONDS = 10

/** A run of a capacity search. */
export interface TestedRate extends Timeline {
  runId: string
  rate: number
}

/**
 * One diagnosis for all runs of a capacity search. It compares the highest rate with the best of the others. Of a rate
 * that was tested twice, the later run counts. Null if there are fewer than two rates.
 */
export function diagnoseSearch(tested: readonly TestedRate[]): SearchDiagnosis | null {
  const latest = new Map(tested.filter(({ seconds }) => seconds.length > 0).map((run) => [run.rate, run]))
  const runs = [...latest.values()].sort((a, b) => a.rate - b.rate)
  const top = runs.at(-1)
  if (top === undefined || runs.length < 2) return null
  const levels = runs.map((run) => inOrderOf(top.series, run))
  const timeline = { ...top, seconds: levels.flat() }
  const knees = symptomsOf(timeline).flatMap((symptom) => kneeOf(levels, symptom) ?? [])
  return {
    ...diagnoseKnee(
      timeline,
      earliest(knees, ({ at }) => at.load, 0),
    ),
    runId: top.runId,
  }
}

function kneeOf(levels: readonly Second[][], symptom: Symptom): Slowdown | null {
  const values = levels.map((seconds) => symptom.typical(seconds.map(symptom.valueOf)))
  const limit = symptom.limit(Math.min(...values.filter((value) => !Number.isNaN(value))))
  const before = levels
    .filter((_, i) => values[i]! <= limit)
    .reduce((sofar, level) => (sofar.length < HEALTHY_SECONDS ? [...sofar, ...level] : sofar), [])
  const at = levels[values.findLastIndex((value) => !(value > limit)) + 1]?.[0]
  const after = levels.at(-1)!
  return before.length > 0 && at !== undefined && symptom.isClear(before, after)
    ? { shape: 'knee', symptom, at, before, after, levels }
    : null
}

/** Each run numbers its series in the order in which it saw them. */
function inOrderOf(wanted: readonly SeriesInfo[], { series, seconds }: Timeline): Second[] {
  const indexes = wanted.map(({ monitor, subject, name }) =>
    series.findIndex((one) => one.monitor === monitor && one.subject === subject && one.name === name),
  )
  return seconds.map((second) => ({ ...second, monitored: indexes.map((index) => second.monitored?.[index] ?? null) }))
}
