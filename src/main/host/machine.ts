import { execFile } from 'node:child_process'
import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { AppError } from '../../shared/errors.ts'
import { replaceFile } from '../system/replace-file.ts'

/** A file that a command is going to write. */
export interface HostFile {
  path: string
  text: string
  /** What it holds, for the user. */
  purpose: string
  /** Whether all users may read it. By default only root may. */
  isPublic?: boolean
}

export interface Outcome {
  ok: boolean
  /** Standard output and standard error. */
  output: string
}

export type Execute = (program: string, args: readonly string[]) => Promise<Outcome>

/** Longer than systemd waits for a service to stop. */
const PROGRAM_TIMEOUT_MS = 120_000

/** The files and programs of a Linux host. Throws AppError `cannot-start` if a file cannot be read or written. */
export class Machine {
  readonly execute: Execute
  readonly #root: string

  /** @param root the folder that stands for `/`. */
  constructor(root = '/', execute: Execute = executeProgram) {
    this.#root = root
    this.execute = execute
  }

  has(path: string): boolean {
    return existsSync(join(this.#root, path))
  }

  /** Null if there is no such file. */
  read(path: string): string | null {
    return this.has(path) ? this.#access('read', path, (file) => readFileSync(file, 'utf8')) : null
  }

  write({ path, text, isPublic = false }: HostFile): void {
    const mode = isPublic ? 0o644 : 0o600
    this.#access('write', path, (file) => {
      mkdirSync(dirname(file), { recursive: true, mode: 0o755 })
      // The new content gets the rights of the old file.
      if (existsSync(file)) chmodSync(file, mode)
      replaceFile(file, text, mode)
      chmodSync(file, mode)
    })
  }

  /** Removes a file, a link, or a folder with all that is in it. */
  remove(path: string): void {
    this.#access('remove', path, (file) => rmSync(file, { recursive: true, force: true }))
  }

  removeIfEmpty(folder: string): void {
    if (this.has(folder))
      this.#access('remove', folder, (path) => (readdirSync(path).length === 0 ? rmdirSync(path) : undefined))
  }

  #access<T>(verb: string, path: string, use: (file: string) => T): T {
    try {
      return use(join(this.#root, path))
    } catch (cause) {
      const reason = /^E[A-Z]+: ([^,]+)/.exec((cause as Error).message)?.[1] ?? (cause as Error).message
      throw new AppError('cannot-start', `Cannot ${verb} ${path}: ${reason}.`, { cause })
    }
  }
}

export function executeProgram(program: string, args: readonly string[]): Promise<Outcome> {
  return new Promise((resolve) => {
    // The caller's environment may hold a join code, and its language would change the output.
    const env = { PATH: process.env['PATH'], LC_ALL: 'C' }
    execFile(program, args, { env, cwd: '/', timeout: PROGRAM_TIMEOUT_MS }, (error, stdout, stderr) =>
      resolve({ ok: error === null, output: `${stdout}${stderr}`.trim() || (error?.message ?? '') }),
    )
  })
}
