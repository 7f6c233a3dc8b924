import { posix } from 'node:path'
import { entries } from 'tar'
import { z } from 'zod'
import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/script.ts'
import { isRecord } from '../../../shared/records.ts'
import { entryName, type ScriptFolders } from './script-folders.ts'

/** What `k6 archive` has packed. It is read in memory; nothing is unpacked to the disk. */
export interface K6Archive {
  file: string
  folders: ScriptFolders
  /** The options of the script, with the flags that `k6 archive` was given. */
  options: Record<string, unknown>
  env: Record<string, string>
}

const metadataSchema = z.object({
  filename: z.string().regex(/^(?:file|https):\/\//),
  options: z.record(z.string(), z.unknown()),
  env: z.record(z.string(), z.string()).nullish(),
})

/** k6 writes these even if nobody has set them. */
const DEFAULTS: Record<string, string> = {
  systemTags: JSON.stringify(
    'check error error_code expected_response group method name proto scenario service status subproto tls_version url'.split(
      ' ',
    ),
  ),
  summaryTrendStats: JSON.stringify(['avg', 'min', 'med', 'max', 'p(90)', 'p(95)']),
}

/** Throws AppError `bad-input`. @param name of the archive, for messages. */
export async function readArchive(bytes: Uint8Array, name: string): Promise<K6Archive> {
  try {
    const archive = await entriesOf(bytes)
    const [json, script] = [archive.get('metadata.json'), archive.get('data')]
    if (json === undefined || script === undefined) throw new Error('An entry is missing.')
    const { filename, options, env } = metadataSchema.parse(
      JSON.parse(json.toString(), (_, value: unknown) => value ?? undefined),
    )
    const path = decodeURIComponent(new URL(filename).pathname)
    const [root, file] = [posix.dirname(path), filename.startsWith('file:') ? posix.basename(path) : filename]
    archive.set(entryName(root, file), script)
    const isSet = ([option, value]: [string, unknown]): boolean =>
      JSON.stringify(value) !== DEFAULTS[option] && !(isRecord(value) && Object.keys(value).length === 0)
    return {
      file,
      folders: { root, readable: [], project: null, home: '', archive },
      options: Object.fromEntries(Object.entries(options).filter(isSet)),
      env: env ?? {},
    }
  } catch (cause) {
    // The reason is left out, because it can quote the variables in the archive.
    throw new AppError('bad-input', msg('script.archiveInvalid', { file: name }), {
      hint: msg('script.createArchive'),
      cause,
    })
  }
}

async function entriesOf(bytes: Uint8Array): Promise<Map<string, Buffer>> {
  const files = new Map<string, Buffer>()
  for await (const entry of entries(bytes, { strict: true }))
    if (entry.type === 'File') files.set(entry.path, Buffer.from(await entry.arrayBuffer()))
  return files
}
