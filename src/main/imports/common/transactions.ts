import { MAX_TRANSACTIONS } from '../../../shared/task/schema/flow-schema.ts'
import type { FlowPart } from '../../../shared/task/task.ts'
import { StepNames } from './names.ts'

/** What led to some requests: a click or a page. The requests of one transaction share the object. */
export interface Trigger {
  name: string
}

/**
 * Puts consecutive steps with the same trigger into a transaction. Steps without one, and those beyond the limit of
 * transactions, stay outside.
 */
export function transactionFlow(steps: readonly string[], triggers: readonly (Trigger | undefined)[]): FlowPart[] {
  const names = new StepNames()
  for (const step of steps) names.of(step)
  const flow: FlowPart[] = []
  let parts = flow
  let count = 0
  for (const [i, step] of steps.entries()) {
    const trigger = triggers[i]
    if (trigger !== triggers[i - 1]) {
      parts = trigger === undefined || count++ >= MAX_TRANSACTIONS ? flow : []
      if (parts !== flow) flow.push({ transaction: names.of(trigger!.name), do: parts })
    }
    parts.push(step)
  }
  return flow
}
