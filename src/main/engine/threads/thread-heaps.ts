/** How the memory of a script's process is divided among its engine threads. All sizes are MB. */

const MAX_HEAP_MB = 2048
/**
 * In Electron, all heaps of a process share 4 GB of addresses, and the process aborts when these run out. This leaves
 * room for the young generations, the tickers and the main thread.
 */
const ELECTRON_HEAPS_MB = 3072

/** Limit of all heaps together, in a process that may use `memoryMb`. */
export function allHeapsMb(memoryMb: number): number {
  return 'electron' in process.versions ? Math.min(memoryMb, ELECTRON_HEAPS_MB) : memoryMb
}

export function threadHeapMb(heapsMb: number, threads: number): number {
  return Math.min(MAX_HEAP_MB, Math.round(heapsMb / threads))
}
