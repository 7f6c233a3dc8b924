import type { FileHandle } from 'node:fs/promises'
import { promisify } from 'node:util'
import { constants, gzip } from 'node:zlib'

/** Lines are left out while this many bytes wait for the disk. The load never waits for its log. */
export const MAX_WAITING_BYTES = 16 * 2 ** 20
const LINE_FEED = 10

/** Why lines are left out. */
export type Omission = 'limit' | 'slow' | 'failed'

export interface LogCounts {
  written: number
  leftOut: Record<Omission, number>
  /** Why writing has failed. */
  error: Error | null
}

export interface LogFileOptions {
  header: string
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
  readonly #counts: LogCounts = { written: 0, leftOut: { limit: 0, slow: 0, failed: 0 }, error: null }
  readonly #waiting: Buffer[] = []
  #waitingBytes = 0
  #room: number
  /** The last write; null before {@link begin}. */
  #writing: Promise<void> | null = null

  constructor(file: Handle, options: LogFileOptions) {
    this.#file = file
    this.#options = options
    this.#room = Math.max(0, options.maxBytes - options.header.length)
  }

  /** Replaces the old content. Until then, a command that cannot start has not erased the log of an earlier run. */
  begin(): void {
    this.#writing ??= this.#attempt(async () => {
      if ((await this.#file.stat()).isFile()) await this.#file.truncate()
      await this.#append(Buffer.from(this.#options.header))
    })
  }

  write(lines: string): void {
    this.begin()
    let bytes = Buffer.from(lines)
    if (this.#counts.error !== null) return this.#leaveOut('failed', bytes)
    if (this.#room > 0 && this.#waitingBytes + bytes.length > MAX_WAITING_BYTES) return this.#leaveOut('slow', bytes)
    const room = this.#room
    this.#room = Math.max(0, room - bytes.length)
    if (bytes.length > room) {
      const end = bytes.subarray(0, room).lastIndexOf(LINE_FEED) + 1
      this.#leaveOut('limit', bytes.subarray(end))
      bytes = bytes.subarray(0, end)
    }
    if (bytes.length === 0) return
    this.#waitingBytes += bytes.length
    if (this.#waiting.push(bytes) === 1) this.#writing = this.#writing!.then(() => this.#writeWaiting())
  }

  async close(): Promise<LogCounts> {
    await this.#writing
    await this.#attempt(() => this.#file.close())
    return this.#counts
  }

  async #writeWaiting(): Promise<void> {
    const bytes = Buffer.concat(this.#waiting.splice(0))
    if (this.#counts.error === null) await this.#attempt(() => this.#append(bytes))
    if (this.#counts.error === null) this.#counts.written += countLines(bytes)
    else this.#leaveOut('failed', bytes)
    this.#waitingBytes -= bytes.length
  }

  /** Each piece is a gzip member of its own (RFC 1952 §2.2), so the file is valid during the run and after a crash. */
  async #append(bytes: Buffer): Promise<void> {
    const { compresses } = this.#options
    await this.#file.writeFile(compresses ? await promisify(gzip)(bytes, { level: constants.Z_BEST_SPEED }) : bytes)
  }

  async #attempt(work: () => Promise<void>): Promise<void> {
    await work().catch((error: Error) => (this.#counts.error ??= error))
  }

  #leaveOut(reason: Omission, bytes: Buffer): void {
    const { leftOut, error } = this.#counts
    if (leftOut[reason] === 0) this.#options.onOmission(reason, error)
    leftOut[reason] += countLines(bytes)
  }
}

function countLines(bytes: Buffer): number {
  let lines = 0
  for (let at = bytes.indexOf(LINE_FEED); at >= 0; at = bytes.indexOf(LINE_FEED, at + 1)) lines++
  return lines
}
