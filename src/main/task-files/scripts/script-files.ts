import { createHash } from 'node:crypto'
import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/data.ts'
import { MAX_FILE_BYTES, MAX_SCRIPT_ENTRIES, type ScriptSpec } from '../../../shared/task/script.ts'

type Files = Record<string, Uint8Array>

/** The fields of a task for the files that its script has opened. Large files are not stored, and travel as one bundle. */
export function fieldsOfFiles(files: Files): Pick<ScriptSpec, 'files' | 'withheldFiles' | 'withheldBytes'> {
  const entries = Object.entries(files)
  if (entries.length === 0) return {}
  // Base64 fills up each file to a multiple of three bytes.
  const bytes = entries.reduce((sum, [, { length }]) => sum + 3 * Math.ceil(length / 3), 0)
  if (bytes <= MAX_FILE_BYTES && entries.length <= MAX_SCRIPT_ENTRIES)
    return {
      files: Object.fromEntries(entries.map(([path, content]) => [path, Buffer.from(content).toString('base64')])),
    }
  const [hash, parts] = [createHash('sha256'), partsOfBundle(files)]
  for (const part of parts) hash.update(part)
  return { withheldFiles: hash.digest('base64url'), withheldBytes: parts.reduce((sum, { length }) => sum + length, 0) }
}

/** Null if the files of the script are in its task. The hash is in hex, like those of other files. */
export function bundleOf({ withheldFiles, withheldBytes }: Partial<ScriptSpec> = {}): {
  hash: string
  bytes: number
} | null {
  return withheldFiles === undefined || withheldBytes === undefined
    ? null
    : { hash: Buffer.from(withheldFiles, 'base64url').toString('hex'), bytes: withheldBytes }
}

/** Each file follows its path and length, which are written as a JSON array. */
function partsOfBundle(files: Files): Uint8Array[] {
  return Object.entries(files).flatMap(([path, content]) => [
    Buffer.from(JSON.stringify([path, content.length])),
    content,
  ])
}

export function readBundle(files: Files, offset: number, length: number): Buffer {
  const wanted: Uint8Array[] = []
  let start = 0
  for (const part of partsOfBundle(files)) {
    wanted.push(part.subarray(Math.max(0, offset - start), Math.max(0, offset + length - start)))
    start += part.length
  }
  return Buffer.concat(wanted)
}

const HEAD = /^\["(?:[^"\\]|\\.)*",\d+\]/
const LONGEST_HEAD_BYTES = 32_768

/** Throws AppError `bad-input` if it is no bundle. */
export function filesOfBundle(bundle: Buffer): Files {
  const files: [string, Uint8Array][] = []
  for (let at = 0; at < bundle.length;) {
    const headLength = HEAD.exec(bundle.toString('latin1', at, at + LONGEST_HEAD_BYTES))?.[0].length
    if (headLength === undefined) throw new AppError('bad-input', msg('files.damaged'))
    const [path, length] = JSON.parse(bundle.toString('utf8', at, at + headLength)) as [string, number]
    at += headLength + length
    files.push([path, bundle.subarray(at - length, at)])
  }
  return Object.fromEntries(files)
}
