import type { FlowBlock, FlowPart } from '../../../shared/task/task.ts'
import { withLists } from '../../../shared/task/workload/enabled-steps.ts'
import { isLoop, stepsIn } from '../../../shared/task/workload/flow.ts'
import { nextRowsOf } from '../../../shared/task/workload/loop-rows.ts'
import { formatThinkTime, MAX_THINK_MS, parseThinkTime } from '../../../shared/task/workload/steps.ts'
import { sumOfPauses } from './pauses.ts'

/** Shortens a flow without changing what it does. */

/** A pause after a step becomes its think time. @param thinkTimes receives them, by step. */
export function tidyFlow(flow: readonly FlowPart[], thinkTimes: Map<string, string>): FlowPart[] {
  const steps = stepsIn(flow)
  const addTo = (last: FlowPart | undefined, pause: string): boolean => {
    if (typeof last === 'object' && 'transaction' in last) return addTo(last.do.at(-1), pause)
    if (typeof last !== 'string' || steps.indexOf(last) !== steps.lastIndexOf(last)) return false
    const sum = sumOfPauses([parseThinkTime(thinkTimes.get(last) ?? '0s')!, parseThinkTime(pause)!])
    if (sum.maxMs <= MAX_THINK_MS) thinkTimes.set(last, formatThinkTime(sum))
    return sum.maxMs <= MAX_THINK_MS
  }
  const tidy = (parts: readonly FlowPart[]): FlowPart[] => {
    const kept: FlowPart[] = []
    for (const part of parts.flatMap((one) => (typeof one === 'string' ? [one] : lifted(withLists(one, tidy)))))
      if (!isPause(part) || !addTo(kept.at(-1), part.pause)) kept.push(part)
    return kept
  }
  return tidy(flow)
}

export function isPause(part: FlowPart | undefined): part is { pause: string } {
  return typeof part === 'object' && 'pause' in part
}

/** Moves a pause out of the start of a transaction, and `nextRow` up to its loop. */
function lifted(block: FlowBlock): FlowPart[] {
  const [first, ...others] = 'do' in block ? block.do : []
  if ('transaction' in block && isPause(first) && others.length > 0) return [first, ...lifted({ ...block, do: others })]
  const isWhole = typeof first === 'object' && 'repeat' in first && first.repeat === 1 && others.length === 0
  if (!isWhole || !('repeat' in block || isLoop(block))) return [block]
  const nextRow = [...nextRowsOf(block), ...nextRowsOf(first)]
  return new Set(nextRow).size < nextRow.length ? [block] : [{ ...block, nextRow, do: first.do }]
}
