import { AppError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/engine.ts'
import { restrictedProcess } from '../system/restricted-process.ts'
import { processLimits } from './process-engine.ts'
import { readableFiles } from './readable-files.ts'
import { threadHeapMb } from './threads/thread-heaps.ts'
import type { ExecutedOnce, OnceCall, OnceCommand, OnceReport } from './try/once-messages.ts'

export interface OnceOptions extends Pick<OnceCommand, 'silenceMs'> {
  /** Receives lines of the request log. */
  onRequests?: ((lines: string) => void) | undefined
}

/**
 * Tries steps with code, or executes them as a setup or teardown, in a restricted process. Throws AppError like `tryOnce`,
 * and if the code does not end or needs too much memory.
 * @param entry of the process: `engine-process.ts`.
 */
export async function onceInProcess(
  entry: URL,
  call: OnceCall,
  { onRequests, silenceMs }: OnceOptions = {},
): Promise<ExecutedOnce> {
  const readable = readableFiles(call.spec)
  const { heapsMb, memoryMb } = processLimits()
  const process = restrictedProcess<OnceCommand, OnceReport>({ entry, readable, threads: true })
  const { promise, resolve, reject } = Promise.withResolvers<ExecutedOnce>()
  process.onMessage((report) => {
    if (report.type === 'requests') onRequests?.(report.lines)
    else if (report.type === 'executed') resolve(report.result)
    else reject(AppError.from(report.error))
  })
  void process.ended.then((problem) => reject(new AppError('cannot-start', msg('process.problem', { problem }))))
  process.send({ type: 'once', call, readable, heapMb: threadHeapMb(heapsMb, 1), memoryMb, silenceMs })
  return promise.finally(() => process.kill())
}
