import { msg } from '../../../shared/messages/en/imports.ts'
import { list } from '../common/foreign.ts'
import type { ImportNotes } from '../common/notes.ts'
import type { Values } from './caller.ts'
import { listIn, valueOfPath } from './ids.ts'
import { brokenIn, withNeeds, type Records } from './records.ts'
import type { Call, Resource } from './resources.ts'
import type { Visit, VisitStep } from './visits.ts'

/**
 * Finds the steps that leave records in another resource, such as the account that a server adds for a new alias. The
 * lists are counted before and after a trial. Only if one has grown are the visits repeated, to find the cause.
 */

/** The number of items, by list. */
type Counts = Map<Call, number>

export class Leftovers {
  readonly #records: Records
  readonly #nouns: Map<Call, string>
  #first: Counts = new Map()

  /** Lists that nothing deletes from are logs, which may grow. */
  constructor(records: Records, resources: readonly Resource[]) {
    this.#records = records
    const lists = resources.flatMap((resource) => {
      const { lists: all, noun } = resource
      const isLog =
        !resources.some(({ remove, parent }) => remove !== undefined && parent === resource) &&
        resource.remove === undefined
      const call = all.find((one) => one.call.takes.length === 0)?.call
      return isLog || call === undefined || !records.isTried ? [] : [[call, noun] as const]
    })
    this.#nouns = new Map(lists)
  }

  async begin(): Promise<void> {
    this.#first = await this.#count([...this.#nouns.keys()])
  }

  /** Disables what leaves records, and reports the lists that have grown. */
  async end(visits: readonly Visit[], notes: ImportNotes): Promise<void> {
    const grown = await this.#grownSince(this.#first)
    if (grown.length === 0) return
    const writing = visits.filter(({ supplies }) => supplies.some(({ isOwn }) => isOwn))
    for (const visit of writing.toSorted((a, b) => withNeeds(a.supplies).length - withNeeds(b.supplies).length))
      if (brokenIn(visit.supplies) === undefined) await this.#examine(visit, grown)
    for (const [call, count] of await this.#count(grown))
      if (count > this.#first.get(call)!) notes.skip(`${call.name} (+${count - this.#first.get(call)!})`, 'list-grown')
  }

  async #examine({ supplies, steps }: Visit, lists: readonly Call[]): Promise<void> {
    const before = await this.#count(lists)
    const suspects: VisitStep[] = []
    await this.#records.within(supplies, 0, async (values: Values) => {
      for (const step of steps.filter(({ planned, problem }) => !planned.call.isReading && problem === undefined)) {
        const counts = await this.#count(lists)
        await this.#records.send(step.planned, values)
        if ((await this.#grownSince(counts)).length > 0) suspects.push(step)
      }
    })
    const grown = await this.#grownSince(before)
    if (grown.length === 0) return
    const why = msg('chains.leaves', { name: grown[0]!.name })
    for (const step of suspects) step.problem = { reason: 'failed', why }
    if (suspects.length === 0) supplies.findLast(({ isOwn }) => isOwn)!.problem = why
  }

  async #grownSince(before: Counts): Promise<Call[]> {
    const now = await this.#count([...before.keys()])
    return [...now].flatMap(([call, count]) => (count > before.get(call)! ? [call] : []))
  }

  async #count(lists: readonly Call[]): Promise<Counts> {
    const counts: Counts = new Map()
    for (const call of lists) {
      const { ok, json } = await this.#records.send(this.#records.plan(call, []), new Map())
      const path = ok ? listIn(json, this.#nouns.get(call)!) : undefined
      counts.set(call, list(path && valueOfPath(json, path)).length)
    }
    return counts
  }
}
