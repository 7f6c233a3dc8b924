import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { stat } from 'node:fs/promises'
import { AppError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/data.ts'
import type { UploadSpec } from '../../shared/task/task.ts'

/** Describes a file that is too large to be part of its task. Rejects if it cannot be read. */
export async function describeUpload(path: string): Promise<UploadSpec> {
  const hash = createHash('sha256')
  const stream = createReadStream(path)
  for await (const block of stream) hash.update(block as Buffer)
  return { path, bytes: stream.bytesRead, hash: hash.digest('hex') }
}

/**
 * Throws AppError `bad-input` unless this machine has exactly these files. So a task can only send a file whose content
 * its author already knows.
 */
export async function verifyUploads(uploads: readonly UploadSpec[]): Promise<void> {
  for (const { path, bytes, hash } of new Map(uploads.map((one) => [JSON.stringify(one), one])).values()) {
    const found = await stat(path)
      .then(async (file) => (file.isFile() && file.size === bytes ? describeUpload(path) : null))
      .catch(() => null)
    if (found?.hash !== hash)
      throw new AppError('bad-input', msg('upload.notHere', { path }), { hint: msg('data.fileOnEveryNode') })
  }
}
