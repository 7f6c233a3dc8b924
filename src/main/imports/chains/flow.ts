import { MAX_NAMED_STEPS, MAX_TRANSACTIONS } from '../../../shared/task/schema/parts/flow-schema.ts'
import { MAX_STEPS } from '../../../shared/task/steps/steps.ts'
import type { FlowChoice, FlowPart, StepSpec } from '../../../shared/task/task.ts'
import { StepNames } from '../common/names.ts'
import type { ImportNotes } from '../common/notes.ts'
import { brokenIn, withNeeds, type Supply } from './records.ts'
import type { Call } from './resources.ts'
import type { Planned } from './steps.ts'
import type { Visit } from './visits.ts'
import { segmentsOf } from './words.ts'

/** Writes visits as the steps and the flow of a task. Each iteration is one transaction and a pause. */

export interface Flow {
  steps: StepSpec[]
  flow: FlowPart[]
  /** The operations that the task sends. */
  sent: Set<Call>
  transactions: number
  /** Long enough to compare each step with a baseline. */
  load: { users: number; duration: string }
}

/** Of five iterations, four only read. */
const READS_PER_WRITE = 4
const PAUSE = '1s-2s'
/** With that pause and the responses. */
const ITERATION_S = 1.7
const USERS = 10
/** How often the rarest transaction should run. With fewer responses, a gate often cannot judge its steps. */
const RUNS_OF_RAREST = 10
const MAX_MINUTES = 10
const MAX_WEIGHT = 1000

interface Transaction {
  name: string
  visits: Visit[]
  writes: boolean
  isDisabled: boolean
}

/** @param room the number of steps that the task has left. */
export function flowOf(visits: readonly Visit[], calls: readonly Call[], room: number, notes: ImportNotes): Flow {
  const all = transactionsOf(visits, calls)
  const steps = new Steps(room)
  let [transactions, named] = [0, 0]
  const hasRoom = (one: Transaction): boolean => {
    const size =
      enabledIn(one).length + one.visits.flatMap((visit) => visit.steps).filter(({ problem }) => problem).length
    if (transactions === MAX_TRANSACTIONS || named + size > MAX_NAMED_STEPS || !steps.addAll(enabledIn(one)))
      return false
    ;[transactions, named] = [transactions + 1, named + size]
    return true
  }
  // What works gets the room first.
  const fitting = all.filter((one) => !one.isDisabled && hasRoom(one))
  const sent = new Set(fitting.flatMap(enabledIn).map(({ call }) => call))
  for (const { call } of all.filter(({ isDisabled }) => !isDisabled).flatMap(enabledIn))
    if (!sent.has(call)) notes.skip(call.name, 'no-room', { steps: MAX_STEPS, transactions: MAX_TRANSACTIONS })
  const held = [...fitting, ...all.filter((one) => one.isDisabled && hasRoom(one))]
  for (const { planned } of held
    .flatMap((one) => one.visits)
    .flatMap((visit) => visit.steps)
    .filter(({ problem }) => problem !== undefined))
    steps.addAll([{ ...planned, step: { ...planned.step, disabled: true } }], planned)
  const writers = fitting.filter(({ writes }) => writes).length
  const weight = Math.min(
    MAX_WEIGHT,
    Math.max(READS_PER_WRITE, Math.ceil((READS_PER_WRITE * writers) / (fitting.length - writers))),
  )
  const names = new StepNames()
  const blockOf = ({ name, visits: own, isDisabled }: Transaction): FlowPart[] => {
    const parts = own.flatMap((visit) => partsOf(withNeeds(visit.supplies), visit, steps))
    return parts.length === 0 ? [] : [{ transaction: names.of(name), do: parts, ...(isDisabled && { disabled: true }) }]
  }
  // In a branch of its own, a disabled transaction would leave iterations empty.
  const branches = Map.groupBy(
    held.filter(({ isDisabled }) => isDisabled),
    (one) => nearest(one, fitting),
  )
  const choose = fitting.map((one): FlowChoice => ({
    weight: one.writes ? 1 : weight,
    do: [one, ...(branches.get(one) ?? [])].flatMap(blockOf),
  }))
  return {
    steps: withoutUnusedIds(steps.inOrderOfUse),
    flow: [...(choose.length === 1 ? choose[0]!.do : [{ choose }]), { pause: PAUSE }],
    sent,
    transactions: fitting.length,
    load: loadOf(choose.map((one) => one.weight!)),
  }
}

function loadOf(weights: readonly number[]): Flow['load'] {
  const iterations = (RUNS_OF_RAREST * weights.reduce((sum, one) => sum + one, 0)) / Math.min(...weights)
  return { users: USERS, duration: `${Math.min(MAX_MINUTES, Math.ceil((iterations * ITERATION_S) / USERS / 60))}m` }
}

/** A creation may offer a second id, for the fields that refer to its record. */
function withoutUnusedIds(steps: readonly StepSpec[]): StepSpec[] {
  const sent = JSON.stringify(steps.map(({ request }) => request))
  const isUsed = ([name]: [string, string], i: number): boolean =>
    i > 0 || !name.endsWith('_id') || sent.includes(`step.${name}}}`)
  return steps.map((step) =>
    step.extract ? { ...step, extract: Object.fromEntries(Object.entries(step.extract).filter(isUsed)) } : step,
  )
}

