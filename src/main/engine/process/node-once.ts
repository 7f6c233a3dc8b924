import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/engine.ts'
import { restrictedProcess } from '../../system/restricted-process.ts'
import { processLimits } from './node-engine.ts'
import { readableFiles } from './readable-files.ts'
import { threadHeapMb } from '../threads/thread-heaps.ts'
import type { ExecutedOnce, OnceCall, OnceCommand, OnceReport } from '../try/once-messages.ts'

/** Lets a debugger attach to the code. */
export interface Inspection {
  port: number
  /** The code now waits for a debugger at this address. */
  listening: (url: string) => void
}

export interface OnceOptions extends Pick<OnceCommand, 'silenceMs'> {
  /** Receives lines of the request log. */
  onRequests?: ((lines: string) => void) | undefined
  inspection?: Inspection | undefined
}

/**
 * Tries steps with code, or executes them as a setup or teardown, in a restricted process. Throws AppError like `tryOnce`,
 * and if the code does not end or needs too much memory.
 * @param entry of the process: `child-main.ts`.
 */
export async function onceInProcess(
  entry: URL,
  call: OnceCall,
  { onRequests, silenceMs, inspection }: OnceOptions = {},
): Promise<ExecutedOnce> {
  const readable = readableFiles(call.spec)
  const { heapsMb, memoryMb } = processLimits()
  const inspector = inspection !== undefined
  const process = restrictedProcess<OnceCommand, OnceReport>({ entry, readable, threads: true, inspector })
  const { promise, resolve, reject } = Promise.withResolvers<ExecutedOnce>()
  process.onMessage((report) => {
    if (report.type === 'requests') onRequests?.(report.lines)
    else if (report.type === 'inspector') inspection?.listening(report.url)
    else if (report.type === 'executed') resolve(report.result)
    else reject(AppError.from(report.error))
  })
  void process.ended.then((problem) => reject(new AppError('cannot-start', msg('process.problem', { problem }))))
  const heapMb = threadHeapMb(heapsMb, 1)
  process.send({
    type: 'once',
    call: { ...call, inspectPort: inspection?.port },
    readable,
    heapMb,
    memoryMb,
    silenceMs,
  })
  return promise.finally(async () => {
    process.kill()
    // The next stage needs the port.
    if (inspector) await process.ended
  })
}
