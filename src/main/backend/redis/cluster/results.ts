import type { Lease, ReportBatch } from '../../../../shared/cluster/cluster.ts'
import type { Run, RunView } from '../../../../shared/results/run.ts'
import type { Sample } from '../../../../shared/results/sample.ts'
import { archivedSpec } from '../../../../shared/task/secrets/mask-spec.ts'
import { textOfState } from '../../../../shared/changes/edition.ts'
import { parentOfPart } from '../../../../shared/task/scenarios/scenario-parts.ts'
import { VERSION } from '../../../../shared/version.ts'
import type { AggregateCommit, Guarded, Poll, Snapshot } from '../../cluster-state.ts'
import { isReadable, type Vault } from '../envelopes/envelopes.ts'
import { Journal, journalUpdate, type HashUpdate, type RunJournals } from './journal.ts'
import { script } from '../link/script.ts'
import { sampleShape, stateShape } from '../envelopes/shapes.ts'
import {
  comesBefore,
  guardedOf,
  idAfter,
  isStreamId,
  numberOf,
  pairsOf,
  replyList,
  replyText,
  streamEntries,
  type RedisSpace,
  type StreamEntry,
} from '../link/space.ts'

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

/**
 * The field of a run's hash with the position up to which its samples are counted. A master continues only runs that have
 * it, so none continues a run of another release, not even a master of 0.5.0.
 */
export const CURSOR_FIELD = `cursor:${VERSION}`

type Result = Poll['results'][number]

/** Samples and counts of runs in Redis. `RunViews` reads their views. */
export class RedisResults {
  /** The runs of other releases that this process has found when it became master. */
  foreign: ReadonlySet<string> = new Set()
  readonly #space: RedisSpace
  readonly #vault: Vault
  /** Of the runs that this process has committed in the term of this epoch. */
  readonly #journals = new Map<string, RunJournals>()
  #epoch = 0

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

