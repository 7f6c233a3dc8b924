import {
  accessSync,
  chmodSync,
  chownSync,
  constants,
  createWriteStream,
  lstatSync,
  openSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  type Stats,
  type WriteStream,
} from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { AppError } from '../../../shared/errors.ts'
import { processExists } from '../../system/processes.ts'
import type { Pieces } from '../../report/json-pieces.ts'
import { STOP_SIGNALS } from '../../system/stop-signals.ts'

/** Temporary files to remove if the process is ended by force. */
const unfinished = new Set<string>()
process.once('exit', () => unfinished.forEach(removeUnfinished))

function addUnfinished(path: string): void {
  if (unfinished.size === 0) for (const signal of STOP_SIGNALS) process.on(signal, endUnlessHandled)
  unfinished.add(path)
}

function forgetUnfinished(path: string): void {
  unfinished.delete(path)
  if (unfinished.size === 0) for (const signal of STOP_SIGNALS) process.off(signal, endUnlessHandled)
}

function removeUnfinished(path: string): void {
  rmSync(path, { force: true })
  forgetUnfinished(path)
}

/**
 * Removes the temporary files, then lets the signal end the process. Node does not emit `exit` in that case. Does
 * nothing if another listener handles the signal, as during a run.
 */
function endUnlessHandled(signal: NodeJS.Signals): void {
  if (process.listenerCount(signal) > 1) return
  unfinished.forEach(removeUnfinished)
  process.kill(process.pid, signal)
}

/**
 * Rename errors after which the target may still be writable directly. For example, it is mounted into a container,
 * belongs to another user or is open on Windows, or someone has removed the temporary file.
 */
const NOT_REPLACEABLE = ['EBUSY', 'EPERM', 'EACCES', 'ENOENT']

/**
 * Writes a temporary file in the same folder and renames it over the target, so that the old file stays as it was until
 * there is a new result. Devices, pipes and files that cannot be replaced are written directly.
 */
export class ResultFile {
  readonly #target: string
  /** The temporary file; null if the target is written directly. */
  #beside: { fd: number; path: string } | null
  #opened: WriteStream | null = null
  #error: Error | null = null
  #isPlaced = false

