import { parentPort } from 'node:worker_threads'
import { optionsOf, type VariantName } from './simpler-designs.ts'
import { play, type Outcome, type PlayOptions } from './schedule.ts'
import type { LoadKind } from './simulated-loads.ts'

/** Schedules with the seeds `from` to `to - 1`. */
export interface Batch {
  from: number
  to: number
  variant: VariantName | null
  /** Number of scenarios of the task; 0: an ordinary task. */
  scenarios: number
  load: LoadKind
  /** Stops after this number of failures. */
  stopAfter: number
}

/** Schedules whose seed is a multiple of this have restarts of workers. */
const RESTARTS_EVERY = 5

/** Runs its batch, posts each outcome and ends. */
parentPort?.on('message', (batch: Batch) => void playAll(batch))

async function playAll({ from, to, variant, scenarios, load, stopAfter }: Batch): Promise<void> {
  let failed = 0
  for (let seed = from; seed < to && failed < stopAfter; seed++) {
    const chosen = variant === null ? { restarts: seed % RESTARTS_EVERY === 0 } : optionsOf(variant)
    const outcome = await playOne(seed, { scenarios, load, ...chosen })
    if (outcome.broken.length + outcome.missed.length > 0) failed++
    parentPort?.postMessage(outcome)
  }
  parentPort?.close()
}

/** Runs one schedule. An uncaught error counts as a broken guarantee. */
async function playOne(seed: number, options: PlayOptions): Promise<Outcome> {
  try {
    return await play(seed, options)
  } catch (error) {
    const what = error instanceof Error ? (error.stack ?? error.message) : String(error)
    return {
      seed,
      broken: [what],
      missed: [],
      injected: [],
      masterships: 0,
      failOvers: [],
      convergedInMs: null,
      lastedMs: 0,
      sent: 0,
    }
  }
}
