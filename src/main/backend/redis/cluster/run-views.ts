import type { RunView } from '../../../../shared/results/run.ts'
import type { Point, RunEvent, Summary } from '../../../../shared/results/summary.ts'
import { storedRun, upgradeRun, upgradeSummary } from '../../../../shared/upgrade/run.ts'
import type { LiveRun } from '../../cluster-state.ts'
import type { Vault } from '../envelopes/envelopes.ts'
import { Journal, type Replica } from './journal.ts'
import { script } from '../link/script.ts'
import { eventShape, pointShape, summaryShape, viewShape } from '../envelopes/shapes.ts'
import { streamEntries, FIRST_PAGE, idAfter, replyList, pairsOf, replyText, type RedisSpace } from '../link/space.ts'

/** The beginning of an envelope, up to the end of its signature, identifies a view that is stored as a whole. */
const SIGNED_LENGTH = 54
/** What the scripts return in place of such a view if the reader has it. */
const SAME = '='

interface KnownEvents {
  /** Id of the view when they were read. Another one can mean that Redis has gone back to older data. */
  viewId: string
  events: RunEvent[]
  /** Stream id from which there may be more. */
  from: string
}

/** Reads what screens show of the runs in Redis. It keeps their views and events, and fetches only what is new. */
export class RunViews {
  readonly #space: RedisSpace
  readonly #vault: Vault
  readonly #views = new Map<string, Replica>()
  readonly #events = new Map<string, KnownEvents>()

  constructor(space: RedisSpace, vault: Vault) {
    this.#space = space
    this.#vault = vault
  }

  async all(): Promise<RunView[]> {
    const known = new Map(this.#views)
    const positions = [...known].flatMap(([runId, { id, last }]) => [runId, id, last])
    const found = new Map(pairsOf(await this.#space.run(views, positions)))
    for (const runId of known.keys()) if (!found.has(runId)) this.#forget(runId)
    return [...found].flatMap(([runId, reply]) => (this.#read(runId, reply, known.get(runId))?.value as RunView) ?? [])
  }

  async live(runId: string, afterMs: number, limit: number = Infinity): Promise<LiveRun | null> {
    const from = `${Math.max(0, Math.floor(afterMs) + 1)}-0`
    const [known, knownEvents] = [this.#views.get(runId), this.#events.get(runId)]
    const position = [known?.id ?? '', known?.last ?? 0, knownEvents?.viewId ?? '', knownEvents?.from ?? '-']
    const [viewReply, summary, first, newEvents] = replyList(
      await this.#space.run(live, [runId, from, Math.min(FIRST_PAGE, limit), ...position]),
    )
    const replica = this.#read(runId, viewReply, known)
    if (replica === null) return null
    const events = this.#addEvents(runId, replica.id, newEvents, knownEvents)
    const points = await this.#space.wholeStream(`pts:${runId}`, streamEntries(first), limit)
    const view = replica.value as RunView
    const isOfRun = ({ run }: Summary): boolean => run.id === runId
    const result = this.#vault.open<Summary>('summary', `summary/${runId}`, replyText(summary), summaryShape, isOfRun)
    return {
      view,
      summary: result && upgradeSummary(result, view.run.spec),
      points: points.flatMap(
        ({ fields }) => this.#vault.open<Point>('point', `point/${runId}`, fields.get('data') ?? '', pointShape) ?? [],
      ),
      events: [...events],
    }
  }

  /** @param known what this reader had when it asked. */
  #read(runId: string, reply: unknown, known: Replica | undefined): Replica | null {
    const replica = Array.isArray(reply)
      ? new Journal(this.#vault, 'view', runId).read(reply, known)
      : this.#whole(runId, replyText(reply), known)
    if (replica === null || !viewShape.safeParse(replica.value).success) {
      this.#forget(runId)
      return null
    }
    // Two reads can bring the same entries. Callers recognise an unchanged view by its identity.
    const current = this.#views.get(runId)
    if (current?.id === replica.id && current.last === replica.last) return current
    this.#views.set(runId, replica)
    return replica
  }

  #whole(runId: string, sealed: string, known: Replica | undefined): Replica | null {
    if (sealed === SAME) return known ?? null
    const view = this.#vault.open<RunView>('view', `view/${runId}`, sealed, viewShape, ({ run }) => run.id === runId)
    // The views of ended runs outlast an upgrade. Their task is only shown, and has no number of its format.
    const value = view?.run.endedAt == null ? view : { ...view, run: upgradeRun(storedRun(view.run)) }
    return value && { id: sealed.slice(0, SIGNED_LENGTH), last: 0, value }
  }

  #addEvents(runId: string, viewId: string, reply: unknown, known: KnownEvents | undefined): RunEvent[] {
    const before = known?.viewId === viewId ? known : { events: [] as RunEvent[], from: '-' }
    const entries = streamEntries(reply)
    const events = before.events.concat(
      entries.flatMap(
        ({ fields }) =>
          this.#vault.open<RunEvent>('event', `event/${runId}`, fields.get('data') ?? '', eventShape) ?? [],
      ),
    )
    this.#events.set(runId, { viewId, events, from: entries.length === 0 ? before.from : idAfter(entries.at(-1)!.id) })
    return events
  }

  #forget(runId: string): void {
    this.#views.delete(runId)
    this.#events.delete(runId)
  }
}

/** Returns what a reader lacks of a run's view, and the id of that view; nil if there is none. */
const VIEW_OF = `
local function viewOf(run, knownId, knownLast)
  local key = P .. 'agg:' .. run
  local entries, id = journal(key, 'view', knownId, knownLast)
  if entries then return entries, id end
  local view = redis.pcall('HGET', key, 'view')
  if type(view) ~= 'string' then return nil end
  id = string.sub(view, 1, ${SIGNED_LENGTH})
  return id == knownId and '${SAME}' or view, id
end
`

/**
 * Returns the view of each run that is active or has just ended.
 *
 * KEYS 1 prefix
 * ARGV triples for the views that the caller has: run · id · last entry
 * returns {run, the reply of `journal` | the view's envelope | '=', …}
 */
const views = script(
  'views',
  `${VIEW_OF}
local known, found = {}, {}
for i = 1, #ARGV, 3 do known[ARGV[i]] = i end
for _, run in ipairs(redis.call('HKEYS', P .. 'runs')) do
  local i = known[run]
  local view = viewOf(run, i and ARGV[i + 1], i and ARGV[i + 2])
  if view then
    found[#found + 1] = run
    found[#found + 1] = view
  end
end
return found
`,
)

/**
 * Returns a run's view, result, points after an instant, and events.
 *
 * KEYS 1 prefix
 * ARGV 1 run · 2 stream id of the first point · 3 most points to return · 4, 5 id and last entry of the caller's view
 *      6 id of the view with which it has read events · 7 stream id of the first event, if the view still has that id
 * returns {} for an unknown run, or {view as from `views`, summary | '', points, events}, the last two as from XRANGE
 */
const live = script(
  'live',
  `${VIEW_OF}
local run = ARGV[1]
local view, id = viewOf(run, ARGV[4], ARGV[5])
if not view then return {} end
local summary = redis.call('HGET', P .. 'agg:' .. run, 'summary') or ''
local points = redis.call('XRANGE', P .. 'pts:' .. run, ARGV[2], '+', 'COUNT', ARGV[3])
return { view, summary, points, redis.call('XRANGE', P .. 'evt:' .. run, id == ARGV[6] and ARGV[7] or '-', '+') }
`,
)
