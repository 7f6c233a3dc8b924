import type { TaskSpec } from '../../../shared/task/task.ts'
import type { RequestNotes } from '../postman/request-notes.ts'
import type { AdapterCode, PlainLines } from '../postman/request.ts'

/**
 * A reader turns the files in which another tool keeps its requests into a Postman collection v2.1, which the Postman
 * importer makes a task. It never touches the disk: the same files may come from a browser, or be one pasted text.
 * Each reader has a row in `../collection-kinds.ts`.
 */

export interface FolderEntry {
  name: string
  isFolder: boolean
}

/**
 * The files around a collection. Paths have `/`, and are relative to the folder of the collection, which is `''`. They may
 * begin with `../`, as far as the repository reaches. Links that lead out of it, `node_modules` and `.git` do not exist.
 * All methods throw AppError `bad-input` when the collection is too large.
 */
export interface CollectionFiles {
  /** Sorted by name; empty if there is no such folder. */
  list(folder: string): FolderEntry[]
  /**
   * A file that the tool finds by its name or place, such as `bruno.json` or `.env`; null if there is none. The text is
   * decoded, has no byte order mark, and its lines end with `\n`.
   */
  text(path: string): string | null
  /**
   * A file that a request or a script names, byte for byte. It may end up in a request, so it must not be hidden, and must
   * lie below the collection, the opened folder or the current folder. Otherwise, and if it is missing, this throws an
   * Error whose message is the reason, for `notes.skip(what, 'unreadable', { why })`.
   */
  named(path: string): Uint8Array
  /** The text of a file within a `node_modules` of the collection or its repository; null if there is none. */
  ofPackage(path: string): string | null
}

export interface OpenedCollection {
  files: CollectionFiles
  /** The name of the collection's folder, or of its only file. */
  name: string
  /** The file or folder whose requests are wanted; `''` for all. Its name is added to that of the task. */
  part: string
}

/** As in the `values` of a Postman environment. */
export interface CollectionVariable {
  key: string
  value: unknown
  /** `secret` for all that the tool keeps out of the repository: secret variables, `.env`, private files. */
  type?: string
  enabled?: boolean
  /** The value comes from `ReadOptions.machine`. */
  isOfMachine?: boolean
}

export interface ReadCollection {
  /** A Postman collection v2.1. Fields that the Postman importer does not know are reported by it. */
  collection: object
  /** The values of the chosen environment. Those of `--env` come before them. Of two with one key, the first applies. */
  environment?: CollectionVariable[]
  globals?: CollectionVariable[]
  /** Code that the scripts of the collection need when they are executed, see `CodeSpec.shared`. */
  shared?: string
  adapter?: AdapterCode
  plainLines?: PlainLines
  /** The folder to which the `src` of files in bodies is relative; by default that of the collection. */
  uploadsFrom?: string
  /** Adds to the task what a Postman collection cannot express. */
  completed?: (spec: TaskSpec) => TaskSpec
}

export interface ReadOptions {
  /** One of the names from {@link CollectionReader.environments}. */
  environment: string | undefined
  /** The values of `--env NAME=VALUE`. */
  given: ReadonlyMap<string, unknown>
  /** Reads a variable of the machine. Only for a run: a saved task must not contain its values. */
  machine?: ((name: string) => string | undefined) | undefined
  /** For a task file, which may be committed: it gets no private key and no passphrase. */
  omitsKeys?: boolean | undefined
  /** For all that affects the load and is not in the returned collection. */
  notes: RequestNotes
}

/** Both methods throw only AppError `bad-input`, see `refusal`. */
export interface CollectionReader {
  /** The names of the environments that can be chosen. The choice is not the reader's. */
  environments(opened: OpenedCollection): string[]
  /** The one that the collection itself names for when none is chosen. */
  defaultEnvironment?(opened: OpenedCollection): string | undefined
  read(opened: OpenedCollection, options: ReadOptions): ReadCollection | Promise<ReadCollection>
}

/** How the files of a tool are recognised. This is loaded for every import, so it must not import the reader itself. */
export interface CollectionSigns {
  /**
   * Whether a folder is the top of a collection. Without this, each file is a collection of its own.
   * @param names of the folders around it as far as they are known, and last its own.
   */
  isRoot?: (files: CollectionFiles, names: readonly string[]) => boolean
  /**
   * Whether a file holds requests. It is opened as a part of the nearest collection around it, or else alone.
   * @param text reads the file, for when its name does not tell.
   */
  isFile: (name: string, text: () => string) => boolean
  /** For a text without a name, or with an unusual one: the name under which the reader gets it, or null if it is not its. */
  nameOfText: (text: string) => string | null
}

export interface CollectionKind extends CollectionSigns {
  load: () => Promise<CollectionReader>
}
