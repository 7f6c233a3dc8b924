import { msg } from '../messages/en/imports.ts'
import type { Text } from '../messages/message.ts'
import { AppError, problem } from '../errors.ts'
import { isGzip, isZip } from '../file-signatures.ts'
import { detectEncoding } from '../task/data/encoding.ts'
import { RecordingFilter } from './recording-filter.ts'
import { filesInZip } from './zip-file.ts'
import type { DataEncoding } from '../task/task.ts'

/**
 * Reads the text of a file to import, which may be compressed with gzip or zip and have any supported encoding. It is
 * read in chunks, so that only the requests of a large recording are kept in memory.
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
    const text = await read(open, name, limits, null)
    return typeof text === 'string' ? text : ((await read(open, name, limits, text.encoding)) as string)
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

/**
 * Returns the text. If the assumed encoding turns out to be wrong, returns the actual encoding instead.
 * @param known the encoding, or null to detect it.
 */
async function read(
  open: Open,
  name: string,
  { maxOfRecording, keep }: { maxOfRecording: number; keep: { responses: boolean } },
  known: DataEncoding | null,
): Promise<string | { encoding: DataEncoding }> {
  const encoder = new TextEncoder()
  const kept: Uint8Array[] = []
  const filter = new RecordingFilter(keep)
  let decoder: TextDecoder | null = null
  let isJson: boolean | null = null
  let isUtf8 = false
  let [bytes, characters] = [0, 0]
  for await (const piece of piecesOf(await open())) {
    decoder ??= new TextDecoder(known ?? markedEncoding(piece))
    const text = decoder.decode(piece, { stream: true })
    // Multi-byte characters become one or two code units, so a text shorter than its bytes proves UTF-8. Up to three
    // bytes may belong to an incomplete character at the end of the chunk.
    isUtf8 ||= piece.length - text.length > 3
    const other = known === null && !isUtf8 && text.includes('\ufffd') ? olderEncoding(piece, text) : null
    if (other !== null) return { encoding: other }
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

function markedEncoding(first: Uint8Array): DataEncoding {
  const encoding = detectEncoding(first, false)
  return encoding?.startsWith('utf-') === true ? encoding : 'utf-8'
}

/**
 * Detects a legacy encoding such as GBK. Returns null for text that is mostly valid UTF-8 with a few invalid bytes.
 * @param text the chunk decoded as UTF-8.
 */
function olderEncoding(piece: Uint8Array, text: string): DataEncoding | null {
  // Skip the rest of a character that started in the previous chunk.
  const start = piece.findIndex((byte) => (byte & 0xc0) !== 0x80)
  const encoding = detectEncoding(piece.subarray(Math.max(0, start)), false)
  const [broken, sound] = [text.match(/\ufffd/g)?.length ?? 0, text.match(/[^\u0000-\u007f\ufffd]/g)?.length ?? 0]
  if (encoding === null || encoding.startsWith('utf-')) return null
  // Pairs of GBK bytes are often valid UTF-8 by chance.
  return encoding === 'gbk' || broken > sound ? encoding : null
}

function refused(message: Text, hint: Text): AppError {
  return new AppError('bad-input', message, { hint, problems: [problem('text', message, hint)] })
}
