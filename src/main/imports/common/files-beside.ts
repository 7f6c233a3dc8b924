import { fileNamed, type FileBeside } from '../../../shared/imports/data-files.ts'
import { decodeText, roughText, type Decoding, type Encoding } from '../../../shared/text-encoding.ts'
import type { ImportNotes, ImportOptions, ReadFile } from './notes.ts'

/** At most this many segments at the end of a path are tried. */
const MAX_FOLDERS = 5
const MAX_BYTES_PER_CHARACTER = 4

/** Finds the files that an imported file refers to: beside it and below its folder. */
export class FilesBeside {
  readonly #readFile: ReadFile | undefined
  readonly #opened: readonly FileBeside[]
  readonly #notes: ImportNotes

  constructor({ readFile, dataFiles = [] }: ImportOptions, notes: ImportNotes) {
    this.#readFile = readFile
    this.#opened = dataFiles
    this.#notes = notes
  }

  /**
   * The path of a data file, relative to the folder of the imported file. For a path from another computer, its last
   * segments are tried in that folder.
   * @param place where the file is used. Notes show this if the path is empty.
   */
  dataPath(written: string, place: string): string {
    const candidates = candidatesFor(written)
    const usual = (isBelow(written) ? candidates[0] : candidates.at(-1)) ?? 'data.csv'
    if (this.#readFile === undefined) {
      this.#notes.skip(written || place, 'choose-data')
      return usual
    }
    const found = candidates.find((one) => this.#read(one, 1) !== null)
    if (found === undefined) this.#notes.skip(written || place, 'data-file')
    return found ?? usual
  }

  /** The first `max` characters of a file; empty if it is missing. Throws AppError `bad-input` for another encoding. */
  startOf(written: string, max = 65_536, decoding: Decoding = {}): string {
    return this.#start(written, max, (bytes, isStart) => decodeText(bytes, written, { ...decoding, isStart }))
  }

  /**
   * Like {@link startOf}, to see how a data file is divided. Its encoding can still be chosen in the task, so this does
   * not throw, and its values must not go into the task if they contain `UNREADABLE`.
   */
  roughStartOf(written: string, max = 65_536, encoding?: Encoding): string {
    return this.#start(written, max, (bytes) => roughText(bytes, encoding))
  }

  #start(written: string, max: number, decode: (bytes: Uint8Array, isStart: boolean) => string): string {
    const opened = fileNamed(written, this.#opened)
    if (opened?.base64 !== undefined) return decode(Buffer.from(opened.base64, 'base64'), true).slice(0, max)
    if (opened !== undefined) return opened.text.slice(0, max).replace(/^\ufeff/, '')
    const length = max * MAX_BYTES_PER_CHARACTER
    const [bytes] = candidatesFor(written).flatMap((path) => this.#read(path, length) ?? [])
    return bytes === undefined ? '' : decode(bytes, bytes.length === length).slice(0, max)
  }

  /** Reads a file to upload. If it is not available, reports that and returns null. */
  upload(path: string, place: string): Buffer | null {
    if (this.#readFile === undefined) {
      this.#notes.skip(path, 'choose-file')
      return null
    }
    let why = ''
    for (const candidate of candidatesFor(path))
      try {
        return Buffer.from(this.#readFile(candidate))
      } catch (error) {
        why ||= (error as Error).message
      }
    this.#notes.skip({ what: `${place}: ${path}`, gap: 'write' }, 'unreadable', { why })
    return null
  }

  /** Null if there is no such file. A file that may not be read counts as empty. */
  #read(path: string, max: number): Buffer | null {
    try {
      return Buffer.from(this.#readFile?.(path, max) ?? [])
    } catch (error) {
      return (error as Error).cause === undefined ? Buffer.alloc(0) : null
    }
  }
}

/** The paths to try. For `/home/ada/plans/data/users.csv`, the last two are `data/users.csv` and `users.csv`. */
function candidatesFor(written: string): string[] {
  const names = withSlashes(written)
    .split('/')
    .filter((name) => !/^(?:|\.|~|[a-z]:)$/i.test(name))
  const last = names.slice(Math.max(names.lastIndexOf('..') + 1, names.length - MAX_FOLDERS))
  const ends = last.map((_, i) => last.slice(i).join('/'))
  return [...new Set([...(isBelow(written) && written !== '' ? [withSlashes(written)] : []), ...ends])]
}

/** Whether a path is relative and stays within the folder of the imported file. */
function isBelow(written: string): boolean {
  return !/^(?:[/~]|[a-z]:)|(?:^|\/)\.\.(?:\/|$)/i.test(withSlashes(written))
}

function withSlashes(path: string): string {
  return path.replaceAll('\\', '/')
}
