import { closeSync, fstatSync, openSync, readSync, statSync } from 'node:fs'
import { basename } from 'node:path'
import type { UploadSpec } from '../../../../shared/task/task.ts'

/**
 * A large file is never in memory. The body of its request holds a short placeholder, so variables, cookies and
 * redirects cost what they cost without it. The lane replaces the placeholder with the file while it sends.
 */

const BLOCK_BYTES = 131_072
const PLACEHOLDER = /(<file of \d+ bytes, [\da-f-]{36}>)/

/** `changedAt`: when it was last modified before the run, ms; null if it is not watched. */
type SentFile = UploadSpec & { changedAt: number | null }

/** The files of this thread by their placeholders. These are random, so that no value can stand for a file. */
const files = new Map<string, SentFile>()
const placeholders = new Map<string, string>()

export function placeholderFor(file: UploadSpec): Buffer {
  const changedAt = modifiedAt(file)
  const key = `${file.bytes} ${changedAt} ${file.path}`
  const placeholder = placeholders.get(key) ?? `<file of ${file.bytes} bytes, ${crypto.randomUUID()}>`
  placeholders.set(key, placeholder)
  files.set(placeholder, { ...file, changedAt })
  return Buffer.from(placeholder)
}

function modifiedAt({ path, hash }: UploadSpec): number | null {
  try {
    // A received file is named by its hash, so another process can only write the same bytes into it.
    return path.endsWith(hash) ? null : statSync(path).mtimeMs
  } catch {
    return null // tasks are also checked on machines that lack their files
  }
}

/** Returns null if there is no placeholder. @param content bytes, or a text with one character per byte. */
export function uploadIn(content: Buffer | string): Upload | null {
  if (files.size === 0 || !content.includes('<file of ')) return null
  const text = typeof content === 'string' ? content : content.toString('latin1')
  return new Upload(text.split(PLACEHOLDER).map((piece) => files.get(piece) ?? Buffer.from(piece, 'latin1')))
}

/** The size of a body with its files. */
export function sentLength(content: Buffer | string): number {
  return (uploadIn(content) ?? content).length
}

/** Bytes and files, one after the other. */
export class Upload {
  readonly length: number
  readonly #parts: readonly (Buffer | SentFile)[]

  constructor(parts: readonly (Buffer | SentFile)[]) {
    this.#parts = parts
    this.length = parts.reduce((sum, part) => sum + sizeOf(part), 0)
  }

  /** The SHA-256 of the content in hex, if that is one file and nothing else. */
  get knownHash(): string | undefined {
    const [part, ...others] = this.#parts.filter((one) => sizeOf(one) > 0)
    return others.length > 0 || Buffer.isBuffer(part) ? undefined : part?.hash
  }

  /** Like `Buffer.copy`. Throws if a file was removed or changed. */
  copy(target: Buffer, at: number, start: number, end: number): void {
    let offset = 0
    for (const part of this.#parts) {
      const [from, to] = [Math.max(start, offset), Math.min(end, offset + sizeOf(part))]
      if (from < to) {
        const into = target.subarray(at + from - start, at + to - start)
        if (Buffer.isBuffer(part)) part.copy(into, 0, from - offset)
        else readInto(into, part, from - offset)
      }
      offset += sizeOf(part)
    }
  }

  /** Returns the content in blocks. Each block is valid until the next one is taken. Throws like {@link copy}. */
  *blocks(): Generator<Buffer, undefined> {
    const block = Buffer.allocUnsafeSlow(BLOCK_BYTES)
    for (let start = 0; start < this.length; start += BLOCK_BYTES) {
      const end = Math.min(this.length, start + BLOCK_BYTES)
      this.copy(block, 0, start, end)
      yield block.subarray(0, end - start)
    }
  }
}

function sizeOf(part: Buffer | SentFile): number {
  return Buffer.isBuffer(part) ? part.length : part.bytes
}

/** Opens the file each time, so that nothing is left to close when a request is given up. */
function readInto(target: Buffer, { path, changedAt }: SentFile, position: number): void {
  const file = openSync(path, 'r')
  try {
    if (readSync(file, target, 0, target.length, position) < target.length)
      throw new Error(`${basename(path)} has become shorter`)
    if (changedAt !== null && fstatSync(file).mtimeMs !== changedAt) throw new Error(`${basename(path)} has changed`)
  } finally {
    closeSync(file)
  }
}
