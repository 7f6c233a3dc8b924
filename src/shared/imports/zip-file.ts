/**
 * Lists the files in a .zip by its central directory (APPNOTE.TXT 4.3), and unpacks one as a stream. Not with fflate:
 * `unzipSync` holds a whole file before a limit can refuse it, and `Unzip` ends a file of unstated length at the first
 * bytes that look like a header, which large files contain by chance.
 */
export interface ZippedFile {
  name: string
  isEncrypted: boolean
  /** Null if the compression method is not supported. */
  open: (() => Promise<ReadableStream<Uint8Array>>) | null
}

const END_OF_DIRECTORY = 0x06054b50
const DIRECTORY_ENTRY = 0x02014b50
/** Size of the end-of-directory record with the longest possible comment. */
const MAX_END_BYTES = 22 + 65_535

/** Null if the file is truncated or damaged. */
export async function filesInZip(zip: Blob): Promise<ZippedFile[] | null> {
  const last = await viewOf(zip.slice(Math.max(0, zip.size - MAX_END_BYTES)))
  let end = last.byteLength - 22
  while (end >= 0 && last.getUint32(end, true) !== END_OF_DIRECTORY) end -= 1
  if (end < 0) return null
  const [count, length, start] = [
    last.getUint16(end + 10, true),
    last.getUint32(end + 12, true),
    last.getUint32(end + 16, true),
  ]
  const directory = await viewOf(zip.slice(start, start + length))
  const files: ZippedFile[] = []
  for (let at = 0; files.length < count;) {
    if (at + 46 > directory.byteLength || directory.getUint32(at, true) !== DIRECTORY_ENTRY) return null
    const [flags, method, packed, offset] = [
      directory.getUint16(at + 8, true),
      directory.getUint16(at + 10, true),
      directory.getUint32(at + 20, true),
      directory.getUint32(at + 42, true),
    ]
    const [nameLength, extraLength, commentLength] = [
      directory.getUint16(at + 28, true),
      directory.getUint16(at + 30, true),
      directory.getUint16(at + 32, true),
    ]
    const name = new TextDecoder().decode(
      new Uint8Array(directory.buffer, at + 46, Math.min(nameLength, directory.byteLength - at - 46)),
    )
    files.push({
      name,
      isEncrypted: (flags & 1) === 1,
      open: method === 0 || method === 8 ? () => unpacked(zip, offset, packed, method === 8) : null,
    })
    at += 46 + nameLength + extraLength + commentLength
  }
  return files
}

/** Skips the local header, whose length is not stored in the central directory. */
async function unpacked(
  zip: Blob,
  offset: number,
  packed: number,
  isDeflated: boolean,
): Promise<ReadableStream<Uint8Array>> {
  const head = await viewOf(zip.slice(offset, offset + 30))
  const start = head.byteLength < 30 ? offset : offset + 30 + head.getUint16(26, true) + head.getUint16(28, true)
  const bytes = zip.slice(start, start + packed).stream()
  return isDeflated ? bytes.pipeThrough(new DecompressionStream('deflate-raw')) : bytes
}

async function viewOf(part: Blob): Promise<DataView> {
  return new DataView(await part.arrayBuffer())
}
