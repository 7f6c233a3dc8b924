import type { ShownUnit } from '../format.ts'
import type { MessageData } from '../messages/message.ts'
import { answersOf } from '../results/counting/answers.ts'
import { rateUnitOf, unitOfSummary } from '../results/counting/iterations.ts'
import type { Diagnosis } from '../results/diagnosis.ts'
import type { Cause } from '../results/ending.ts'
import type { RunTotals, RunView } from '../results/run.ts'
import { allThresholds } from '../results/scenarios/all-thresholds.ts'
import type { RunEvent, Summary, SummaryWithoutPoints } from '../results/summary.ts'
import type { JudgedThreshold } from '../results/verdict/evidence.ts'
import { causeOfView, type EndedRun } from '../results/verdict/outcome.ts'
import { reachedLoad, type ReachedLoad } from './load.ts'
import { unitOfView } from '../results/views/rate-units.ts'
import { totalsOfSummary } from '../results/views/run-view.ts'
import { stepRowsOf, stepRowsOfView, type StepRow } from '../results/views/step-rows.ts'

/** What the overview needs to know of a run. The screen takes it from its view; reports take it from the summary. */
export interface RunFacts {
  /** How it ended, or how it stands while it continues. */
  state: { ended: EndedRun } | { live: { cause: Cause | undefined; tone: RunView['tone'] } }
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

export function factsOfView(view: RunView): RunFacts {
  const { run, totals } = view
  const isLive = run.endedAt === null
  // A live run is not green if it is already known to end with a warning.
  const willWarn = view.tone === 'ok' && run.preparation?.warnings.some((one) => one.changesResult) === true
  return {
    state: isLive ? { live: { cause: causeOfView(view), tone: willWarn ? 'warn' : view.tone } } : { ended: run },
    sentence: view.sentence,
    elapsedMs: view.elapsedMs,
    load: reachedLoad(run.spec, view, isLive),
    unit: unitOfView(view),
    totals,
    shown: isLive ? view.recent : totals,
    isAnswered: answersOf(totals, view.errors, view.statusCodes) > 0,
    thresholds: allThresholds(view),
    steps: stepRowsOfView(view),
    events: view.events,
    health: view.health,
    diagnosis: view.diagnosis,
  }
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
