/**
 * Watches an engine promise that nothing awaits. If it rejects, the thread ends, because its results could be wrong.
 * Otherwise the error would only be logged, because these threads treat unhandled rejections as script errors.
 */
export function inBackground(work: Promise<unknown>): void {
  work.catch(endThread)
}

function endThread(error: unknown): void {
  process.nextTick(() => {
    throw error
  })
}
