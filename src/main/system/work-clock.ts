import { readdirSync, readFileSync } from 'node:fs'
import { processorTimes } from './container.ts'

/** Time limits for another process that a busy or paused machine does not use up. */

/** What a {@link WorkClock} reads. Times are in ms. */
export interface WorkSources {
  now(): number
  /** CPU time of the process, and whether one of its threads wants a core. Null where the system does not tell. */
  process(): { cpu: number; isRunnable: boolean } | null
  machine(): { busy: number; total: number }
}

const READ_MS = 500
/** Without figures of the process: if the machine is busier than this, the process is assumed to get a part of a core. */
const BUSY_SHARE = 0.9
const ASSUMED_CORE_SHARE = 0.1
/** Linux reports CPU time in hundredths of a second. */
const TICK_MS = 10

/** Counts the time in which a process computes or sleeps, but not the time in which it waits for a core. */
export class WorkClock {
  readonly #sources: WorkSources
  #readAt: number
  #cpu = 0
  #machine = { busy: 0, total: 0 }

  constructor(sources: WorkSources) {
    this.#sources = sources
    this.#readAt = sources.now()
  }

  /** Returns the time that counts since the last call. A gap of over a second is taken for a pause of the machine. */
  advance(): number {
    const now = this.#sources.now()
    const passedMs = Math.min(now - this.#readAt, 2 * READ_MS)
    this.#readAt = now
    const process = this.#sources.process()
    if (process === null) return this.#wasMachineBusy() ? passedMs * ASSUMED_CORE_SHARE : passedMs
    const usedMs = process.cpu - this.#cpu
    this.#cpu = process.cpu
    return process.isRunnable ? Math.min(passedMs, usedMs) : passedMs
  }

  #wasMachineBusy(): boolean {
    const before = this.#machine
    this.#machine = this.#sources.machine()
    return this.#machine.busy - before.busy > BUSY_SHARE * (this.#machine.total - before.total)
  }
}

export interface WorkLimit {
  /** Gives the process the whole time again. */
  restart(): void
  clear(): void
}

/** Calls `expire` once the {@link WorkClock} of a process has advanced by `limitMs`. */
export function limitWork(pid: number | undefined, limitMs: number, expire: () => void): WorkLimit {
  const clock = new WorkClock({ now: () => performance.now(), process: () => stateOf(pid), machine: processorTimes })
  let usedMs = 0
  const timer = setInterval(() => {
    usedMs += clock.advance()
    if (usedMs < limitMs) return
    clearInterval(timer)
    expire()
  }, READ_MS)
  return { restart: () => void (usedMs = 0), clear: () => clearInterval(timer) }
}

function stateOf(pid: number | undefined): ReturnType<WorkSources['process']> {
  if (process.platform !== 'linux') return null
  try {
    const [user, system] = statFields(`/proc/${pid}`).slice(11)
    const threads = readdirSync(`/proc/${pid}/task`)
    return {
      cpu: (Number(user) + Number(system)) * TICK_MS,
      // D: it waits for the disk, as on a machine that swaps.
      isRunnable: threads.some((id) => /[RD]/.test(statFields(`/proc/${pid}/task/${id}`)[0]!)),
    }
  } catch {
    return null
  }
}

/** The fields of proc_pid_stat(5) from the state on. The name before it can contain spaces. */
function statFields(folder: string): string[] {
  const text = readFileSync(`${folder}/stat`, 'latin1')
  return text.slice(text.lastIndexOf(')') + 2).split(' ')
}
