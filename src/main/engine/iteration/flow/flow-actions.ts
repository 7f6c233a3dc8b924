import { msg } from '../../../../shared/messages/en/flow.ts'
import type { Text } from '../../../../shared/messages/message.ts'
import { show } from '../../../../shared/suggest.ts'
import {
  hasVariables,
  parseTemplate,
  variablesOf,
  type Variable,
} from '../../../../shared/task/expressions/template-text.ts'
import { typeNameOf, VALUE_TYPES, type ValueType } from '../../../../shared/task/expressions/value-types.ts'
import type { Counter, FlowAction, Take } from '../../../../shared/task/flow-action.ts'
import type { FlowPart } from '../../../../shared/task/task.ts'
import { listName, sumOfFlow } from '../../../../shared/task/steps/flow.ts'
import { MAX_THINK_MS, parseThinkTime } from '../../../../shared/task/steps/steps.ts'
import { numberInTurn, turnOf, type VariableValue } from '../../request/random-values.ts'
import { placeInBody, utf8Of } from '../../request/variable-places.ts'
import { asJson, jsonOfType, typeOfTemplate } from '../../request/variable-types.ts'
import { nameAmongValues, variableValue, type ValueSources } from '../../request/variables.ts'
import type { IterationValues } from './conditions.ts'
import type { Assignment, Instruction, Pause, WaitInstruction } from './flow-instructions.ts'
import type { Iteration } from '../state/iteration.ts'
import { timesOfMoment, waitMsOf } from '../../../../shared/task/steps/with-others.ts'
import { limitsOf } from '../../../../shared/task/steps/rate-limits.ts'
import type { QueueItem } from '../../queues/queue-messages.ts'
import type { CodeAction } from '../../../../shared/task/code.ts'

/** Compiles the parts of a flow that contain no steps. */

export interface ValueNames {
  values: IterationValues
  placeOf: (name: string) => number
}

export interface ActionContext extends ValueNames {
  flow: readonly FlowPart[]
  /** Receives the shared counters that iterations reach unequally often, by name. */
  counters: Map<string, UnusedNumbers>
}

/** @param seed differs for each action. */
export function compileAction(
  action: Exclude<FlowAction, CodeAction>,
  seed: number,
  context: ActionContext,
): Instruction {
  if ('pause' in action) return { do: 'pause', ...compilePause(action.pause, seed, context), seed }
  if ('pauseUntil' in action) return { do: 'wait', for: { do: 'until', ...timesOfMoment(action) } }
  if ('rateLimit' in action) return { do: 'wait', for: { do: 'limit', names: limitsOf(action) } }
  if ('take' in action) return { do: 'wait', for: compileTake(action, context) }
  if ('put' in action) {
    const value = compileValue(action.value, seed, context, escapedAsInBody)
    return {
      do: 'wait',
      for: { do: 'put', queue: action.put, value, type: typeOfTemplate(action.value, context.values) },
    }
  }
  if ('append' in action) return compileAppend(action, seed, context)
  const name = 'set' in action ? action.set : action.count
  const [place, typeAt] = [context.placeOf(name), context.placeOf(typeNameOf(name))]
  const value = 'set' in action ? compileValue(action.value, seed, context) : compileCounter(action, context)
  const type = 'set' in action ? typeOfTemplate(action.value, context.values) : () => typeOfCounter(action)
  return { do: 'assign', block: action, place, typeAt, type, value, data: 'count' in action ? action.rowOf : undefined }
}

/** A list that is never emptied would otherwise fill the memory. */
const MAX_LIST_CHARACTERS = 4_000_000

/** If the list or the item is missing, or the list is none or gets too long, the result is missing. */
function compileAppend(action: { append: string; value: string }, seed: number, names: ValueNames): Instruction {
  const name = listName(action.append)
  const [place, typeAt] = [names.placeOf(name), names.placeOf(typeNameOf(name))]
  const [textOf, typeOf] = [
    compileValue(action.value, seed, names, escapedAsInBody),
    typeOfTemplate(action.value, names.values),
  ]
  const value: Assignment = (iteration, before) => {
    const list = iteration.values.get(place)?.trim() ?? ''
    const text = textOf(iteration, before)
    if (text === null || !list.startsWith('[') || !list.endsWith(']')) return null
    const item = jsonOfType(text, typeOf(text, iteration.n))
    if (list.length + item.length > MAX_LIST_CHARACTERS) return null
    return /^\[\s*\]$/.test(list) ? `[${item}]` : `${list.slice(0, -1)},${item}]`
  }
  return { do: 'assign', block: action, place, typeAt, type: () => VALUE_TYPES.json, value, data: undefined }
}

/** With leading zeros, it is a text. */
function typeOfCounter({ digits = 1 }: Counter): ValueType {
  return digits > 1 ? VALUE_TYPES.string : VALUE_TYPES.json
}

function compileTake(take: Take, { placeOf }: ValueNames): WaitInstruction {
  const [place, typeAt] = [placeOf(take.as), placeOf(typeNameOf(take.as))]
  const store = (iteration: Iteration, { text, type }: QueueItem): void => {
    iteration.values.set(place, text)
    iteration.ledger?.provided(place)
    if (typeAt >= 0) iteration.values.set(typeAt, type ?? null)
  }
  return { do: 'take', queue: take.take, waitMs: waitMsOf(take), name: take.as, store }
}

