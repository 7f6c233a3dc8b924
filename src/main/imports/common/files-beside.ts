import { fileNamed, type FileBeside } from '../../../shared/imports/data-files.ts'
import { decode, detectEncoding } from '../../../shared/task/data/encoding.ts'
import type { DataEncoding } from '../../../shared/task/task.ts'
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

  /** The first `max` characters of a data file; empty if it cannot be read. Without `encoding`, it is detected. */
  startOf(written: string, max = 65_536, encoding?: DataEncoding): string {
    const opened = fileNamed(written, this.#opened)
    if (opened !== undefined) return opened.text.slice(0, max).replace(/^\ufeff/, '')
    const length = max * MAX_BYTES_PER_CHARACTER
    const [bytes] = candidatesFor(written).flatMap((path) => this.#read(path, length) ?? [])
    if (bytes === undefined) return ''
    return decode(bytes, encoding ?? detectEncoding(bytes, bytes.length < length) ?? 'utf-8').slice(0, max)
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
    this.#notes.skip(`${place}: ${path}`, 'unreadable', { why })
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