  /** Throws AppError `bad-input` for a path that cannot be written. */
  constructor(path: string) {
    const target = targetOf(path)
    const former = statsOf(target)
    if (former?.isDirectory() === true)
      throw new AppError('bad-input', `${path} is a folder.`, { hint: 'Write a file name.' })
    this.#target = target
    this.#beside = isPlain(target, former) ? openBeside(target, former) : null
    // Open now, because the reader of a named pipe waits for that. Only a regular file that is written directly is
    // opened later, because opening erases it.
    if (this.#beside !== null || !isPlain(target, former)) this.#open()
  }

  /** Appends text and moves the file into place, so that it can be read as it grows. {@link end} reports errors. */
  write(text: string): void {
    try {
      this.#takePlace()
    } catch (error) {
      this.#error ??= error as Error
    }
    this.#open().write(text)
  }

  /** Appends the last text. Resolves when everything is written and in place; throws if that failed. */
  async end(text: string | Pieces): Promise<void> {
    const stream = this.#open()
    if (!stream.closed)
      await pipeline(typeof text === 'string' ? [text] : text, stream).catch((error: unknown) => {
        this.#error ??= error as Error
      })
    if (this.#error !== null) throw this.#error
    if (!this.#takePlace()) await this.end(text)
  }

  /** Removes the temporary file. Has no effect once the file is in place. */
  discard(): void {
    this.#opened?.destroy()
    if (!this.#isPlaced && this.#beside !== null) removeUnfinished(this.#beside.path)
  }

  #open(): WriteStream {
    this.#opened ??= (
      this.#beside === null ? createWriteStream(this.#target) : createWriteStream('', { fd: this.#beside.fd })
    ).on('error', (error) => {
      this.#error ??= error
    })
    return this.#opened
  }

  /** Renames the temporary file to the target. Returns false if that fails; the target is then written directly. */
  #takePlace(): boolean {
    if (this.#isPlaced || this.#beside === null) return true
    try {
      renameSync(this.#beside.path, this.#target)
    } catch (error) {
      if (!NOT_REPLACEABLE.includes((error as NodeJS.ErrnoException).code ?? '')) throw error
      this.discard()
      this.#beside = null
      this.#opened = null
      return false
    }
    forgetUnfinished(this.#beside.path)
    this.#isPlaced = true
    return true
  }
}

/** Resolves symbolic links, so that the file behind a link is replaced and the link itself stays. */
function targetOf(path: string): string {
  const full = resolve(path)
  if (isDevice(full)) return full
  try {
    return realpathSync(full)
  } catch (error) {
    // A link can point to a file that does not exist yet.
    const isLink =
      (error as NodeJS.ErrnoException).code === 'ENOENT' &&
      lstatSync(full, { throwIfNoEntry: false })?.isSymbolicLink() === true
    return isLink ? targetOf(resolve(realpathSync(dirname(full)), readlinkSync(full))) : full
  }
}

/** Undefined if the file does not exist. */
function statsOf(target: string): Stats | undefined {
  try {
    return statSync(target, { throwIfNoEntry: false })
  } catch (error) {
    throw unwritable(target, error)
  }
}

/** `/dev/stdout` may point to a regular file that another program has open; it must not be renamed. */
function isDevice(path: string): boolean {
  return /^(\/(dev|proc)\/|\\\\[.?]\\)/.test(path)
}

function isPlain(target: string, former: Stats | undefined): boolean {
  return !isDevice(target) && (former === undefined || former.isFile())
}

/** Opens a temporary file next to the target. Returns null if the folder is read-only but the target is writable. */
function openBeside(target: string, former: Stats | undefined): { fd: number; path: string } | null {
  const [folder, prefix] = [dirname(target), `.${basename(target).slice(0, 200)}.`]
  const path = join(folder, `${prefix}${process.pid}.tmp`)
  removeLeftBehind(folder, prefix)
  if (unfinished.has(path))
    throw new AppError('bad-input', `Two outputs cannot both be written to ${target}.`, {
      hint: 'Give each output its own file.',
    })
  try {
    if (former !== undefined) accessSync(target, constants.W_OK)
    addUnfinished(path)
    const fd = openSync(path, 'w')
    if (former !== undefined) keepRights(path, former)
    return { fd, path }
  } catch (error) {
    forgetUnfinished(path)
    if (former !== undefined && isWritable(target)) return null
    throw unwritable(target, error)
  }
}

/** A process that is killed cannot remove its temporary file, so the next one that writes the same target does. */
function removeLeftBehind(folder: string, prefix: string): void {
  try {
    for (const name of readdirSync(folder)) {
      const pid = name.startsWith(prefix) ? /^(\d+)\.tmp$/.exec(name.slice(prefix.length))?.[1] : undefined
      if (pid !== undefined && !processExists(Number(pid))) rmSync(join(folder, name), { force: true })
    }
  } catch {
    // The result can be written without the right to list the folder, or to remove the files of others.
  }
}

function keepRights(path: string, { mode, uid, gid }: Stats): void {
  try {
    chmodSync(path, mode & 0o777)
    chownSync(path, uid, gid)
  } catch {
    // Only root can change the owner, and some file systems have no permissions.
  }
}

function isWritable(path: string): boolean {
  try {
    accessSync(path, constants.W_OK)
    return true
  } catch {
    return false
  }
}

export function unwritable(path: string, error: unknown): AppError {
  const isFull = ['ENOSPC', 'EDQUOT'].includes((error as NodeJS.ErrnoException).code ?? '')
  return new AppError('bad-input', `${path} cannot be written: ${(error as Error).message}.`, {
    hint: isFull ? 'Free some space, or choose another disk.' : 'Choose an existing folder that you can write to.',
    cause: error,
  })
}
