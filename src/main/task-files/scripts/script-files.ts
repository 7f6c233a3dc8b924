import { createHash } from 'node:crypto'
import { MAX_FILE_BYTES, MAX_SCRIPT_ENTRIES, type ScriptSpec } from '../../../shared/task/script.ts'

/** The fields of a task for the files that its script has opened. Large files are neither stored nor sent. */
export function fieldsOfFiles(files: Record<string, Uint8Array>): Pick<ScriptSpec, 'files' | 'withheldFiles'> {
  const entries = Object.entries(files)
  if (entries.length === 0) return {}
  // Base64 fills up each file to a multiple of three bytes.
  const bytes = entries.reduce((sum, [, { length }]) => sum + 3 * Math.ceil(length / 3), 0)
  if (bytes <= MAX_FILE_BYTES && entries.length <= MAX_SCRIPT_ENTRIES)
    return {
      files: Object.fromEntries(entries.map(([path, content]) => [path, Buffer.from(content).toString('base64')])),
    }
  const hash = createHash('sha256')
  for (const [path, content] of entries) hash.update(JSON.stringify([path, content.length])).update(content)
  return { withheldFiles: hash.digest('base64url') }
}
