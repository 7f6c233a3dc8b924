/**
 * For work of the engine that nothing awaits. If it fails, the thread ends, because its results could be wrong. Without
 * this, the error would only be logged: in a thread with a script, unhandled rejections count as errors of the script.
 */
export function inBackground(work: Promise<unknown>): void {
  work.catch(endThread)
}

function endThread(error: unknown): void {
  process.nextTick(() => {
    throw error
  })
}
