import { hasStepCode } from '../../../task/code.ts'
import { habitsIn } from '../../../task/code/habits.ts'
import { isLoss } from '../totals/error-causes.ts'
import type { RareCounts } from '../../rare-counts.ts'
import type { ErrorGroup, Ledger, StepResult } from '../../summary.ts'
import type { Workload } from '../../../task/workload.ts'

interface Counted {
  isScript: boolean
  sent(): { requests: number } & RareCounts
  statusCodes(): Record<string, number>
  ledger(): Ledger
  errors(): ErrorGroup[]
  steps(): StepResult[]
}

/** A script does not count a WebSocket as a request, but it counts its status. */
export function hasSentNothing(run: Counted): boolean {
  return run.sent().requests === 0 && Object.keys(run.statusCodes()).length === 0
}

/** Whether each iteration of a workload has failed before it could send anything. */
export function hasFailedUnsent(spec: Workload, run: Counted): boolean {
  if (!hasSentNothing(run) && !hasOnlyLoggedOut(spec, run)) return false
  const { completed, failed } = run.ledger()
  // Code that needs no request may be there for its tests, which the thresholds judge.
  const mayOnlyTest = run.isScript || hasOnlyCode(spec)
  const failures = run
    .errors()
    .filter((error) => !isLoss(error))
    .reduce((sum, { kind, count }) => (mayOnlyTest && kind === 'check' ? sum : sum + count), 0)
  // A step with `onFailure: continue` does not fail its iteration.
  const hasAllFailed = failed === completed || (failed === 0 && run.sent().emptyIterations === undefined)
  return completed > 0 && failures >= completed && hasAllFailed
}

function hasOnlyLoggedOut({ steps = [] }: Workload, run: Counted): boolean {
  const logouts = steps.flatMap(({ name, once }) => (once === 'leave' ? name : []))
  if (logouts.length === 0) return false
  const sent = run.steps().reduce((sum, { name, requests }) => (logouts.includes(name) ? sum + requests : sum), 0)
  return sent >= run.sent().requests
}

/** Whether the iterations of a workload have no request to send. */
export function hasOnlyCode(spec: Workload): boolean {
  return (
    hasStepCode(spec) &&
    spec.steps?.every((step) => step.once !== undefined || habitsIn(spec)(step).isPlaceholder) === true
  )
}
