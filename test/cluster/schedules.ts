import { availableParallelism } from 'node:os'
import { Worker } from 'node:worker_threads'
import type { VariantName } from './simpler-designs.ts'
import type { Outcome } from './schedule.ts'
import type { LoadKind } from './simulated-loads.ts'
import type { Batch } from './schedule-worker.ts'

/**
 * Maximum number of schedules per thread. Large, because a new thread takes some seconds to warm up, but limited, so
 * that all cores finish at about the same time.
 */
const PER_THREAD = 1000

export interface Series {
  from: number
  count: number
  variant?: VariantName
  /** Number of scenarios of the task; default 0: an ordinary task. */
  scenarios?: number
  /** Default: `rate`. */
  load?: LoadKind
  /** Stops after this number of failures. Default: runs all schedules. */
  stopAfter?: number
  /** Starts no more schedules after this time of `performance.now()`. */
  until?: number
  threads?: number
  onOutcome?: (outcome: Outcome) => void
}

/** Runs schedules on all cores. Resolves with their outcomes, sorted by seed. */
export async function playSchedules({
  from,
  count,
  variant,
  scenarios = 0,
  load = 'rate',
  stopAfter = Infinity,
  until = Infinity,
  threads = availableParallelism(),
  onOutcome = () => undefined,
}: Series): Promise<Outcome[]> {
  const outcomes: Outcome[] = []
  let next = from
  let failed = 0
  const size = Math.min(PER_THREAD, Math.ceil(count / threads))
  const work = async (): Promise<void> => {
    while (next < from + count && failed < stopAfter && performance.now() < until) {
      const batch: Batch = {
        from: next,
        to: Math.min(next + size, from + count),
        variant: variant ?? null,
        scenarios,
        load,
        stopAfter: stopAfter - failed,
      }
      next = batch.to
      await playBatch(batch, (outcome) => {
        outcomes.push(outcome)
        if (outcome.broken.length + outcome.missed.length > 0) failed++
        onOutcome(outcome)
      })
    }
  }
  await Promise.all(Array.from({ length: threads }, work))
  return outcomes.sort((a, b) => a.seed - b.seed)
}

async function playBatch(batch: Batch, take: (outcome: Outcome) => void): Promise<void> {
  const worker = new Worker(new URL('./schedule-worker.ts', import.meta.url))
  worker.on('message', take)
  worker.postMessage(batch)
  await new Promise<void>((resolve, reject) => worker.on('error', reject).on('exit', () => resolve()))
}
