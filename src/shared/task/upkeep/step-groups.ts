import { msg } from '../../messages/en/upkeep.ts'
import { nextName } from '../next-name.ts'
import { noteOf, warningNote, type MergeNote, type TransactionChange } from './merge-types.ts'
import type { Adapted } from './adapted-recording.ts'
import { withoutNumber, type PlacedStep } from './placed-steps.ts'
import { isProposedCheck, stepChange, type StepChange } from './step-changes.ts'
import { thresholdsAbout } from './lost-parts.ts'

/** The steps for which the tester makes one choice: those of a transaction, in the task and in the recording. */
export interface StepGroup {
  change: TransactionChange
  olds: PlacedStep[]
  /** Those of `olds` that the recording has too. */
  matched: Map<PlacedStep, StepChange>
  gone: PlacedStep[]
  added: PlacedStep[]
}

interface Members {
  name: string
  olds: PlacedStep[]
  added: PlacedStep[]
}

const MAX_LISTED = 5

export function stepGroups(adapted: Adapted): StepGroup[] {
  const members = membersOf(adapted)
  const ids = idsOf(members)
  const changes = new Map(adapted.links.map((link) => [link.old, stepChange(adapted, link)]))
  return members.flatMap((one): StepGroup[] => {
    const { name, olds, added } = one
    const matched = new Map(olds.flatMap((old) => (changes.has(old) ? [[old, changes.get(old)!] as const] : [])))
    const isFound = matched.size + added.length > 0
    const gone = olds.filter((old) => !matched.has(old) && !adapted.repeats.has(old) && !old.isOptional)
    if (!isFound && gone.length === 0) return []
    const group = { olds, matched, gone, added }
    const judged = olds.length === 0 ? asNew(added) : isFound ? asFound(group) : asGone(adapted, name, olds)
    return [{ ...group, change: { id: ids.get(one)!, name, otherValues: [], ...judged } }]
  })
}

/** The transactions of the task keep their names, as they do in the result. */
function idsOf(members: readonly Members[]): Map<Members, string> {
  const rank = ({ olds: [first] }: Members): number => (first === undefined ? 2 : Number(first.transaction === null))
  const ids = new Map<Members, string>()
  for (const one of members.toSorted((a, b) => rank(a) - rank(b))) {
    const taken = [...ids.values()]
    ids.set(one, taken.includes(one.name) ? nextName(one.name, taken) : one.name)
  }
  return ids
}

type Judged = Omit<TransactionChange, 'id' | 'name' | 'otherValues'> & { otherValues?: MergeNote[] }

function asNew(added: readonly PlacedStep[]): Judged {
  return { state: 'new', details: [requestsNote(added)], choices: ['new', 'remove'], choice: 'new' }
}

function asFound({ matched, gone, added }: Omit<StepGroup, 'change'>): Judged {
  const details = [
    ...[...matched.values()].flatMap((change) => change.details),
    ...added.map(({ step }) => noteOf(msg('merge.newRequest', { step: withoutNumber(step.name) }))),
    ...gone.map(({ step }) => noteOf(msg('merge.requestGone', { step: step.name }))),
    ...gone.flatMap(ownWork),
  ]
  const otherValues = withoutRepeats([...matched.values()].flatMap((change) => change.otherValues))
  const withValues = otherValues.length === 0 ? [] : (['recorded'] as const)
  return details.length === 0
    ? { state: 'same', details, otherValues, choices: ['old', ...withValues, 'remove'], choice: 'old' }
    : { state: 'changed', details, otherValues, choices: ['new', ...withValues, 'old', 'remove'], choice: 'new' }
}

/** A header or an id is often the same in all steps of a click. */
function withoutRepeats(notes: readonly MergeNote[]): MergeNote[] {
  const keyOf = ({ text, messages }: MergeNote): string => {
    const { name, value, recorded } = messages?.['text']?.params ?? {}
    return value === undefined ? text : String([name, value, recorded])
  }
  return [...Map.groupBy(notes, keyOf).values()].map(([first]) => first!)
}

/** The tester may just not have clicked it this time. So it stays by default if any of their work would go with it. */
function asGone({ workload }: Adapted, name: string, olds: readonly PlacedStep[]): Judged {
  const thresholds = thresholdsAbout(workload.thresholds, [name, ...olds.map(({ step }) => step.name)])
  const own = [
    ...thresholds.map((threshold) => warningNote(msg('merge.hasThreshold', { threshold }))),
    ...olds.flatMap(ownWork),
  ]
  const isOwn = own.length > 0 || olds.every(({ step }) => !/^[A-Z]+ \//.test(step.name))
  return {
    state: 'gone',
    details: [requestsNote(olds), ...own],
    choices: ['old', 'remove'],
    choice: isOwn ? 'old' : 'remove',
  }
}

function ownWork({ step: { name: step, checks = [], before, after } }: PlacedStep): MergeNote[] {
  return [
    ...checks.filter((check) => !isProposedCheck(check)).map((check) => msg('merge.hasCheck', { step, check })),
    ...((before ?? after) === undefined ? [] : [msg('merge.hasCode', { step })]),
  ].map(warningNote)
}

function requestsNote(steps: readonly PlacedStep[]): MergeNote {
  const names = [...new Set(steps.map(({ step }) => withoutNumber(step.name)))]
  const requests = [...names.slice(0, MAX_LISTED), ...(names.length > MAX_LISTED ? ['…'] : [])].join(', ')
  return noteOf(msg('merge.requests', { requests }))
}

/** In the order of the task. New transactions follow the one before them in the recording. */
function membersOf({ olds, news, links, repeats }: Adapted): Members[] {
  const partners = new Map(links.flatMap(({ old, now }) => [[old, now] as const, [now, old] as const]))
  const byHolder = new Map<object, Members>()
  const groupOf = new Map<PlacedStep, Members>()
  for (const old of olds) {
    // Steps that run once have no transaction, so they are grouped as they were recorded.
    const transaction = old.transaction ?? partners.get(old)?.transaction
    const group = byHolder.getOrInsertComputed(transaction ?? old, () => ({
      name: transaction?.transaction ?? old.step.name,
      olds: [],
      added: [],
    }))
    groupOf.set(old, group)
    group.olds.push(old)
  }
  const groups = [...byHolder.values()]
  let last: Members | undefined
  for (const [i, now] of news.entries()) {
    if (partners.has(now)) last = groupOf.get(partners.get(now)!)
    if (partners.has(now) || repeats.has(now)) continue
    const name = now.transaction?.transaction ?? now.step.name
    const isSibling = (one: PlacedStep): boolean =>
      now.transaction !== null && one.transaction === now.transaction && groupOf.has(partners.get(one) ?? one)
    const sibling = news.slice(0, i).findLast(isSibling) ?? news.find(isSibling)
    const isEmptied = ({ name: other, olds: own, added }: Members): boolean =>
      added.length === 0 && withoutNumber(other) === withoutNumber(name) && !own.some((old) => partners.has(old))
    const known = sibling === undefined ? groups.find(isEmptied) : groupOf.get(partners.get(sibling) ?? sibling)
    const group = known ?? { name, olds: [], added: [] }
    if (!groups.includes(group)) groups.splice(last === undefined ? 0 : groups.indexOf(last) + 1, 0, group)
    group.added.push(now)
    groupOf.set(now, group)
    last = group
  }
  return groups
}
