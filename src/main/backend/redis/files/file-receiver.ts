import { setTimeout } from 'node:timers/promises'
import { ulid } from 'ulid'
import { AppError } from '../../../../shared/errors.ts'
import { msg } from '../../../../shared/messages/en/store.ts'
import type { FileSink } from '../../run-files.ts'
import type { RedisClient } from '../link/clients.ts'
import { FILES_BEAT_MS, pieceName, shortHash, storesPieces, WINDOW_FILES, WINDOW_PIECES } from './file-board.ts'
import type { FileBoard, PieceRange } from './file-board.ts'
import { LinkPace, PIECE_BYTES, pieceCount } from '../link/link-pace.ts'
import { ANNOUNCEMENTS, ListeningRoom, subscribeToPieces } from './piece-subscription.ts'
import type { RedisSpace } from '../link/space.ts'

/** The transfer fails if nothing is sent for this long, to this node or to one that is further behind, ms. */
export const NOTHING_SENT_MS = 20_000
/** The pause after a read that found too little. It doubles while nothing arrives, ms. */
const SHORTEST_PAUSE_MS = 5
const LONGEST_PAUSE_MS = 100

/**
 * Asks for the files of a run, and listens for their pieces, or reads them if the sender stores them. After an outage it
 * continues where it was.
 */
export class FileReceiver {
  readonly #space: RedisSpace
  readonly #board: FileBoard
  readonly #patienceMs: number
  readonly #id = ulid()
  /** The incomplete files, in the order in which all receivers ask for them. */
  readonly #files: FileSink[]
  /** Pieces that are not written yet, by name. */
  readonly #arrived = new Map<string, Buffer>()
  #beat = 0
  #announced = { at: -Infinity, piecesSince: 0, filesSince: 0 }
  #sender = ''
  #canListen = true
  #subscription = 0
  #progressAt = performance.now()
  #pauseMs = 0
  /** An error of a sink. It is kept apart, because all others are taken for errors of Redis. */
  #failure: { error: unknown } | null = null

  constructor(space: RedisSpace, board: FileBoard, files: readonly FileSink[], patienceMs: number = NOTHING_SENT_MS) {
    this.#space = space
    this.#board = board
    this.#files = files.toSorted((a, b) => (a.hash < b.hash ? -1 : 1))
    this.#patienceMs = patienceMs
  }

  async receive(signal: AbortSignal): Promise<void> {
    try {
      while (this.#files.length > 0) {
        await this.#attempt(signal)
        signal.throwIfAborted()
        if (this.#failure !== null) throw this.#failure.error
        if (this.#files.length === 0 || !this.#isOverdue) continue
        await this.#board.tryWriting()
        throw new AppError('not-found', msg('files.nobodySends'), { hint: msg('files.startWhereTheyAre') })
      }
    } finally {
      await this.#board.forget(this.#id).catch(() => undefined) // the sender does it, too
    }
  }

  get #isOverdue(): boolean {
    return performance.now() - this.#progressAt > this.#patienceMs
  }

  get #listens(): boolean {
    return this.#canListen && !storesPieces(this.#sender)
  }

  async #attempt(signal: AbortSignal): Promise<void> {
    try {
      await this.#space.transfer((redis) => (this.#listens ? this.#listen(redis, signal) : this.#read(redis, signal)))
    } catch (error) {
      if (this.#isOverdue) throw error
      await setTimeout(FILES_BEAT_MS)
    }
  }

