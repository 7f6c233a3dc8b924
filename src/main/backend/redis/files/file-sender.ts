import { setTimeout } from 'node:timers/promises'
import { ulid } from 'ulid'
import type { FileOffer, FileSource } from '../../run-files.ts'
import type { RedisClient } from '../link/clients.ts'
import { failureOf } from '../link/failures.ts'
import { byPlace, FILES_BEAT_MS, pieceName, shortHash, WINDOW_PIECES } from './file-board.ts'
import type { FileBoard, Piece, Want } from './file-board.ts'
import { LinkPace, PIECE_BYTES, pieceCount, piecesBetween } from '../link/link-pace.ts'
import { PublishingPlan } from './publishing-plan.ts'
import type { RedisSpace } from '../link/space.ts'

/** The others do not wait longer for a receiver whose request no longer changes, ms. */
const SILENT_RECEIVER_MS = 4000
/** The shortest pause between two looks at what is wanted, ms. */
const LOOK_EVERY_MS = 15
/** How many of them are on their way at most, while pieces are published. */
const LOOKS = 3
/** If Redis is nearly full, fewer pieces are put into it at a time, down to this number. */
const SMALLEST_WINDOW = 16
const EAGER_MS = 15_000
/** How long `close` waits for a link that may be dead, ms. */
const CLOSE_WITHIN_MS = 1000

/**
 * Publishes the pieces that the nodes of a run ask for. If one of them cannot listen, it stores the pieces in Redis for
 * all, and deletes them again.
 *
 * All receivers go through the files in the order of their hashes, and the one that is furthest behind is served first.
 * So they stay together, and a piece crosses the sender's link once, however many nodes need it.
 */
export class FileSender implements FileOffer {
  readonly #space: RedisSpace
  readonly #board: FileBoard
  readonly #isStarter: boolean
  readonly #id = ulid()
  readonly #files = new Map<string, FileSource>()
  /** When the beat of each receiver was first seen, monotonic ms. */
  readonly #beats = new Map<string, { beat: number; at: number }>()
  readonly #closing = new AbortController()
  readonly #ended: Promise<void>
  #window = WINDOW_PIECES
  #sent = 0
  #claimedAt = -Infinity
  #publishes = true
  #mayPublish = true

  constructor(space: RedisSpace, board: FileBoard, isStarter: boolean) {
    this.#space = space
    this.#board = board
    this.#isStarter = isStarter
    this.#ended = this.#run()
  }

  add(files: readonly FileSource[]): void {
    for (const file of files) this.#files.set(shortHash(file), file)
  }

