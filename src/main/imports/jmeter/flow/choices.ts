import type { Counter } from '../../../../shared/task/flow-action.ts'
import type { FlowChoice, FlowPart } from '../../../../shared/task/task.ts'
import { escaped } from '../../common/extractions.ts'
import { commonDivisor } from './shared-sequences.ts'

/** Parts of a plan that only some iterations execute. */

/** Maximum number of turns that a condition names. */
const MAX_LISTED = 500

/** Builds a flow that executes one of the choices at random. Choices with weight 0 are dropped. */
export function chosen(choices: FlowChoice[]): FlowPart[] {
  const possible = choices.filter(({ weight = 1 }) => weight > 0)
  if (possible.length === 1) return possible[0]!.do
  return possible.length === 0 ? [] : [{ choose: possible }]
}

/**
 * Builds a flow that executes all lists in a random order. With more than three lists, not every order is possible, but
 * any list can come first and any two can follow each other.
 */
export function inRandomOrder(lists: readonly FlowPart[][]): FlowPart[] {
  const turned = [lists, lists.toReversed()].flatMap((all) =>
    all.map((_, i) => [...all.slice(i), ...all.slice(0, i)].flat()),
  )
  const orders = new Map(turned.map((order) => [JSON.stringify(order), order]))
  return chosen([...orders.values()].map((order) => ({ do: order })))
}

/** A Throughput controller is executed whenever that brings its share closer to the goal. */
export function inShareOfTurns(counter: Counter, percent: number, parts: FlowPart[]): FlowPart[] {
  const share = Math.max(1, Math.round(percent * 100))
  const period = 10_000 / commonDivisor(10_000, share)
  const turns = Array.from({ length: period }, (_, i) => i + 1).filter((turn) => (turn * share + 4999) % 10_000 < share)
  const matching = (pattern: string): string => `step.${counter.count} matches "${pattern}"`
  if (turns.length <= MAX_LISTED) {
    const condition = turns.length > 1 ? matching(`^(?:${turns.join('|')})$`) : `step.${counter.count} == ${turns[0]}`
    return [
      { ...counter, to: period },
      { if: condition, do: parts },
    ]
  }
  // The counter adds up the shares instead, and its last four digits are the remainder.
  const digits = String(share).padStart(4, '0')
  const below = [...digits].flatMap((digit, i) =>
    digit === '0' ? [] : `${digits.slice(0, i)}[0-${Number(digit) - 1}]${'.'.repeat(3 - i)}`,
  )
  return [
    { ...counter, from: share + 4999, by: share },
    { if: matching(`(?:${below.join('|')})$`), do: parts },
  ]
}

/** The value selects a child by its index or its name. Other numbers select the first child, other names `default`. */
export function switched(value: string, branches: readonly { name: string; parts: FlowPart[] }[]): FlowPart[] {
  const names = branches.map(({ name }) => name)
  const isNamed = (name: string, i: number): boolean => !/^\d+$/.test(name) && names.indexOf(name) === i
  const keys = names.map((name, i) => (isNamed(name, i) ? `0*${i}|${escaped(name)}` : `0*${i}`))
  const test = (operator: string, pattern: string): string =>
    `step.${value} ${operator} ${JSON.stringify(`^(?:${pattern})$`)}`
  const otherwise = String(names.findLastIndex((name) => /^default$/i.test(name)))
  const replaced = {
    if: test('matches', '[0-9]*'),
    do: [{ set: value, value: '0' }],
    else: [{ set: value, value: otherwise }],
  }
  return [
    { if: test('not matches', keys.join('|')), do: [replaced] },
    ...branches.map(({ parts }, i) => ({ if: test('matches', keys[i]!), do: parts })),
  ]
}
