import { getEnvironmentData, setEnvironmentData, threadId } from 'node:worker_threads'

/**
 * Each thread notes in shared memory the step whose code it executes, because it cannot be asked once it is in an endless
 * loop. Its stack does not tell the step of a shared script, and is often empty in a loop that awaits.
 */

const KEY = 'stampede.runningSteps'
const THREADS = 256
/** A name has at most 100 characters. The first place holds its length. */
const PLACES = 101

let memory = getEnvironmentData(KEY) as Uint16Array | undefined
let noted: string | undefined

/** To be called before the threads of this process are started. */
export function shareRunningSteps(): void {
  memory = new Uint16Array(new SharedArrayBuffer(2 * THREADS * PLACES))
  setEnvironmentData(KEY, memory)
}

/** @param name empty for code that belongs to no step. */
export function noteRunningStep(name: string): void {
  if (memory === undefined || name === noted) return
  noted = name
  const at = (threadId % THREADS) * PLACES
  const length = (memory[at] = Math.min(name.length, PLACES - 1))
  for (let i = 0; i < length; i++) memory[at + 1 + i] = name.charCodeAt(i)
}

/** Empty if it is not known. */
export function runningStepOf(thread: number): string {
  const at = (thread % THREADS) * PLACES
  return String.fromCharCode(...(memory?.subarray(at + 1, at + 1 + Math.min(memory[at]!, PLACES - 1)) ?? []))
}
