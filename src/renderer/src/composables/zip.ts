import { crc32 } from '../../../shared/crc32.ts'

const ZIP_VERSION = 20
const UTF8_NAMES = 0x800
/** 1 January 1980, the earliest date of the format. */
const ZIP_DATE = 0x21

/** Packs files into a zip archive, without compression. */
export function zipOf(files: ReadonlyMap<string, Uint8Array>): Blob {
  const entries: BlobPart[] = []
  const directory: number[] = []
  let offset = 0
  for (const [path, content] of files) {
    const name = [...new TextEncoder().encode(path)]
    const sizes = [u32(crc32(content), content.length, content.length), u16(name.length, 0)]
    const common = [u16(ZIP_VERSION, UTF8_NAMES, 0, 0, ZIP_DATE), ...sizes].flat()
    const header = [u32(0x04034b50), common, name].flat()
    directory.push(...[u32(0x02014b50), u16(ZIP_VERSION), common, u16(0, 0, 0), u32(0, offset), name].flat())
    entries.push(new Uint8Array(header), new Uint8Array(content))
    offset += header.length + content.length
  }
  const end = [u32(0x06054b50), u16(0, 0, files.size, files.size), u32(directory.length, offset), u16(0)].flat()
  return new Blob([...entries, new Uint8Array(directory), new Uint8Array(end)])
}

function u16(...values: number[]): number[] {
  return values.flatMap((value) => [value & 0xff, (value >>> 8) & 0xff])
}

function u32(...values: number[]): number[] {
  return values.flatMap((value) => u16(value, value >>> 16))
}
