import { createHash } from 'node:crypto'
import { promisify } from 'node:util'
import { brotliCompress, brotliDecompress, constants } from 'node:zlib'
import { z } from 'zod'
import type { Point } from '../../../../shared/results/summary.ts'
import type { PointPage } from '../../task-store.ts'
import type { Vault } from '../envelopes/envelopes.ts'
import { fromColumn, toColumn, type Column } from './point-columns.ts'
import { script } from '../link/script.ts'
import { pointShape } from '../envelopes/shapes.ts'
import {
  streamEntries,
  FIRST_PAGE,
  numberOf,
  pageLengthAfter,
  type RedisSpace,
  type StreamEntry,
} from '../link/space.ts'

/** Block n has the points after n × BLOCK_MS, up to and including (n + 1) × BLOCK_MS. Stored data depends on it. */
const BLOCK_MS = 300_000
/** The newest points stay in the stream, where a page can be read without its whole block, ms. */
const PLAIN_MS = 2 * 3_600_000
/** More than one, to catch up with a run that was not compressed so far. */
const BLOCKS_AT_ONCE = 2
/** A higher number in Redis is damaged: it would be a month. */
const MAX_BLOCKS = 9000
/** Higher qualities save 2 to 8 % more, in two to five times the time. */
const COMPRESSION = { params: { [constants.BROTLI_PARAM_QUALITY]: 4 } }

/**
 * The points of stored runs. New points are in a stream. Older ones are moved to compressed blocks, without any loss.
 * Blocks are fields of the run's hash, so they are deleted with the run. A block consists of an envelope with
 * the SHA-256 of its data, a line break, and the data.
 */
export class StoredPoints {
  readonly #space: RedisSpace
  readonly #vault: Vault

  constructor(space: RedisSpace, vault: Vault) {
    this.#space = space
    this.#vault = vault
  }

  async read(id: string, { afterMs, limit }: PointPage = { afterMs: -1, limit: Infinity }): Promise<Point[]> {
    const points: Point[] = []
    let readMs = afterMs
    let pageLength = FIRST_PAGE
    let blocks = await this.#blocks(id)
    while (points.length < limit) {
      const block = Math.floor(Math.max(0, readMs) / BLOCK_MS)
      if (block < blocks) {
        for (const point of await this.#readBlock(id, block)) if (point.atMs > readMs) points.push(point)
        readMs = (block + 1) * BLOCK_MS
        continue
      }
      const length = Math.min(pageLength, limit - points.length)
      // The master may have moved these points to a block in the meantime. Redis answers in the order of the commands.
      const [entries, blocksNow] = await Promise.all([
        this.#space.aside.streamPage(`store:points:${id}`, `${readMs + 1}`, length),
        this.#blocks(id),
      ])
      blocks = blocksNow
      if (block < blocks) continue
      points.push(...this.#open(id, entries))
      const lastMs = Number.parseInt(entries.at(-1)?.id ?? '', 10)
      if (entries.length < length || !Number.isSafeInteger(lastMs)) break
      readMs = lastMs
      pageLength = pageLengthAfter(entries)
    }
    return points.slice(0, limit)
  }

  /** Moves old points to blocks. `newestMs`: the time of the run's newest point. */
  async compress(id: string, newestMs: number): Promise<void> {
    const due = Math.min(MAX_BLOCKS, Math.floor((newestMs - PLAIN_MS) / BLOCK_MS))
    if (due <= 0) return
    const blocks = await this.#blocks(id)
    for (let block = blocks; block < Math.min(due, blocks + BLOCKS_AT_ONCE); block++) await this.#writeBlock(id, block)
  }

  async #writeBlock(id: string, block: number): Promise<void> {
    const endMs = (block + 1) * BLOCK_MS
    const entries = streamEntries(
      await this.#space.aside.ask((redis) => redis.xrange(`${this.#space.prefix}store:points:${id}`, '-', endMs)),
    )
    const data = await promisify(brotliCompress)(JSON.stringify(toColumn(this.#open(id, entries))), COMPRESSION)
    const envelope = this.#vault.seal('point', blockPlace(id, block), digestOf(data))
    await this.#space.run(addBlock, [id, block, endMs + 1, Buffer.concat([Buffer.from(`${envelope}\n`), data])])
  }

  /** The data is not decompressed before its signature has been checked. */
  async #readBlock(id: string, block: number): Promise<Point[]> {
    const stored = await this.#space.aside.ask((redis) => redis.hgetBuffer(this.#keyOf(id), `block:${block}`))
    if (stored === null) return []
    const border = stored.indexOf('\n')
    const data = stored.subarray(border + 1)
    const signed = this.#vault.open<string>(
      'point',
      blockPlace(id, block),
      stored.subarray(0, border).toString(),
      z.string(),
      (digest) => digest === digestOf(data),
    )
    if (signed === null) return []
    return fromColumn(JSON.parse((await promisify(brotliDecompress)(data)).toString()) as Column) as Point[]
  }

  async #blocks(id: string): Promise<number> {
    const blocks = numberOf(await this.#space.aside.ask((redis) => redis.hget(this.#keyOf(id), 'blocks')))
    return blocks > 0 && blocks <= MAX_BLOCKS ? blocks : 0
  }

  #open(id: string, entries: readonly StreamEntry[]): Point[] {
    return entries.flatMap(
      ({ fields }) => this.#vault.open<Point>('point', `store/point/${id}`, fields.get('data') ?? '', pointShape) ?? [],
    )
  }

  #keyOf(id: string): string {
    return `${this.#space.prefix}store:run:${id}`
  }
}

function blockPlace(id: string, block: number): string {
  return `store/block/${id}/${block}`
}

function digestOf(data: Buffer): string {
  return createHash('sha256').update(data).digest('hex')
}

/**
 * Replaces the oldest points of a run with their block, unless another process has done so or the run is deleted.
 *
 * KEYS 1 prefix
 * ARGV 1 run · 2 number of the block · 3 first ms of the run that stays in the stream · 4 block
 */
const addBlock = script(
  'add-block',
  `
local run = P .. 'store:run:' .. ARGV[1]
if redis.call('HEXISTS', run, 'run') == 1 and redis.call('HSETNX', run, 'block:' .. ARGV[2], ARGV[4]) == 1 then
  redis.call('HSET', run, 'blocks', int(ARGV[2] + 1))
  redis.call('XTRIM', P .. 'store:points:' .. ARGV[1], 'MINID', ARGV[3])
end
return 'done'
`,
)
