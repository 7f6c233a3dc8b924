import { z } from 'zod'
import type { RunFile } from '../run-files.ts'
import type { RedisClient } from './clients.ts'
import type { Vault } from './envelopes.ts'
import { script } from './script.ts'
import { replyText, type RedisSpace } from './space.ts'

/** The most pieces that a receiver asks for at a time, and that Redis holds for a run: 16 MB. */
export const WINDOW_PIECES = 1000
/** The most files that a receiver asks for at a time. */
export const WINDOW_FILES = 32
/** How often receivers repeat what they want, and senders look for it, ms. */
export const FILES_BEAT_MS = 500
/** Keys of a transfer that nobody continues are deleted after this time, ms. */
const KEPT_MS = 30_000
const SENDER_LEASE_MS = 5000

/** The pieces from `from` to `to` − 1 of the file with this {@link shortHash}. */
export type PieceRange = [file: string, from: number, to: number]

/** What a receiver wants next. It is alive as long as `beat` changes. */
export interface Want {
  beat: number
  ranges: PieceRange[]
}

const whole = z.number().int().min(0)
const wantShape = z.looseObject({
  beat: whole,
  ranges: z.array(z.tuple([z.string().max(64), whole, whole])).max(WINDOW_FILES),
})

/** Enough to tell the files of one run apart. */
export function shortHash({ hash }: RunFile): string {
  return hash.slice(0, 12)
}

export function pieceName(file: string, piece: number): string {
  return `${file}.${piece}`
}

/** Compares names of pieces by the order in which receivers need them. */
export function byPlace(a: string, b: string): number {
  const isSameFile = b.startsWith(a.slice(0, a.indexOf('.')))
  return (isSameFile ? a.length - b.length : 0) || (a < b ? -1 : 1)
}

/**
 * The three keys through which the files of one run travel: what each receiver wants, who sends, and the pieces.
 * Pieces are not signed, because each file is verified against the hash in its signed task.
 */
export class FileBoard {
  readonly piecesKey: string
  readonly #space: RedisSpace
  readonly #vault: Vault
  readonly #runId: string
  readonly #wantsKey: string

  constructor(space: RedisSpace, vault: Vault, runId: string) {
    this.#space = space
    this.#vault = vault
    this.#runId = runId
    this.piecesKey = `${space.prefix}files:${runId}:pieces`
    this.#wantsKey = `${space.prefix}files:${runId}:wants`
  }

  /** Resolves with the record of the sender, which changes as long as it sends; empty if there is none. */
  async want(receiver: string, want: Want): Promise<string> {
    const sealed = this.#vault.seal('want', this.#placeOf(receiver), want)
    return replyText(await this.#space.run(wantPieces, [this.#runId, receiver, sealed, KEPT_MS]))
  }

  async forget(receiver: string): Promise<void> {
    await this.#space.ask((redis) => redis.hdel(this.#wantsKey, receiver))
  }

  async hasWants(): Promise<boolean> {
    return (await this.#space.ask((redis) => redis.hlen(this.#wantsKey))) > 0
  }

  /** By receiver. Null stands for a refused entry. */
  async wants(redis: RedisClient): Promise<Map<string, Want | null>> {
    const found = Object.entries(await redis.hgetall(this.#wantsKey))
    return new Map(found.map(([id, text]) => [id, this.#vault.open<Want>('want', this.#placeOf(id), text, wantShape)]))
  }

  /** Takes or renews the right to send. @param sent how many pieces this process has written. */
  async claim(sender: string, isStarter: boolean, sent: number): Promise<boolean> {
    const args = [this.#runId, `${isStarter ? 'starter' : 'worker'} ${sender}`, sent, SENDER_LEASE_MS, KEPT_MS]
    return (await this.#space.run(claimSending, args)) === 1
  }

  /** Gives up the right to send, and deletes the pieces. */
  async release(sender: string): Promise<void> {
    await this.#space.run(releaseSending, [this.#runId, sender])
  }

  async putPieces(redis: RedisClient, pieces: Map<string, Buffer>): Promise<void> {
    await Promise.all([redis.hset(this.piecesKey, pieces), redis.pexpire(this.piecesKey, KEPT_MS)])
  }

  /** Throws AppError if Redis accepts no data, for example because it is full. */
  async tryWriting(): Promise<void> {
    await this.#space.ask(async (redis) => {
      await this.putPieces(redis, new Map([['test', Buffer.alloc(64_000)]]))
      await redis.hdel(this.piecesKey, 'test')
    })
  }

  #placeOf(receiver: string): string {
    return `files/${this.#runId}/${receiver}`
  }
}

/**
 * Records what a receiver wants. It works while Redis is full, so that the sender can delete what has arrived.
 *
 * KEYS 1 prefix
 * ARGV 1 run · 2 receiver · 3 envelope · 4 how long the record is kept, ms
 * returns the record of the sender, or ''
 */
const wantPieces = script(
  'want-pieces',
  `
local files = P .. 'files:' .. ARGV[1]
redis.call('HSET', files .. ':wants', ARGV[2], ARGV[3])
redis.call('PEXPIRE', files .. ':wants', ARGV[4])
return redis.call('GET', files .. ':sender') or ''
`,
)

/**
 * Makes a process the sender of a run's files, unless another one is. A worker replaces the starter.
 *
 * KEYS 1 prefix
 * ARGV 1 run · 2 kind and id of the process · 3 pieces sent · 4 lease, ms · 5 how long pieces are kept, ms
 * returns 1 if it is the sender now, else 0
 */
const claimSending = script(
  'claim-sending',
  `
local files = P .. 'files:' .. ARGV[1]
local holder = string.match(redis.call('GET', files .. ':sender') or '', '^%a+ %w+')
local replaces = holder and string.find(holder, '^starter') and string.find(ARGV[2], '^worker')
if holder and holder ~= ARGV[2] and not replaces then return 0 end
redis.call('SET', files .. ':sender', ARGV[2] .. ' ' .. ARGV[3], 'PX', ARGV[4])
redis.call('PEXPIRE', files .. ':pieces', ARGV[5])
return 1
`,
)

/**
 * KEYS 1 prefix
 * ARGV 1 run · 2 id of the process
 */
const releaseSending = script(
  'release-sending',
  `
local files = P .. 'files:' .. ARGV[1]
if string.match(redis.call('GET', files .. ':sender') or '', '^%a+ (%w+)') == ARGV[2] then
  redis.call('DEL', files .. ':sender', files .. ':pieces')
end
return 'done'
`,
)
