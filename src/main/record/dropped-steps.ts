import type { ReviewItem, ReviewStep } from '../../shared/contract/recording.ts'
import type { FlowPart } from '../../shared/task/task.ts'
import type { Reviewed } from './review.ts'
import { placeName, sendsLogin, type Step } from './traffic/recorded-step.ts'
import type { OwnObjects } from './writes.ts'

/** The steps that the user has dropped in the review. A step goes with each one whose value it needs. */

/** For each step: the earlier steps that it needs, by index, with the names of the values. */
export type Needs = { step: number; name: string }[][]

/** A step needs those whose responses give it a value, and those that create an object which it asks for. */
export function needsOf(steps: readonly Step[], own: OwnObjects, { piecesOf, anyItems }: Reviewed): Needs {
  const indexes = new Map(steps.map((step, i) => [step, i]))
  return steps.map(({ values }, i) =>
    values.flatMap((value) => {
      const variables = (piecesOf(value) ?? []).flatMap((piece) => (typeof piece === 'string' ? [] : [piece.variable]))
      if (!variables.some((variable) => /^(?:step|draw)\./.test(variable))) return []
      const list = anyItems.find((item) => item.variables.has(value))?.list
      return (list === undefined ? [value.from?.step, own.creatorOf(value)] : [list]).flatMap((source) => {
        const step = indexes.get(source!) ?? i
        return step < i ? [{ step, name: placeName(value.place) }] : []
      })
    }),
  )
}

/** The dropped steps, and all that need one of them. */
export function withDependents(dropped: ReadonlySet<number>, needs: Needs): Set<number> {
  const all = new Set(dropped)
  for (const [i, ofStep] of needs.entries()) if (ofStep.some(({ step }) => all.has(step))) all.add(i)
  return all
}

/** Some steps, and all that they need. */
export function withSources(kept: Iterable<number>, needs: Needs): Set<number> {
  const all = new Set(kept)
  for (const i of all) for (const { step } of needs[i]!) all.add(step)
  return all
}

type Ties = Pick<ReviewStep, 'isDropped' | 'droppedWith' | 'neededBy' | 'beginsSession'>

/** What the review says about dropping each step. @param dropped with their dependents. */
export function tiesOf(steps: readonly Step[], needs: Needs, dropped: ReadonlySet<number>): Ties[] {
  const uses = Map.groupBy(
    needs.flatMap((ofStep, user) => (dropped.has(user) ? [] : ofStep.map((need) => ({ ...need, user })))),
    ({ step }) => step,
  )
  const cookies = new Set<string>()
  return steps.map((step, i) => {
    const known = cookies.size
    for (const [name, field] of step.live?.headers ?? []) if (name === 'set-cookie') cookies.add(field.split('=')[0]!)
    const source = needs[i]!.find((need) => dropped.has(need.step))?.step
    const ofStep = uses.get(i)
    const neededBy = ofStep && {
      steps: [...new Set(ofStep.map(({ user }) => user + 1))],
      values: [...new Set(ofStep.map(({ name }) => name))],
    }
    const isFollowed = steps.some((_, later) => later > i && !dropped.has(later))
    return {
      ...(dropped.has(i) && { isDropped: true as const }),
      ...(source !== undefined && { droppedWith: source + 1 }),
      ...(neededBy && { neededBy }),
      ...((sendsLogin(step) || cookies.size > known) && isFollowed && { beginsSession: true as const }),
    }
  })
}

/** The values that the remaining steps send. */
export function sentItems(items: readonly ReviewItem[], dropped: ReadonlySet<number>): ReviewItem[] {
  return items
    .map((item) => ({ ...item, places: item.places.filter(({ step }) => !dropped.has(step - 1)) }))
    .filter(({ places }) => places.length > 0)
}

/** A recorded flow with only these steps. The transactions keep their names. */
export function flowOf(kept: ReadonlySet<string>, parts: readonly FlowPart[]): FlowPart[] {
  return parts.flatMap((part): FlowPart[] => {
    if (typeof part === 'string') return kept.has(part) ? [part] : []
    if ('parallel' in part) {
      const parallel = part.parallel.filter((name) => kept.has(name))
      return parallel.length < 2 ? parallel : [{ ...part, parallel }]
    }
    if (!('transaction' in part)) return [part]
    const rest = flowOf(kept, part.do)
    return rest.length === 0 ? [] : [{ ...part, do: rest }]
  })
}
