import type { Lease, ReportBatch } from '../../../shared/cluster/cluster.ts'
import type { Run, RunView } from '../../../shared/results/run.ts'
import type { Sample } from '../../../shared/results/sample.ts'
import type { Point, RunEvent, Summary } from '../../../shared/results/summary.ts'
import { archivedSpec } from '../../../shared/task/secrets/mask-spec.ts'
import type { AggregateCommit, Guarded, LiveRun, Poll, Snapshot } from '../cluster-state.ts'
import type { Vault } from './envelopes.ts'
import { acceptedAt, piecesOf } from './sample-pieces.ts'
import { script } from './script.ts'
import { eventShape, pointShape, sampleShape, stateShape, summaryShape, viewShape } from './shapes.ts'
import {
  comesBefore,
  entriesOf,
  guardedOf,
  idAfter,
  isStreamId,
  listOf,
  numberOf,
  pairsOf,
  textOf,
  type RedisSpace,
  type StreamEntry,
} from './space.ts'

/** Points kept per run: two hours. The task store has all of them. */
const KEPT_POINTS = 7200
/**
 * Samples that no master has counted are kept up to this size, which all runs share. Whatever their size, a run keeps
 * `KEPT_SAMPLES`, and `KEPT_PER_NODE` for each node.
 */
const KEPT_BYTES = 256 << 20
const KEPT_SAMPLES = 10_000
const KEPT_PER_NODE = 60
/** How long the data of a run is kept, ms. Longer than any run may take. */
const RUN_KEPT_MS = 25 * 3_600_000
/** Points read at once. */
const PAGE = 2000

type Result = Poll['results'][number]

/** Samples, counts and views of runs in Redis. */
export class RedisResults {
  readonly #space: RedisSpace
  readonly #vault: Vault

  constructor(space: RedisSpace, vault: Vault) {
    this.#space = space
    this.#vault = vault
  }

  async report({ runId, nodeId, boot, ringFrom, entries }: ReportBatch): Promise<{ accepted: number }> {
    const source = `${nodeId}#${boot}`
    const sealed = entries.flatMap(({ seq, sample }) => [
      seq,
      this.#vault.seal('sample', samplePlace(runId, source, String(seq)), sample),
    ])
    const accepted = await this.#space.run(report, [
      runId,
      source,
      ringFrom,
      KEPT_SAMPLES,
      KEPT_PER_NODE,
      RUN_KEPT_MS,
      KEPT_BYTES,
      ...sealed,
    ])
    return { accepted: numberOf(accepted) }
  }

  /** Reads the samples of a poll after `cursor`. See {@link piecesOf} for `reply` and `cut`. */
  read(reply: unknown, cut: unknown, cursor: string): Pick<Poll, 'results' | 'behind' | 'cursor'> {
    const before = positionsOf(cursor)
    const streams = piecesOf(reply, cut)
    const positions = streams.map(({ runId, entries }) => [runId, entries.at(-1)?.id ?? before.get(runId)] as const)
    const found = streams.flatMap(({ runId, entries }) => this.#open(runId, entries))
    found.sort((one, other) => (comesBefore(one.id, other.id) ? -1 : 1))
    return {
      results: found.map(({ result }) => result),
      behind: streams.filter(({ hasMore }) => hasMore).map(({ runId }) => runId),
      cursor: JSON.stringify(Object.fromEntries(positions.filter(([, id]) => id !== undefined))),
    }
  }

  async commit(lease: Lease, aggregate: AggregateCommit): Promise<Guarded<'done' | 'conflict'>> {
    const { runId, points, events, summary } = aggregate
    const { state, view } = aggregate.view.run.endedAt === null ? aggregate : withoutSecrets(aggregate)
    const seal = this.#vault.seal.bind(this.#vault)
    const trimmed = positionsOf(aggregate.cursor).get(runId)
    const reply = await this.#space.run(commitAggregate, [
      lease.epoch,
      lease.token,
      runId,
      aggregate.expectRevision,
      aggregate.revision,
      aggregate.cursor,
      trimmed === undefined ? '' : idAfter(trimmed),
      seal('state', `state/${runId}`, state),
      seal('view', `view/${runId}`, view),
      summary === null ? '' : seal('summary', `summary/${runId}`, summary),
      KEPT_POINTS,
      RUN_KEPT_MS,
      points.length,
      ...points.flatMap((point) => [point.atMs, seal('point', `point/${runId}`, point)]),
      ...events.map((event) => seal('event', `event/${runId}`, event)),
    ])
    return guardedOf(reply, ([outcome]) => (outcome === 'done' ? 'done' : 'conflict'))
  }

  async views(): Promise<RunView[]> {
    return pairsOf(await this.#space.run(views)).flatMap(([runId, view]) => this.#view(runId, view) ?? [])
  }

  async live(runId: string, afterMs: number, limit: number = Infinity): Promise<LiveRun | null> {
    const from = `${Math.max(0, Math.floor(afterMs) + 1)}-0`
    const [sealedView, sealedSummary, first, events] = listOf(
      await this.#space.run(live, [runId, from, Math.min(PAGE, limit)]),
    )
    const view = this.#view(runId, sealedView)
    if (view === null) return null
    const summary = this.#vault.open<Summary>(
      'summary',
      `summary/${runId}`,
      textOf(sealedSummary),
      summaryShape,
      ({ run }) => run.id === runId,
    )
    const page = entriesOf(first)
    const entries = limit <= PAGE ? page : await this.#space.wholeStream(`pts:${runId}`, PAGE, page)
    const points = entries
      .slice(0, limit)
      .flatMap(
        ({ fields }) => this.#vault.open<Point>('point', `point/${runId}`, fields.get('data') ?? '', pointShape) ?? [],
      )
    return {
      view,
      summary,
      points,
      events: entriesOf(events).flatMap(
        ({ fields }) =>
          this.#vault.open<RunEvent>('event', `event/${runId}`, fields.get('data') ?? '', eventShape) ?? [],
      ),
    }
  }

  async forget(runId: string): Promise<void> {
    await this.#space.run(forget, [runId])
  }

  /**
   * `reply` is a flat list with four values per run: id, revision, cursor and state. If a state cannot be read, its run
   * is lost, and the user is notified.
   */
  aggregates(reply: unknown): Snapshot['aggregates'] {
    const flat = listOf(reply).map(textOf)
    return Array.from({ length: Math.floor(flat.length / 4) }, (_, index) =>
      flat.slice(4 * index, 4 * index + 4),
    ).flatMap(([runId = '', revision = '', cursor = '', sealed = '']) => {
      const state = this.#vault.open<string>('state', `state/${runId}`, sealed, stateShape)
      return state === null ? [] : [{ runId, revision: numberOf(revision), cursor, state }]
    })
  }

  #view(runId: string, sealed: unknown): RunView | null {
    return this.#vault.open<RunView>('view', `view/${runId}`, textOf(sealed), viewShape, ({ run }) => run.id === runId)
  }

  /** A sample that cannot be read leaves a gap, which is marked at the next sample from the same source. */
  #open(runId: string, entries: StreamEntry[]): { id: string; result: Result }[] {
    const holes = new Set<string>()
    return entries.flatMap(({ id, fields }) => {
      const [source = '', seq = '', data = ''] = ['source', 'seq', 'data'].map((name) => fields.get(name))
      const sample = this.#vault.open<Sample>(
        'sample',
        samplePlace(runId, source, seq),
        data,
        sampleShape,
        (value) => value.runId === runId,
      )
      if (sample === null) {
        holes.add(source)
        return []
      }
      const border = source.lastIndexOf('#')
      const gapBefore = holes.delete(source) || fields.get('gap') === '1'
      return [
        {
          id,
          result: {
            runId,
            nodeId: source.slice(0, border),
            boot: source.slice(border + 1),
            seq: numberOf(seq),
            sample,
            gapBefore,
            acceptedAt: acceptedAt(id),
          },
        },
      ]
    })
  }
}

