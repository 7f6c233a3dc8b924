import { isDeepStrictEqual } from 'node:util'
import type { Run } from '../../../shared/results/run.ts'
import { matchesFilter, type RunFilter } from '../../../shared/results/views/run-filter.ts'
import { SerialQueue } from '../../../shared/serial-queue.ts'
import { archivedSpec } from '../../../shared/task/secrets/mask-spec.ts'
import { notesOf, type Records, type RunNotes, type RunSync } from '../sync-records.ts'
import { DEFAULT_LIMIT, type LocalTaskStore, type TaskStore } from '../task-store.ts'
import { forCopies } from './copied-runs.ts'
import { nullIf, nullIfUnavailable } from '../../../shared/null-if.ts'

/** How many runs are compared with the cluster at a time. */
const BATCH = 50

/** The runs of this machine together with those of its cluster. Runs are copied only from the cluster, never to it. */
export class CombinedRuns {
  readonly #local: LocalTaskStore
  readonly #cluster: TaskStore
  readonly #records: Records<RunSync>
  /** Changes write to two stores, so they are made one at a time. */
  readonly #changes = new SerialQueue()

  constructor(local: LocalTaskStore, cluster: TaskStore) {
    this.#local = forCopies(local)
    this.#cluster = cluster
    this.#records = local.sync.runs
  }

