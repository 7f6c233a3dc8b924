import { msg } from '../../../shared/messages/en/imports.ts'
import type { Text } from '../../../shared/messages/message.ts'
import type { Values } from './caller.ts'
import { brokenIn, isWithinOwn, supplyOf, withNeeds, type Records, type Supply } from './records.ts'
import type { Call, Resource } from './resources.ts'
import type { Planned } from './steps.ts'
import { reachesElsewhere, SAMPLES, type Supplies } from './supplies.ts'

/** Gives each operation its place in a visit, and tries the visits. */

/** What a user does in one iteration: it gets some records, sends steps with them, and deletes those that it has created. */
export interface Visit {
  supplies: Supply[]
  steps: VisitStep[]
}

export interface VisitStep {
  planned: Planned
  /** Why it is disabled. */
  problem?: { reason: 'failed'; why: Text } | { reason: 'ends-record' | 'untried' } | undefined
}

export interface Placed {
  visits: Visit[]
  /** The calls that are in no visit. */
  leftOut: Map<Call, { reason: 'no-id' | 'not-own' | 'elsewhere' } | { reason: 'refused'; why: string }>
}

/** Reads use records from lists where they can, because those are the real data. Writes use only own records. */
export async function placeCalls(
  calls: readonly Call[],
  resources: readonly Resource[],
  supplies: Supplies,
  records: Records,
): Promise<Placed> {
  for (const resource of resources) await supplies.own(resource)
  const listed: Supply[] = []
  for (const resource of resources) listed.push(...[await supplies.listed(resource)].filter((one) => one !== undefined))
  const supplying = [...supplies.created, ...listed].flatMap(({ planned, removals }) => [planned, ...removals])
  const taken = new Set(supplying.map(({ call }) => call))
  const placing = new Placing(records)
  const open = calls.filter((call) => !taken.has(call))

  const browsing = new Visits()
  for (const call of open.filter(({ isReading }) => isReading)) {
    const needs = await supplies.of(call, 'listed')
    if (needs !== undefined) placing.add(browsing.with(needs), call)
  }
  for (const supply of listed) browsing.with([supply])
  for (const visit of browsing.all) await tryReading(visit, records)
  const read = new Map(
    browsing.all.flatMap((visit) => visit.steps.map((step) => [step.planned.call, { visit, step }] as const)),
  )

  const writing = new Visits()
  for (const supply of supplies.created) placing.addReadBack(writing.with([supply]))
  for (const call of open.toSorted((a, b) => orderOf(a) - orderOf(b))) {
    const before = read.get(call)
    const needs = await supplies.of(call, 'own')
    const isOwn = needs !== undefined && withNeeds(needs).some((one) => one.isOwn)
    if (before !== undefined && (before.step.problem === undefined || !isOwn || brokenIn(needs) !== undefined)) continue
    before?.visit.steps.splice(before.visit.steps.indexOf(before.step), 1)
    if (needs === undefined || (call.isReading && !isOwn)) placing.leftOut.set(call, { reason: 'no-id' })
    else if (!call.isReading && !changesOwn(call, needs)) placing.leftOut.set(call, { reason: 'not-own' })
    else if (!call.isReading && reachesElsewhere(call)) placing.leftOut.set(call, { reason: 'elsewhere' })
    else placing.add(writing.with(needs), call)
  }
  for (const visit of writing.all) if (brokenIn(visit.supplies) === undefined) await tryWriting(visit, records)
  return { visits: [...browsing.all, ...writing.all], leftOut: placing.leftOut }
}

/** One visit for each set of supplies. */
class Visits {
  readonly all: Visit[] = []

  with(supplies: Supply[]): Visit {
    const isSame = (one: Visit): boolean =>
      one.supplies.length === supplies.length && one.supplies.every((supply, i) => supply === supplies[i])
    return this.all.find(isSame) ?? this.all[this.all.push({ supplies, steps: [] }) - 1]!
  }
}

class Placing {
  readonly leftOut: Placed['leftOut'] = new Map()
  readonly #records: Records

  constructor(records: Records) {
    this.#records = records
  }

