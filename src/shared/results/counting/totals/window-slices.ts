import { thresholdOf } from '../../../task/thresholds/threshold-parser.ts'
import type { Workload } from '../../../task/workload.ts'
import { Histogram } from '../../histogram.ts'
import type { Tally } from '../../sample.ts'
import { placeOfPart, type MeasuredPart } from './measured-parts.ts'
import type { WindowFigure } from '../../../task/thresholds/judgement.ts'

/**
 * The recent results of one workload in slices of time, from which `threshold-windows.ts` puts windows together. Samples
 * are added as they arrive, like to the totals, and without the warm-up.
 */

export interface Slice {
  /** Iterations, or executions of a step. */
  begun: number
  ended: number
  failed: number
  /** The connections that were held at the end of each of its seconds, added up. */
  held: number
  /** The histogram of the response times, as base64. */
  times: string
}

export interface MeasuredWindow extends WindowFigure, Pick<Slice, 'failed' | 'times'> {}

/** The slices of the whole workload or of one step, by their index from the start of the run. */
interface Track {
  everyMs: number
  step: string | undefined
  slices: Record<number, Slice>
}

export type SavedSlices = Track['slices'][]

/** A window can still change for this long after its end, by the samples of a node that was cut off, s. */
const LATE_SECONDS = 120

/** How far a window moves at a time, s. It has at most 120 slices, because a longer one consists of whole minutes. */
export function sliceSeconds(everyMs: number): number {
  return everyMs <= 120_000 ? 1 : everyMs / 60_000
}

/** The first slice that is still needed when the run has reached a second. Windows that begin before it are final. */
export function firstOpenSlice(everyMs: number, second: number): number {
  return Math.floor((second - LATE_SECONDS - everyMs / 1000) / sliceSeconds(everyMs))
}

export class WindowSlices {
  readonly #tracks: Track[] = []

  constructor({ thresholds, wholeWindows = [] }: Workload, saved: SavedSlices = []) {
    for (const expression of [...thresholds, ...wholeWindows]) {
      const { everyMs, step: name } = thresholdOf({ expression }) ?? {}
      if (everyMs === undefined) continue
      // The name in a threshold of the task can be that of this scenario.
      for (const step of wholeWindows.includes(expression) ? [name, undefined] : [name])
        if (this.of(everyMs, step) === undefined)
          this.#tracks.push({ everyMs, step, slices: { ...saved[this.#tracks.length] } })
    }
  }

  get isEmpty(): boolean {
    return this.#tracks.length === 0
  }

  of(everyMs: number, step: string | undefined): Readonly<Track['slices']> | undefined {
    return this.#tracks.find((track) => track.everyMs === everyMs && track.step === step)?.slices
  }

  /** @param places of the steps of the tally among `parts`, if they have another order. */
  add(second: number, tally: Tally, parts: readonly MeasuredPart[], places?: readonly number[]): void {
    for (const { everyMs, step, slices } of this.#tracks) {
      const index = Math.floor(second / sliceSeconds(everyMs))
      const place = step === undefined ? null : placeOfPart(parts, step)
      const added = place === null ? ofWorkload(tally) : ofStep(tally, places?.indexOf(place) ?? place)
      if (added !== null) slices[index] = joined(slices[index], added)
    }
  }

  /** Forgets what no window needs once the run has been judged up to this second. */
  dropBefore(second: number): void {
    for (const { everyMs, slices } of this.#tracks)
      for (const index of Object.keys(slices).map(Number))
        if (index < firstOpenSlice(everyMs, second)) delete slices[index]
  }

  save(): { slices?: SavedSlices } {
    return this.isEmpty ? {} : { slices: this.#tracks.map(({ slices }) => slices) }
  }
}

type Added = Omit<Slice, 'times'> & Pick<Tally, 'response'>

function ofWorkload({ started, completed, failed, carriedOver, emptyIterations = 0, stream, response }: Tally): Added {
  return {
    begun: started - emptyIterations,
    ended: completed + (carriedOver?.completed ?? 0) - emptyIterations,
    failed: failed + (carriedOver?.failed ?? 0),
    held: stream?.held?.open ?? 0,
    response,
  }
}

function ofStep({ steps }: Tally, index: number): Added | null {
  const step = steps?.[index]
  if (step === undefined) return null
  const { requests, retried = 0, failed, stream, response } = step
  const held = stream?.held?.open ?? 0
  return requests + failed + held === 0 ? null : { begun: 0, ended: requests - retried, failed, held, response }
}

function joined(slice: Slice | undefined, { begun, ended, failed, held, response }: Added): Slice {
  const times = new Histogram('growing')
  times.mergeEncoded(response)
  if (slice !== undefined) times.mergeEncoded(Uint8Array.fromBase64(slice.times))
  // An edition does not look for changes in what is frozen.
  return Object.freeze({
    begun: begun + (slice?.begun ?? 0),
    ended: ended + (slice?.ended ?? 0),
    failed: failed + (slice?.failed ?? 0),
    held: held + (slice?.held ?? 0),
    times: times.encode().toBase64(),
  })
}
