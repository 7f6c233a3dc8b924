import type { FileHandle } from 'node:fs/promises'
import { promisify } from 'node:util'
import { constants, gzip } from 'node:zlib'
import type { MissingLines, Omission } from '../../../shared/results/logged-lines.ts'

/** Lines are left out while this many bytes wait for the disk. The load never waits for its log. */
export const MAX_WAITING_BYTES = 16 * 2 ** 20
const LINE_FEED = 10

export interface LineCounts {
  written: number
  leftOut: MissingLines
}

export interface LogCounts extends LineCounts {
  /** Why writing has failed. */
  error: Error | null
}

export interface LogFileOptions {
  /** Called when the file begins. */
  header: () => string
  /** Before compression. */
  maxBytes: number
  compresses: boolean
  /** Called once for each reason, when the first line is left out. */
  onOmission: (reason: Omission, error: Error | null) => void
}

type Handle = Pick<FileHandle, 'writeFile' | 'stat' | 'truncate' | 'close'>

/** Writes the lines of all threads and processes of a node to one file. Each line is either written or counted. */
export class RequestLogFile {
  readonly #file: Handle
  readonly #options: LogFileOptions
  readonly #counts: LogCounts = { ...noLines(), error: null }
  readonly #waiting: { bytes: Buffer; counts: LineCounts | undefined }[] = []
  #waitingBytes = 0
  #room: number
  /** The last write; null before {@link begin}. */
  #writing: Promise<void> | null = null

  constructor(file: Handle, options: LogFileOptions) {
    this.#file = file
    this.#options = options
    this.#room = options.maxBytes
  }

  /** Replaces the old content. Until then, a command that cannot start has not erased the log of an earlier run. */
  begin(): void {
    if (this.#writing !== null) return
    const header = this.#options.header()
    this.#room = Math.max(0, this.#room - header.length)
    this.#writing = this.#attempt(async () => {
      if ((await this.#file.stat()).isFile()) await this.#file.truncate()
      await this.#append(Buffer.from(header))
    })
  }

  /** @param counts also counts these lines, at the latest when the file is {@link flushed}. */
  write(lines: string, counts?: LineCounts): void {
    this.begin()
    let bytes = Buffer.from(lines)
    if (this.#counts.error !== null) return this.#leaveOut('write-error', bytes, counts)
    if (this.#room > 0 && this.#waitingBytes + bytes.length > MAX_WAITING_BYTES)
      return this.#leaveOut('slow-disk', bytes, counts)
    const room = this.#room
    this.#room = Math.max(0, room - bytes.length)
    if (bytes.length > room) {
      const end = bytes.subarray(0, room).lastIndexOf(LINE_FEED) + 1
      this.#leaveOut('limit', bytes.subarray(end), counts)
      bytes = bytes.subarray(0, end)
    }
    if (bytes.length === 0) return
    this.#waitingBytes += bytes.length
    if (this.#waiting.push({ bytes, counts }) === 1) this.#writing = this.#writing!.then(() => this.#writeWaiting())
  }

  /** Whether a writer that can wait should do so, and leave the rest of the buffer to the load of this node. */
  isBusy(): boolean {
    return this.#waitingBytes > MAX_WAITING_BYTES / 4
  }

  /** Why the file takes no more lines; null if it does. */
  closedBy(): Omission | null {
    return this.#counts.error !== null ? 'write-error' : this.#room === 0 ? 'limit' : null
  }

  /** Resolves when all lines so far are written or left out. */
  async flushed(): Promise<void> {
    await this.#writing
  }

  async close(): Promise<LogCounts> {
    await this.#writing
    await this.#attempt(() => this.#file.close())
    return this.#counts
  }

  async #writeWaiting(): Promise<void> {
    const parts = this.#waiting.splice(0)
    const all = Buffer.concat(parts.map(({ bytes }) => bytes))
    if (this.#counts.error === null) await this.#attempt(() => this.#append(all))
    for (const { bytes, counts } of parts)
      if (this.#counts.error === null) this.#countWritten(bytes, counts)
      else this.#leaveOut('write-error', bytes, counts)
    this.#waitingBytes -= all.length
  }

  #countWritten(bytes: Buffer, counts: LineCounts | undefined): void {
    const lines = countLines(bytes)
    this.#counts.written += lines
    if (counts !== undefined) counts.written += lines
  }

  /** Each piece is a gzip member of its own (RFC 1952 §2.2), so the file is valid during the run and after a crash. */
  async #append(bytes: Buffer): Promise<void> {
    const { compresses } = this.#options
    await this.#file.writeFile(compresses ? await promisify(gzip)(bytes, { level: constants.Z_BEST_SPEED }) : bytes)
  }

  async #attempt(work: () => Promise<void>): Promise<void> {
    await work().catch((error: Error) => (this.#counts.error ??= error))
  }

  #leaveOut(reason: Omission, bytes: Buffer, counts: LineCounts | undefined): void {
    const [{ leftOut, error }, lines] = [this.#counts, countLines(bytes)]
    if (!(reason in leftOut)) this.#options.onOmission(reason, error)
    leftOut[reason] = (leftOut[reason] ?? 0) + lines
    if (counts !== undefined) counts.leftOut[reason] = (counts.leftOut[reason] ?? 0) + lines
  }
}

export function noLines(): LineCounts {
  return { written: 0, leftOut: {} }
}

export function countLines(bytes: Buffer): number {
  let lines = 0
  for (let at = bytes.indexOf(LINE_FEED); at >= 0; at = bytes.indexOf(LINE_FEED, at + 1)) lines++
  return lines
}