/**
 * Masks the secrets in the last commit of a run: no node needs them any more, and the commit can stay for a day if no
 * master removes it. The state contains the run several times, and also the runs of its scenarios.
 */
function withoutSecrets({ state, view }: AggregateCommit): Pick<AggregateCommit, 'state' | 'view'> {
  const archived = (run: Run): Run => ({ ...run, spec: archivedSpec(run.spec) })
  const replace = (key: string, value: Partial<Run> | null): unknown =>
    key === 'run' && value?.spec !== undefined && value.taskId !== undefined ? archived(value as Run) : value
  return {
    state: state.includes('"spec":') ? JSON.stringify(JSON.parse(state), replace) : state,
    view: { ...view, run: archived(view.run) },
  }
}

/** A cursor contains the last stream id read per run. An invalid or empty cursor means reading from the start. */
export function positionsOf(cursor: string): Map<string, string> {
  try {
    const parsed: unknown = JSON.parse(cursor)
    if (typeof parsed !== 'object' || parsed === null) return new Map()
    return new Map(
      Object.entries(parsed).filter(
        (entry): entry is [string, string] => typeof entry[1] === 'string' && isStreamId(entry[1]),
      ),
    )
  } catch {
    return new Map()
  }
}

function samplePlace(runId: string, source: string, seq: string): string {
  return `res/${runId}/${source}/${seq}`
}

/**
 * Accepts samples of one boot of a node in order. Older numbers are ignored. At a gap in the numbers, the rest of the
 * batch is refused, unless the sender no longer has the missing samples; then the gap is marked.
 *
 * KEYS 1 prefix
 * ARGV 1 run · 2 node#boot · 3 oldest number that the sender still has · 4 fewest samples kept · 5 samples kept per
 *      node · 6 how long they are kept after the last report, ms · 7 bytes kept of all runs
 *      then pairs: number · envelope
 * returns the last number accepted
 */
