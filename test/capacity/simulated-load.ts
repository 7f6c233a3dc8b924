import { Checks } from '../../src/main/engine/measure/checks.ts'
import { Recorder, recordTimes } from '../../src/main/engine/measure/recorder.ts'
import { RunPeriod } from '../../src/main/node/run/run-period.ts'
import { RunGauges } from '../../src/shared/results/counting/series/run-gauges.ts'
import { newRun } from '../../src/shared/results/views/run-view.ts'
import { searchPlan, type SearchBy } from '../../src/shared/task/running/search-plan.ts'
import { requireTaskSpec } from '../../src/shared/task/schema/task-schema.ts'
import type { TaskSpec } from '../../src/shared/task/task.ts'
import { amountAt, changedLoad } from '../../src/shared/task/workload/changed-load.ts'
import { parseThinkTime } from '../../src/shared/task/steps/steps.ts'
import { SEARCH_TAG, taskLoad } from '../../src/shared/task/workload/task-load.ts'
import { sample } from '../shared/samples.ts'

/** Returns the response time for a request at an instant, or null for an error. */
export type Server = (now: number) => number | null

const TICK_MS = 10
/** A change of the load reaches the nodes after this time. */
const CHANGE_MS = 1000
const LONGEST_MS = 3_600_000

/** Executes the steps of a task in simulated time. As in the engine, an error ends a visit, and users leave between visits. */
export class Visits {
  now = 0
  onStart = (): void => {}
  onResponse = (_step: number, _ms: number | null): void => {}
  onEnd = (_startedAt: number, _hasFailed: boolean): void => {}
  readonly #timers = new Map<number, (() => void)[]>()
  readonly #pauses: (() => number)[]
  readonly #logins: number
  readonly #isClosed: boolean
  readonly #server: Server
  #busy = 0
  #users = 0
  #due = 0

  constructor({ steps = [{}], load }: TaskSpec, server: Server, random: () => number) {
    this.#pauses = steps.map(({ thinkTime = '' }) => {
      const { minMs = 0, maxMs = 0 } = parseThinkTime(thinkTime) ?? {}
      return () => minMs + random() * (maxMs - minMs)
    })
    this.#logins = steps.filter(({ once }) => once === 'user').length
    this.#isClosed = load.rate === undefined
    this.#server = server
  }

  get inFlight(): number {
    return this.#busy
  }

  run(ms: number, levelAt: (now: number) => number): void {
    for (const end = this.now + ms; this.now < end; this.now += TICK_MS) {
      for (const work of this.#timers.get(this.now) ?? []) work()
      this.#timers.delete(this.now)
      const level = levelAt(this.now)
      this.#due = this.#isClosed ? level - this.#busy : this.#due + (level * TICK_MS) / 1000
      for (; this.#due >= 1; this.#due--) {
        const isNew = ++this.#busy > this.#users
        this.#users = Math.max(this.#users, this.#busy)
        this.onStart()
        this.#step(isNew ? 0 : this.#logins, this.now)
      }
    }
  }

  #step(i: number, startedAt: number): void {
    const ms = this.#server(this.now)
    const isLast = ms === null || i + 1 === this.#pauses.length
    this.#after(ms ?? 0, () => this.onResponse(i, ms))
    this.#after((ms ?? 0) + (isLast && !this.#isClosed ? 0 : this.#pauses[i]!()), () => {
      if (!isLast) return this.#step(i + 1, startedAt)
      this.#busy--
      this.onEnd(startedAt, ms === null)
    })
  }

  #after(ms: number, work: () => void): void {
    const at = this.now + TICK_MS * Math.max(1, Math.round(ms / TICK_MS))
    if (this.#timers.get(at)?.push(work) === undefined) this.#timers.set(at, [work])
  }
}

function recorderOf(visits: Visits, { steps }: TaskSpec): Recorder {
  const recorder = new Recorder({
    checks: new Checks([]),
    steps: steps?.map(() => 0),
    method: 'GET',
    url: '',
    warmupMs: 0,
  })
  const tally = recorder.tallyFor(0)
  visits.onStart = () => {
    tally.planned++
    tally.started++
  }
  visits.onResponse = (step, ms) => {
    const status = ms === null ? 503 : 200
    tally.statuses[status]++
    if (ms === null) tally.errors.count('check', status, 'busy')
    for (const counts of steps ? [tally, tally.steps[step]] : [tally]) {
      counts.requests++
      if (ms === null) counts.failed++
      recordTimes(counts, 1, 1, 1 + (ms ?? 1), status)
    }
  }
  visits.onEnd = (startedAt) => {
    tally.completed++
    recorder.iterationEnded(startedAt, visits.now, false)
  }
  return recorder
}

/** The load of a search, judged by the code of the master. `levels` has the load of each second. */
export function simulatedLoad(
  spec: TaskSpec,
  visits: Pick<Visits, 'now' | 'run'> & { activeUsers?: number; inFlight?: number },
  recorder: Recorder,
) {
  const meta = { version: '', lane: '', nodes: [], events: [], run: newRun({ id: 'task', spec }, 'level', 0) }
  const levels: number[] = []
  let { load } = taskLoad(spec)
  async function measure(changes, isOver) {
    load = changedLoad(spec, load, visits.now + CHANGE_MS, { ...changes[''], forMs: 1e8 })
    const period = new RunPeriod(spec, load, visits.now, new RunGauges(spec))
    do {
      if (visits.now >= LONGEST_MS) throw new Error('The search takes too long.')
      const second = visits.now / 1000
      const [from, to] = [amountAt(load, visits.now), amountAt(load, visits.now + 999)]
      visits.run(1000, (now) => (from === to ? to : amountAt(load, now)))
      levels.push(to)
      const { activeUsers, inFlight = 0 } = visits
      period.add('node', { ...sample(second, {}, recorder.drain()), activeUsers, inFlight })
      period.closeSecond(second, 1)
      period.judge(meta, Infinity)
    } while (period.view === undefined || !isOver(period.view))
    return period.view
  }
  return {
    runId: 'search',
    levels,
    measure,
    start: async () => {},
    keep: async ({ summary }) => summary,
    end: async () => null,
  }
}

/** @param Search the class `CapacitySearch` of some version. */
export async function simulateSearch(
  Search,
  task: object,
  by: SearchBy,
  server: Server,
  { ceiling, levels, random = () => 0.5 }: { ceiling?: number; levels?: number[]; random?: () => number },
) {
  const plan = searchPlan(requireTaskSpec(task), by)
  const about = {
    by,
    planned: plan.level,
    unit: 'iter/s',
    thresholds: plan.spec.thresholds,
    holdMs: 20_000,
    ...(levels && { levels, planned: undefined }),
  }
  const spec = { ...plan.spec, load: { ...plan.spec.load, duration: '15s' }, tags: { [SEARCH_TAG]: '' } }
  const visits = new Visits(spec, server, random)
  const load = simulatedLoad(spec, visits, recorderOf(visits, spec))
  const views = []
  const view = await new Search({
    plan,
    ceiling,
    about,
    load,
    save: async () => {},
    onChange: (one) => views.push(one),
  }).run()
  return { ...view, view, views, levels: load.levels, tookMs: 1000 * load.levels.length }
}
