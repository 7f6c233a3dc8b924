import { SENTINEL_TIMES } from '../../../../shared/cluster/timings.ts'
import { texts, type Text } from '../../../../shared/messages/message.ts'
import type { Lease } from '../../../../shared/cluster/cluster.ts'
import {
  KEPT_CONSIDERED,
  KEPT_ELECTIONS,
  type Considered,
  type Election,
  type ElectionRecord,
  type Guarded,
  type Proposal,
  type SentinelState,
  type SentinelView,
} from '../../cluster-state.ts'
import type { Vault } from '../envelopes/envelopes.ts'
import { NodeList } from './node-list.ts'
import { script } from '../link/script.ts'
import { electionShape } from '../envelopes/shapes.ts'
import { streamEntries, guardedOf, replyList, numberOf, replyText, type RedisSpace } from '../link/space.ts'

/**
 * The sentinels' operations as Lua scripts. Votes and opinions are not signed. With write access to Redis an attacker
 * can prevent elections anyway, but cannot become master, because nodes ignore manifests that are not signed. Records
 * of elections are signed.
 */
export class RedisSentinels implements SentinelState {
  readonly #space: RedisSpace
  readonly #vault: Vault
  readonly #list: NodeList
  readonly #monotonic: () => number

  constructor(space: RedisSpace, vault: Vault, monotonic: () => number) {
    this.#space = space
    this.#vault = vault
    this.#list = new NodeList(vault)
    this.#monotonic = monotonic
  }

  async watch(sentinelId: string): Promise<SentinelView> {
    const [now, epoch, master, masterEpoch, renews, nodes, registered, alive, down, term, candidate, election] =
      replyList(await this.#space.run(sentinelWatch, [sentinelId, SENTINEL_TIMES.registered, SENTINEL_TIMES.alive]))
    return {
      now: Number(now),
      epoch: numberOf(epoch),
      master:
        replyText(master) === ''
          ? null
          : { nodeId: replyText(master), epoch: numberOf(masterEpoch), renews: numberOf(renews) },
      nodes: this.#list.read(nodes, this.#monotonic()),
      registered: numberOf(registered),
      alive: numberOf(alive),
      down: numberOf(down),
      term: numberOf(term),
      candidate: candidateOf(replyList(candidate)),
      election: electionOf(election),
    }
  }

  async opinion(sentinelId: string, epoch: number, down: boolean): Promise<{ down: number }> {
    return {
      down: numberOf(await this.#space.run(sentinelOpinion, [sentinelId, epoch, down ? SENTINEL_TIMES.opinion : ''])),
    }
  }

  async stand(sentinelId: string, claimed: number, epoch: number): Promise<{ term: number } | null> {
    const term = numberOf(await this.#space.run(sentinelStand, [sentinelId, claimed, epoch, SENTINEL_TIMES.candidacy]))
    return term === 0 ? null : { term }
  }

  async vote(sentinelId: string, term: number): Promise<number | null> {
    const votes = numberOf(await this.#space.run(sentinelVote, [sentinelId, term]))
    return votes === 0 ? null : votes
  }

  async elect({ sentinelId, term, epoch, deputies, configured, considered }: Proposal): Promise<'done' | 'refused'> {
    const record = this.#seal({ kind: 'election', by: sentinelId, epoch, term, deputies, considered })
    const outcome = await this.#space.run(sentinelElect, [
      sentinelId,
      term,
      epoch,
      deputies.join('\n'),
      configured,
      SENTINEL_TIMES.registered,
      SENTINEL_TIMES.election,
      record,
    ])
    return outcome === 'done' ? 'done' : 'refused'
  }

  async handover(lease: Lease, deputies: string[], considered: Considered[], reason?: Text): Promise<Guarded> {
    const record = this.#seal({
      kind: 'handover',
      by: lease.nodeId,
      epoch: lease.epoch,
      term: 0,
      deputies,
      considered,
      ...texts({ reason }),
    })
    return guardedOf(
      await this.#space.run(handover, [lease.epoch, lease.token, deputies.join('\n'), SENTINEL_TIMES.election, record]),
      () => 'done',
    )
  }

