import { msg } from '../../../../shared/messages/en/store.ts'
import { createHash } from 'node:crypto'
import { AppError } from '../../../../shared/errors.ts'
import type { RunFilter } from '../../../../shared/results/views/run-filter.ts'
import { endedRun } from '../../../../shared/results/views/run-view.ts'
import type { Run } from '../../../../shared/results/run.ts'
import type { Point, RunEvent, Summary, SummaryWithoutPoints } from '../../../../shared/results/summary.ts'
import { hashesIn, lightSpec } from '../../../../shared/task/stored/large-texts.ts'
import { archivedSpec, masked } from '../../../../shared/task/secrets/mask-spec.ts'
import { needsTask, storedRun, upgradeRun, upgradeSummary, type StoredRun } from '../../../../shared/upgrade/run.ts'
import { readAllPoints } from '../../run-points.ts'
import { partOfRunsNamed } from '../../../../shared/task/steps/main-request.ts'
import { filteredRuns, unfinishedRun, unknownRun, type PointPage } from '../../task-store.ts'
import type { Vault } from '../envelopes/envelopes.ts'
import { nameLabel } from '../envelopes/labels.ts'
import type { RedisLargeTexts } from './large-texts.ts'
import { isNearlyFull, serverFacts } from '../link/connection.ts'
import { script } from '../link/script.ts'
import { eventShape, runShape, summaryShape } from '../envelopes/shapes.ts'
import { replyList, pairsOf, replyText, type RedisSpace } from '../link/space.ts'
import { StoredPoints } from './stored-points.ts'
import type { Field, StoredValues } from './stored-values.ts'

const MAX_ATTEMPTS = 5
/** Enough points for the longest run: seven days (604,800 s), plus a warm-up of the same length. */
const KEPT_POINTS = 2_000_000
/**
 * At most this many runs are deleted at a time. If other programs have filled Redis, even deleting all runs would not
 * help.
 */
const DELETED_AT_ONCE = 20

/** The runs of a cluster in Redis, with points and events. */
export class StoredRuns {
  readonly #space: RedisSpace
  readonly #vault: Vault
  readonly #texts: RedisLargeTexts
  readonly #points: StoredPoints
  readonly #values: StoredValues

  constructor(space: RedisSpace, vault: Vault, texts: RedisLargeTexts, values: StoredValues) {
    this.#values = values
    this.#space = space
    this.#vault = vault
    this.#texts = texts
    this.#points = new StoredPoints(space, vault)
  }

