import type { Worker } from 'node:worker_threads'

/** The heaps of engine threads: their limits in a script's process, and their size at the start. All sizes are MB. */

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

/** Twice what a user with its connection keeps in a task. */
const USER_MB = 0.012
/**
 * With code or a script, a user keeps about 9 kB, and leaves more garbage in the old generation: whatever has outlived a
 * pause. After a first full collection, V8 would let the heap grow about as far.
 */
export const USER_WITH_CODE_MB = 0.03
/** V8 lets the heap of fewer users grow in one or two steps, which are short. */
const FEWEST_USERS = 1000
/** The program itself, and what it leaves behind at its start. */
const EMPTY_MB = 20

/** Up to which size a heap may grow before its first full collection; 0 leaves that to V8. */
export function initialHeapMb(users: number, limitMb: number, userMb = USER_MB): number {
  return users < FEWEST_USERS ? 0 : Math.round(Math.min(EMPTY_MB + users * userMb, limitMb / 2))
}

/** For each flag, the number of starting threads that need it. */
const flagUsers = new Map<string, number>()

/**
 * Starts a thread without two kinds of full collections, each of which holds up all its users for 5 to 20 ms, and
 * for hundreds of ms if no core is idle while a large heap is marked. In a ramp, V8 collects whenever the heap has grown by
 * 40 %, and finds little garbage. After 8 s of a light load, it collects to save memory.
 *
 * Only flags of the process prevent these. A thread reads them as it starts. Then they are taken back, because V8 refuses
 * cached code while the first is set. A flag that the process was started with is left alone.
 */
export function withFewerCollections(initialMb: number, start: () => Worker): Worker {
  const resets = [
    initialMb > 0 && setFlag(`--initial-old-space-size=${initialMb}`, '--initial-old-space-size=0'),
    setFlag('--no-memory-reducer', '--memory-reducer'),
  ]
  const takeBack = (): void => resets.forEach((reset) => reset && reset())
  try {
    const worker = start()
    void new Promise((resolve) => worker.once('online', resolve).once('exit', resolve)).then(takeBack)
    return worker
  } catch (error) {
    takeBack()
    throw error
  }
}

/** Returns the function that takes it back, unless another thread still needs it. */
function setFlag(flag: string, usual: string): (() => void) | false {
  if (process.execArgv.some((given) => flagName(given) === flagName(flag))) return false
  const { setFlagsFromString } = process.getBuiltinModule('node:v8')
  flagUsers.set(usual, (flagUsers.get(usual) ?? 0) + 1)
  setFlagsFromString(flag)
  return () => {
    flagUsers.set(usual, flagUsers.get(usual)! - 1)
    if (flagUsers.get(usual) === 0) setFlagsFromString(usual)
  }
}

function flagName(flag: string): string {
  return flag.replaceAll('_', '-').replace(/^--(?:no-?)?|=.*/g, '')
}