  /** Reads the samples of a poll after `cursor`. See {@link samplePieces} for `reply` and `cut`. */
  read(reply: unknown, cut: unknown, cursor: string): Pick<Poll, 'results' | 'behind' | 'cursor'> {
    const before = positionsOf(cursor)
    const streams = samplePieces(reply, cut)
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
    const { runId, state, view, points, events, summary } = aggregate
    const staysReadable = (this.foreign.has(runId) && (await this.#isStoredReadably(runId))) || undefined
    const seal: Vault['seal'] = (purpose, place, value) => this.#vault.seal(purpose, place, value, staysReadable)
    if (lease.epoch !== this.#epoch) this.#journals.clear()
    this.#epoch = lease.epoch
    const { replaces, fields, removed, journals }: HashUpdate & { journals?: RunJournals } =
      typeof state !== 'string' && view.run.endedAt === null
        ? journalUpdate(this.#vault, { runId, state, view }, this.#journals.get(runId))
        : this.#wholeUpdate(aggregate, seal)
    const trimmed = positionsOf(aggregate.cursor).get(runId)
    const reply = await this.#space.run(commitAggregate, [
      lease.epoch,
      lease.token,
      runId,
      aggregate.expectRevision,
      aggregate.revision,
      aggregate.cursor,
      trimmed === undefined ? '' : idAfter(trimmed),
      summary === null ? '' : seal('summary', `summary/${runId}`, summary),
      KEPT_POINTS,
      RUN_KEPT_MS,
      replaces ? 'all' : removed.join(' '),
      fields.length,
      points.length,
      view.run.scenarioOf === undefined ? '1' : '',
      ...fields.flat(),
      ...points.flatMap((point) => [point.atMs, seal('point', `point/${runId}`, point)]),
      ...events.map((event) => seal('event', `event/${runId}`, event)),
    ])
    const outcome = guardedOf(reply, ([word]): 'done' | 'conflict' => (word === 'done' ? 'done' : 'conflict'))
    if (journals !== undefined && outcome.ok && outcome.value === 'done') this.#journals.set(runId, journals)
    else this.#journals.delete(runId)
    return outcome
  }

  /** The command of a release without encryption may be waiting for the end of such a run. */
  async #isStoredReadably(runId: string): Promise<boolean> {
    const key = `${this.#space.prefix}store:run:${runId}`
    return isReadable(replyText(await this.#space.aside.ask((redis) => redis.hget(key, 'run'))))
  }

  #wholeUpdate({ runId, state: saved, view: shown }: AggregateCommit, seal: Vault['seal']): HashUpdate {
    const whole = { state: textOfState(saved), view: shown }
    const { state, view } = shown.run.endedAt === null ? whole : withoutSecrets(whole)
    const fields: HashUpdate['fields'] = [
      ['state', seal('state', `state/${runId}`, state)],
      ['view', seal('view', `view/${runId}`, view)],
    ]
    return { replaces: true, fields, removed: [] }
  }

  async forget(runId: string): Promise<void> {
    this.#journals.delete(runId)
    await this.#space.run(forget, [runId])
  }

  /**
   * `reply` is a flat list with four values per run: id, revision, cursor and state. If a state cannot be read, its run
   * is lost, and the user is notified.
   */
  aggregates(reply: unknown): Snapshot['aggregates'] {
    const flat = replyList(reply)
    return Array.from({ length: Math.floor(flat.length / 4) }, (_, index) =>
      flat.slice(4 * index, 4 * index + 4),
    ).flatMap(([id, revision, cursor, saved]) => {
      const runId = replyText(id)
      const state = this.#state(runId, saved)
      return state === null ? [] : [{ runId, revision: numberOf(revision), cursor: replyText(cursor), state }]
    })
  }

  #state(runId: string, reply: unknown): string | null {
    if (!Array.isArray(reply)) return this.#vault.open<string>('state', `state/${runId}`, replyText(reply), stateShape)
    const replica = new Journal(this.#vault, 'state', runId).read(reply)
    return replica && JSON.stringify(replica.value)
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
function withoutSecrets({ state, view }: { state: string; view: RunView }): { state: string; view: RunView } {
  const archived = (run: Run): Run => ({ ...run, spec: archivedSpec(run.spec) })
  const replace = (key: string, value: Partial<Run> | null): unknown =>
    key === 'run' && value?.spec !== undefined && value.taskId !== undefined ? archived(value as Run) : value
  return {
    state: state.includes('"spec":') ? JSON.stringify(JSON.parse(state), replace) : state,
    view: { ...view, run: archived(view.run) },
  }
}

/** The time since the last commit of a run, ms. @param ttlMs how long Redis will still keep its data. */
export function agoOf(ttlMs: number): number {
  return Math.max(0, RUN_KEPT_MS - ttlMs)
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
 * Writes the counts of a run together with the read position behind them. Points, events and the entries of journals
 * are only appended, so a commit does not grow with the length of the run.
 *
 * KEYS 1 prefix
 * ARGV 1 epoch · 2 token · 3 run · 4 revision expected · 5 new revision · 6 new cursor · 7 stream id from which samples
 *      are still needed, or '' · 8 summary or '' · 9 points kept · 10 how long the data is kept, ms
 *      11 fields of the run's hash to delete, separated by spaces, or 'all' · 12 number of fields · 13 number of points
 *      14 '1' if screens show the run
 *      then pairs: field · value, pairs: ms of the run · envelope, and the envelopes of the events
 * returns {'ok', 'done' | 'conflict'} or {'fenced', epoch | '', node | ''}
 */
const commitAggregate = script(
  'commit-aggregate',
  `
local refused = fenced(ARGV[1], ARGV[2])
if refused then return refused end

local run, kept = ARGV[3], ARGV[10]
local aggregate, points, events = P .. 'agg:' .. run, P .. 'pts:' .. run, P .. 'evt:' .. run
if int(whole(redis.call('HGET', aggregate, 'rev'))) ~= ARGV[4] then return { 'ok', 'conflict' } end
local firstPoint = 15 + 2 * ARGV[12]
local firstEvent = firstPoint + 2 * ARGV[13]

-- A full Redis refuses only the first write of a script, and never a deletion. So this comes before those.
redis.call('HSETNX', P .. 'runs', run, '1')
if ARGV[11] == 'all' then
  redis.call('DEL', aggregate)
else
  for field in string.gmatch(ARGV[11], '%S+') do redis.call('HDEL', aggregate, field) end
end
redis.call('HSET', aggregate, 'rev', ARGV[5], '${CURSOR_FIELD}', ARGV[6], 'summary', ARGV[8], unpack(ARGV, 15, firstPoint - 1))
for i = firstPoint, firstEvent - 1, 2 do addPoint(points, ARGV[9], ARGV[i], ARGV[i + 1]) end
for i = firstEvent, #ARGV do redis.call('XADD', events, 'MAXLEN', '~', ARGV[9], '*', 'data', ARGV[i]) end
if ARGV[7] ~= '' then redis.pcall('XTRIM', P .. 'res:' .. run, 'MINID', ARGV[7]) end
for _, key in ipairs({ aggregate, points, events }) do redis.call('PEXPIRE', key, kept) end
if ARGV[14] == '1' then notify('live') end
return { 'ok', 'done' }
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

/** The samples of a run that one poll returns. */
interface Piece {
  runId: string
  entries: StreamEntry[]
  hasMore: boolean
}

/**
 * Shortens the pieces of a run's scenarios so that they end at the same instant. Otherwise a scenario with few or small
 * samples would get ahead, and the master would have to keep its seconds until the others have caught up.
 * @param reply alternates between a run id and that run's stream entries.
 * @param cut the ids of the runs that have more entries.
 */
function samplePieces(reply: unknown, cut: unknown): Piece[] {
  const cutIds = new Set(replyList(cut).map(replyText))
  const streams = pairsOf(reply).map(([runId, entries]) => ({
    runId,
    parentId: parentOfPart(runId)?.id ?? runId,
    all: streamEntries(entries),
  }))
  const cutStreams = streams.filter(({ runId }) => cutIds.has(runId))
  return streams.map(({ runId, parentId, all }) => {
    const until = Math.min(
      ...cutStreams.filter((other) => other.parentId === parentId).map((other) => acceptedAt(other.all.at(-1)!.id)),
    )
    const entries = all.filter(({ id }) => acceptedAt(id) <= until)
    return { runId, entries, hasMore: cutIds.has(runId) || entries.length < all.length }
  })
}

/** The id of a stream entry begins with the time at which Redis added it, ms. */
function acceptedAt(id: string): number {
  return Number.parseInt(id, 10)
}
