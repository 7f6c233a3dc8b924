import { steadyNow } from '../../../shared/clock.ts'
import type { Share } from '../../../shared/cluster/cluster.ts'
import type { Problem, WireError } from '../../../shared/errors.ts'
import type { Sample, UserProgress } from '../../../shared/results/sample.ts'
import type { LoadProfile, LoadGrowth } from '../../../shared/task/load/load.ts'
import type { ScriptSpec } from '../../../shared/task/script.ts'
import type { NeededModule } from '../../script/load/required-modules.ts'
import type { ScriptHost } from '../../script/host.ts'
import type { GivenScript } from '../../script/load/given-script.ts'
import type { CalledScript, InspectedScript, ScriptCall, ScriptInspection } from '../script/call-script.ts'
import type { EnginePlan, EngineRun } from '../run/plan.ts'
import type { TryEvent } from '../../../shared/contract/try-event.ts'
import type { LogSettings } from '../measure/log/request-log.ts'
import type { InitialUsers } from '../../../shared/results/run.ts'
import type { QueueAnswer, ThreadRequest } from '../queues/queue-messages.ts'
import type { SharedChanges } from '../shared-values/shared-store.ts'

/** Messages between a node and the process that executes a run for it: the calls of `EngineRun`, and their results. */

/** Changes of `pm.shared`. A process for steps with code gets all values before its first plan. */
type SharedMessage = { type: 'shared'; changes: SharedChanges }

export type ProcessCommand =
  /** Sent first, once for each scenario. */
  | { type: 'plan'; plan: EnginePlan; given: ProcessInput }
  /** Instants are those of the node's monotonic clock. */
  | { type: 'begin'; startAt: number; fromMs: number | undefined }
  | { type: 'lease'; untilMs: number }
  | { type: 'userLimit'; perSecond: number | null }
  | { type: 'profile'; profile: LoadProfile; growth: LoadGrowth }
  | { type: 'share'; share: Share; fromMs: number; progress: UserProgress[] }
  | { type: 'stop'; atMs: number; graceMs: number }
  | { type: 'taken'; thread: number; answers: QueueAnswer[] }
  | SharedMessage
  | { type: 'kill' }
  /** CPU use of the node's other script processes, % of one core. */
  | { type: 'siblings'; cpuPercent: number }

export interface ProcessInput {
  /** URLs of the scripts of the threads. */
  thread: string
  ticker: string
  /** Path of the native module for the 1 ms timer of Windows, if the run needs it. */
  clockAddon: string | undefined
  /** The large data files and uploads of the task. */
  readable: readonly string[]
  /** Public hosts that redirects may lead to, in addition to those in the task. */
  allowedHosts: readonly string[]
  /** Memory limit of the heaps of all engine threads, and of the whole process, MB. */
  heapsMb: number
  memoryMb: number
  /** May be a fraction. */
  cores: number
  /** See {@link clockLead}. */
  clockLead: number
  requestLog?: LogSettings | undefined
}

/** Lines of the request log. The node writes them, because the process may not write files. */
type LoggedRequests = { type: 'requests'; lines: string }

export type ProcessReport =
  | LoggedRequests
  | { type: 'note'; note: Problem }
  | ({ type: 'ready' } & Pick<EngineRun, 'lane' | 'threads'>)
  | { type: 'users'; users: InitialUsers }
  | { type: 'queue'; thread: number; requests: ThreadRequest[] }
  | SharedMessage
  | { type: 'sample'; sample: Sample }
  /** The plan was refused, or the run cannot go on. */
  | { type: 'failed'; error: WireError }

/** Sent instead of a plan: the process executes a part of a script outside of a run. It is then ended, or gets the next stage. */
export type ScriptCommand =
  /** Creates the shared arrays that all threads of a run get. */
  | ({ type: 'generate'; spec: ScriptCall['spec'] } & Stage)
  | ({ type: 'inspect' } & ScriptInspection)
  /** Reads a script that a browser has sent, with its modules and files. */
  | { type: 'read'; script: ScriptSpec }
  | ({ type: 'call'; isWatched?: boolean } & ScriptCall & Stage)

/** Stages have the same rights, so they can share a process. The process that reads a script has more. */
interface Stage {
  /** Another stage of the same run will follow. */
  isFollowed?: boolean
}

interface EndedStage {
  /** The script has left nothing in the process that the next stage could notice. */
  isReusable: boolean
}

export type ScriptReport =
  | LoggedRequests
  | ({ type: 'generated'; sharedArrays: Record<string, string> } & EndedStage)
  | { type: 'log'; level: Parameters<ScriptHost['log']>[0]; text: string }
  /** The init code has ended, and the function is called. */
  | { type: 'calling' }
  | { type: 'seen'; event: TryEvent }
  | ({ type: 'inspected' } & (InspectedScript | NeededModule))
  | ({ type: 'read' } & GivenScript)
  /** Null: the script does not export the function. */
  | ({ type: 'called'; end: CalledScript | null } & EndedStage)
  | { type: 'failed'; error: WireError }

/**
 * How far this process's monotonic clock (`steadyNow`) is ahead of the machine's, ms. Two processes exchange this value
 * to convert times between their clocks.
 */
export function clockLead(): number {
  return steadyNow() - Number(process.hrtime.bigint()) / 1e6
}
