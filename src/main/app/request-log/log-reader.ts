import { promisify } from 'node:util'
import { inflateRaw } from 'node:zlib'
import { sumOfMissing, type Omission } from '../../../shared/results/logged-lines.ts'
import {
  MAX_PIECE_BYTES,
  type LogConnection,
  type LogOrder,
  type LogPiece,
  type SenderReport,
} from '../../backend/log-mailbox.ts'
import { noLines, type LineCounts } from './request-log-file.ts'
import type { LogFile } from './node-log.ts'
import { LogPace } from './log-pace.ts'
import { pause, within } from './waiting.ts'

/** Time between two calls while there is nothing to catch up on, during the run and after it, ms. */
const IDLE_MS = { open: 400, ending: 50 }
const RETRY_MS = 500
/** After the run, the reader waits at most this long for the rest, ms. */
export const REST_WITHIN_MS = 30_000
/** A sender is lost if it is not heard for this long although Redis answers, ms. */
const SILENT_MS = 8000
const PROGRESS_MS = 2000
/** No pieces are taken while this many of their bytes wait for the disk. */
const MAX_UNWRITTEN_BYTES = 4 * 2 ** 20
/** A usual piece fits into one chunk, and so takes one trip to the pool of threads. */
const INFLATION = { maxOutputLength: MAX_PIECE_BYTES, chunkSize: 2 ** 18 }

/** What has arrived from one process. */
export interface Received {
  report: SenderReport
  /** For each file. */
  counts: LineCounts[]
  /** Why the lines that it has not dropped have not all arrived. */
  holdUp: Omission
}

export interface LogProgress {
  nodes: string[]
  lines: number
  leftMs: number
}

interface Source extends Omit<Received, 'holdUp'> {
  confirmed: number
  heardAt: number
}

/** Writes what the other nodes log of one run into the files of this process. */
export class LogReader {
  /** Resolves when the first attempt to leave the order has ended. */
  readonly ordered: Promise<unknown>
  readonly #connection: LogConnection
  readonly #files: readonly LogFile[]
  readonly #sources = new Map<string, Source>()
  readonly #pace = new LogPace()
  readonly #reading: Promise<void>
  #phase: LogOrder['phase'] = 'open'
  #waiting: readonly string[] = []
  #writing: Promise<void> = Promise.resolve()
  #unwrittenBytes = 0
  /** When Redis answered last, and since when it has answered without a break. */
  #answeredAt = -Infinity
  #answersSince = Infinity
  #wake = (): void => undefined

  constructor(connection: LogConnection, files: readonly LogFile[]) {
    this.#connection = connection
    this.#files = files
    const first = this.#read()
    this.ordered = first
    this.#reading = this.#readAll(first)
  }

