import { setTimeout as sleep } from 'node:timers/promises'
import type { Probe } from './measure.ts'
import { residentMb, treeCpu } from './proc.ts'

/** Measurements of a run without its start-up and its end. Null if the program ended too early. */
export type Steady = { cpuSeconds: number; seconds: number; requests: number } | null

/** Seconds after the first request until the JIT compiler has optimized the code. */
export const SETTLED = 3.5

/** CPU time per request, µs. NaN if the program ended too early. */
export function costOf(run: { probed: Steady } | undefined): number {
  return run?.probed && run.probed.requests > 0 ? (run.probed.cpuSeconds / run.probed.requests) * 1e6 : NaN
}

/**
 * Measures the CPU time of all processes and the requests between two instants of a run, to leave out its start-up. The
 * instants are in seconds after the first request at the target, because a busy machine starts programs late.
 * @param requests returns the number of requests that the target has counted so far.
 */
export function steadyBetween(fromSeconds: number, toSeconds: number, requests: () => Promise<number>): Probe<Steady> {
  return async (pid, _launchedAt, ended) => {
    const atRest = await requests()
    while (!ended.aborted && (await requests()) === atRest) await pause(10, ended)
    const first = performance.now()
    const look = async (atSeconds: number): Promise<{ at: number; cpu: number; requests: number }> => {
      await pause(first + atSeconds * 1000 - performance.now(), ended)
      const count = await requests()
      return { at: performance.now(), cpu: valueOr(NaN, () => treeCpu(pid)), requests: count }
    }
    const before = await look(fromSeconds)
    const after = await look(toSeconds)
    const found = {
      cpuSeconds: after.cpu - before.cpu,
      seconds: (after.at - before.at) / 1000,
      requests: after.requests - before.requests,
    }
    return ended.aborted || Number.isNaN(found.cpuSeconds) ? null : found
  }
}

/** Resident memory in MB, once a second from the launch. */
export const memoryEachSecond: Probe<number[]> = async (pid, launchedAt, ended) => {
  const found: number[] = []
  for (let second = 1; !ended.aborted; second++) {
    await pause(launchedAt + second * 1000 - Date.now(), ended)
    if (!ended.aborted) found.push(valueOr(NaN, () => residentMb(pid)))
  }
  return found.filter(Number.isFinite)
}

async function pause(ms: number, ended: AbortSignal): Promise<void> {
  if (ms > 0) await sleep(ms, undefined, { signal: ended }).catch(() => undefined)
}

/** Returns a default value if the program has already ended. */
function valueOr(otherwise: number, read: () => number): number {
  try {
    return read()
  } catch {
    return otherwise
  }
}
