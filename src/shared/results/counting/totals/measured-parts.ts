import { enclosingTransactions, maxRequestsOf, transactionBlocks, transactionsIn } from '../../../task/steps/flow.ts'
import { fileParts } from '../../../task/steps/steps.ts'
import { loginSteps } from '../../../task/thresholds/login-steps.ts'
import { newStepTotal, type StepTotal } from './step-total.ts'
import type { TallyTotal } from './tally-total.ts'
import type { StepFigures, Threshold, ThresholdFigures } from '../../../task/thresholds/threshold.ts'
import type { Workload } from '../../../task/workload.ts'

/** Something that has its own results: a step, a transaction, or a script's requests with the same name. */
export interface MeasuredPart {
  name: string
  transaction?: true
  includesPauses?: true
  /** Only for a step with `once: user`: the thresholds that name it. */
  ofLogin?: readonly Threshold[]
  /** The innermost transaction around it, if that is always the same one. */
  within?: string
  /** Maximum number of requests of one execution: 1 unless it is a transaction. */
  maxRequests: number
}

/** Result of a part that no iteration has reached. */
export const NO_STEP: StepTotal = newStepTotal()

/** A task's steps, transactions and embedded page files, in the order of the tallies. Empty if it has no steps. */
export function measuredParts({ steps = [], flow = [], thresholds }: Workload): MeasuredPart[] {
  const logins = loginSteps({ steps, thresholds })
  const enclosing = enclosingTransactions(flow)
  const around = (name: string): Pick<MeasuredPart, 'within'> => {
    const within = enclosing.get(name) ?? null
    return within === null ? {} : { within }
  }
  const withPauses = new Set(transactionBlocks(flow).flatMap((one) => (one.includePauses ? one.transaction : [])))
  return [
    ...steps.map((step) => ({
      name: step.name,
      ...(logins.has(step.name) && { ofLogin: logins.get(step.name)! }),
      ...around(step.name),
      maxRequests: 1,
    })),
    ...transactionsIn(flow).map((name) => ({
      name,
      transaction: true as const,
      ...(withPauses.has(name) && { includesPauses: true as const }),
      ...around(name),
      maxRequests: maxRequestsOf(name, flow),
    })),
    ...steps.flatMap((step) => fileParts([step]).map((name) => ({ name, ...around(step.name), maxRequests: 1 }))),
  ]
}

/** The requests and groups that a script has executed so far. */
export function foundParts({ names, steps, counts }: Pick<TallyTotal, 'names' | 'steps' | 'counts'>): MeasuredPart[] {
  return names.steps.map((found, place) => ({
    ...found,
    // It is unknown which requests a group contains, so assume that it contains all of them.
    maxRequests: found.transaction === true ? Math.ceil(counts.requests / Math.max(1, steps[place]?.requests ?? 0)) : 1,
  }))
}

/** Index of the part with this name, or -1. If a script's group and request share a name, the request is chosen. */
export function placeOfPart(parts: readonly MeasuredPart[], name: string): number {
  const place = parts.findIndex((part) => part.name === name && part.transaction !== true)
  return place < 0 ? parts.findIndex((part) => part.name === name) : place
}

/** Lets thresholds find the values of steps and transactions. */
export function figuresOfParts(
  parts: readonly MeasuredPart[],
  figuresAt: (part: MeasuredPart, place: number) => StepFigures,
): Pick<ThresholdFigures, 'ofStep' | 'parts'> {
  return {
    ofStep(name, onlyTransaction = false) {
      const place = onlyTransaction
        ? parts.findIndex((part) => part.transaction && part.name === name)
        : placeOfPart(parts, name)
      return place < 0 ? null : figuresAt(parts[place]!, place)
    },
    parts: () =>
      parts.flatMap((part, place) =>
        part.transaction || part.ofLogin
          ? [
              {
                part: { transaction: part.name },
                figures: figuresAt(part, place),
                ...(part.ofLogin && { ofLogin: part.ofLogin }),
              },
            ]
          : [],
      ),
  }
}
