import { ulid } from 'ulid'
import { z } from 'zod'
import { AppError } from '../../../../shared/errors.ts'
import { bytes } from '../../../../shared/format.ts'
import { msg } from '../../../../shared/messages/en/store.ts'
import type { Text } from '../../../../shared/messages/message.ts'
import { hashesIn, lightSpec, withLargeTexts } from '../../../../shared/task/stored/large-texts.ts'
import type { TaskSpec } from '../../../../shared/task/task.ts'
import { hashOf, RecentTexts } from '../../large-texts.ts'
import type { Vault } from '../envelopes/envelopes.ts'
import { script } from '../link/script.ts'
import type { RedisClient } from '../link/clients.ts'
import { takeRoom } from '../link/disk-room.ts'
import { LinkPace, PIECE_BYTES, pieceCount } from '../link/link-pace.ts'
import { numberOf, replyText, type RedisSpace } from '../link/space.ts'
import { putTransient } from '../link/transient-pieces.ts'

/** Texts cross the link in pieces. These are deleted if nobody has used them for this long, ms. */
const PIECES_KEPT_MS = 15_000
const PROGRESS_EVERY_MS = 3000

/** Stores each large text of a cluster's tasks and runs only once, and records which tasks and runs use it. */
export class RedisLargeTexts {
  readonly #space: RedisSpace
  readonly #vault: Vault
  readonly #recent = new RecentTexts()
  readonly #downloads = new Map<string, Promise<string | null>>()

  readonly #onProgress: (text: Text) => void

  /** @param onProgress is called every few seconds while a text is uploaded. */
  constructor(space: RedisSpace, vault: Vault, onProgress: (text: Text) => void = () => undefined) {
    this.#onProgress = onProgress
    this.#space = space
    this.#vault = vault
  }

  /**
   * Stores the task's large texts, and returns the task in the form to write.
   * @param owner id of the task or run.
   */
  async keep(given: TaskSpec, owner: string): Promise<TaskSpec> {
    const light = lightSpec(given, (text) => {
      const hash = hashOf(text)
      this.#recent.add(hash, text)
      return hash
    })
    for (const hash of hashesIn(light))
      if (!(await this.#isNoted(hash, owner)) && !(await this.#store(hash, owner, '')))
        await this.#store(hash, owner, this.#sealed(hash))
    return light
  }

  async whole(spec: TaskSpec): Promise<TaskSpec> {
    const texts = new Map<string, string | null>()
    for (const hash of hashesIn(spec)) texts.set(hash, this.#recent.get(hash) ?? (await this.#read(hash)))
    return withLargeTexts(spec, (hash) => texts.get(hash) ?? null)
  }

  /** Records that a task or run no longer uses these parts. */
  async release(hashes: readonly string[], owner: string): Promise<void> {
    for (const hash of hashes) await this.#space.run(releaseText, [hash, owner])
  }

  /** Whether the text is stored for this owner. Only reads, so commands for a known task work even if Redis is full. */
  async #isNoted(hash: string, owner: string): Promise<boolean> {
    const key = `${this.#space.prefix}store:text:${hash}`
    return (
      (await this.#space.ask((redis) => redis.hexists(key, `of:${owner}`))) === 1 &&
      (await this.#space.ask((redis) => redis.hexists(key, 'text'))) === 1
    )
  }

  /** Resolves with whether the text is in Redis now. */
  async #store(hash: string, owner: string, sealed: string): Promise<boolean> {
    const space = this.#space
    if (sealed !== '') await takeRoom(space, Buffer.byteLength(sealed))
    // Each process encrypts the same text to other bytes, so their pieces must not mix.
    const key = `store:upload:${ulid()}`
    const pieces = sealed === '' ? 0 : await space.transfer((redis) => this.#upload(redis, key, Buffer.from(sealed)))
    const isThere = (await space.run(keepText, [hash, owner, pieces, key])) === 1
    // Neither a replica nor the file of Redis has the pieces.
    if (!isThere && pieces > 0) throw new AppError('store-unavailable', msg('task.partLost'))
    return isThere
  }

  /** Resolves with the number of pieces. */
  async #upload(redis: RedisClient, key: string, sealed: Buffer): Promise<number> {
    const count = pieceCount(sealed.length)
    const pieceOf = (number: number): Buffer => sealed.subarray(number * PIECE_BYTES, (number + 1) * PIECE_BYTES)
    let [sent, shownAt] = [0, performance.now()]
    await (
      await LinkPace.of(redis)
    ).carryAll(count, async (numbers) => {
      const pieces = new Map(numbers.map((number) => [`${number}`, pieceOf(number)]))
      await putTransient(this.#space, redis, key, pieces, PIECES_KEPT_MS)
      sent = Math.min(sealed.length, sent + numbers.length * PIECE_BYTES)
      if (performance.now() - shownAt < PROGRESS_EVERY_MS) return
      shownAt = performance.now()
      this.#onProgress(msg('task.sending', { sent: bytes(sent), all: bytes(sealed.length) }))
    })
    return count
  }

  /** Empty if this process does not have the text. */
  #sealed(hash: string): string {
    const text = this.#recent.get(hash)
    return text === null ? '' : this.#vault.seal('text', placeOf(hash), text)
  }

  /** Callers that need the same text at the same time share one download. */
  #read(hash: string): Promise<string | null> {
    return this.#downloads.getOrInsertComputed(hash, () =>
      this.#download(hash).finally(() => this.#downloads.delete(hash)),
    )
  }

  async #download(hash: string): Promise<string | null> {
    // A full Redis has no room for the pieces.
    const count = numberOf(await this.#space.run(splitText, [hash, PIECE_BYTES, PIECES_KEPT_MS]).catch(() => 0))
    const sealed = await this.#space.transfer(
      async (redis) =>
        (await this.#readPieces(redis, hash, count)) ??
        replyText(await redis.hget(`${this.#space.prefix}store:text:${hash}`, 'text')),
    )
    const text = this.#vault.open<string>('text', placeOf(hash), sealed, z.string())
    if (text !== null) this.#recent.add(hash, text)
    return text
  }

  /** Null if one is missing. */
  async #readPieces(redis: RedisClient, hash: string, count: number): Promise<string | null> {
    if (count === 0) return null
    const [key, pieces] = [`${this.#space.prefix}store:pieces:${hash}`, [] as (Buffer | null)[]]
    await (
      await LinkPace.of(redis)
    ).carryAll(count, async (numbers) => {
      const [found] = await Promise.all([
        redis.hmgetBuffer(key, ...numbers.map(String)),
        redis.pexpire(key, PIECES_KEPT_MS),
      ])
      numbers.forEach((number, i) => (pieces[number] = found[i] ?? null))
    })
    return pieces.every((piece) => piece !== null) ? Buffer.concat(pieces).toString() : null
  }
}