  close(): Promise<void> {
    this.#closing.abort()
    return Promise.race([this.#ended, setTimeout(CLOSE_WITHIN_MS, undefined, { ref: false })])
  }

  async #run(): Promise<void> {
    // Most nodes ask at the start of a run, and only a few later.
    const since = performance.now()
    while (await this.#pause(performance.now() - since < EAGER_MS ? FILES_BEAT_MS / 2 : 2 * FILES_BEAT_MS)) {
      try {
        if (this.#files.size > 0 && (await this.#board.hasWants()))
          await this.#space.transfer((redis) => this.#serve(redis))
      } catch (error) {
        // It is tried again. Receivers report it if nothing arrives.
        if (failureOf((error as Error).cause, false) === 'full')
          this.#window = Math.max(SMALLEST_WINDOW, Math.floor(this.#window / 4))
      }
      await this.#release()
    }
  }

  /** Returns when nobody wants anything. */
  async #serve(redis: RedisClient): Promise<void> {
    const pace = await LinkPace.of(redis)
    for (;;) {
      const wants = await this.#wants(redis)
      if (wants.size === 0) return
      const wanted = this.#wanted(wants)
      this.#publishes = this.#mayPublish && allListen(wants)
      if (wanted.length > 0 && (await this.#isSender()))
        await (this.#publishes ? this.#publish(redis, pace, wants) : this.#store(redis, pace, wanted))
      await this.#release()
      if (!(await this.#pause(FILES_BEAT_MS))) return
    }
  }

  /** Returns when this process has nothing that is wanted, is no longer the sender, or a receiver cannot listen. */
  async #publish(redis: RedisClient, pace: LinkPace, first: Map<string, Want>): Promise<void> {
    const plan = new PublishingPlan(this.#files)
    plan.update(first)
    let [lookedAt, tookMs] = [performance.now(), 0]
    // Receivers wait until their room is seen here. So on a long link, several looks are on their way.
    const looks = new Set<Promise<void>>()
    const lookAgain = async (): Promise<void> => {
      const since = (lookedAt = performance.now())
      const [isSender, wants] = await Promise.all([this.#isSender(), this.#wants(redis)])
      plan.update(isSender && allListen(wants) ? wants : new Map())
      tookMs = performance.now() - since
    }
    try {
      while (!plan.isEmpty && !this.#closing.signal.aborted) {
        const room = await pace.room()
        if (looks.size < LOOKS && performance.now() - lookedAt >= Math.max(LOOK_EVERY_MS, tookMs / LOOKS)) {
          const look: Promise<void> = lookAgain().finally(() => looks.delete(look))
          looks.add(look)
          pace.watch(look)
        }
        const batch = plan.next(room)
        if (batch === null) await Promise.race([...looks, setTimeout(LOOK_EVERY_MS)])
        else pace.carry(batch.pieces.length, this.#send(redis, batch.receivers, await contentsOf(batch.pieces)))
      }
    } finally {
      await Promise.allSettled(looks)
    }
  }

  async #send(redis: RedisClient, receivers: string[], pieces: Map<string, Buffer>): Promise<number> {
    await this.#board.publish(redis, receivers, pieces).catch((error: unknown) => {
      // This process can have other rights than the receivers.
      if (['refused-command', 'no-permission'].includes(failureOf(error, false) ?? '')) this.#mayPublish = false
      throw error
    })
    this.#sent += pieces.size
    return pieces.size
  }

  /** Returns when this process has nothing that is wanted, or is no longer the sender. */
  async #store(redis: RedisClient, pace: LinkPace, first: Piece[]): Promise<void> {
    const { piecesKey } = this.#board
    let stored = new Set(await redis.hkeys(piecesKey))
    let wanted = first
    let lookedAt = performance.now()
    let look: Promise<void> | null = null
    const lookAgain = async (): Promise<void> => {
      const asked = (await this.#isSender()) ? this.#wanted(await this.#wants(redis)) : []
      const names = nextNames(asked, stored, this.#window)
      wanted = asked.filter(({ name }) => names.has(name))
      // The newest of the others stay as long as there is room, for a receiver that begins a moment later.
      const unwanted = [...stored].filter((name) => !names.has(name))
      const surplus = unwanted.slice(0, Math.max(0, unwanted.length + names.size - this.#window))
      for (const name of surplus) stored.delete(name)
      if (surplus.length > 0) await redis.hdel(piecesKey, ...surplus)
      ;[look, lookedAt] = [null, performance.now()]
    }
    while (wanted.length > 0 && !this.#closing.signal.aborted) {
      const room = await pace.room()
      if (look === null && performance.now() - lookedAt >= LOOK_EVERY_MS) pace.watch((look = lookAgain()))
      const next = wanted.filter(({ name }) => !stored.has(name)).slice(0, room)
      for (const { name } of next) stored.add(name)
      if (next.length > 0) {
        pace.carry(next.length, this.#put(redis, await contentsOf(next)))
        continue
      }
      await (look ?? setTimeout(LOOK_EVERY_MS))
      // Redis may have lost pieces. It answers in order, so it has counted all that were written or deleted.
      if ((await redis.hlen(piecesKey)) !== stored.size) stored = new Set(await redis.hkeys(piecesKey))
    }
    await look
  }

  async #put(redis: RedisClient, pieces: Map<string, Buffer>): Promise<number> {
    await this.#board.putPieces(redis, pieces)
    this.#sent += pieces.size
    return pieces.size
  }

  /** Those of the receivers that are alive. */
  async #wants(redis: RedisClient): Promise<Map<string, Want>> {
    const wants = new Map<string, Want>()
    for (const [receiver, want] of await this.#board.wants(redis))
      if (want !== null && this.#isAlive(receiver, want)) wants.set(receiver, want)
      else await this.#board.forget(receiver)
    return wants
  }

  /** The first pieces that are wanted and that this process has, in order. */
  #wanted(wants: ReadonlyMap<string, Want>): Piece[] {
    // A receiver cannot use anything that comes after a file that this process lacks.
    const ranges = [...wants.values()].flatMap(({ ranges: all }) => {
      const lacking = all.findIndex(([short]) => !this.#files.has(short))
      return lacking < 0 ? all : all.slice(0, lacking)
    })
    const pieces: Piece[] = []
    for (const [short, from, to] of ranges.sort(([a, i], [b, j]) => (a === b ? i - j : a < b ? -1 : 1))) {
      const file = this.#files.get(short)!
      const last = pieces.at(-1)
      const first = Math.max(from, last?.file === file ? last.number + 1 : 0)
      const end = Math.min(to, pieceCount(file.bytes), first + this.#window - pieces.length)
      for (const number of piecesBetween(first, end)) pieces.push({ name: pieceName(short, number), file, number })
    }
    return pieces
  }

  #isAlive(receiver: string, { beat }: Want): boolean {
    const now = performance.now()
    if (this.#beats.get(receiver)?.beat !== beat) this.#beats.set(receiver, { beat, at: now })
    return now - this.#beats.get(receiver)!.at < SILENT_RECEIVER_MS
  }

  async #isSender(): Promise<boolean> {
    const now = performance.now()
    if (now - this.#claimedAt < FILES_BEAT_MS) return true
    const isSender = await this.#board.claim(this.#id, this.#isStarter, this.#sent, this.#publishes)
    this.#claimedAt = isSender ? now : -Infinity
    return isSender
  }

  async #release(): Promise<void> {
    if (this.#claimedAt === -Infinity) return
    this.#claimedAt = -Infinity
    await this.#board.release(this.#id).catch(() => undefined) // the keys expire by themselves
  }

  /** Resolves with false once the offer is closed. */
  #pause(ms: number): Promise<boolean> {
    return setTimeout(ms, true, { signal: this.#closing.signal }).catch(() => false)
  }
}

function allListen(wants: ReadonlyMap<string, Want>): boolean {
  return [...wants.values()].every(({ listens }) => listens !== undefined)
}

/**
 * The pieces that the receiver furthest behind needs next. It asks for only a few files at a time, so they include stored
 * ones that faster receivers have passed, and that nobody asks for at the moment.
 */
function nextNames(asked: readonly Piece[], stored: ReadonlySet<string>, count: number): Set<string> {
  if (asked.length === 0) return new Set()
  const all = [...new Set([...stored, ...asked.map(({ name }) => name)])].sort(byPlace)
  const first = all.indexOf(asked[0]!.name)
  return new Set(all.slice(first, first + count))
}

/** Reads neighbouring pieces together. */
async function contentsOf(pieces: readonly Piece[]): Promise<Map<string, Buffer>> {
  const contents = new Map<string, Buffer>()
  for (let from = 0, to = 1; from < pieces.length; from = to++) {
    const { file, number } = pieces[from]!
    while (pieces[to]?.file === file && pieces[to]!.number === number + to - from) to++
    const offset = number * PIECE_BYTES
    const read = await file.read(offset, Math.min((to - from) * PIECE_BYTES, file.bytes - offset))
    const bytes = Buffer.from(read.buffer, read.byteOffset, read.length)
    pieces
      .slice(from, to)
      .forEach(({ name }, i) => contents.set(name, bytes.subarray(i * PIECE_BYTES, (i + 1) * PIECE_BYTES)))
  }
  return contents
}
