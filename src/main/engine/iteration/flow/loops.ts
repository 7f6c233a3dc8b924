import { msg } from '../../../../shared/messages/en/flow.ts'
import type { Text } from '../../../../shared/messages/message.ts'
import type { Loop } from '../../../../shared/task/task.ts'
import { loopLimit, loopListName } from '../../../../shared/task/steps/flow.ts'
import { jsonItems } from '../../json/json-items.ts'
import type { Iteration } from '../state/iteration.ts'
import { typeNameOf, VALUE_TYPES } from '../../../../shared/task/expressions/value-types.ts'

/**
 * Called before each repetition of a loop. Returns whether to execute it, or why the iteration fails.
 * @param done the number of repetitions so far.
 */
export type LoopTest = (iteration: Iteration, done: number) => boolean | Text

/** @param placeOf index of an extracted value. */
export function compileLoop(
  loop: Loop,
  placeOf: (name: string) => number,
  compileCondition: (text: string) => (iteration: Iteration) => boolean,
): LoopTest {
  if ('forEach' in loop) return compileForEach(loop, placeOf)
  const limit = loopLimit(loop)
  const isUntil = 'until' in loop
  const condition = isUntil ? loop.until : loop.while
  const holds = compileCondition(condition)
  const atLimit = msg(isUntil ? 'loop.limitUntil' : 'loop.limitWhile', { limit, condition })
  return (iteration, done) => {
    const repeats = isUntil ? done === 0 || !holds(iteration) : holds(iteration)
    return repeats && done === limit ? atLimit : repeats
  }
}

function compileForEach(loop: Extract<Loop, { forEach: string }>, placeOf: (name: string) => number): LoopTest {
  const [from, to] = [placeOf(loopListName(loop)), placeOf(loop.as)]
  const limit = loopLimit(loop)
  const list = loop.forEach
  const typeAt = placeOf(typeNameOf(loop.as))
  /** The values that each iteration has left, by its slot, the next one last. Steps in the loop may replace the list. */
  const left: string[][] = []
  return (iteration, done) => {
    if (done === 0) {
      const text = iteration.values.get(from)
      if (text === null) {
        iteration.user.noteMissing(from)
        return iteration.values.problemOf(from) ?? msg('loop.listMissing', { list })
      }
      const items = jsonItems(text)
      if (items === null) return msg('loop.notList', { list })
      if (items.length > limit) return msg('loop.listTooLong', { list, limit })
      left[iteration.slot] = items.reverse()
    }
    const item = left[iteration.slot]!.pop()
    if (item === undefined) return false
    iteration.values.set(to, valueOf(item))
    iteration.ledger?.provided(to)
    if (typeAt >= 0) iteration.values.set(typeAt, item.startsWith('"') ? VALUE_TYPES.string : VALUE_TYPES.json)
    return true
  }
}

/** As in extractions, a string loses its quotes and null counts as missing. */
function valueOf(item: string): string | null {
  if (item === 'null') return null
  return item.startsWith('"') ? (JSON.parse(item) as string) : item
}
