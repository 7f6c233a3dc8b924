import { answersOf } from '../results/counting/totals/answers.ts'
import type { RunView } from '../results/run.ts'
import { allThresholds } from '../results/scenarios/all-thresholds.ts'
import { isEnded } from '../results/outcome.ts'
import { awaitedAtEnd } from '../results/views/last-iterations.ts'
import { unitOfView } from '../results/views/rate-units.ts'
import { stepRowsOfView } from '../results/views/step-rows.ts'
import { reachedLoad } from './reached-load.ts'
import type { RunFacts } from './run-facts.ts'

/** The facts of a run on the screen, which may still be running. */
export function factsOfView(view: RunView): RunFacts {
  const { run, totals } = view
  const isLive = run.endedAt === null
  // A live run is not green if it is already known to end with a warning.
  const willWarn = view.tone === 'ok' && run.preparation?.warnings.some((one) => one.changesResult) === true
  return {
    state: isEnded(run)
      ? { ended: run }
      : { live: { cause: view.cause, tone: willWarn ? 'warn' : view.tone, awaited: awaitedAtEnd(view) } },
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