/** The transaction whose name begins most like that of another. */
function nearest({ name }: Transaction, others: readonly Transaction[]): Transaction | undefined {
  const sharedBy = (other: Transaction): number => `${name}\n`.split('').findIndex((sign, i) => sign !== other.name[i])
  return others.toSorted((a, b) => sharedBy(b) - sharedBy(a))[0]
}

function enabledIn({ visits }: Transaction): Planned[] {
  return visits.flatMap(({ supplies, steps }) => [
    ...withNeeds(supplies).flatMap(({ planned, removals }) => [planned, ...removals.map(asCleanup)]),
    ...steps.flatMap(({ planned, problem }) => (problem === undefined ? [planned] : [])),
  ])
}

/** A server under load may refuse a deletion at first. */
function asCleanup(planned: Planned): Planned {
  return { ...planned, step: { ...planned.step, cleanup: true, retry: true } }
}

/** Reads without an id go with the first word of their path. */
function transactionsOf(visits: readonly Visit[], calls: readonly Call[]): Transaction[] {
  const start = commonStart(calls)
  const labelOf = ({ template }: Call, length?: number): string =>
    segmentsOf(template).slice(start).slice(0, length).join(' ') || 'root'
  const named = visits.flatMap((visit): Transaction[] => {
    const { supplies, steps } = visit
    if (supplies.length === 0)
      return steps.map((step) => ({
        name: `read ${labelOf(step.planned.call, 1)}`,
        visits: [{ supplies, steps: [step] }],
        writes: false,
        isDisabled: false,
      }))
    const writes = withNeeds(supplies).some(({ isOwn }) => isOwn)
    const name = `${supplies.at(-1)!.isOwn ? 'write' : 'read'} ${supplies.map(({ planned }) => labelOf(planned.call)).join(', ')}`
    return [{ name, visits: [visit], writes, isDisabled: brokenIn(supplies) !== undefined }]
  })
  const subjectOf = ({ name }: Transaction): string => name.replace(/^\w+ /, '')
  const sorted = named.toSorted((a, b) => subjectOf(a).localeCompare(subjectOf(b), 'en'))
  const together = Map.groupBy(sorted, (one) => (one.writes ? one : one.name))
  return [...together.values()].map((same) => {
    const whole = { ...same[0]!, visits: same.flatMap((one) => one.visits) }
    return { ...whole, isDisabled: whole.isDisabled || enabledIn(whole).length === 0 }
  })
}

/** The number of words, such as `api` and `v1`, with which most paths begin. */
function commonStart(calls: readonly Call[]): number {
  const paths = calls.map(({ template }) => segmentsOf(template))
  for (let start = 0; ; start += 1) {
    const longer = paths.filter(({ length }) => length > start + 1)
    const groups = Map.groupBy(longer, (segments) => segments.slice(0, start + 1).join('/'))
    if (![...groups.values()].some(({ length }) => length > 0.8 * paths.length)) return start
  }
}

/** A list may be empty, so what needs its item is in a condition. */
function partsOf([supply, ...rest]: readonly Supply[], visit: Visit, steps: Steps): FlowPart[] {
  if (supply === undefined) return visit.steps.flatMap(({ planned }) => steps.nameOf(planned) ?? [])
  const [first, inner] = [steps.nameOf(supply.planned)!, partsOf(rest, visit, steps)]
  if (supply.isOwn) return [first, ...inner, ...supply.removals.map((one) => steps.nameOf(asCleanup(one))!)]
  const [name] = Object.keys(supply.planned.step.extract!)
  return inner.length === 0 ? [first] : [first, { if: `step.${name} != ""`, do: inner }]
}

/** Visits share a step if they send the same. */
class Steps {
  readonly #steps = new Map<string, StepSpec>()
  readonly #used = new Set<StepSpec>()
  readonly #names = new StepNames()
  readonly #taken = new Set<string>()
  readonly #room: number

  constructor(room: number) {
    this.#room = room
  }

  /** Adds all or none. @param as the step by which a single one is looked up. */
  addAll(all: readonly Planned[], as?: Planned): boolean {
    const fresh = new Map(
      all.map((one) => [keyOf(as ?? one), one.step] as const).filter(([key]) => !this.#steps.has(key)),
    )
    if (this.#steps.size + fresh.size > this.#room) return false
    for (const [key, step] of fresh) {
      const isSecond = this.#taken.size === this.#taken.add(step.name).size
      this.#steps.set(key, {
        ...step,
        name: this.#names.of(isSecond && /step\.new_|draw\./.test(step.request.url) ? `${step.name} (new)` : step.name),
      })
    }
    return true
  }

  nameOf(planned: Planned): string | undefined {
    const step = this.#steps.get(keyOf(planned))
    if (step !== undefined) this.#used.add(step)
    return step?.name
  }

  get inOrderOfUse(): StepSpec[] {
    return [...this.#used]
  }
}

function keyOf({ step }: Planned): string {
  return JSON.stringify(step)
}
