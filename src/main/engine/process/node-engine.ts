import { AppError, errorReason } from '../../../shared/errors.ts'
import { parentOfPart } from '../../../shared/task/scenarios/scenario-parts.ts'
import { processKindOf } from '../../../shared/task/running/local-files.ts'
import { hasScript } from '../../../shared/task/steps/steps.ts'
import { Container, memoryLimit } from '../../system/container.ts'
import { restrictedProcess } from '../../system/restricted-process.ts'
import { initLimitMs } from './init-limit.ts'
import type { Engine } from '../run/plan.ts'
import { clockLead, type ProcessInput } from './process-messages.ts'
import { readableFiles } from './readable-files.ts'
import { ProcessHandle } from './node-process-handle.ts'
import type { EngineEntries } from '../threads/thread-supply.ts'
import { findClockAddon } from '../threads/ticker-clock.ts'
import { allHeapsMb } from '../threads/thread-heaps.ts'
import { appCpuMeter } from '../threads/vitals.ts'
import type { QueueItem, ThreadRequest } from '../queues/queue-messages.ts'

/** The fraction of this machine's memory that a run may use; the rest is left for the node and other programs. */
const MEMORY_SHARE = 0.5

export interface ProcessEngine extends Engine {
  /** Expected CPU use of all its processes, % of one core. */
  cpuPercent(): number
}

/**
 * Executes each run in a restricted process of its own, because its script or code is untrusted. Its scenarios share it.
 * @param allowedHosts see `createEngine`.
 * @param initMs replaces the time limit of the init code.
 */
export function createProcessEngine(
  entries: EngineEntries,
  allowedHosts: (runId: string) => Promise<readonly string[]>,
  initMs?: number,
): ProcessEngine {
  /** Each with the id of its run and its kind. */
  const processes = new Map<ProcessHandle, string>()
  return {
    cpuPercent: () => cpuPercentOf(processes),
    async prepare({ requestLog, onUsers, onQueueRequests, ...plan }, onNote = () => undefined, signal) {
      const hosts = await allowedHosts(plan.runId)
      signal?.throwIfAborted()
      const runId = parentOfPart(plan.runId)?.id ?? plan.runId
      const isScenario = runId !== plan.runId
      const clockAddon = isScenario || plan.load.model === 'open' ? findClockAddon(entries.ticker.href) : undefined
      const appPercent = appCpuMeter()
      const [key, readable] = [runId + processKindOf(plan.spec), readableFiles(plan.spec)]
      const process =
        [...processes].find(([one, id]) => isScenario && id === key && one.takesRuns)?.[0] ??
        new ProcessHandle(
          restrictedProcess({ entry: entries.process, readable, threads: true, addon: clockAddon }),
          // The code of steps is not executed before the start, and reading a large data file may take long.
          hasScript(plan.spec) ? initLimitMs(plan.spec.script.modules, initMs) : Infinity,
          () => reportSiblings(processes, appPercent()),
        )
      processes.set(process, key)
      const given: ProcessInput = {
        thread: entries.thread.href,
        ticker: entries.ticker.href,
        clockAddon,
        readable,
        allowedHosts: hosts,
        ...processLimits(),
        clockLead: clockLead(),
        requestLog: requestLog?.settings,
      }
      const run = process.add(plan, given, (report) => {
        if (report.type === 'requests') requestLog?.write(report.lines)
        else if (report.type === 'note') onNote(report.note)
        else if (report.type === 'queue') onQueueRequests?.(report.thread, validRequests(report.requests))
        // The numbers go into heartbeats, so they must be numbers whatever the process sends.
        else if (report.type === 'users')
          onUsers?.({ created: report.users?.created >>> 0, wanted: report.users?.wanted >>> 0 })
      })
      const cancel = (): void => run.fail(new AppError('cannot-start', errorReason(signal?.reason)))
      signal?.addEventListener('abort', cancel)
      await run.readiness.promise.finally(() => signal?.removeEventListener('abort', cancel))
      return run
    },
  }
}

/** The node keeps and counts these, so they must have their form whatever the process sends. */
function validRequests(requests: ThreadRequest[]): ThreadRequest[] {
  const isText = (value: unknown): boolean => typeof value === 'string'
  const isItem = (item: QueueItem): boolean =>
    isText(item?.text) && [item.secrets ?? []].every((list) => Array.isArray(list) && list.every(isText))
  const isValid = (one: ThreadRequest): boolean => {
    if (one?.do === 'put') return isItem(one.item)
    if (one?.do === 'users') return Number.isInteger(one.count) && one.count >= 0
    if (!Number.isInteger(one?.id)) return false
    if (one.do === 'pass') return [one.loadMs, one.joinedMs, one.awayMs ?? 0].every(Number.isFinite)
    return one.do === 'end' || one.do === 'leave' || (one.do === 'take' && Number.isFinite(one.waitMs))
  }
  return [requests].flat().filter(isValid)
}

/** Computed here, because the restricted process cannot read the limits of its container. */
export function processLimits(): Pick<ProcessInput, 'heapsMb' | 'memoryMb' | 'cores'> {
  const container = new Container()
  const memoryMb = Math.round((memoryLimit(container) * MEMORY_SHARE) / 2 ** 20)
  return { heapsMb: allHeapsMb(memoryMb), memoryMb, cores: container.cores }
}

/** Forgets the processes that have ended, and tells each of the others how much CPU the rest of the node uses. */
function reportSiblings(processes: Map<ProcessHandle, string>, appPercent: number): void {
  for (const process of processes.keys()) if (process.isOver) processes.delete(process)
  const total = appPercent + cpuPercentOf(processes)
  for (const process of processes.keys()) process.setSiblings(total - process.cpuPercent)
}

function cpuPercentOf(processes: Map<ProcessHandle, string>): number {
  return [...processes.keys()].reduce((sum, { cpuPercent }) => sum + cpuPercent, 0)
}
