const CRC_TABLE = Array.from({ length: 256 }, (_, value) => {
  for (let bit = 0; bit < 8; bit++) value = value & 1 ? 0xedb88320 ^ (value >>> 1) : value >>> 1
  return value
})
const VERSION = 20
const UTF8_NAMES = 0x800
/** 1 January 1980, the earliest date of the format. */
const DATE = 0x21

/** Packs files into a zip archive, without compression. */
export function zipOf(files: ReadonlyMap<string, Uint8Array>): Blob {
  const entries: BlobPart[] = []
  const directory: number[] = []
  let offset = 0
  for (const [path, content] of files) {
    const name = [...new TextEncoder().encode(path)]
    const sizes = [u32(crc32(content), content.length, content.length), u16(name.length, 0)]
    const common = [u16(VERSION, UTF8_NAMES, 0, 0, DATE), ...sizes].flat()
    const header = [u32(0x04034b50), common, name].flat()
    directory.push(...[u32(0x02014b50), u16(VERSION), common, u16(0, 0, 0), u32(0, offset), name].flat())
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

function crc32(bytes: Uint8Array): number {
  return ~bytes.reduce((crc, byte) => CRC_TABLE[(crc ^ byte) & 0xff]! ^ (crc >>> 8), -1)
}