function placeOf(hash: string): string {
  return `store/text/${hash}`
}

/**
 * Records that a task or run uses a large text, and joins the text from its uploaded pieces.
 *
 * KEYS 1 prefix
 * ARGV 1 hash · 2 task or run · 3 number of pieces, or 0 to check first whether it is there · 4 their key
 * returns 1 if the text is there now, else 0
 */
const keepText = script(
  'keep-text',
  `
local text = P .. 'store:text:' .. ARGV[1]
redis.call('HSET', text, 'of:' .. ARGV[2], '1')
local upload, pieces = P .. ARGV[4], {}
for n = 1, whole(ARGV[3]) do
  pieces[n] = redis.call('HGET', upload, n - 1)
  if not pieces[n] then return redis.call('HEXISTS', text, 'text') end
end
if #pieces > 0 then
  redis.call('DEL', upload)
  if redis.call('HSETNX', text, 'text', table.concat(pieces)) == 1 then redis.call('DEL', P .. 'store:pieces:' .. ARGV[1]) end
end
return redis.call('HEXISTS', text, 'text')
`,
  'bulk',
)

/**
 * Makes a copy of a large text in pieces, which all its readers share for a short time.
 *
 * KEYS 1 prefix
 * ARGV 1 hash · 2 bytes of a piece · 3 how long the copy is kept, ms
 * returns the number of pieces
 */
const splitText = script(
  'split-text',
  `
local pieces, size = P .. 'store:pieces:' .. ARGV[1], whole(ARGV[2])
if redis.call('EXISTS', pieces) == 0 then
  local text = redis.call('HGET', P .. 'store:text:' .. ARGV[1], 'text') or ''
  for n = 1, math.ceil(#text / size) do transient('HSET', pieces, n - 1, string.sub(text, (n - 1) * size + 1, n * size)) end
end
redis.call('PEXPIRE', pieces, ARGV[3])
return redis.call('HLEN', pieces)
`,
  'bulk',
)

/**
 * Records that a task or run no longer uses a large text, and deletes the text after the last one.
 *
 * KEYS 1 prefix
 * ARGV 1 hash · 2 task or run
 */
const releaseText = script(
  'release-text',
  `
local text = P .. 'store:text:' .. ARGV[1]
redis.call('HDEL', text, 'of:' .. ARGV[2])
if redis.call('HLEN', text) <= 1 then redis.call('DEL', text, P .. 'store:pieces:' .. ARGV[1]) end
return 'done'
`,
)
