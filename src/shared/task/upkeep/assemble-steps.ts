import { nextName } from '../next-name.ts'
import type { FlowPart, StepSpec } from '../task.ts'
import { blocksIn, stepsIn, transactionsIn } from '../steps/flow.ts'
import { logsOut, sendsPassword } from '../users/logout.ts'
import { keepsUsers } from '../users/user-rows.ts'
import { defined } from '../../records.ts'
import type { Adapted } from './adapted-recording.ts'
import { blockAt, insertBeside, placesOfPart, withoutSteps, withPartNames } from './flow-places.ts'
import { pagesOfIteration, repeatedLogin } from './login-once.ts'
import type { PlacedStep, Visit } from './placed-steps.ts'
import { extractedBy, stepValueNames } from './value-names.ts'

/** Builds the steps and the flow from those of the task and of the recording. */

export interface MergePlan {
  /** Steps of the task or of the recording in a changed form. */
  changed: Map<PlacedStep, StepSpec>
  removed: Set<PlacedStep>
  /** Transactions of the task that are removed. */
  dissolved: Set<string>
  /** Recorded steps. One that is only needed for its values comes without its transaction. */
  added: Map<PlacedStep, { after?: PlacedStep | undefined; isBare?: true }>
  /** Steps that are sent once more, right before a step that needs their values. */
  copies: { source: PlacedStep; before: PlacedStep; step: PlacedStep }[]
  /** Where all added steps go: after this part, or at the start. By default they go where the recording has them. */
  place?: string | null
}

/** As a `place`: after all parts and blocks. */
export const END = ''

export interface Assembled extends Visit {
  /** What each step is made from, by its name. */
  origins: Map<string, PlacedStep>
}

export function emptyPlan(): MergePlan {
  return { changed: new Map(), removed: new Set(), dissolved: new Set(), added: new Map(), copies: [] }
}

export function assembleSteps(adapted: Adapted, plan: MergePlan): Assembled {
  const assembly = new Assembly(adapted, plan)
  for (const now of adapted.news) if (plan.added.has(now)) assembly.add(now)
  for (const copy of plan.copies) assembly.copy(copy)
  return assembly.finish()
}

class Assembly {
  readonly #adapted: Adapted
  readonly #plan: MergePlan
  readonly #steps: StepSpec[]
  readonly #flow: FlowPart[]
  readonly #taken: string[]
  /** The names in the result. A recorded step that the task has already has the name of that one. */
  readonly #names = new Map<PlacedStep, string>()
  readonly #origins = new Map<string, PlacedStep>()
  /** The step or transaction that was added last. */
  #last: string | undefined

  constructor(adapted: Adapted, plan: MergePlan) {
    const { visit, olds, links } = adapted
    this.#adapted = adapted
    this.#plan = plan
    for (const old of olds) this.#names.set(old, old.step.name)
    for (const old of olds) this.#origins.set(old.step.name, old)
    if (plan.place === undefined) for (const { old, now } of links) this.#names.set(now, old.step.name)
    this.#steps = visit.steps.map((step) => plan.changed.get(this.#origins.get(step.name)!) ?? step)
    this.#flow = withPartNames(visit.flow, (name) => name)
    this.#taken = [...this.#origins.keys(), ...transactionsIn(visit.flow)]
  }