  async elections(): Promise<ElectionRecord[]> {
    const entries = streamEntries(
      await this.#space.aside.ask((redis) =>
        redis.xrevrange(`${this.#space.prefix}elections`, '+', '-', 'COUNT', KEPT_ELECTIONS),
      ),
    )
    return entries.flatMap(({ fields }) => {
      const record = this.#vault.open<Omit<ElectionRecord, 'at'>>(
        'event',
        'elections',
        fields.get('data') ?? '',
        electionShape,
      )
      return record === null ? [] : [{ ...record, at: numberOf(fields.get('at')) }]
    })
  }

  #seal(record: Omit<ElectionRecord, 'at'>): string {
    // Nodes of other releases read it too.
    const kept = { ...record, considered: record.considered.slice(0, KEPT_CONSIDERED) }
    return this.#vault.seal('event', 'elections', kept, true)
  }
}

/**
 * `reply` holds the elected nodes (one per line), the time, the epoch and the term. It is empty without an election.
 */
export function electionOf(reply: unknown): Election | null {
  const [deputies, at, epoch, term] = replyList(reply)
  if (replyText(deputies) === '') return null
  return { deputies: replyText(deputies).split('\n'), at: numberOf(at), epoch: numberOf(epoch), term: numberOf(term) }
}

function candidateOf([sentinelId, term, epoch]: unknown[]): SentinelView['candidate'] {
  return replyText(sentinelId) === ''
    ? null
    : { sentinelId: replyText(sentinelId), term: numberOf(term), epoch: numberOf(epoch) }
}

/**
 * Registers a sentinel as alive and returns everything on which it bases its decisions.
 *
 * KEYS 1 prefix
 * ARGV 1 sentinel · 2 how long a sentinel counts as registered and 3 as alive, ms
 * returns {clock, epoch, master's node | '', its epoch, renews, {node, envelope, …}, registered, alive, sentinels that
 *      find the master of this epoch down, term, {candidate, its term, its epoch} | {}, {deputies, at, epoch, term} |
 *      {}}
 */
const sentinelWatch = script(
  'sentinel-watch',
  `
local sent, now = P .. 'sent', clock()
redis.call('HSET', sent, ARGV[1], int(math.floor(now)))
local seen = redis.call('HGETALL', sent)
for i = 1, #seen, 2 do
  if whole(seen[i + 1]) < now - ARGV[2] then redis.call('HDEL', sent, seen[i]) end
end

local alive = sentinelsWithin(ARGV[3])
redis.call('HSET', P .. 'meta', 'alive', alive, 'aliveAt', int(math.floor(now)))

local m = holder() or { '', '', '', '' }
local epoch = int(whole(redis.call('GET', P .. 'epoch')))
local c = redis.call('HMGET', P .. 'cand', 'sentinel', 'term', 'epoch')
return {
  string.format('%.3f', now), epoch, m[1], m[2], m[4], redis.call('HGETALL', P .. 'nodes'),
  redis.call('HLEN', sent), alive, opinionsOn(epoch), int(whole(redis.call('GET', P .. 'term'))),
  c[1] and c[2] and c[3] and c or {}, election() or {},
}
`,
)

/**
 * Stores for a short time whether a sentinel finds the master of an epoch down.
 *
 * KEYS 1 prefix
 * ARGV 1 sentinel · 2 epoch · 3 how long the opinion is valid, ms; '' to remove it
 * returns how many sentinels find the master of this epoch down
 */
const sentinelOpinion = script(
  'sentinel-opinion',
  `
if ARGV[3] == '' then
  redis.call('HDEL', P .. 'sdown', ARGV[1])
else
  redis.call('HSET', P .. 'sdown', ARGV[1], ARGV[2] .. ':' .. int(math.floor(clock() + ARGV[3])))
end
return opinionsOn(ARGV[2])
`,
)

