import { posix } from 'node:path'
import { errorReason } from '../../../../shared/errors.ts'
import { msg } from '../../../../shared/messages/en/imports.ts'
import { refusal, type ImportNotes } from '../../common/notes.ts'
import { joined, parentOf } from '../file-tree.ts'
import type { CollectionFiles } from '../reader.ts'
import { BRU_FORMAT } from './bru-format.ts'
import { emptyLevel, type Config, type Format, type Level, type Request } from './model.ts'
import { YAML_FORMAT } from './yaml-format.ts'

/** A request with what it inherits from. */
export interface PlacedRequest {
  request: Request
  name: string
  collection: Level
  /** The outermost first. */
  folders: Level[]
}

/** @param part decides if the top of the collection is missing. */
export function formatOf(files: CollectionFiles, part: string): Format {
  const names = files.list('').map(({ name }) => name)
  const found = [YAML_FORMAT, BRU_FORMAT].find(({ ofConfig }) => names.includes(ofConfig))
  return found ?? ((part === '' ? names : [part]).some((name) => name.endsWith('.bru')) ? BRU_FORMAT : YAML_FORMAT)
}

/** For a file without which the requests would be wrong. Throws AppError `bad-input`. */
export function parsedOrRefused<T>(path: string, parse: () => T): T {
  try {
    return parse()
  } catch (error) {
    const reason = error instanceof SyntaxError ? 'it is not valid JSON' : errorReason(error)
    throw refusal(msg('collection.unreadable', { path, reason }), msg('bruno.mendFile'))
  }
}

export function configOf(files: CollectionFiles, format: Format): Config {
  const written = files.text(format.ofConfig) ?? '{}'
  return parsedOrRefused(format.ofConfig, () => format.config(written))
}

/** The requests of a collection, in the order of `bru run`. Each file is parsed when it is needed. */
export class BrunoTree {
  readonly format: Format
  readonly #files: CollectionFiles
  readonly #notes: ImportNotes
  readonly #levels = new Map<string, Level>()
  readonly #requests = new Map<string, PlacedRequest | null>()

  constructor(files: CollectionFiles, format: Format, notes: ImportNotes) {
    this.format = format
    this.#files = files
    this.#notes = notes
  }

  /** @param part a folder, a request, or the file with the settings of a folder. */
  requestsOf(part: string): PlacedRequest[] {
    const { ofCollection, ofFolder, ofConfig } = this.format
    if ([ofCollection, ofFolder, ofConfig].includes(posix.basename(part))) return this.#within(parentOf(part))
    const isFolder = this.#files.list(parentOf(part)).some((one) => one.isFolder && one.name === posix.basename(part))
    return part === '' || isFolder ? this.#within(part) : [this.requestAt(part) ?? []].flat()
  }

  requestAt(path: string): PlacedRequest | null {
    return this.#requests.getOrInsertComputed(path, () => this.#read(path))
  }

  #read(path: string): PlacedRequest | null {
    const written = this.#files.text(path)
    let request: Request | null
    try {
      request = written === null ? null : this.format.request(written, path, this.#notes)
    } catch (error) {
      this.#notes.skip(path, 'unreadable', { why: errorReason(error) })
      return null
    }
    if (request === null) return null
    const names = path.split('/').slice(0, -1)
    const folders = names.map((_, i) => this.#level(names.slice(0, i + 1).join('/')))
    return { request, name: request.name || posix.parse(path).name, collection: this.#level(''), folders }
  }

  #level(folder: string): Level {
    const known = this.#levels.get(folder)
    if (known !== undefined) return known
    const path = folder === '' ? this.format.ofCollection : joined(folder, this.format.ofFolder)
    const written = this.#files.text(path)
    const level =
      written === null ? emptyLevel(path) : parsedOrRefused(path, () => this.format.level(written, path, this.#notes))
    return this.#levels.set(folder, { ...level, name: level.name || posix.basename(folder) }).get(folder)!
  }

  /** Folders come before requests. */
  #within(folder: string): PlacedRequest[] {
    const { ending, ofCollection, ofFolder } = this.format
    const entries = this.#files.list(folder).map((entry) => ({ ...entry, path: joined(folder, entry.name) }))
    const folders = entries
      .filter(({ isFolder, name, path }) => isFolder && !name.startsWith('.') && path !== 'environments')
      .map((one) => ({ ...one, seq: this.#level(one.path).seq }))
    const requests = entries
      .filter(({ isFolder, name }) => !isFolder && name.endsWith(ending) && name !== ofCollection && name !== ofFolder)
      .flatMap(({ path }) => this.requestAt(path) ?? [])
      .toSorted((a, b) => (a.request.seq || 1) - (b.request.seq || 1))
    return [...inOrder(folders).flatMap(({ path }) => this.#within(path)), ...requests]
  }
}

/** By name. Those with a number are then put at that position, and those with the same number share one. */
function inOrder<T extends { name: string; seq: number | undefined }>(folders: readonly T[]): T[] {
  const byName = folders.toSorted((a, b) => a.name.localeCompare(b.name, 'en'))
  const isNumbered = ({ seq = 0 }: T): boolean => Number.isInteger(seq) && seq > 0
  const positions = byName.filter((one) => !isNumbered(one)).map((one) => [one])
  for (const folder of byName.filter(isNumbered).toSorted((a, b) => a.seq! - b.seq!)) {
    const there = positions[folder.seq! - 1]
    if (there?.[0]!.seq === folder.seq) there!.push(folder)
    else positions.splice(folder.seq! - 1, 0, [folder])
  }
  return positions.flat()
}
