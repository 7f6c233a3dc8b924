import type { ShownUnit } from '../format.ts'
import type { MessageData } from '../messages/message.ts'
import { answersOf } from '../results/counting/totals/answers.ts'
import { rateUnitOf, unitOfSummary } from '../results/counting/figures/iterations.ts'
import type { Diagnosis } from '../results/diagnosis.ts'
import type { Cause } from '../results/ending.ts'
import type { RunTotals, RunView } from '../results/run.ts'
import { allThresholds } from '../results/scenarios/all-thresholds.ts'
import type { RunEvent, Summary, SummaryWithoutPoints } from '../results/summary.ts'
import type { JudgedThreshold } from '../results/counting/figures/evidence.ts'
import type { EndedRun } from '../results/outcome.ts'
import { stepRowsOf, type StepRow } from '../results/views/step-rows.ts'
import { totalsOfSummary } from '../results/views/totals.ts'
import type { ReachedLoad } from './load.ts'

/** What the overview needs to know of a run. The screen takes it from its view; reports take it from the summary. */
export interface RunFacts {
  /** How it ended, or how it stands while it continues. For `awaited`, see `awaitedAtEnd`. */
  state:
    | { ended: EndedRun }
    | { live: { cause: Cause | undefined; tone: RunView['tone']; awaited: 'visits' | 'responses' | null } }
  sentence: MessageData
  elapsedMs: number
  load: ReachedLoad
  unit: ShownUnit
  totals: RunTotals
  /** What the key figures show: the last seconds of a live run, otherwise the whole run. */
  shown: RunTotals
  isAnswered: boolean
  thresholds: JudgedThreshold[]
  steps: StepRow[]
  events: readonly RunEvent[]
  /** Missing while the run continues. */
  health: Summary['health'] | undefined
  diagnosis: Diagnosis | undefined
}

/** @param load see `loadOfSummary`. */
export function factsOfSummary(summary: SummaryWithoutPoints, load: ReachedLoad): RunFacts {
  const totals = totalsOfSummary(summary, rateUnitOf(summary))
  return {
    state: { ended: summary },
    sentence: summary.sentence,
    elapsedMs: summary.run.durationMs,
    load,
    unit: unitOfSummary(summary),
    totals,
    shown: totals,
    isAnswered: answersOf(totals, summary.errors, summary.statusCodes) > 0,
    thresholds: allThresholds(summary),
    steps: stepRowsOf(summary),
    events: summary.events,
    health: summary.health,
    diagnosis: summary.diagnosis,
  }
}
