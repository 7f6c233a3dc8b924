import { writeSync } from 'node:fs'
import type { Readable } from 'node:stream'
import { threadId } from 'node:worker_threads'

/**
 * Carries the log of a restricted process to its parent, over its standard output. Each thread writes synchronously, so
 * nothing piles up in memory, and an entry arrives even if an endless loop follows it.
 */

/** Receives an entry, which untrusted code may have forged. The pipe is not read while a returned promise is pending. */
export type LogReader = (entry: unknown) => Promise<void> | undefined

/** Set in a process whose parent reads the pipe: to `all` if it wants every line of code under load too. */
export const LOG_PIPE_VARIABLE = 'STAMPEDE_LOG_PIPE'
/** Threads share the pipe, and only small writes are atomic. So an entry is sent in pieces, each with its thread. */
const PIECE_BYTES = 2000
const PIECE = /^(\d{1,9})([+.])(.+)$/s
const MAX_UNFINISHED_BYTES = 128 * 2 ** 20
/** At the end, a pipe that is still open counts as empty after this long without data, ms. */
const QUIET_MS = 20

let current: LogPipes | null = null

/** The reader for the processes that are started now; null if their logs are not printed. */
export function currentLogPipes(): LogPipes | null {
  return current
}

/** Reads the logs of all restricted processes that `work` starts, to their ends. */
export async function withLogPipes<T>(reader: LogReader, work: () => Promise<T>, wantsAll = false): Promise<T> {
  const pipes = (current = new LogPipes(reader, wantsAll))
  try {
    return await work()
  } finally {
    if (current === pipes) current = null
    await pipes.finish()
  }
}

export class LogPipes {
  readonly wantsAll: boolean
  readonly #reader: LogReader
  readonly #open = new Set<Readable>()
  #chunks = 0
  #waiting: Promise<unknown> | undefined

  constructor(reader: LogReader, wantsAll = false) {
    this.wantsAll = wantsAll
    this.#reader = reader
  }

  read(pipe: Readable): void {
    const entriesIn = entryParser()
    this.#open.add(pipe)
    pipe.once('close', () => this.#open.delete(pipe))
    pipe.on('data', (chunk: Buffer) => {
      this.#chunks++
      const waits = entriesIn(chunk).flatMap((entry) => this.#reader(entry) ?? [])
      if (waits.length === 0) return
      pipe.pause()
      this.#waiting = Promise.all(waits).then(() => pipe.resume())
    })
  }

  /** Resolves when all that has been logged so far is read. */
  async drain(): Promise<void> {
    for (let seen = -1; this.#open.size > 0 && seen !== this.#chunks;) {
      seen = this.#chunks
      await this.#waiting
      await new Promise((resolve) => setTimeout(() => setImmediate(resolve), QUIET_MS))
    }
  }

  async finish(): Promise<void> {
    await this.drain()
    for (const pipe of this.#open) pipe.removeAllListeners('data')
    await this.#waiting
  }
}

function entryParser(): (chunk: Buffer) => unknown[] {
  const unfinished = new Map<string, string>()
  let unfinishedBytes = 0
  let rest = ''
  return (chunk) => {
    const lines = (rest + chunk.toString('latin1')).split('\n')
    rest = lines.pop()!.slice(0, 2 * PIECE_BYTES)
    return lines.flatMap((line): unknown[] => {
      const [, thread = '', sign, piece = ''] = PIECE.exec(line) ?? []
      const start = unfinished.get(thread) ?? ''
      if (sign === '+' && piece.length === PIECE_BYTES && unfinishedBytes < MAX_UNFINISHED_BYTES) {
        unfinished.set(thread, start + piece)
        unfinishedBytes += piece.length
      }
      if (sign !== '.') return []
      unfinished.delete(thread)
      unfinishedBytes -= start.length
      try {
        return [JSON.parse(Buffer.from(start + piece, 'latin1').toString())]
      } catch {
        return []
      }
    })
  }
}

export function logEntryPieces(entry: object, thread: number): Buffer[] {
  const bytes = Buffer.from(JSON.stringify(entry)).toString('latin1')
  const pieces: Buffer[] = []
  for (let at = 0; at < bytes.length; at += PIECE_BYTES) {
    const sign = at + PIECE_BYTES < bytes.length ? '+' : '.'
    pieces.push(Buffer.from(`${thread}${sign}${bytes.slice(at, at + PIECE_BYTES)}\n`, 'latin1'))
  }
  return pieces
}

/** In a restricted process: whether the parent reads the pipe. */
export function hasLogPipe(): boolean {
  return process.env[LOG_PIPE_VARIABLE] !== undefined
}

/** In a restricted process: whether the command was asked for every line. */
export function wantsAllLines(): boolean {
  return process.env[LOG_PIPE_VARIABLE] === 'all'
}

/** In a restricted process: sends an entry. Blocks the thread while the pipe is full. */
export function writeToLogPipe(entry: object): void {
  for (const piece of logEntryPieces(entry, threadId)) {
    for (let at = 0; at < piece.length;) {
      try {
        at += writeSync(1, piece, at)
      } catch (error) {
        // Any other error means that the parent has gone.
        if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') return
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1)
      }
    }
  }
}
