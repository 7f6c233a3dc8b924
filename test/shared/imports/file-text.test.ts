import { deflateRawSync, gzipSync } from 'node:zlib'
import { describe, expect, it } from 'vitest'
import { textOfFile } from '../../../src/shared/imports/file-text.ts'

const TEXT = '{"name":"Überraschung – 你好"}'
const blob = (...parts: (string | Uint8Array)[]): Blob => new Blob(parts as BlobPart[])
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le')
const latin = (text: string): Buffer => Buffer.from(text, 'latin1')

/** Builds a .zip file: a local header and the content of each file, then the central directory. */
function zip(files: Record<string, string>, { flags = 0, method = 8 } = {}): Buffer {
  const [contents, directory]: [Buffer[], Buffer[]] = [[], []]
  let offset = 0
  for (const [name, text] of Object.entries(files)) {
    const packed = method === 8 ? deflateRawSync(text) : Buffer.from(text)
    const common = Buffer.alloc(26)
    common.writeUInt16LE(20, 0)
    common.writeUInt16LE(flags, 2)
    common.writeUInt16LE(method, 4)
    common.writeUInt32LE(packed.length, 14)
    common.writeUInt32LE(Buffer.byteLength(text), 18)
    common.writeUInt16LE(Buffer.byteLength(name), 22)
    const place = Buffer.alloc(14)
    place.writeUInt32LE(offset, 10)
    contents.push(Buffer.from('PK\x03\x04', 'latin1'), common, Buffer.from(name), packed)
    directory.push(Buffer.from('PK\x01\x02\x14\x00', 'latin1'), common, place, Buffer.from(name))
    offset += 30 + Buffer.byteLength(name) + packed.length
  }
  const end = Buffer.alloc(18)
  end.writeUInt16LE(Object.keys(files).length, 6)
  end.writeUInt32LE(Buffer.concat(directory).length, 8)
  end.writeUInt32LE(offset, 12)
  return Buffer.concat([...contents, ...directory, Buffer.from('PK\x05\x06', 'latin1'), end])
}

describe('textOfFile', () => {
  it.each<[string, Blob, string]>([
    ['in UTF-8', blob(TEXT), TEXT],
    ['in UTF-8 with a byte order mark', blob('\ufeff', TEXT), TEXT],
    ['in UTF-16, as PowerShell writes it', blob(Uint8Array.of(0xff, 0xfe), utf16(TEXT)), TEXT],
    ['compressed with gzip', blob(gzipSync(TEXT)), TEXT],
    ['in a .zip file', blob(zip({ 'shop/': '', 'shop/a.har': TEXT, '__MACOSX/._a.har': 'x', '.DS_Store': 'x' })), TEXT],
    ['in a .zip file with other files', blob(zip({ 'a.HAR': TEXT, 'screen.png': 'x' })), TEXT],
    ['in an uncompressed .zip file', blob(zip({ 'a.har': TEXT }, { method: 0 })), TEXT],
  ])('reads text %s', async (_, file, text) => {
    expect(await textOfFile(file, 'a file')).toBe(text)
  })

  it.each<[string, Blob, string, string]>([
    [
      'a .zip file with several texts',
      blob(zip({ 'a.har': 'x', 'b.json': 'y' })),
      'x.zip contains 2 files: a.har, b.json',
      'Unpack it',
    ],
    [
      'a .zip file with images',
      blob(zip({ 'a.png': 'x', 'b.png': 'y' })),
      'contains nothing that can be imported',
      'another file',
    ],
    ['a .zip file with a password', blob(zip({ 'a.har': 'x' }, { flags: 1 })), 'it needs a password', 'Unpack it'],
    ['an incomplete .zip file', blob(zip({ 'a.har': 'x'.repeat(999) }).subarray(0, 40)), 'incomplete', 'again'],
    [
      'an incomplete .gz file',
      blob(gzipSync(Buffer.from(Array.from({ length: 999 }, (__, i) => 32 + ((i * 7919) % 95)))).subarray(0, 100)),
      'incomplete',
      'again',
    ],
    ['UTF-16 without a byte order mark', blob(utf16('curl http://a.test/')), 'x.zip is not text in UTF-8', 'as UTF-8'],
    ['a late umlaut in windows-1252', blob('x'.repeat(300_000), latin('Grüße')), 'not text in UTF-8', 'as UTF-8'],
    ['text that ends within a character', blob('Gr', Uint8Array.of(0xc3)), 'not text in UTF-8', 'as UTF-8'],
    ['more than 32 MiB', blob('x'.repeat(33_554_433)), 'larger than 32 MiB', 'smaller part'],
  ])('refuses %s with a hint', async (_, file, message, hint) => {
    await expect(textOfFile(file, 'x.zip')).rejects.toMatchObject({
      code: 'bad-input',
      message: expect.stringContaining(message),
      hint: expect.stringContaining(hint),
    })
  })
})
