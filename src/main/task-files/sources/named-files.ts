import { closeSync, openSync, readFileSync, readSync, statSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { buffer } from 'node:stream/consumers'
import { AppError } from '../../../shared/errors.ts'
import { MAX_BODY_BYTES } from '../../../shared/task/schema/parts/body-schema.ts'
import { decodeText } from '../../../shared/text-encoding.ts'

/** Maximum size of a recording without its responses, in characters. That is about 50,000 requests. */
export const MAX_OF_RECORDING = 2 ** 27

/** Reads a file named by a flag. Throws AppError `bad-input`. */
export async function readBytes(path: string, flag: string): Promise<Buffer> {
  try {
    return await readFile(path)
  } catch (cause) {
    throw new AppError('bad-input', `${flag}: cannot read ${path}: ${unreadableFileReason(cause)}.`, {
      hint: 'Check the path.',
      cause,
    })
  }
}

/** Reads a password or token, without the line break at its end. `-` is standard input. */
export async function readSecretFile(path: string): Promise<string> {
  const bytes = await (path === '-' ? buffer(process.stdin) : readFile(path))
  return decodeText(bytes, path === '-' ? 'standard input' : path).replace(/\r?\n$/, '')
}

/**
 * Reads a file that an imported request refers to, relative to the current folder. On failure, throws an Error whose
 * message is just the reason, such as "no permission".
 * @param max if given, only the first `max` bytes are read, and the file may have any size.
 */
export function readNamed(path: string, max?: number): Uint8Array {
  try {
    if (max !== undefined) return readStart(path, max)
    if (statSync(path).size <= MAX_BODY_BYTES) return readFileSync(path)
  } catch (cause) {
    throw new Error(unreadableFileReason(cause), { cause })
  }
  throw new Error('it is larger than 4 MiB')
}

function readStart(path: string, max: number): Uint8Array {
  const file = openSync(path, 'r')
  try {
    const bytes = Buffer.alloc(max)
    return bytes.subarray(0, readSync(file, bytes))
  } finally {
    closeSync(file)
  }
}

/** Returns why a file could not be read, as the end of a sentence. */
export function unreadableFileReason(cause: unknown): string {
  const code = (cause as NodeJS.ErrnoException).code
  return code === 'ENOENT'
    ? 'there is no such file'
    : code === 'EACCES'
      ? 'no permission'
      : code === 'EISDIR'
        ? 'it is a folder'
        : String(code ?? cause)
}