  /** Without large texts. */
  async list(filter: RunFilter): Promise<Run[]> {
    return filteredRuns(async ({ taskId = '', taskName, baseline, before, limit }) => {
      const named = taskName === undefined ? '' : partOfRunsNamed(taskName)
      const [label, written] = [named && `"${nameLabel(named)}"`, JSON.stringify(named).slice(1, -1)]
      const parts = baseline ? ['"baseline":true', '"baseline":true'] : [label, written]
      const upTo = before === undefined ? '+inf' : `(${before}`
      const found = pairsOf(await this.#space.aside.run(listRuns, [taskId, upTo, limit, ...parts]))
      const sealed = await this.#values.listed(
        found.map(([id, fields]) => ({ ...fieldOf(id, 'run'), offer: replyText(replyList(fields)[0]) })),
      )
      return found
        .flatMap(([id, fields], index) => this.#open(id, [sealed[index], replyList(fields)[1]]) ?? [])
        .map((run) => ({ ...run, spec: lightSpec(run.spec, () => '') }))
    }, filter)
  }

  /** Tries again with the current data if another process has written at the same time. */
  async annotate(id: string, notes: Partial<Run>): Promise<Run> {
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      const sealed = await this.#values.one(fieldOf(id, 'run'))
      const run = this.#open(id, [sealed, null])
      if (run === null || sealed === null) throw unknownRun(id)
      const noted: Run = { ...run, ...notes }
      if (
        (await this.#space.aside.run(annotateRun, [
          id,
          createHash('sha1').update(sealed).digest('hex'),
          this.#seal(noted),
        ])) === 'done'
      )
        return this.#whole(noted)
    }
    throw new AppError('conflict', msg('run.writeConflict'), { hint: msg('hint.tryAgain') })
  }

  /** Masks the secrets that are written in the requests of a run, and those in its large parts. */
  async archive(id: string): Promise<void> {
    const run = await this.#read(id)
    if (run === null) return
    const spec = await this.#texts.keep(archivedSpec(await this.#texts.whole(run.spec)), id)
    await this.annotate(id, { spec })
    const needed = new Set(hashesIn(spec))
    await this.#texts.release(
      hashesIn(run.spec).filter((hash) => !needed.has(hash)),
      id,
    )
  }

  async one(id: string): Promise<Run | null> {
    const run = await this.#read(id)
    return run && this.#whole(run)
  }

  async endingWith(ending: string): Promise<string[]> {
    return replyList(await this.#space.aside.run(runsEndingWith, [ending.toLowerCase()])).map(replyText)
  }

  async open(run: Run): Promise<void> {
    const spec = await this.#texts.keep(run.spec, run.id)
    await this.#space.aside.run(openRun, [run.id, run.taskId, run.startedAt, this.#seal(masked({ ...run, spec }))])
  }

  async append(id: string, points: readonly Point[], events: readonly RunEvent[]): Promise<void> {
    // Once a minute, and first: it makes room if Redis is full. Only points that are already stored count.
    if (points.some(({ atMs }) => atMs % 60_000 === 0)) await this.#points.compress(id, points[0]!.atMs)
    await this.#space.run(appendPoints, [
      id,
      KEPT_POINTS,
      points.length,
      ...points.flatMap((point) => [point.atMs, this.#vault.seal('point', `store/point/${id}`, point)]),
      ...events.map((event) => this.#vault.seal('event', `store/event/${id}`, event)),
    ])
  }

  points(id: string, page?: PointPage): Promise<Point[]> {
    return this.#points.read(id, page)
  }

  async events(id: string): Promise<RunEvent[]> {
    return (await this.#space.aside.wholeStream(`store:events:${id}`)).flatMap(
      ({ fields }) =>
        this.#vault.open<RunEvent>('event', `store/event/${id}`, fields.get('data') ?? '', eventShape) ?? [],
    )
  }

  async close(id: string, summary: Summary): Promise<void> {
    const run = endedRun(await this.#existing(id), summary)
    await this.#space.aside.run(closeRun, [
      id,
      run.taskId,
      run.startedAt,
      this.#seal(run),
      this.#vault.seal('summary', `store/summary/${id}`, { ...summary, points: [] }),
    ])
    await this.#makeRoom(id)
  }

  /** Deletes old runs if Redis is nearly full. Pinned runs, baselines and the run that has just ended stay. */
  async #makeRoom(endedId: string): Promise<void> {
    if (!(await this.isNearlyFull())) return
    for (const id of replyList(await this.#space.aside.run(oldestRuns, [endedId, DELETED_AT_ONCE])).map(replyText)) {
      if (!(await this.isNearlyFull())) return
      const run = await this.#read(id)
      if (run === null || run.endedAt === null || run.pinned === true || run.baseline === true) continue
      await this.#remove(run)
    }
  }

  async isNearlyFull(): Promise<boolean> {
    return isNearlyFull(await this.#space.aside.ask(async (redis) => serverFacts(redis)))
  }

  async summary(id: string): Promise<Summary | null> {
    const summary = await this.summaryWithoutPoints(id)
    return summary && { ...summary, points: await readAllPoints(summary, (page) => this.points(id, page)) }
  }

  async summaryWithoutPoints(id: string): Promise<SummaryWithoutPoints | null> {
    const sealed = await this.#values.one(fieldOf(id, 'summary'))
    const summary = this.#vault.open<SummaryWithoutPoints>(
      'summary',
      `store/summary/${id}`,
      sealed,
      summaryShape,
      ({ run }) => run.id === id,
    )
    if (summary === null) return null
    const run = needsTask(summary) ? await this.#read(id) : null
    return upgradeSummary(summary, run?.spec ?? null)
  }

  async delete(id: string): Promise<void> {
    const outcome = await this.#remove(await this.#existing(id))
    if (outcome === 'missing') throw unknownRun(id)
    if (outcome === 'open') throw unfinishedRun()
  }

  async #remove({ id, taskId, spec }: Run): Promise<unknown> {
    const outcome = await this.#space.aside.run(deleteRun, [id, taskId])
    if (outcome === 'done') await this.#texts.release(hashesIn(spec), id)
    return outcome
  }

  async #read(id: string): Promise<Run | null> {
    const [offer, begun] = replyList(await this.#space.aside.run(offerRun, [id]))
    const [sealed] = await this.#values.offered([{ ...fieldOf(id, 'run'), offer: replyText(offer) }])
    return this.#open(id, [sealed, begun])
  }

  async #whole(run: Run): Promise<Run> {
    return { ...run, spec: await this.#texts.whole(run.spec) }
  }

  async #existing(id: string): Promise<Run> {
    const run = await this.#read(id)
    if (run === null) throw unknownRun(id)
    return run
  }

  /**
   * The signed run is written when the run is opened or closed. A separate field says whether it has started to send.
   */
  #open(id: string, [sealed, begun]: readonly unknown[]): Run | null {
    const stored = this.#vault.open<StoredRun>(
      'run',
      `store/run/${id}`,
      replyText(sealed),
      runShape,
      (value) => value.id === id,
    )
    const run = stored && upgradeRun(stored)
    return run !== null && run.endedAt === null && begun === '1' ? { ...run, status: 'running' } : run
  }

  #seal(run: Run): string {
    const sealed = this.#vault.seal('run', `store/run/${run.id}`, storedRun(run))
    this.#values.remember(sealed)
    return sealed
  }
}

