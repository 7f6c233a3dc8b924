import { promisify } from 'node:util'
import { constants, deflateRaw } from 'node:zlib'
import { MAX_PIECE_BYTES, type LogPiece, type SenderReport } from '../../backend/log-mailbox.ts'
import type { MissingLines, Omission } from '../../../shared/results/logged-lines.ts'
import { declaredIn } from '../../engine/measure/log/k6-formats.ts'
import { countLines } from './request-log-file.ts'

/** Lines are dropped while this much waits for the reader. Compressed, it is about two million requests. */
export const MAX_QUEUED_BYTES: number = 32 * 2 ** 20
/** Lines become a piece at this size, which a link of 100 kB/s carries in about 100 ms once it is compressed. */
const PIECE_BYTES = 64_000
/** The size while compression is far behind. On a busy machine, waiting for a thread takes longer than its work. */
const CATCH_UP_BYTES = 512_000
/** Declarations of metrics are not dropped, because the lines that follow would be useless. They have their own limit. */
const MAX_DECLARED_BYTES = 2 ** 21
/** What a piece costs in memory and on the link, besides its bytes. */
const PIECE_OVERHEAD = 200
/** Each chunk of output is a trip to the pool of threads, which takes long on a busy machine. */
const COMPRESSION = { level: constants.Z_BEST_SPEED, chunkSize: PIECE_BYTES }
const NOTHING = new Uint8Array()

interface QueuedFile {
  lines: number
  dropped: MissingLines
  /** Not yet part of a piece. */
  loose: Buffer[]
  looseBytes: number
  declared: Set<string>
  isClosed: boolean
}

/** The lines of a node that the reader has not confirmed. Each line is either queued or counted as dropped. */
export class LogQueue {
  readonly #files: QueuedFile[]
  /** In order and without gaps. */
  readonly #pieces: LogPiece[] = []
  #lastSeq = 0
  #bytes = 0
  /** The part of `#bytes` that waits to be compressed. */
  #rawBytes = 0
  #declaredBytes = 0
  #compressing: Promise<void> = Promise.resolve()

  constructor(files: number) {
    this.#files = Array.from({ length: files }, () => ({
      lines: 0,
      dropped: {},
      loose: [],
      looseBytes: 0,
      declared: new Set(),
      isClosed: false,
    }))
  }

  get totals(): Pick<SenderReport, 'pieces' | 'files'> {
    return {
      pieces: this.#lastSeq,
      files: this.#files.map(({ lines, dropped }) => ({ lines, dropped: { ...dropped } })),
    }
  }

  /** @param cause of dropping the lines if the queue is full, unless this node has no time to compress them. */
  add(index: number, lines: string, cause: Omission): void {
    const file = this.#files[index]
    if (file === undefined) return
    const [bytes, metric] = [Buffer.from(lines), declaredIn(lines)]
    if (metric !== undefined) return this.#declare(index, metric, bytes)
    const count = countLines(bytes)
    file.lines += count
    if (file.isClosed) return
    const isTooLong = bytes.length + CATCH_UP_BYTES > MAX_PIECE_BYTES
    if (isTooLong || this.#bytes + bytes.length > MAX_QUEUED_BYTES) {
      const reason = isTooLong ? 'limit' : this.#rawBytes > MAX_QUEUED_BYTES / 2 ? 'busy-node' : cause
      file.dropped[reason] = (file.dropped[reason] ?? 0) + count
      return
    }
    this.#bytes += bytes.length
    file.loose.push(bytes)
    file.looseBytes += bytes.length
    if (file.looseBytes >= (this.#rawBytes > 4 * CATCH_UP_BYTES ? CATCH_UP_BYTES : PIECE_BYTES)) this.#seal(index)
  }

  /** Makes pieces of all lines. Resolves when they are compressed. */
  flush(): Promise<void> {
    this.#files.forEach((_, index) => this.#seal(index))
    return this.#compressing
  }

  /** The pieces after `seq`: at least one, until they have `maxBytes`. */
  after(seq: number, maxBytes: number): { pieces: LogPiece[]; bytes: number } {
    const pieces: LogPiece[] = []
    let bytes = 0
    for (let at = seq + 1 - (this.#pieces[0]?.seq ?? 0); bytes < maxBytes; at++) {
      const piece = this.#pieces[at]
      if (piece === undefined) break
      if (this.#files[piece.file]!.isClosed) this.#empty(piece)
      pieces.push(piece)
      bytes += piece.bytes.length + PIECE_OVERHEAD
    }
    return { pieces, bytes }
  }

  /** Forgets the pieces up to `seq`. Returns whether there were any. */
  confirm(seq: number): boolean {
    const confirmed = this.#pieces.splice(0, seq + 1 - (this.#pieces[0]?.seq ?? 0))
    for (const piece of confirmed) this.#bytes -= piece.bytes.length + PIECE_OVERHEAD
    return confirmed.length > 0
  }

  /** From now on, the lines of this file are only counted. */
  closeFile(index: number): void {
    const file = this.#files[index]
    if (file !== undefined) file.isClosed = true
  }

  #empty(piece: LogPiece): void {
    this.#bytes -= piece.bytes.length
    piece.bytes = NOTHING
  }

  /** A declaration is a piece of its own, so that the reader can drop it if another node was first. */
  #declare(index: number, metric: string, bytes: Buffer): void {
    const { declared } = this.#files[index]!
    if (declared.has(metric) || bytes.length > MAX_PIECE_BYTES || this.#declaredBytes > MAX_DECLARED_BYTES) return
    declared.add(metric)
    this.#declaredBytes += bytes.length
    this.#bytes += bytes.length
    this.#compress(index, bytes)
  }

  #seal(index: number): void {
    const file = this.#files[index]!
    if (file.looseBytes > 0) this.#compress(index, Buffer.concat(file.loose.splice(0)))
    file.looseBytes = 0
  }

  /** One at a time, because lookups of host names need the same pool of threads. */
  #compress(file: number, lines: Buffer): void {
    const seq = ++this.#lastSeq
    this.#rawBytes += lines.length
    this.#compressing = this.#compressing.then(async () => {
      const compressed = await promisify(deflateRaw)(lines, COMPRESSION).catch(() => NOTHING)
      // Copied, because a small result keeps zlib's whole buffer alive.
      this.#pieces.push({ seq, file, bytes: new Uint8Array(compressed) })
      this.#bytes += compressed.length + PIECE_OVERHEAD - lines.length
      this.#rawBytes -= lines.length
    })
  }
}