  /**
   * To be called after the run. Waits for the rest, but not for long.
   * @param expected the ids of nodes that have sent requests, and should have lines.
   */
  async waitForRest(expected: readonly string[], onProgress: (progress: LogProgress) => void): Promise<void> {
    const since = performance.now()
    let shownAt = since
    this.#phase = 'ending'
    this.#wake()
    for (let now = since; now - since < REST_WITHIN_MS; now = performance.now()) {
      const awaited = [...this.#sources].filter(([id, source]) => this.#isAwaited(id, source)).map(([, one]) => one)
      const heard = new Set([...this.#sources.values()].map(({ report }) => report.nodeId))
      const hasHeardAll = expected.every((id) => heard.has(id)) || this.#isSilentSince(since)
      if (awaited.length === 0 && hasHeardAll && this.#answeredAt >= since) return
      if (now - shownAt >= PROGRESS_MS && awaited.length > 0) {
        shownAt = now
        const lines = awaited.reduce((sum, source) => sum + this.#linesToCome(source), 0)
        onProgress({ nodes: awaited.map(({ report }) => report.name), lines, leftMs: since + REST_WITHIN_MS - now })
      }
      await new Promise((resolve) => setTimeout(resolve, IDLE_MS.ending))
    }
  }

  /** Stops reading, and tells the senders. Resolves when the counts are final. */
  async close(): Promise<Received[]> {
    const received = [...this.#sources].map(([id, source]) => ({ ...source, holdUp: this.#holdUpOf(id, source) }))
    this.#phase = 'over'
    this.#wake()
    // Otherwise the mailbox expires.
    await within(PROGRESS_MS, this.#reading)
    this.#connection.close()
    await this.#writing
    await Promise.all(this.#files.map((file) => file.flushed()))
    return received
  }

  async #readAll(first: Promise<number>): Promise<void> {
    for (let restMs = await first; this.#phase !== 'over';) {
      await Promise.race([pause(restMs), new Promise<void>((resolve) => (this.#wake = resolve))])
      if (!this.#isOver) restMs = await this.#read()
    }
    await this.#connection.take(this.#order, new Map(), 0).catch(() => undefined)
    this.#connection.close()
  }

  get #isOver(): boolean {
    return this.#phase === 'over'
  }

  get #isDiskSlow(): boolean {
    return this.#unwrittenBytes > MAX_UNWRITTEN_BYTES
  }

  get #order(): LogOrder {
    const files = this.#files.map(({ format, failedOnly, closedBy }) => ({
      format,
      failedOnly,
      isClosed: closedBy() !== null,
    }))
    return { files, phase: this.#phase, isDiskSlow: this.#isDiskSlow }
  }

  /** Resolves with the time until the next call. */
  async #read(): Promise<number> {
    const [order, sentAt] = [this.#order, performance.now()]
    const confirmed = new Map([...this.#sources].map(([id, source]) => [id, source.confirmed]))
    const delivery = await this.#connection
      .take(order, confirmed, order.isDiskSlow ? 0 : this.#pace.bytes)
      .catch(() => null)
    if (delivery === null) this.#answersSince = Infinity
    if (delivery === null || this.#isOver) return RETRY_MS
    const now = performance.now()
    // After a sleep or a hang, the mailbox may have expired, and senders need time to find the new one.
    if (now - this.#answeredAt > SILENT_MS || this.#answersSince === Infinity) this.#answersSince = now
    this.#answeredAt = now
    this.#waiting = delivery.waiting
    for (const [id, report] of delivery.reports) this.#hear(id, report, now)
    for (const [id, piece] of delivery.pieces) this.#accept(this.#sources.get(id), piece)
    const bytes = delivery.pieces.reduce((sum, [, piece]) => sum + piece.bytes.length, 0)
    const isBehind = delivery.waiting.length > 0 && !order.isDiskSlow
    const busyMs = this.#pace.measure(isBehind ? this.#pace.bytes : bytes, now - sentAt)
    if (this.#phase === 'ending') return isBehind ? 0 : IDLE_MS.ending
    return Math.max(busyMs, isBehind ? 0 : IDLE_MS.open)
  }

  #hear(id: string, report: SenderReport, now: number): void {
    const source = this.#sources.get(id)
    if (source === undefined)
      this.#sources.set(id, { report, counts: this.#files.map(noLines), confirmed: 0, heardAt: now })
    else if (report.revision > source.report.revision) Object.assign(source, { report, heardAt: now })
  }

  #accept(source: Source | undefined, { seq, file: index, bytes }: LogPiece): void {
    if (source?.confirmed !== seq - 1) return
    source.confirmed = seq
    const file = this.#files[index]
    if (file === undefined || bytes.length === 0) return
    this.#unwrittenBytes += bytes.length
    this.#writing = this.#writing.then(async () => {
      const lines = await promisify(inflateRaw)(bytes, INFLATION).catch(() => null)
      if (lines !== null) file.write(lines.toString(), source.counts[index])
      if (file.isBusy()) await file.flushed()
      this.#unwrittenBytes -= bytes.length
    })
  }

  #isAwaited(id: string, source: Source): boolean {
    const { report, confirmed } = source
    const isWanted = this.#files.some((file) => file.closedBy() === null)
    if (isWanted && this.#waiting.includes(id)) return true
    if (report.state === 'complete' && (confirmed >= report.pieces || !isWanted)) return false
    return !this.#isLost(source)
  }

  #isLost({ report, heardAt }: Source): boolean {
    return report.state === 'left' || this.#isSilentSince(heardAt)
  }

  #isSilentSince(instant: number): boolean {
    return this.#answeredAt - Math.max(instant, this.#answersSince) > SILENT_MS
  }

  #holdUpOf(id: string, source: Source): Omission {
    if (this.#isLost(source) && !this.#waiting.includes(id)) return 'node-lost'
    const isAway = this.#answersSince === Infinity || performance.now() - this.#answeredAt > SILENT_MS
    if (isAway || source.report.isHeldUp) return 'redis'
    return this.#isDiskSlow ? 'slow-disk' : 'slow-link'
  }

  #linesToCome({ report, counts }: Source): number {
    return this.#files.reduce(
      (sum, file, index) => sum + (file.closedBy() === null ? outstandingLines({ report, counts }, index) : 0),
      0,
    )
  }
}

/** The lines of a file that a sender has not dropped, and that have not arrived. */
export function outstandingLines({ report, counts }: Omit<Received, 'holdUp'>, file: number): number {
  const { lines = 0, dropped = {} } = report.files[file] ?? {}
  const { written, leftOut } = counts[file]!
  return Math.max(0, lines - sumOfMissing(dropped) - written - sumOfMissing(leftOut))
}