  add(now: PlacedStep): void {
    if (this.#names.has(now)) return
    const { news } = this.#adapted
    const at = news.indexOf(now)
    const isThere = (one: PlacedStep): boolean => this.#names.has(one)
    const isSibling = (one: PlacedStep): boolean =>
      isThere(one) && now.transaction !== null && one.transaction === now.transaction
    const previous = news.slice(0, at).findLast(isSibling) ?? this.#plan.added.get(now)!.after
    const next = news.slice(at).find(isSibling)
    if (previous !== undefined) this.#addBeside(now, previous, 'after', next)
    else if (next !== undefined) this.#addBeside(now, next, 'before')
    else this.#addTransaction(now, news.slice(0, at).filter(isThere), news.slice(at).filter(isThere))
  }

  copy({ before, step }: MergePlan['copies'][number]): void {
    const user = this.#names.get(before)!
    const { once } = this.#named(user)
    const name = this.#insert(step, once, this.#indexOf(user))
    const places = placesOfPart(this.#flow, user)
    const place = places.find((one) => 'parallel' in (blockAt(one) ?? {})) ?? places.at(-1)
    place?.list.splice(place.index, 0, name)
  }

  finish(): Assembled {
    const { removed, dissolved } = this.#plan
    const isRemoved = (name: string, transaction?: string): boolean => {
      const origin = this.#origins.get(name)!
      return removed.has(origin) && origin.transaction?.transaction === transaction
    }
    const flow = withoutSteps(this.#flow, isRemoved, dissolved)
    const left = new Set(stepsIn(flow))
    const steps = this.#steps.filter(({ name }) => left.has(name) || !removed.has(this.#origins.get(name)!))
    return { steps, flow, origins: this.#origins }
  }

  #addBeside(now: PlacedStep, sibling: PlacedStep, side: 'before' | 'after', next?: PlacedStep): void {
    const neighbour = this.#names.get(sibling)!
    const name = this.#insert(now, this.#named(neighbour).once, this.#indexOf(neighbour) + Number(side === 'after'))
    const places = placesOfPart(this.#flow, neighbour)
    if (places.length === 0) return
    const near = this.#sourcesOf([name])
    const block = blockAt(places.at(-2))
    const others = block !== null && 'parallel' in block ? block.parallel : [neighbour]
    const isAtOnce = blocksIn(this.#adapted.recordedFlow).some(
      (one) => 'parallel' in one && [now, sibling].every(({ step }) => one.parallel.includes(step.name)),
    )
    if (isAtOnce && !others.some((other) => near.includes(other))) {
      const { list, index } = places.at(-1)!
      if (list === others) list.splice(index + 1, 0, name)
      else list[index] = { parallel: [neighbour, name] }
    } else {
      const following = next === undefined ? [] : [this.#names.get(next)!]
      insertBeside(this.#flow, [neighbour, side], [name], { isInside: true, near: [...near, ...following] })
    }
  }

  #addTransaction(first: PlacedStep, earlier: readonly PlacedStep[], later: readonly PlacedStep[]): void {
    const { added, place } = this.#plan
    const block = added.get(first)!.isBare === true ? null : first.transaction
    const members = block === null ? [first] : [...added.keys()].filter((one) => one.transaction === block)
    const [before, after] = [earlier, later].map((some) => some.map((one) => this.#names.get(one)!))
    const once = this.#sectionOf(first, before!.at(-1), after![0])
    const isInFlow = (name: string): boolean => placesOfPart(this.#flow, name).length > 0
    const previous = place === undefined ? before!.findLast(isInFlow) : (this.#last ?? place ?? undefined)
    const next = after!.find(isInFlow)
    const inOrder = this.#adapted.news.filter((one) => members.includes(one))
    let index = this.#indexAfter(once === undefined ? previous : before!.at(-1), after![0])
    const names = new Map(inOrder.map((one) => [one.step.name, this.#insert(one, once, index++)]))
    if (once !== undefined) return
    const written = block === null ? [first.step.name] : withoutSteps([block], (name) => !names.has(name))
    const parts = withPartNames(written, (name) => names.get(name) ?? this.#freeName(name))
    const near = [...this.#sourcesOf([...names.values()]), ...(next === undefined ? [] : [next])]
    const chosen = place !== undefined && previous !== undefined ? placesOfPart(this.#flow, previous).at(-1) : undefined
    if (chosen !== undefined) chosen.list.splice(chosen.index + 1, 0, ...parts)
    else if (previous === END) this.#flow.push(...parts)
    else if (previous === undefined) this.#flow.unshift(...parts)
    else insertBeside(this.#flow, [previous, 'after'], parts, { isInside: false, near })
    this.#last = transactionsIn(parts)[0] ?? stepsIn(parts)[0]
  }

  /** A page in the middle of a login belongs to the login. */
  #sectionOf(placed: PlacedStep, previous?: string, next?: string): StepSpec['once'] {
    const { workload, links } = this.#adapted
    const { once } = placed.step
    const isPlacedByTester = this.#plan.place !== undefined && this.#plan.added.get(placed)!.isBare !== true
    const ofSession = isPlacedByTester ? undefined : sessionSection(this.#adapted, placed)
    if (ofSession !== undefined) return ofSession
    if (this.#plan.place === undefined) {
      const [before, after] = [previous, next].map((name) => (name === undefined ? name : this.#named(name).once))
      if (after === 'user' && (previous === undefined || before === 'user')) return 'user'
      if (before === 'leave' && (next === undefined || after === 'leave')) return 'leave'
      if (links.some(({ old, now }) => now.step.once === once && old.step.once !== once)) return undefined
    }
    return keepsUsers(workload.load) ? once : undefined
  }

  #indexAfter(previous?: string, next?: string): number {
    if (previous === END) return this.#steps.findLastIndex(({ once }) => once === undefined) + 1
    if (previous === undefined) return next === undefined ? this.#steps.filter(isAtStart).length : this.#indexOf(next)
    const { list, index } = placesOfPart(this.#flow, previous).at(-1) ?? { list: [previous], index: 0 }
    return this.#indexOf(stepsIn([list[index]!]).at(-1) ?? '') + 1
  }

  #insert(origin: PlacedStep, once: StepSpec['once'], index: number): string {
    const name = this.#freeName(origin.step.name)
    this.#steps.splice(index, 0, defined<StepSpec>({ ...(this.#plan.changed.get(origin) ?? origin.step), name, once }))
    this.#names.set(origin, name)
    this.#origins.set(name, origin)
    return name
  }

  #freeName(wanted: string): string {
    const name = this.#taken.includes(wanted) ? nextName(wanted, this.#taken) : wanted
    this.#taken.push(name)
    return name
  }

  /** The steps whose values these use. */
  #sourcesOf(names: readonly string[]): string[] {
    const used = stepValueNames(names.map((name) => this.#named(name)))
    return this.#steps.flatMap((step) => (extractedBy(step).some((name) => used.includes(name)) ? [step.name] : []))
  }

  #indexOf(name: string): number {
    return this.#steps.findIndex((step) => step.name === name)
  }

  #named(name: string): StepSpec {
    return this.#steps[this.#indexOf(name)]!
  }
}

/** A new login or logout runs once if that of the task does. */
function sessionSection({ workload, visit, news, recordedFlow }: Adapted, { step }: PlacedStep): StepSpec['once'] {
  if (!visit.steps.some((own) => own.once === 'user' && sendsPassword(own))) return undefined
  const steps = news.map((one) => one.step)
  const found = repeatedLogin({ load: workload.load, steps, flow: recordedFlow })
  if (found === null || pagesOfIteration(steps, found).includes(step.name)) return undefined
  if (stepsIn(found.login).includes(step.name)) return 'user'
  const logsOutEachTime = visit.steps.some((own) => own.once === undefined && logsOut(own))
  return !logsOutEachTime && stepsIn(found.logout).includes(step.name) ? 'leave' : undefined
}

function isAtStart({ once }: StepSpec): boolean {
  return once === 'setup' || once === 'user'
}
