import { existsSync, rmSync, writeFileSync } from 'node:fs'
import { AppError } from '../../../shared/errors.ts'

/**
 * Records the open runs whose last write has failed, so that the history can say why their result is missing. The
 * record is an empty file, which a full disk still takes.
 */
export class UnstoredRuns {
  readonly #storePath: string
  readonly #own = new Set<string>()

  constructor(storePath: string) {
    this.#storePath = storePath
  }

  /** Runs `write`, and records whether it has worked. */
  watch(runId: string, write: () => void): void {
    try {
      write()
    } catch (error) {
      if (error instanceof AppError && error.code === 'store-unavailable') this.#add(runId)
      throw error
    }
    if (this.#own.has(runId)) this.remove(runId)
  }

  has(runId: string): boolean {
    return existsSync(this.#fileOf(runId))
  }

  remove(runId: string): void {
    this.#own.delete(runId)
    rmSync(this.#fileOf(runId), { force: true })
  }

  #add(runId: string): void {
    try {
      if (this.#storePath !== ':memory:') writeFileSync(this.#fileOf(runId), '')
      this.#own.add(runId)
    } catch {
      // The run is then closed like one whose process has died.
    }
  }

  #fileOf(runId: string): string {
    return `${this.#storePath}-unstored-${encodeURIComponent(runId)}`
  }
}
