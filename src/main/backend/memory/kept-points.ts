import type { Point } from '../../../shared/results/summary.ts'

/** Points kept per run: two hours. The task store has all of them, unless it fails. */
const KEPT_POINTS = 7200
const BLOCK_POINTS = 60

interface Block {
  lastMs: number
  /** Compressed JSON, one byte per character. A small buffer would keep the larger one of which it is a part. */
  packed: string
}

/**
 * The points of a live run. As objects, those of two hours take 30 MB or more. Readers mostly ask for the newest, so only
 * one to two minutes are objects, and earlier minutes are compressed.
 */
export class KeptPoints {
  readonly #blocks: Block[] = []
  readonly #newest: Point[] = []

  add(points: readonly Point[]): void {
    this.#newest.push(...points)
    while (this.#newest.length >= 2 * BLOCK_POINTS) this.#blocks.push(blockOf(this.#newest.splice(0, BLOCK_POINTS)))
    while (this.#surplus >= BLOCK_POINTS) this.#blocks.shift()
  }

  after(afterMs: number, limit: number): Point[] {
    const isWanted = ({ atMs }: Point): boolean => atMs > afterMs
    const found: Point[] = []
    for (const [i, block] of this.#blocks.entries()) {
      if (block.lastMs <= afterMs || found.length >= limit) continue
      const kept = pointsOf(block).slice(i === 0 ? this.#surplus : 0)
      found.push(...kept.filter(isWanted))
    }
    return found.concat(this.#newest.filter(isWanted)).slice(0, limit)
  }

  /** How many points of the first block are too old. */
  get #surplus(): number {
    return Math.max(0, BLOCK_POINTS * this.#blocks.length + this.#newest.length - KEPT_POINTS)
  }
}

function blockOf(points: readonly Point[]): Block {
  // Short runs do not load zlib.
  const packed = process.getBuiltinModule('node:zlib').deflateRawSync(JSON.stringify(points))
  return { lastMs: points.at(-1)!.atMs, packed: packed.toString('latin1') }
}

function pointsOf({ packed }: Block): Point[] {
  const json = process.getBuiltinModule('node:zlib').inflateRawSync(Buffer.from(packed, 'latin1'))
  return JSON.parse(json.toString()) as Point[]
}
