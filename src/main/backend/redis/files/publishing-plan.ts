import type { FileSource } from '../../run-files.ts'
import { byPlace, pieceName, WINDOW_PIECES, type Piece, type Want } from './file-board.ts'
import { pieceCount } from '../link/link-pace.ts'

/** Pieces for one command, and the receivers that get all of them. */
export interface Batch {
  pieces: Piece[]
  receivers: string[]
}

interface Listener {
  /** The subscription to which `sent` applies. */
  subscription: number
  /** The first pieces that it lacks, in order: those that it has room for, and one more. */
  pieces: Piece[]
  room: number
  /** The name of the last piece that was published for it. */
  sent: string | null
}

/**
 * Decides which pieces are published next, and for whom. Redis keeps nothing for a subscriber who is not ready, and buffers
 * without asking for one who is slow. So a receiver gets only what it has announced room for, and the others wait for the
 * one that is furthest behind.
 */
export class PublishingPlan {
  readonly #files: ReadonlyMap<string, FileSource>
  #listeners = new Map<string, Listener>()

  /** @param files by their short hashes. */
  constructor(files: ReadonlyMap<string, FileSource>) {
    this.#files = files
  }

  /** Whether no receiver can use anything of this process. */
  get isEmpty(): boolean {
    return this.#listeners.size === 0
  }

  update(wants: ReadonlyMap<string, Want>): void {
    const before = this.#listeners
    // What is on its way lies in the memory of Redis, once for each receiver.
    const most = Math.max(1, Math.floor(WINDOW_PIECES / wants.size))
    this.#listeners = new Map()
    for (const [id, { ranges, listens }] of wants) {
      if (listens === undefined) continue
      const { subscription } = listens
      const room = Math.min(most, listens.room)
      const pieces = this.#firstPieces(ranges, room + 1)
      const known = before.get(id)
      const sent = known?.subscription === subscription ? known.sent : null
      if (pieces.length > 0) this.#listeners.set(id, { subscription, pieces, room, sent })
    }
  }

  /** At most `count` pieces, which then count as sent. Null if a receiver has to make room first. */
  next(count: number): Batch | null {
    const places = [...this.#listeners].map(([id, listener]) => ({ id, listener, ...placeOf(listener) }))
    const [first, ...others] = places.sort((a, b) => (a.name === b.name ? 0 : byPlace(a.name, b.name)))
    if (first === undefined) return null
    const together = places.filter(({ name }) => name === first.name)
    const ahead = others.find(({ name }) => name !== first.name)?.name
    const pieces: Piece[] = []
    for (const piece of first.free.slice(0, count)) {
      if (ahead !== undefined && (piece.name === ahead || byPlace(piece.name, ahead) > 0)) break
      if (!together.every(({ free }) => free[pieces.length]?.name === piece.name)) break
      pieces.push(piece)
    }
    if (pieces.length === 0) return null
    for (const { listener } of together) listener.sent = pieces.at(-1)!.name
    return { pieces, receivers: together.map(({ id }) => id) }
  }

  #firstPieces(ranges: Want['ranges'], count: number): Piece[] {
    const pieces: Piece[] = []
    for (const [short, from, to] of ranges) {
      const file = this.#files.get(short)
      // A receiver cannot use anything that comes after a file that this process lacks.
      if (file === undefined) break
      for (let number = from; number < Math.min(to, pieceCount(file.bytes)) && pieces.length < count; number++)
        pieces.push({ name: pieceName(short, number), file, number })
    }
    return pieces
  }
}

/** The piece at which a receiver stands, and those that may be published for it now. */
function placeOf({ pieces, room, sent }: Listener): { name: string; free: Piece[] } {
  const next = sent === null ? 0 : pieces.findIndex(({ name }) => name !== sent && byPlace(name, sent) > 0)
  // All that it has asked for is on its way. What it needs after that is not known yet.
  if (next < 0) return { name: sent!, free: [] }
  return { name: pieces[next]!.name, free: pieces.slice(next, room) }
}
