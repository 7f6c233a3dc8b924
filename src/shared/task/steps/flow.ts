import type { Counter, FlowAction } from '../flow-action.ts'
import type { FlowBlock, FlowPart, Loop, ScenarioSpec, TaskSpec, Transaction } from '../task.ts'
import { taskAndScenarios } from '../parts.ts'

/** What the flow of a task contains: steps, transactions, and how much one iteration can execute. */

/** The names of all steps in a flow, each as often as it is written. */
export function stepsIn(parts: readonly FlowPart[]): string[] {
  return parts.flatMap((part) => (typeof part === 'string' ? [part] : listsIn(part).flatMap(stepsIn)))
}

/** The names of all transactions in a flow, each once. */
export function transactionsIn(parts: readonly FlowPart[]): string[] {
  return [...new Set(transactionBlocks(parts).map(({ transaction }) => transaction))]
}

/** For each step and transaction: the innermost transaction around it, or null if there is none or it varies. */
export function enclosingTransactions(parts: readonly FlowPart[]): Map<string, string | null> {
  const found = new Map<string, string | null>()
  const note = (name: string, around: string | null): void =>
    void found.set(name, !found.has(name) || found.get(name) === around ? around : null)
  const visit = (list: readonly FlowPart[], around: string | null): void => {
    for (const part of list) {
      if (typeof part === 'string') note(part, around)
      else if ('transaction' in part) {
        note(part.transaction, around)
        visit(part.do, part.transaction)
      } else for (const inner of listsIn(part)) visit(inner, around)
    }
  }
  visit(parts, null)
  return found
}

/** Maximum number of requests that one execution of a transaction sends. */
export function maxRequestsOf(name: string, parts: readonly FlowPart[]): number {
  const blocks = transactionBlocks(parts).filter(({ transaction }) => transaction === name)
  return Math.max(...blocks.map((block) => sumOfFlow(block.do, 'max', () => 1)))
}

export function transactionBlocks(parts: readonly FlowPart[]): Transaction[] {
  return blocksIn(parts).filter((block) => 'transaction' in block)
}

/** All blocks of a flow, also those inside others. */
export function blocksIn(parts: readonly FlowPart[] = []): FlowBlock[] {
  return parts.flatMap((part) => (typeof part === 'string' ? [] : [part, ...listsIn(part).flatMap(blocksIn)]))
}

export function listsIn(block: FlowBlock): FlowPart[][] {
  if (isAction(block)) return []
  if ('choose' in block) return block.choose.map((choice) => choice.do)
  if ('parallel' in block) return [block.parallel]
  return 'if' in block ? [block.do, block.else ?? []] : [block.do]
}

const ACTIONS = ['pause', 'pauseUntil', 'rateLimit', 'set', 'append', 'count', 'put', 'take', 'code']

export function isAction(block: FlowBlock): block is FlowAction {
  return ACTIONS.some((kind) => kind in block)
}

/** The names of the values that a flow sets, counts or takes. Virtual users keep them from one iteration to the next. */
export function assignedValues(parts?: readonly FlowPart[]): string[] {
  return blocksIn(parts).flatMap((block) =>
    'set' in block ? block.set : 'count' in block ? block.count : 'take' in block ? block.as : [],
  )
}

export function countersIn(parts?: readonly FlowPart[]): Counter[] {
  return blocksIn(parts).filter((block) => 'count' in block)
}

export function isLoop(block: FlowBlock): block is Loop {
  return 'until' in block || 'while' in block || 'forEach' in block
}

export const DEFAULT_LOOP_LIMIT = 100
export const MAX_LOOP_LIMIT = 10_000

export function loopLimit({ limit = DEFAULT_LOOP_LIMIT }: Loop): number {
  return limit
}

/** The name of the extracted list that a loop goes through. */
export function loopListName({ forEach }: { forEach: string }): string {
  return listName(forEach)
}

/** @param written such as `step.ids`. */
export function listName(written: string): string {
  return written.slice('step.'.length)
}

/** All loops of a flow, including nested ones. */
export function loopsIn(parts: readonly FlowPart[]): Loop[] {
  return parts.flatMap((part) =>
    typeof part === 'string' ? [] : [...(isLoop(part) ? [part] : []), ...listsIn(part).flatMap(loopsIn)],
  )
}

/** The names that the `forEach` blocks of a flow give to their current values. */
export function loopValues(parts: readonly FlowPart[] = []): string[] {
  return loopsIn(parts).flatMap((loop) => ('as' in loop ? [loop.as] : []))
}

/** How often a block is executed; both ends are included. */
export function repetitionsOf(repeat: number | string): { min: number; max: number } {
  const [min = 1, max = min] = String(repeat).split('-').map(Number)
  return { min, max }
}

/**
 * Sums up a cost over the steps that one iteration executes, on the path through the flow where the sum is lowest or
 * highest.
 * @param loops how often each loop is assumed to be executed; by default, as rarely or as often as it can be.
 */
export function sumOfFlow(
  parts: readonly FlowPart[],
  extreme: 'min' | 'max',
  costOf: (step: string) => number,
  loops?: number,
  costOfAction?: (action: FlowAction) => number,
): number {
  const choose = extreme === 'min' ? Math.min : Math.max
  const sumOf = (list: readonly FlowPart[]): number => sumOfFlow(list, extreme, costOf, loops, costOfAction)
  return parts.reduce((sum, part) => {
    if (typeof part === 'string') return sum + costOf(part)
    if (isAction(part)) return sum + (costOfAction?.(part) ?? 0)
    if ('repeat' in part) return sum + repetitionsOf(part.repeat)[extreme] * sumOf(part.do)
    if (isLoop(part))
      return sum + (loops ?? (extreme === 'max' ? loopLimit(part) : Number('until' in part))) * sumOf(part.do)
    if ('if' in part) return sum + choose(sumOf(part.do), sumOf(part.else ?? []))
    if ('choose' in part) return sum + choose(...part.choose.map((choice) => sumOf(choice.do)))
    if ('parallel' in part) return sum + sumOf(part.parallel)
    return sum + sumOf(part.do)
  }, 0)
}

/** Whether a task or one of its scenarios has transactions. The groups of a script are only known while it runs. */
export function mayHaveTransactions(
  task: Pick<ScenarioSpec, 'flow' | 'script'> & Pick<TaskSpec, 'scenarios'>,
): boolean {
  return taskAndScenarios(task).some(({ flow = [], script }) => script !== undefined || transactionsIn(flow).length > 0)
}
