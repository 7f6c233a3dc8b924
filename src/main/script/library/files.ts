import type { ModuleFactory } from '../user-context.ts'
import { withDefault } from './exports.ts'

/** `k6/experimental/fs`: reads files in parts. Users share the bytes of a file, but each has its own position. */
export const createFileSystem: ModuleFactory = (user) =>
  withDefault({
    SeekMode: SEEK_MODES,
    async open(path: unknown) {
      if (typeof path !== 'string' || path === '') throw new TypeError('open() needs the path of a file.')
      return new ScriptFile(path, user.readFile(path))
    },
  })

const SEEK_MODES = { Start: 0, Current: 1, End: 2 }

export class ScriptFile {
  readonly path: string
  readonly #bytes: Uint8Array
  #position = 0

  constructor(path: string, bytes: Uint8Array) {
    this.path = path
    this.#bytes = bytes
  }

  /** Gives other library modules, such as `csv.ts`, the bytes of a file. */
  static bytesOf(file: ScriptFile): Uint8Array {
    return file.#bytes
  }

  stat(): Promise<{ name: string; size: number }> {
    return Promise.resolve({ name: this.path.split(/[/\\]/).at(-1)!, size: this.#bytes.length })
  }

  /** Fills the array with the next bytes. Returns how many; null at the end of the file. */
  async read(into: unknown): Promise<number | null> {
    if (!(into instanceof Uint8Array)) throw new TypeError('read() needs a Uint8Array for the bytes.')
    if (this.#position >= this.#bytes.length) return null
    const part = this.#bytes.subarray(this.#position, this.#position + into.length)
    into.set(part)
    this.#position += part.length
    return part.length
  }

  /** Returns the new position. As in k6, an offset relative to the end counts from the last byte. */
  async seek(offset: unknown, mode: unknown): Promise<number> {
    const start = [0, this.#position, this.#bytes.length - 1][mode as number]
    if (!Number.isInteger(offset) || start === undefined) {
      throw new TypeError('seek() needs a whole number and a SeekMode, e.g. seek(0, SeekMode.Start).')
    }
    const position = start + (offset as number)
    if (position < 0 || position > this.#bytes.length)
      throw new TypeError(`Position ${position} is outside of the file.`)
    this.#position = position
    return position
  }
}
