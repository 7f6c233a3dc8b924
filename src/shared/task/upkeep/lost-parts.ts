import { msg } from '../../messages/en/upkeep.ts'
import type { StepSpec } from '../task.ts'
import { partNamedBy } from '../thresholds/group-duration.ts'
import { thresholdOf } from '../thresholds/threshold-parser.ts'
import { EACH_TRANSACTION } from '../thresholds/threshold.ts'
import { transactionsIn } from '../workload/flow.ts'
import { codePart } from '../workload/steps.ts'
import { noteOf, warningNote, type MergeNote } from './merge-types.ts'
import type { Visit } from './placed-steps.ts'
import { isProposedCheck } from './step-changes.ts'
import { valueNamesIn } from './value-names.ts'

/** What goes with removed steps and fields. Each loss has a note. */

export function thresholdsAbout(thresholds: readonly string[], names: readonly string[]): string[] {
  const all = new Set(names.flatMap((name) => [name, codePart(name), `${name} (files)`]))
  return thresholds.filter((expression) => all.has(partNamedBy(thresholdOf({ expression })?.step) ?? ''))
}

/** The names that thresholds can no longer have. */
export function lostNames(before: Visit, after: Visit): string[] {
  const namesOf = ({ steps, flow }: Visit): string[] => {
    const transactions = transactionsIn(flow)
    return [...steps.map(({ name }) => name), ...transactions, ...(transactions.length > 0 ? [EACH_TRANSACTION] : [])]
  }
  const left = new Set(namesOf(after))
  return namesOf(before).filter((name) => !left.has(name))
}

/** Says which checks and code the steps of the task have lost. Proposed checks of a removed step go without saying. */
export function lossNotes(before: Visit, after: Visit): MergeNote[] {
  const left = new Map(after.steps.map((step) => [step.name, step]))
  return before.steps.flatMap((old) => {
    const [step, now] = [old.name, left.get(old.name)]
    const lost = (old.checks ?? []).filter((check) => now?.checks?.includes(check) !== true)
    return [
      ...lost.flatMap((check) => {
        const message = msg('merge.checkRemoved', { step, check })
        if (!isProposedCheck(check)) return [warningNote(message)]
        return now === undefined || check.startsWith('status ') ? [] : [noteOf(message)]
      }),
      ...(now === undefined && (old.before ?? old.after) !== undefined
        ? [warningNote(msg('merge.codeRemoved', { step }))]
        : []),
    ]
  })
}

export function drawnAndSent(steps: readonly StepSpec[]): Set<string> {
  return new Set(valueNamesIn(steps.map(({ request }) => request)).filter((name) => name.startsWith('draw.')))
}

/** A page cannot show a drawn text that no step sends any more. @param former the steps that could send it. */
export function withoutUnsentChecks(steps: readonly StepSpec[], former: readonly StepSpec[]): StepSpec[] {
  const [before, after] = [drawnAndSent(former), drawnAndSent(steps)]
  const isUnsent = (check: string): boolean => valueNamesIn(check).some((name) => before.has(name) && !after.has(name))
  return steps.map((step) =>
    step.checks?.some(isUnsent) === true ? { ...step, checks: step.checks.filter((check) => !isUnsent(check)) } : step,
  )
}
