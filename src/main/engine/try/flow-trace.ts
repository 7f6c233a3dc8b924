import type { FlowPart } from '../../../shared/task/task.ts'
import { withLists } from '../../../shared/task/workload/enabled-steps.ts'
import type { FlowProgram } from '../iteration/flow-program.ts'

/**
 * Finds the path that a tried iteration takes through its flow. Each part and each list is put into a transaction that
 * is named after its place, so runs pay nothing for this.
 */

export interface FlowTrace {
  /** How often each part and each list was entered. */
  visits: Record<string, number>
  /** The part that was entered last. */
  place?: string
}

/** @param isWaiting the parts are in a loop that waits for a condition. Only there do pauses take time. */
export function tracedFlow(parts: readonly FlowPart[], path = 'flow', isWaiting = false): FlowPart[] {
  const traced = parts.map((part, i): FlowPart => {
    const at = `${path}[${i}]`
    if (typeof part === 'string' || 'parallel' in part) return { transaction: at, do: [part] }
    if ('transaction' in part) return { transaction: at, do: tracedFlow(part.do, `${at}.do`, isWaiting) }
    if ('pause' in part && !isWaiting) return { transaction: at, do: [{ pause: '0s' }] }
    const waits = isWaiting || 'until' in part || 'while' in part
    return { transaction: at, do: [withLists(part, (list, key) => tracedFlow(list, at + key, waits))] }
  })
  return [{ transaction: path, do: traced }]
}

/** @param program compiled from {@link tracedFlow}. */
export function traceOf(program: FlowProgram, isOver: () => boolean): FlowTrace {
  const trace: FlowTrace = { visits: {} }
  program.watcher = {
    begin: (_, transaction) => {
      if (isOver()) return
      trace.place = program.transactions[transaction]!
      trace.visits[trace.place] = (trace.visits[trace.place] ?? 0) + 1
    },
    end: () => {},
  }
  return trace
}
