import type { FlowChoice, FlowPart } from '../../../shared/task/task.ts'

/** Parts of a plan that only some iterations execute. */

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

/**
 * Joins consecutive parts that each run in a share of the iterations, such as 70 % and 30 %, into one choice. Each part
 * runs as often as before, but fewer iterations skip them all: none if the shares add up to 100 %.
 */
export function withJoinedShares(parts: readonly FlowPart[]): FlowPart[] {
  const joined: FlowPart[] = []
  for (const part of parts) {
    const [last, next] = [shareIn(joined.at(-1)), shareIn(part)]
    if (last === null || next === null || last.rest + next.rest < 100) joined.push(part)
    else {
      const rest = last.rest + next.rest - 100
      joined.splice(-1, 1, {
        choose: [...last.choices, ...next.choices, ...(rest > 0 ? [{ weight: rest, do: [] }] : [])],
      })
    }
  }
  return joined
}

/** For a part that runs in a share of the iterations: its choices, and the percentage of iterations that skip it. */
function shareIn(part: FlowPart | undefined): { choices: FlowChoice[]; rest: number } | null {
  if (typeof part !== 'object' || !('choose' in part)) return null
  const choices = part.choose.filter((choice) => choice.do.length > 0)
  const [empty, ...others] = part.choose.filter((choice) => choice.do.length === 0)
  return empty === undefined || others.length > 0 ? null : { choices, rest: empty.weight ?? 1 }
}