  async list(filter: RunFilter): Promise<Run[]> {
    const { limit = DEFAULT_LIMIT } = filter
    const shared = (await this.#sharedRuns(filter, limit).catch(nullIfUnavailable)) ?? []
    const all = new Map(shared.map((run) => [run.id, run]))
    const isByNotes = (filter.baseline ?? filter.tag ?? filter.text) !== undefined
    const add = async (own: Run): Promise<void> => {
      const other = all.get(own.id)
      const mayDiffer =
        other === undefined ? isByNotes && this.#records.get(own.id) !== null : !haveSameNotes(own, other)
      const run = mayDiffer ? { ...(other ?? own), ...notesOf((await this.one(own.id)) ?? own) } : (other ?? own)
      all.set(own.id, run)
    }
    await Promise.all((await this.#local.runs(filter)).map(add))
    return [...all.values()]
      .filter((run) => !isByNotes || matchesFilter(run, filter))
      .sort((one, other) => other.startedAt - one.startedAt || (one.id < other.id ? 1 : -1))
      .slice(0, limit)
  }

  async one(id: string): Promise<Run | null> {
    const own = await this.#local.run(id)
    if (own === null) return this.#isDeleted(id) ? null : this.#cluster.run(id)
    const shared = await this.#cluster.run(id).catch(nullIfUnavailable)
    if (shared === null || haveSameNotes(own, shared)) return shared ?? own
    return (await this.#changes.run(() => this.#syncNotes(id)).catch(nullIfUnavailable)) ?? own
  }

  /** The store that has the points and events of a run. */
  async storeOf(id: string): Promise<TaskStore> {
    return this.#isDeleted(id) || (await this.#local.run(id)) !== null ? this.#local : this.#cluster
  }

  /** Prefers the cluster, where the teardown and the baseline are added after the end. */
  async summaryFrom<T>(id: string, read: (store: TaskStore) => Promise<T | null>): Promise<T | null> {
    if (this.#isDeleted(id)) return read(this.#local)
    if ((await this.#local.run(id)) === null) return read(this.#cluster)
    return (await read(this.#cluster).catch(nullIfUnavailable)) ?? read(this.#local)
  }

  annotate(id: string, notes: Partial<RunNotes>): Promise<Run> {
    return this.#changes.run(async () => {
      await this.keep(id).catch(nullIfUnavailable)
      await this.#syncNotes(id).catch(nullIfUnavailable)
      const own = await this.#local.annotateRun(id, notes).catch(nullIf('not-found'))
      if (own === null) return this.#cluster.annotateRun(id, notes)
      return (await this.#syncNotes(id).catch(nullIfUnavailable)) ?? own
    })
  }

  delete(id: string): Promise<void> {
    return this.#changes.run(async () => {
      const [own, record] = [await this.#local.runsEndingWith(id), this.#records.get(id)]
      const deletion = this.#cluster.deleteRun(id)
      if (own.length === 0) await deletion
      else await deletion.catch(record === null ? nullIf('not-found', 'store-unavailable') : nullIf('not-found'))
      if (own.length === 0 || record !== null) this.#records.set(id, { deleted: true })
      await this.#local.deleteRun(id).catch(nullIf('not-found'))
    })
  }

  /** Records a start, so that the run is copied even if it ends while this process is away. */
  async noteStart(id: string): Promise<void> {
    this.#records.set(id, { startedHere: true })
  }

  /** Copies a run of the cluster to this machine, if it has ended. */
  async keep(id: string): Promise<void> {
    if ((await this.#local.run(id)) !== null) return
    const summary = await this.#cluster.summary(id)
    const run = summary && (await this.#cluster.run(id))
    if (run !== null && summary !== null) await this.#local.keepRun({ ...run, spec: archivedSpec(run.spec) }, summary)
  }

  /** Passes on notes and deletions, and copies the runs that were started here and have ended since. */
  async syncAll(): Promise<void> {
    const records = [...this.#records.all()]
    for (let start = 0; start < records.length; start += BATCH)
      await Promise.all(records.slice(start, start + BATCH).map(([id, record]) => this.#sync(id, record)))
  }

  async #sync(id: string, { notes, startedHere, deleted }: RunSync): Promise<void> {
    if ((await this.#local.run(id)) !== null) await this.one(id)
    else if (deleted === true) {
      // The runs of others are only hidden, because the user has deleted a copy.
      if (startedHere === true && (await this.#cluster.deleteRun(id).catch(nullIf('not-found', 'conflict'))) !== null)
        this.#records.set(id, { deleted })
    } else if (notes === undefined) await this.keep(id)
    else this.#records.delete(id) // the copy has exceeded the retention limits
  }

  /** Gives both sides the same notes. Of each field, a change on this machine wins. Null unless both have the run. */
  async #syncNotes(id: string): Promise<Run | null> {
    const shared = await this.#cluster.run(id)
    const [own, record] = [await this.#local.run(id), this.#records.get(id)]
    if (own === null || shared === null) return null
    // A copy without a record can be an imported one. It only fills fields that are empty in the cluster.
    const changes =
      record?.notes === undefined
        ? { ...notesOf(own), ...differences(notesOf({}), notesOf(shared)) }
        : differences(record.notes, notesOf(own))
    const run = haveSameNotes(shared, { ...shared, ...changes }) ? shared : await this.#cluster.annotateRun(id, changes)
    await this.#local.annotateRun(id, differences(notesOf(own), notesOf(run)))
    this.#records.set(id, { ...record, notes: notesOf(run) })
    return run
  }

  /** Reads more runs until the deleted ones are made up for. */
  async #sharedRuns(filter: RunFilter, wanted: number): Promise<Run[]> {
    for (let limit = wanted; ; limit *= 2) {
      const runs = await this.#cluster.runs({ ...filter, limit })
      const shown = runs.filter(({ id }) => !this.#isDeleted(id))
      if (shown.length >= wanted || runs.length < limit) return shown
    }
  }

  #isDeleted(id: string): boolean {
    return this.#records.get(id)?.deleted === true
  }
}

function haveSameNotes(one: Run, other: Run): boolean {
  return isDeepStrictEqual(notesOf(one), notesOf(other))
}

function differences(before: RunNotes, after: RunNotes): Partial<RunNotes> {
  return Object.fromEntries(
    Object.entries(after).filter(([name, value]) => !isDeepStrictEqual(value, before[name as keyof RunNotes])),
  )
}
