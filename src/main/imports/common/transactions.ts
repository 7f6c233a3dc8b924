import { MAX_TRANSACTIONS } from '../../../shared/task/schema/parts/flow-schema.ts'
import type { FlowPart } from '../../../shared/task/task.ts'
import { StepNames } from './names.ts'

/** What led to some requests: a click or a page. The requests of one transaction share the object. */
export interface Trigger {
  name: string
}

/**
 * Puts consecutive steps with the same trigger into a transaction. Steps without one, and those beyond the limit of
 * transactions, stay outside.
 * @param rounds consecutive steps with the same trigger and the same number here are sent at once.
 */
export function transactionFlow(
  steps: readonly string[],
  triggers: readonly (Trigger | undefined)[],
  rounds: readonly (number | undefined)[] = [],
): FlowPart[] {
  const names = new StepNames()
  for (const step of steps) names.of(step)
  let count = 0
  return consecutive([...steps.keys()], (i) => triggers[i]).flatMap((run): FlowPart[] => {
    const trigger = triggers[run[0]!]
    const parts = consecutive(run, (i) => rounds[i] ?? -1 - i).map((round) =>
      round.length === 1 ? steps[round[0]!]! : { parallel: round.map((i) => steps[i]!) },
    )
    if (trigger === undefined || count++ >= MAX_TRANSACTIONS) return parts
    return [{ transaction: names.of(trigger.name), do: parts }]
  })
}

/** Splits a list wherever the key changes. */
export function consecutive<T>(items: readonly T[], keyOf: (item: T) => unknown): T[][] {
  const runs: T[][] = []
  for (const [i, item] of items.entries()) {
    if (i === 0 || keyOf(item) !== keyOf(items[i - 1]!)) runs.push([])
    runs.at(-1)!.push(item)
  }
  return runs
}