/**
 * Makes a sentinel the candidate of a new term. Like epochs, terms rise even after all data was lost.
 *
 * KEYS 1 prefix
 * ARGV 1 sentinel · 2 highest term known to it · 3 epoch of the master to replace · 4 how long a candidate is
 *      protected from others, ms
 * returns the term, or '' if refused
 */
const sentinelStand = script(
  'sentinel-stand',
  `
local candidate, now = P .. 'cand', clock()
if int(whole(redis.call('GET', P .. 'epoch'))) ~= ARGV[3] or election() then return '' end
local age = now - whole(redis.call('HGET', candidate, 'at')) -- negative if the clock was set back
if age >= 0 and age < tonumber(ARGV[4]) then return '' end

local term = int(math.max(whole(redis.call('GET', P .. 'term')) + 1, tonumber(ARGV[2]) + 1, math.floor(now)))
redis.call('SET', P .. 'term', term)
redis.call('DEL', candidate, P .. 'votes')
redis.call('HSET', candidate, 'sentinel', ARGV[1], 'term', term, 'epoch', ARGV[3], 'at', int(math.floor(now)))
redis.call('HSET', P .. 'votes', ARGV[1], term)
notify('nodes')
return term
`,
)

/**
 * Adds a sentinel's vote for the candidate of a term. Each sentinel has one vote per term.
 *
 * KEYS 1 prefix
 * ARGV 1 sentinel · 2 term
 * returns the number of votes, or '' if the term is over
 */
const sentinelVote = script(
  'sentinel-vote',
  `
if redis.call('HGET', P .. 'cand', 'term') ~= ARGV[2] then return '' end
redis.call('HSETNX', P .. 'votes', ARGV[1], ARGV[2])
return int(redis.call('HLEN', P .. 'votes'))
`,
)

/**
 * Lets the winner of a term name the new master. The votes are counted again here, and the lock is removed only if it
 * is still that of the judged epoch.
 *
 * KEYS 1 prefix
 * ARGV 1 sentinel · 2 term · 3 epoch · 4 deputies by line · 5 configured number of sentinels · 6 how long one counts
 *      as registered, ms · 7 how long the election is valid, ms · 8 envelope of its record
 * returns 'done' or 'refused'
 */
const sentinelElect = script(
  'sentinel-elect',
  `
local c = redis.call('HMGET', P .. 'cand', 'sentinel', 'term', 'epoch')
if c[1] ~= ARGV[1] or c[2] ~= ARGV[2] or c[3] ~= ARGV[3] then return 'refused' end
if int(whole(redis.call('GET', P .. 'epoch'))) ~= ARGV[3] then return 'refused' end
if redis.call('HLEN', P .. 'votes') <= math.max(tonumber(ARGV[5]), sentinelsWithin(ARGV[6])) / 2 then return 'refused' end

local m = holder()
if m and m[2] == ARGV[3] then redis.call('DEL', P .. 'master') end
redis.call('DEL', P .. 'cand', P .. 'votes')
elect(ARGV[4], ARGV[3], ARGV[2], ARGV[7], ARGV[8])
return 'done'
`,
)

/**
 * Lets the master name its successors and give up the lock in one step.
 *
 * KEYS 1 prefix
 * ARGV 1 epoch · 2 token · 3 deputies by line · 4 how long the election is valid, ms · 5 envelope of its record
 * returns {'ok'} or {'fenced', epoch | '', node | ''}
 */
const handover = script(
  'handover',
  `
local refused = fenced(ARGV[1], ARGV[2])
if refused then return refused end
redis.call('DEL', P .. 'master')
elect(ARGV[3], ARGV[1], int(whole(redis.call('GET', P .. 'term'))), ARGV[4], ARGV[5])
return { 'ok' }
`,
)
