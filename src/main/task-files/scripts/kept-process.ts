import type { ScriptCommand, ScriptReport } from '../../engine/process/process-messages.ts'
import type { CompiledMessage } from '../../engine/process/share-compiled.ts'
import type { RestrictedProcess } from '../../system/restricted-process.ts'

/** A process for the parts of a script outside of its run, which executes one of them at a time. */
export interface ScriptProcess {
  readonly process: RestrictedProcess<ScriptCommand | CompiledMessage, ScriptReport>
  /** Receives the reports of the current part. */
  listener: ((report: ScriptReport) => void) | null
}

/** In a longer run, the memory of a waiting process matters more than the time to start another one. */
const KEEP_MS = 5000

/** Keeps the process of one stage of a run, such as `setup()`, for the next stage of the same run. */
export class KeptProcess {
  readonly #closing: AbortSignal
  #kept: ScriptProcess | null = null
  #timer: NodeJS.Timeout | undefined

  /** @param closing ends the kept process, and all that it is given later. */
  constructor(closing: AbortSignal) {
    this.#closing = closing
  }

  keep(kept: ScriptProcess): void {
    this.#release()
    if (this.#closing.aborted) return kept.process.kill()
    this.#kept = kept
    this.#timer = setTimeout(this.#release, KEEP_MS)
    this.#closing.addEventListener('abort', this.#release)
    void kept.process.ended.then(() => this.#kept === kept && this.take())
  }

  /** The caller must end the process, or give it back. */
  take(): ScriptProcess | null {
    const kept = this.#kept
    this.#kept = null
    clearTimeout(this.#timer)
    this.#closing.removeEventListener('abort', this.#release)
    return kept
  }

  readonly #release = (): void => this.take()?.process.kill()
}
