import { msg } from '../messages/en/imports.ts'
import type { Text } from '../messages/message.ts'
import { AppError, problem } from '../errors.ts'
import { isGzip, isZip } from '../file-signatures.ts'
import { streamDecoder } from '../text-encoding.ts'
import { RecordingFilter } from './recording-filter.ts'
import { filesInZip } from './zip-file.ts'

/**
 * Reads the text of a file to import, which may be compressed with gzip or zip. It is read in chunks, so that
 * only the requests of a large recording are kept in memory.
 */

/** Limit in characters (32 Mi). The responses in a recording are not counted. */
const MAX_TEXT = 2 ** 25
const MAX_BYTES = 4 * 2 ** 30
const IMPORTABLE = /\.(?:har|json|jsonl|ya?ml|txt|curl|sh|bat|cmd|ps1|http|jmx)$/i
/** Entries that operating systems add to .zip files: folders and hidden files. */
const OF_SYSTEMS = /\/$|(?:^|\/)(?:__MACOSX\/.*|\.[^/]*|Thumbs\.db|desktop\.ini)$/i

type Open = () => Promise<ReadableStream<Uint8Array>>

/**
 * Throws AppError `bad-input`.
 * @param maxOfRecording limit for a recording, in characters. By default the same as for other files.
 * @param keep set `responses` to keep the responses of a recording.
 */
export async function textOfFile(
  file: Blob,
  name: string,
  maxOfRecording = MAX_TEXT,
  keep = { responses: false },
): Promise<string> {
  const open = await unpacked(file, name)
  const limits = { maxOfRecording, keep }
  try {
    return await read(open, name, limits)
  } catch (cause) {
    if (cause instanceof AppError) throw cause
    throw new AppError('bad-input', msg('file.readIncomplete', { name }), { hint: msg('file.saveAgain'), cause })
  }
}

async function unpacked(file: Blob, name: string): Promise<Open> {
  const start = new Uint8Array(await file.slice(0, 4).arrayBuffer())
  if (isGzip(start)) return () => Promise.resolve(file.stream().pipeThrough(new DecompressionStream('gzip')))
  return isZip(start) ? fromZip(file, name) : () => Promise.resolve(file.stream())
}

async function fromZip(file: Blob, name: string): Promise<Open> {
  const all = await filesInZip(file)
  if (all === null) throw refused(msg('file.unpackIncomplete', { name }), msg('file.saveAgain'))
  const files = all.filter((one) => !OF_SYSTEMS.test(one.name))
  const importable = files.length === 1 ? files : files.filter((one) => IMPORTABLE.test(one.name))
  const [found] = importable
  if (found === undefined) throw refused(msg('file.nothingToImport', { name }), msg('file.chooseAnother'))
  if (importable.length > 1)
    throw refused(
      msg('file.severalToImport', {
        name,
        count: importable.length,
        files: importable
          .slice(0, 5)
          .map((one) => one.name.slice(0, 60))
          .join(', '),
        more: importable.length > 5 ? ' …' : '',
      }),
      msg('file.unpackAndImportOne'),
    )
  if (found.isEncrypted || found.open === null)
    throw refused(
      msg('file.unpackUnsupported', {
        name,
        reason: found.isEncrypted ? msg('file.encrypted') : msg('file.packingUnknown'),
      }),
      msg('file.unpackAndImport'),
    )
  return found.open
}

async function read(
  open: Open,
  name: string,
  { maxOfRecording, keep }: { maxOfRecording: number; keep: { responses: boolean } },
): Promise<string> {
  const encoder = new TextEncoder()
  const kept: Uint8Array[] = []
  const filter = new RecordingFilter(keep)
  const decode = streamDecoder(name)
  let isJson: boolean | null = null
  let [bytes, characters] = [0, 0]
  for await (const piece of piecesOf(await open())) {
    const text = decode(piece)
    isJson ??= text.trim() === '' ? null : text.trimStart().startsWith('{')
    const wanted = isJson === true ? filter.push(text) : text
    bytes += piece.length
    characters += wanted.length
    if (bytes > MAX_BYTES) throw refused(msg('file.over4GiB', { name }), msg('file.exportLess'))
    if (filter.isRecording && characters > maxOfRecording)
      throw refused(msg('file.recordingTooLarge', { name, most: maxOfRecording / 2 ** 20 }), msg('file.exportLess'))
    if (!filter.isRecording && characters > MAX_TEXT)
      throw refused(msg('file.over32MiB', { name }), msg('file.exportLess'))
    // Stored as bytes, because a substring would keep the whole chunk in memory.
    if (wanted !== '') kept.push(encoder.encode(wanted))
  }
  decode()
  return joined(kept)
}

/** Decodes and joins the pieces. Empties `pieces` as it goes, so that a large recording is not in memory twice. */
function joined(pieces: Uint8Array[]): string {
  const decoder = new TextDecoder('utf-8', { ignoreBOM: true })
  const texts: string[] = []
  pieces.reverse()
  for (let piece = pieces.pop(); piece !== undefined; piece = pieces.pop()) texts.push(decoder.decode(piece))
  return texts.join('')
}

/** Some browsers cannot iterate over a stream directly. */
async function* piecesOf(stream: ReadableStream<Uint8Array>): AsyncGenerator<Uint8Array> {
  const reader = stream.getReader()
  try {
    for (let next = await reader.read(); !next.done; next = await reader.read()) yield next.value
  } finally {
    await reader.cancel().catch(() => undefined)
  }
}

function refused(message: Text, hint: Text): AppError {
  return new AppError('bad-input', message, { hint, problems: [problem('text', message, hint)] })
}
