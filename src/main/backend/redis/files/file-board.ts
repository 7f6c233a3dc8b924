import { z } from 'zod'
import type { FileSource, RunFile } from '../../run-files.ts'
import type { RedisClient } from '../link/clients.ts'
import type { Vault } from '../envelopes/envelopes.ts'
import { script } from '../link/script.ts'
import { replyText, type RedisSpace } from '../link/space.ts'
import { putTransient } from '../link/transient-pieces.ts'

/** The most pieces that a receiver asks for at a time, and that Redis holds for a run: 16 MB. */
export const WINDOW_PIECES = 1000
/** The most files that a receiver asks for at a time. */
export const WINDOW_FILES = 32
/** How often receivers repeat what they want, and senders look for it, ms. */
export const FILES_BEAT_MS = 500
/** Keys of a transfer that nobody continues are deleted after this time, ms. */
const KEPT_MS = 30_000
const SENDER_LEASE_MS = 5000
/** Ends the record of a sender that publishes its pieces. */
const PUBLISHES = ' publishes'

/** The pieces from `from` to `to` − 1 of the file with this {@link shortHash}. */
export type PieceRange = [file: string, from: number, to: number]

/** What a receiver wants next. It is alive as long as `beat` changes. */
export interface Want {
  beat: number
  ranges: PieceRange[]
  /**
   * Set if pieces can be published for it. `room`: how many of its first pieces may be
   * on their way. `subscription` rises with each new connection; what was published before may be lost.
   */
  listens?: { room: number; subscription: number } | undefined
}

export interface Piece {
  name: string
  file: FileSource
  number: number
}

/** Whether the pieces of the sender with this record have to be read from the hash. */
export function storesPieces(sender: string): boolean {
  return sender !== '' && !sender.endsWith(PUBLISHES)
}

const whole = z.number().int().min(0)
const wantShape = z.looseObject({
  beat: whole,
  ranges: z.array(z.tuple([z.string().max(64), whole, whole])).max(WINDOW_FILES),
  listens: z.looseObject({ room: whole, subscription: whole }).optional(),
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
 * The place where the files of one run travel: what each receiver wants, who sends, and a channel for each receiver. If
 * one of them cannot listen, the pieces are stored in a hash instead.
 * Each piece is encrypted for its place, and each file is verified against the hash in its signed task.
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
  async claim(sender: string, isStarter: boolean, sent: number, publishes: boolean): Promise<boolean> {
    const state = `${sent}${publishes ? PUBLISHES : ''}`
    const args = [this.#runId, `${isStarter ? 'starter' : 'worker'} ${sender}`, state, SENDER_LEASE_MS, KEPT_MS]
    return (await this.#space.run(claimSending, args)) === 1
  }

  /** Gives up the right to send, and deletes the pieces. */
  async release(sender: string): Promise<void> {
    await this.#space.run(releaseSending, [this.#runId, sender])
  }

  async putPieces(redis: RedisClient, pieces: Map<string, Buffer>): Promise<void> {
    await putTransient(this.#space, redis, `files:${this.#runId}:pieces`, new Map(this.#sealed(pieces)), KEPT_MS)
  }

  /** The content of a piece that was read or has arrived; empty if it is forged or damaged. */
  opened(name: string, sealed: Buffer): Buffer {
    return this.#vault.openBytes('piece', this.#placeOf(name), sealed) ?? Buffer.of()
  }

  channelOf(receiver: string): string {
    return `${this.#space.prefix}ch:files:${receiver}`
  }

  /** Each piece is one message: its name, a line feed and its bytes. It crosses the link once for all receivers. */
  async publish(redis: RedisClient, receivers: readonly string[], pieces: Map<string, Buffer>): Promise<void> {
    const messages = this.#sealed(pieces).map(([name, bytes]) => Buffer.concat([Buffer.from(`${name}\n`), bytes]))
    await this.#space.runForBytes(redis, publishPieces, [receivers.length, ...receivers, ...messages])
  }

  /** Publishes an empty message for a receiver, if Redis allows that. */
  async echo(receiver: string): Promise<void> {
    await this.#space.run(publishEcho, [receiver])
  }

  /** Throws AppError if Redis accepts no data, for example because it is full. */
  async tryWriting(): Promise<void> {
    await this.#space.ask(async (redis) => {
      await this.putPieces(redis, new Map([['test', Buffer.alloc(64_000)]]))
      await redis.hdel(this.piecesKey, 'test')
    })
  }

  #sealed(pieces: Map<string, Buffer>): [name: string, sealed: Buffer][] {
    return [...pieces].map(([name, bytes]) => [name, this.#vault.sealBytes('piece', this.#placeOf(name), bytes)])
  }

  /** @param name of a receiver or a piece. */
  #placeOf(name: string): string {
    return `files/${this.#runId}/${name}`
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
transient('HSET', files .. ':wants', ARGV[2], ARGV[3])
redis.call('PEXPIRE', files .. ':wants', ARGV[4])
return redis.call('GET', files .. ':sender') or ''
`,
)

/**
 * Redis writes no message to its files.
 *
 * KEYS 1 prefix
 * ARGV 1 number of receivers · receivers… · messages…
 */
const publishPieces = script(
  'publish-pieces',
  `
local last = 1 + whole(ARGV[1])
for message = last + 1, #ARGV do
  for receiver = 2, last do transient('PUBLISH', P .. 'ch:files:' .. ARGV[receiver], ARGV[message]) end
end
return 'done'
`,
)

const publishEcho = script('publish-echo', `notify('files:' .. ARGV[1])\nreturn 'done'`)

/**
 * Makes a process the sender of a run's files, unless another one is. A worker replaces the starter.
 *
 * KEYS 1 prefix
 * ARGV 1 run · 2 kind and id of the process · 3 pieces sent, and how · 4 lease, ms · 5 how long pieces are kept, ms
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