function fieldOf(id: string, name: 'run' | 'summary'): Field {
  return { key: `store:run:${id}`, name }
}

/**
 * KEYS 1 prefix
 * ARGV 1 run
 * returns {envelope or mark, '1' if it has begun}
 */
const offerRun = script(
  'offer-run',
  `
local run = redis.call('HMGET', P .. 'store:run:' .. ARGV[1], 'run', 'begun')
return { offerOf(run[1]), run[2] }
`,
)

/**
 * KEYS 1 prefix
 * ARGV 1 the end of an id, in lower case
 * returns {run, …}
 */
const runsEndingWith = script(
  'runs-ending-with',
  `
local found = {}
for _, run in ipairs(redis.call('ZREVRANGEBYSCORE', P .. 'store:runs', '+inf', '-inf')) do
  if string.lower(string.sub(run, math.max(1, #run - #ARGV[1] + 1))) == ARGV[1] then found[#found + 1] = run end
end
return found
`,
)

/**
 * Returns the oldest runs that have ended, and are neither pinned nor a baseline.
 *
 * KEYS 1 prefix
 * ARGV 1 run before which they must have started · 2 most runs to return
 * returns {run, …}
 */
const oldestRuns = script(
  'oldest-runs',
  `
local runs, found = redis.call('ZREVRANGEBYSCORE', P .. 'store:runs', '+inf', '-inf'), {}
for i = #runs, 1, -1 do
  if runs[i] == ARGV[1] or #found == tonumber(ARGV[2]) then break end
  local key = P .. 'store:run:' .. runs[i]
  local raw = redis.call('HEXISTS', key, 'summary') == 1 and redis.call('HGET', key, 'run')
  if raw and not hasField(raw, 'pinned', true, 'true') and not hasField(raw, 'baseline', true, 'true') then
    found[#found + 1] = runs[i]
  end
end
return found
`,
)

/**
 * Lists runs, newest first.
 *
 * KEYS 1 prefix
 * ARGV 1 their task, '' for all · 2 upper limit of their start, as for ZRANGEBYSCORE · 3 most runs to return
 *      4 text that their envelopes contain if they are encrypted · 5 if they are only signed
 * returns {run, {mark, '1' if it has begun}, …}
 */