  add(visit: Visit, call: Call): void {
    if (visit.steps.some(({ planned }) => planned.call === call)) return
    const planned = this.#records.plan(call, visit.supplies)
    const why = this.#records.problemOf(planned)
    if (planned.hasForeignId) this.leftOut.set(call, { reason: 'not-own' })
    else if (why !== undefined) this.leftOut.set(call, { reason: 'refused', why })
    else visit.steps.push({ planned })
  }

  addReadBack(visit: Visit): void {
    const { read } = visit.supplies[0]!.resource
    if (read !== undefined) this.add(visit, read)
  }
}

/** Changes come before reads, which may need them. Actions and deletions may end what the others need. */
function orderOf({ method, isReading, isOfRecord }: Call): number {
  if (isReading) return 2
  return method === 'DELETE' ? 4 : method === 'POST' && !isOfRecord ? 3 : Number(!isOfRecord)
}

/** The id of another resource may name a foreign record by chance, unless it is random or within an own record. */
function changesOwn({ takes }: Call, needs: readonly Supply[]): boolean {
  const resource = takes.at(-1)?.resource
  const supply = resource && supplyOf(resource, needs)
  if (supply?.isOwn !== true) return false
  return (
    supply.resource === resource ||
    supply.isUnmistakable ||
    supply.problem !== undefined ||
    isWithinOwn(resource!, needs)
  )
}

/** Users take any item of a list, so a read must work for several. */
async function tryReading({ supplies, steps }: Visit, records: Records): Promise<void> {
  if (!records.isTried || steps.length === 0) return
  const seen = new Set<string>()
  const isListed = withNeeds(supplies).every(({ isOwn }) => !isOwn)
  for (const sample of supplies.length > 0 && isListed ? SAMPLES : [0])
    await records.within(supplies, sample, async (values) => {
      const ids = withNeeds(supplies).flatMap(({ variables }) => variables.map((name) => values.get(name)))
      if (seen.size === seen.add(JSON.stringify(ids)).size) return
      for (const step of steps)
        if (step.problem === undefined) await tryStep(step, supplies, values, records, seen.size === 1)
    })
  if (seen.size === 0) for (const step of steps) step.problem = { reason: 'failed', why: msg('chains.noRecord') }
}

async function tryStep(
  step: VisitStep,
  supplies: readonly Supply[],
  values: Values,
  records: Records,
  mayVary: boolean,
): Promise<void> {
  const { call } = step.planned
  const { planned, answer } = await records.attempt(
    (variant) => (mayVary ? records.plan(call, supplies, variant) : step.planned),
    values,
  )
  step.planned = planned
  step.problem = answer.ok ? undefined : { reason: 'failed', why: answer.why }
}

/** Without a trial, a user only reads and changes its record. A step that ends the record is disabled, and the rest is tried again. */
async function tryWriting({ supplies, steps }: Visit, records: Records): Promise<void> {
  const isAction = ({ planned: { call } }: VisitStep): boolean =>
    !call.isReading && !(call.isOfRecord && /^(?:PUT|PATCH)$/.test(call.method))
  if (!records.isTried) {
    for (const step of steps)
      if (isAction(step) || step.planned.body?.hasMadeUpId === true) step.problem = { reason: 'untried' }
    return
  }
  const check = steps.find(({ planned }) => planned.call === supplies.at(-1)!.resource.read)
  const tryAll = async (values: Values): Promise<'again' | 'done'> => {
    for (const step of steps.filter(({ problem }) => problem?.reason !== 'ends-record')) {
      await tryStep(step, supplies, values, records, true)
      if (
        step.planned.call.isReading ||
        step.problem !== undefined ||
        check === undefined ||
        check.problem !== undefined
      )
        continue
      if ((await records.send(check.planned, values)).ok) continue
      step.problem = { reason: 'ends-record' }
      // A change may have given the record another id.
      if (/^(?:PUT|PATCH)$/.test(step.planned.call.method)) records.noteLeft(supplies.at(-1)!, values)
      return 'again'
    }
    return 'done'
  }
  for (let isDone = steps.length === 0; !isDone;) {
    const { result, kept } = await records.within(supplies, 0, tryAll)
    isDone = result !== 'again'
    if (result === undefined) for (const step of steps) step.problem = { reason: 'failed', why: msg('chains.noRecord') }
    else if (isDone && kept !== undefined)
      for (const step of steps) if (!step.planned.call.isReading) step.problem ??= { reason: 'ends-record' }
  }
}
