import { parseDuration } from '../../../shared/duration.ts'
import { VALUE_TYPES } from '../../../shared/task/expressions/value-types.ts'
import { MAX_THINK_MS } from '../../../shared/task/steps/steps.ts'
import { DEFAULT_WAIT } from '../../../shared/task/steps/with-others.ts'
import type { FlowWaits } from '../iteration/flow/flow-waits.ts'
import type { Flight } from '../iteration/state/flight.ts'
import type { QueueItem } from '../queues/queue-messages.ts'
import { valueOfJson } from './exact-json.ts'
import type { ScriptCall } from './script-call.ts'
import { isJsonValue, textOfVariable } from './variable-texts.ts'

/** `pm.queues`: the `put` and `take` of a flow, for code. Postman does not have it. */
export interface CodeQueues {
  put(queue: unknown, value: unknown): void
  /** Resolves with undefined if no value comes. @param wait such as `10s`, or a number of ms. */
  take(queue: unknown, wait?: unknown): Promise<unknown>
}

/** @param waits undefined in the setup and the teardown. @param running the script that calls, and its iteration. */
export function codeQueues(
  waits: FlowWaits | undefined,
  running: () => { call: ScriptCall; flight: Flight },
): CodeQueues {
  const having = (queue: unknown): FlowWaits => {
    if (typeof queue === 'string' && waits?.has(queue) === true) return waits
    throw new TypeError(
      "pm.queues needs the name of its queue in quotes, as in pm.queues.take('orders'), and does not work in the setup or the teardown",
    )
  }
  return {
    put(queue, value) {
      const text = textOfVariable(value)
      if (text === null) throw new TypeError('pm.queues.put needs a value')
      const type = isJsonValue(value) ? VALUE_TYPES.json : VALUE_TYPES.string
      having(queue).put(running().flight.iteration, queue as string, { text, type })
    },
    take(queue, wait = DEFAULT_WAIT) {
      const waitMs = typeof wait === 'number' ? wait : parseDuration(String(wait))
      if (waitMs === null || !(waitMs >= 0 && waitMs <= MAX_THINK_MS))
        throw new RangeError("pm.queues.take waits for at most 10 minutes, written as '10s' or in ms")
      const { call, flight } = running()
      const { promise, resolve } = Promise.withResolvers<unknown>()
      const end = having(queue).take(flight, queue as string, waitMs, (item) =>
        resume(() => resolve(valueOfItem(item, call.keepsTypes))),
      )
      const resume = call.suspendUntil(end)
      return promise
    },
  }
}

function valueOfItem(item: QueueItem | null, keepsTypes: boolean): unknown {
  return item?.type === VALUE_TYPES.json ? valueOfJson(item.text, keepsTypes) : item?.text
}