const listRuns = script(
  'list-runs',
  `
local list = ARGV[1] == '' and P .. 'store:runs' or P .. 'store:runs:' .. ARGV[1]
local found = {}
for _, run in ipairs(redis.call('ZREVRANGEBYSCORE', list, ARGV[2], '-inf', 'LIMIT', 0, ARGV[4] == '' and ARGV[3] or -1)) do
  if #found >= 2 * ARGV[3] then break end
  local fields = redis.call('HMGET', P .. 'store:run:' .. run, 'run', 'begun')
  local raw = fields[1] or ''
  if string.find(raw, string.sub(raw, 1, 2) == '1.' and ARGV[5] or ARGV[4], 1, true) then
    found[#found + 1] = run
    found[#found + 1] = { markOf(fields[1]), fields[2] }
  end
end
return found
`,
)

/**
 * Adds a run, unless it already exists.
 *
 * KEYS 1 prefix
 * ARGV 1 run · 2 its task · 3 start, ms since the epoch · 4 envelope
 */
const openRun = script(
  'open-run',
  `
if redis.call('HSETNX', P .. 'store:run:' .. ARGV[1], 'run', ARGV[4]) == 1 then
  redis.call('ZADD', P .. 'store:runs', ARGV[3], ARGV[1])
  redis.call('ZADD', P .. 'store:runs:' .. ARGV[2], ARGV[3], ARGV[1])
end
return 'done'
`,
  'bulk',
)

/**
 * Adds points and events to a run.
 *
 * KEYS 1 prefix
 * ARGV 1 run · 2 points kept · 3 number of points
 *      then pairs: ms of the run · envelope, and the envelopes of the events
 */
const appendPoints = script(
  'append-points',
  `
local run = P .. 'store:run:' .. ARGV[1]
local first = 4 + 2 * ARGV[3]
for i = 4, first - 1, 2 do addPoint(P .. 'store:points:' .. ARGV[1], ARGV[2], ARGV[i], ARGV[i + 1]) end
for i = first, #ARGV do redis.call('XADD', P .. 'store:events:' .. ARGV[1], '*', 'data', ARGV[i]) end
if first > 4 and redis.call('HEXISTS', run, 'run') == 1 and redis.call('HEXISTS', run, 'summary') == 0 then redis.call('HSET', run, 'begun', '1') end
return 'done'
`,
  'bulk',
)

/**
 * Closes a run with its summary, and lists it by its real start time, which is known only now.
 *
 * KEYS 1 prefix
 * ARGV 1 run · 2 its task · 3 start, ms since the epoch · 4 envelope of the run · 5 envelope of the summary
 */
const closeRun = script(
  'close-run',
  `
local run = P .. 'store:run:' .. ARGV[1]
redis.call('HSET', run, 'run', ARGV[4], 'summary', ARGV[5])
redis.call('HDEL', run, 'begun')
redis.call('ZADD', P .. 'store:runs', ARGV[3], ARGV[1])
redis.call('ZADD', P .. 'store:runs:' .. ARGV[2], ARGV[3], ARGV[1])
return 'done'
`,
  'bulk',
)

/**
 * Replaces a run if it has not changed since the caller read it.
 *
 * KEYS 1 prefix
 * ARGV 1 run · 2 SHA-1 of what was read · 3 envelope
 * returns 'done' or 'conflict'
 */
const annotateRun = script(
  'annotate-run',
  `
local run = P .. 'store:run:' .. ARGV[1]
local known = redis.call('HGET', run, 'run')
if (known and redis.sha1hex(known) or '') ~= ARGV[2] then return 'conflict' end
redis.call('HSET', run, 'run', ARGV[3])
return 'done'
`,
  'bulk',
)

/**
 * Deletes a run that has ended, with all its data.
 *
 * KEYS 1 prefix
 * ARGV 1 run · 2 its task
 * returns 'done', 'open' or 'missing'
 */
const deleteRun = script(
  'delete-run',
  `
local run = P .. 'store:run:' .. ARGV[1]
if redis.call('HEXISTS', run, 'run') == 0 then return 'missing' end
if redis.call('HEXISTS', run, 'summary') == 0 then return 'open' end
redis.call('DEL', run, P .. 'store:points:' .. ARGV[1], P .. 'store:events:' .. ARGV[1])
redis.call('ZREM', P .. 'store:runs', ARGV[1])
redis.call('ZREM', P .. 'store:runs:' .. ARGV[2], ARGV[1])
return 'done'
`,
)