const report = script(
  'report',
  `
local run, source = ARGV[1], ARGV[2]
local last = whole(redis.call('HGET', P .. 'rseq:' .. run, source))
local before = last
for i = 8, #ARGV, 2 do
  local seq = tonumber(ARGV[i])
  if seq > last then
    local gap = seq > last + 1
    if gap and ARGV[i] ~= ARGV[3] then break end
    local id = redis.call('XADD', P .. 'res:' .. run, '*', 'source', source, 'seq', ARGV[i], 'gap', gap and '1' or '', 'data', ARGV[i + 1])
    redis.call('HSET', P .. 'runs', run, id)
    last = seq
  end
end
redis.call('HSET', P .. 'rseq:' .. run, source, int(last))

-- Clean up with the first sample of a source and with every tenth.
if before == 0 or math.floor(before / 10) < math.floor(last / 10) then
  -- A moving average, because samples with failed responses are much larger than the others.
  local size = whole(redis.call('HGET', P .. 'rseq:' .. run, 'size'))
  size = size > 0 and 0.95 * size + 0.05 * #ARGV[#ARGV] or #ARGV[#ARGV]
  redis.call('HSET', P .. 'rseq:' .. run, 'size', int(size))
  local fitting = ARGV[7] / size / math.max(1, redis.call('HLEN', P .. 'runs'))
  redis.call('XTRIM', P .. 'res:' .. run, 'MAXLEN', '~', int(math.max(fitting, tonumber(ARGV[4]), ARGV[5] * redis.call('HLEN', P .. 'nodes'))))
  redis.call('PEXPIRE', P .. 'rseq:' .. run, ARGV[6])
  redis.call('PEXPIRE', P .. 'res:' .. run, ARGV[6])
end
notify('results')
return int(last)
`,
  'bulk',
)

/**
 * Writes the counts of a run together with the read position behind them. Points and events are only appended, so a
 * commit does not grow with the length of the run.
 *
 * KEYS 1 prefix
 * ARGV 1 epoch · 2 token · 3 run · 4 revision expected · 5 new revision · 6 new cursor · 7 stream id from which samples
 *      are still needed, or '' · 8 state · 9 view · 10 summary or '' · 11 points kept
 *      12 how long the data is kept, ms · 13 number of points
 *      then pairs: ms of the run · envelope, and the envelopes of the events
 * returns {'ok', 'done' | 'conflict'} or {'fenced', epoch | '', node | ''}
 */
const commitAggregate = script(
  'commit-aggregate',
  `
local refused = fenced(ARGV[1], ARGV[2])
if refused then return refused end

local run, kept = ARGV[3], ARGV[12]
local aggregate, points, events = P .. 'agg:' .. run, P .. 'pts:' .. run, P .. 'evt:' .. run
if int(whole(redis.call('HGET', aggregate, 'rev'))) ~= ARGV[4] then return { 'ok', 'conflict' } end
redis.call('HSET', aggregate, 'rev', ARGV[5], 'cursor', ARGV[6], 'state', ARGV[8], 'view', ARGV[9], 'summary', ARGV[10])
redis.call('HSETNX', P .. 'runs', run, '1')

local first = 14 + 2 * ARGV[13]
for i = 14, first - 1, 2 do addPoint(points, ARGV[11], ARGV[i], ARGV[i + 1]) end
for i = first, #ARGV do redis.call('XADD', events, 'MAXLEN', '~', ARGV[11], '*', 'data', ARGV[i]) end
if ARGV[7] ~= '' then redis.pcall('XTRIM', P .. 'res:' .. run, 'MINID', ARGV[7]) end
for _, key in ipairs({ aggregate, points, events }) do redis.call('PEXPIRE', key, kept) end
notify('live')
return { 'ok', 'done' }
`,
)

/**
 * Returns the last view of each run that is active or has just ended.
 *
 * KEYS 1 prefix
 * returns {run, view's envelope, …}
 */
const views = script(
  'views',
  `
local found = {}
for _, run in ipairs(redis.call('HKEYS', P .. 'runs')) do
  local view = redis.pcall('HGET', P .. 'agg:' .. run, 'view')
  if type(view) == 'string' then
    found[#found + 1] = run
    found[#found + 1] = view
  end
end
return found
`,
)

/**
 * Returns a run's view, result, points after an instant, and all events.
 *
 * KEYS 1 prefix
 * ARGV 1 run · 2 stream id of the first point · 3 most points to return
 * returns {} for an unknown run, or {view, summary | '', points, events}, the last two as from XRANGE
 */
const live = script(
  'live',
  `
local run = ARGV[1]
local kept = redis.call('HMGET', P .. 'agg:' .. run, 'view', 'summary')
if not kept[1] then return {} end
return { kept[1], kept[2] or '', redis.call('XRANGE', P .. 'pts:' .. run, ARGV[2], '+', 'COUNT', ARGV[3]), redis.call('XRANGE', P .. 'evt:' .. run, '-', '+') }
`,
)

/**
 * Deletes all data of a run in the cluster state.
 *
 * KEYS 1 prefix
 * ARGV 1 run
 */
const forget = script(
  'forget',
  `
redis.call('HDEL', P .. 'runs', ARGV[1])
for _, name in ipairs({ 'res:', 'rseq:', 'agg:', 'pts:', 'evt:' }) do redis.call('DEL', P .. name .. ARGV[1]) end
notify('live')
return 'done'
`,
)