  async #listen(redis: RedisClient, signal: AbortSignal): Promise<void> {
    const room = new ListeningRoom()
    let hasNews = false
    let wake = (): void => undefined
    this.#subscription += 1
    this.#canListen = await subscribeToPieces(redis, this.#board, this.#id, (name, bytes) => {
      room.notePiece()
      if (!isWithin(this.#ranges(), name)) return
      this.#arrived.set(name, this.#board.opened(name, bytes))
      this.#progressAt = performance.now()
      hasNews = true
      wake()
    })
    if (this.#canListen) await room.measure(() => redis.ping())
    const unanswered: Promise<unknown>[] = []
    let hasFailed = false
    try {
      while (this.#listens && !signal.aborted && !this.#isOverdue) {
        hasNews = false
        await this.#write().catch((error: unknown) => (this.#failure = { error }))
        if (this.#failure !== null || this.#files.length === 0) return
        const announced = Promise.all([this.#announce(this.#ranges(), room.pieces), room.measure(() => redis.ping())])
        unanswered.push(announced)
        void announced.catch(() => (hasFailed = true)).then(() => (hasFailed || !this.#listens) && wake())
        await setTimeout(Math.max(SHORTEST_PAUSE_MS, room.beatMs))
        if (unanswered.length >= ANNOUNCEMENTS) await unanswered.shift()
        if (hasFailed) await Promise.all(unanswered)
        if (hasNews || !this.#listens) continue
        const woken = new AbortController()
        wake = () => woken.abort()
        // Only a ping that is sent behind pieces measures their queue.
        const restMs = room.isFlowing ? LONGEST_PAUSE_MS : FILES_BEAT_MS
        await setTimeout(restMs, undefined, { signal: woken.signal }).catch(() => undefined)
      }
    } finally {
      await Promise.allSettled(unanswered)
    }
  }

  async #read(redis: RedisClient, signal: AbortSignal): Promise<void> {
    const pace = await LinkPace.of(redis)
    const asked = new Set<string>()
    while (!this.#listens && !signal.aborted && !this.#isOverdue) {
      const room = await pace.room()
      await this.#write().catch((error: unknown) => (this.#failure = { error }))
      if (this.#failure !== null || this.#files.length === 0) return
      const ranges = this.#ranges()
      if (this.#shouldAnnounce) pace.watch(this.#announce(ranges, 0))
      if (this.#pauseMs > 0) await setTimeout(this.#pauseMs)
      const names = firstNames(ranges, room, (name) => !asked.has(name) && !this.#arrived.has(name))
      for (const name of names) asked.add(name)
      if (names.length === 0) await pace.nextAnswer()
      else pace.carry(names.length, this.#get(redis, names, asked))
    }
  }

  async #get(redis: RedisClient, names: string[], asked: Set<string>): Promise<number> {
    const pieces = await redis.hmgetBuffer(this.#board.piecesKey, ...names)
    const found = pieces.filter((piece) => piece !== null).length
    names.forEach((name, i) => {
      asked.delete(name)
      if (pieces[i]) this.#arrived.set(name, this.#board.opened(name, pieces[i]))
    })
    if (found > 0) this.#progressAt = performance.now()
    const longer = found === 0 ? Math.min(LONGEST_PAUSE_MS, 2 * this.#pauseMs) : 0
    this.#pauseMs = found === names.length ? 0 : Math.max(SHORTEST_PAUSE_MS, longer)
    return found
  }

  /** Gives the sinks the pieces that come next. */
  async #write(): Promise<void> {
    for (let file = this.#files[0]; file !== undefined; file = this.#files[0]) {
      const [first, pieces] = [nextPiece(file), [] as Buffer[]]
      for (let number = first; number < pieceCount(file.bytes); number++) {
        const name = pieceName(shortHash(file), number)
        const piece = this.#arrived.get(name)
        if (piece === undefined) break
        this.#arrived.delete(name)
        // A piece of another length is forged or damaged. It is filled up, and the hash of the file refuses it.
        pieces.push(fitted(piece, Math.min(PIECE_BYTES, file.bytes - number * PIECE_BYTES)))
      }
      const isComplete = first + pieces.length === pieceCount(file.bytes)
      if (isComplete || pieces.length > 0)
        await file.append(Buffer.concat(pieces).subarray(file.received - first * PIECE_BYTES))
      this.#announced.piecesSince += pieces.length
      if (!isComplete) return
      this.#files.shift()
      this.#announced.filesSince += 1
    }
  }

  #ranges(): PieceRange[] {
    let room = WINDOW_PIECES
    return this.#files.slice(0, WINDOW_FILES).flatMap((file): PieceRange[] => {
      const from = nextPiece(file)
      const to = Math.min(pieceCount(file.bytes), from + room)
      room -= to - from
      return to > from ? [[shortHash(file), from, to]] : []
    })
  }

  get #shouldAnnounce(): boolean {
    const { at, piecesSince, filesSince } = this.#announced
    return performance.now() - at >= FILES_BEAT_MS || piecesSince >= WINDOW_PIECES / 8 || filesSince >= WINDOW_FILES / 4
  }

  async #announce(ranges: PieceRange[], room: number): Promise<void> {
    this.#announced = { at: performance.now(), piecesSince: 0, filesSince: 0 }
    const listens = this.#canListen ? { room, subscription: this.#subscription } : undefined
    const sender = await this.#board.want(this.#id, { beat: ++this.#beat, ranges, listens })
    if (sender === '' || sender === this.#sender) return
    this.#sender = sender
    this.#progressAt = performance.now()
  }
}

function nextPiece({ received }: FileSink): number {
  return Math.floor(received / PIECE_BYTES)
}

function fitted(piece: Buffer, length: number): Buffer {
  return piece.length === length ? piece : Buffer.concat([piece], length)
}

function isWithin(ranges: readonly PieceRange[], name: string): boolean {
  const number = Number.parseInt(name.slice(name.indexOf('.') + 1))
  return ranges.some(([file, from, to]) => number >= from && number < to && name === pieceName(file, number))
}

function firstNames(ranges: readonly PieceRange[], most: number, isNeeded: (name: string) => boolean): string[] {
  const names: string[] = []
  for (const [file, from, to] of ranges)
    for (let number = from; number < to && names.length < most; number++)
      if (isNeeded(pieceName(file, number))) names.push(pieceName(file, number))
  return names
}
