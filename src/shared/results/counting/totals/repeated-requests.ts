import type { RareCounts } from '../../rare-counts.ts'
import type { Sample, Tally } from '../../sample.ts'

/** The attempts after the first one of their request. */
export function repeatsIn(counts: RareCounts | null): number {
  return (counts?.resent ?? 0) + (counts?.challenges ?? 0)
}

/** Nodes of all versions count each attempt in `requests`. Results count a request once, however often it was sent. */
export function withoutRepeats(tally: Tally): Tally {
  const repeats = repeatsIn(tally)
  return repeats === 0 ? tally : { ...tally, requests: tally.requests - repeats }
}

export function sampleWithoutRepeats(sample: Sample): Sample {
  const { tally, warmup } = sample
  return { ...sample, tally: withoutRepeats(tally), warmup: warmup && withoutRepeats(warmup) }
}