/** Also for the think time of a step. */
export function compilePause(written: string, seed: number, names: ValueNames): Pause {
  if (!hasVariables(written)) return { length: parseThinkTime(written)! }
  const [length, textFor] = [{ minMs: 0, maxMs: 0 }, compileValue(written, seed, names)]
  const read = (iteration: Iteration, seedNumber: number): Text | null => {
    const text = textFor(iteration, turnOf(seedNumber))
    if (text === null) return msg('pause.lacksValue', { pause: written })
    const found = parseThinkTime(text)
    if (found === null || found.minMs > found.maxMs)
      return msg('pause.noDuration', { pause: written, value: show(text) })
    if (found.maxMs > MAX_THINK_MS) return msg('pause.tooLong', { pause: written, value: show(text) })
    Object.assign(length, found)
    return null
  }
  return { length, read }
}

/** @param before the fixed text before the variable. */
type Escape = (value: VariableValue, variable: Variable, before: string, sources: ValueSources) => VariableValue

/** So a value cannot break the JSON or XML around it. */
const escapedAsInBody: Escape = (value, variable, before, sources) => {
  const [inserted, place] =
    'json' in variable ? asJson(variable, value, before, sources) : [value, placeInBody('', before)]
  return { text: (n) => utf8Of(place(inserted.text(n))) }
}

/** If a value in the text is missing, so is the result. */
function compileValue(text: string, seed: number, { values, placeOf }: ValueNames, escape?: Escape): Assignment {
  let [seedNumber, pauseMs] = [0, 0]
  // The flow goes on to the next step before the pauses on its way have passed.
  const now = (): number => Date.now() + Math.round(pauseMs)
  const sources = { ...values, seed, seedNumber: () => seedNumber, now }
  const parsed = parseTemplate(text)
  const parts = (parsed.ok ? parsed.parts : [text]).map((part, i, all) => {
    if (typeof part === 'string') return { text: () => part }
    const value = variableValue(part, sources, i)
    const before = all.slice(0, i).filter((one) => typeof one === 'string')
    return escape?.(value, part, before.join(''), sources) ?? value
  })
  const needs = variablesOf(text)
    .flatMap((variable) => nameAmongValues(variable, values) ?? [])
    .map(placeOf)
  return (iteration, before) => {
    if (needs.some((place) => iteration.values.get(place) === null)) return null
    values.enter?.(iteration)
    seedNumber = numberInTurn(iteration.n, before)
    pauseMs = iteration.pauseMs
    return parts.reduce((result, part) => result + part.text(iteration.n), '')
  }
}

function compileCounter(
  { count, from = 1, by = 1, to, digits = 1, shared }: Counter,
  context: ActionContext,
): Assignment {
  const written = (number: number): string => (number < 0 ? '-' : '') + String(Math.abs(number)).padStart(digits, '0')
  if (shared === true) {
    const length = to === undefined ? Infinity : Math.floor((to - from) / by) + 1
    const assigns = (one: FlowAction): number =>
      Number(('count' in one ? one.count : 'set' in one && one.set) === count)
    const [least, most] = (['min', 'max'] as const).map((end) =>
      sumOfFlow(context.flow, end, () => 0, undefined, assigns),
    )
    const nth = (index: number): string => written(from + by * (index % length))
    if (least === most) return ({ n }, before) => nth((n - 1) * most! + before)
    const numbers = context.counters.get(count) ?? new UnusedNumbers(most!)
    context.counters.set(count, numbers)
    return () => nth(numbers.take())
  }
  const place = context.placeOf(count)
  return ({ values }) => {
    const next = Number(values.get(place) || NaN) + by
    return written(Number.isSafeInteger(next) && ((to ?? next) - next) * by >= 0 ? next : from)
  }
}

/** Beyond this many, and one for each iteration in progress, further blocks are not needed. */
const MAX_SPARE_BLOCKS = 10_000

/**
 * The numbers of a shared counter that iterations reach unequally often. Each iteration adds the block of numbers that it
 * owns, and takes the oldest unused ones of its thread. So no other thread has the same, and one thread leaves no gaps.
 */
class UnusedNumbers {
  readonly #size: number
  /** The numbers of the iterations whose blocks are not used up. */
  readonly #blocks: number[] = []
  /** Of the first block. */
  #used = 0
  #slots = 0

  /** @param size the most numbers that an iteration can take. */
  constructor(size: number) {
    this.#size = size
  }

  add({ n, slot }: { n: number; slot: number }): void {
    this.#slots = Math.max(this.#slots, slot + 1)
    if (this.#blocks.length < MAX_SPARE_BLOCKS + this.#slots) this.#blocks.push(n)
  }

  /** Numbers count from 0. */
  take(): number {
    const number = (this.#blocks[0]! - 1) * this.#size + this.#used
    this.#used = (this.#used + 1) % this.#size
    if (this.#used === 0) this.#blocks.shift()
    return number
  }
}
