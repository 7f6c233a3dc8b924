import { createHash, type Hash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { stat } from 'node:fs/promises'
import { AppError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/data.ts'
import type { UploadSpec } from '../../shared/task/task.ts'
import { isHashOf } from './data-hash.ts'

interface Content {
  content: Hash
  bytes: number
}

const withoutBraces = new Set<string>()

/** Describes a file that is too large to be part of its task. Rejects if it cannot be read. */
export async function describeUpload(path: string): Promise<UploadSpec> {
  let hasBraces = false
  const { content, bytes } = await contentOf(path, (block) => (hasBraces ||= mayHaveBraces(block)))
  const hash = content.digest('hex')
  if (withoutBraces.size >= MAX_HASHES) withoutBraces.clear()
  if (!hasBraces) withoutBraces.add(hash)
  return { path, bytes, hash }
}

/** Whether {@link describeUpload} has seen that a file has no `{{`. It need not be read again to look for variables. */
export function lacksBraces({ hash }: UploadSpec): boolean {
  return withoutBraces.has(hash)
}

/** Also in UTF-16, and across the end of the block. */
function mayHaveBraces(block: Buffer): boolean {
  return block.includes('{{') || block.includes('{\0{') || block.includes('{', -2)
}

/**
 * Throws AppError `bad-input` unless this machine has exactly these files. So a task can only send a file whose content
 * its author already knows.
 */
export async function verifyUploads(uploads: readonly UploadSpec[]): Promise<void> {
  for (const upload of uploads)
    if (!(await hasContent(upload)))
      throw new AppError('bad-input', msg('upload.notHere', { path: upload.path }), { hint: msg('data.sameFile') })
}

/** The hashes of the files that were read last, by their path, size and time of modification. */
const hashes = new Map<string, Promise<Content | null>>()
const MAX_HASHES = 5000

/** Whether the file at this path has this content. A file is read again only after it has changed. */
export async function hasContent({ path, bytes, hash }: UploadSpec): Promise<boolean> {
  const file = await stat(path).catch(() => null)
  if (file === null || !file.isFile() || file.size !== bytes) return false
  const key = JSON.stringify([path, file.ino, file.size, file.mtimeMs])
  if (hashes.size >= MAX_HASHES) hashes.clear()
  const found = hashes.getOrInsertComputed(key, () => contentOf(path).catch(() => null))
  const read = await found
  if (read !== null && isHashOf(read.content, hash)) return true
  hashes.delete(key)
  return false
}

async function contentOf(path: string, see?: (block: Buffer) => unknown): Promise<Content> {
  const content = createHash('sha256')
  // Large blocks, because each takes a turn of the event loop, in which a scan of a data file can run for a long time.
  const stream = createReadStream(path, { highWaterMark: 1_048_576 })
  for await (const block of stream as AsyncIterable<Buffer>) {
    content.update(block)
    see?.(block)
  }
  return { content, bytes: stream.bytesRead }
}
