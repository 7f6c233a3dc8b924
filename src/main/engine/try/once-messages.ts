import type { TryResult } from '../../../shared/contract/try-event.ts'
import type { WireError } from '../../../shared/errors.ts'
import type { Summary } from '../../../shared/results/summary.ts'
import type { LogSettings } from '../measure/log/request-log.ts'
import type { TriedItems } from './tried-queues.ts'
import type { SharedEntries } from '../../../shared/task/values/shared-values.ts'
import type { Workload } from '../../../shared/task/workload.ts'

/** Steps with code are executed outside of a run by a thread of a restricted process. These are its messages. */

export interface OnceCall {
  spec: Workload
  allowedHosts: readonly string[]
  items?: TriedItems | undefined
  /** The thread waits for a debugger on this port, and its code has no time limits. */
  inspectPort?: number | undefined
  /** Only for a setup or teardown, see `executeOnce`. Otherwise an iteration is tried. */
  stage?: {
    seed: number
    maxRate?: number | null | undefined
    requestLog: LogSettings | undefined
    /** The result of the run, for its teardown. */
    summary: Summary | undefined
    /** The command that has started the process prints the log of the code. */
    printsLog: boolean
  }
}

/** An engine thread gets this instead of a plan. */
export interface OnceThreadCommand {
  type: 'once'
  call: OnceCall
}

export interface OnceCommand extends OnceThreadCommand {
  readable: readonly string[]
  /** Limits of the thread's heap, and of the whole process, MB. */
  heapMb: number
  memoryMb: number
  /** Replaces the time after which code counts as endless. */
  silenceMs?: number | undefined
}

export interface ExecutedOnce extends TryResult {
  /** Those that the caller cannot find in the task. */
  secrets: string[]
  /** Only for a tried iteration with queues: what they hold afterwards. Contains secrets. */
  items?: TriedItems
  /** Only with code: the values of `pm.shared` in the end, with their secrets. */
  shared?: SharedEntries
  /** Only for a stage with code: what it passes on in the end, see `setup-variables.ts`. */
  passedOn?: Record<string, string>
}

export type OnceReport =
  | { type: 'requests'; lines: string }
  | { type: 'inspector'; url: string }
  | { type: 'executed'; result: ExecutedOnce }
  | { type: 'failed'; error: WireError }

/** A thread that is not blocked also says so each second. */
export type OnceThreadReport = OnceReport | { type: 'alive' }
