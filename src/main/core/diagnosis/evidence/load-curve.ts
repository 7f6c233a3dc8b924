import { roundedRate, significant } from '../../../../shared/format.ts'
import type { LoadCurve } from '../../../../shared/results/diagnosis.ts'
import { highest, mean, median } from './statistics.ts'
import { errorShareOf, throughputOf, type Second } from './timeline.ts'

const MAX_LEVELS = 40
/** A load is low if it is at most this share of the highest. */
const LOW_LOAD = 0.8
/** The seconds of low load that are needed for a comparison. */
export const MIN_BASELINE = 3

/** Leaves out ramp-downs, in which the target still works off the requests of the higher load. */
export function risingPart(seconds: readonly Second[]): Second[] {
  let peak = 0
  return seconds.filter(({ load }) => {
    peak = Math.max(peak, load)
    return load >= 0.9 * peak
  })
}

export function atLowLoad(seconds: readonly Second[]): Second[] {
  const peak = highest(seconds.map(({ load }) => load))
  return seconds.filter(({ load }) => load <= LOW_LOAD * peak)
}

/** One level for each load. If there are too many, neighbours are joined. */
export function levelsOf(seconds: readonly Second[]): LoadCurve['levels'] {
  const loads = new Set(seconds.map(({ load }) => load))
  const peak = highest([...loads])
  const groups = new Map<number, Second[]>()
  for (const second of seconds) {
    const key = loads.size <= MAX_LEVELS ? second.load : Math.ceil(MAX_LEVELS * (second.load / peak))
    if (!groups.has(key)) groups.set(key, [])
    groups.get(key)!.push(second)
  }
  return [...groups.values()].map(levelOf).sort((a, b) => a.load - b.load)
}

function levelOf(seconds: readonly Second[]): LoadCurve['levels'][number] {
  const time = (name: 'p50' | 'p95'): number | null => {
    const ms = median(seconds.map((second) => second[name]))
    return Number.isNaN(ms) ? null : ms
  }
  return {
    load: roundedRate(mean(seconds.map(({ load }) => load))),
    throughput: roundedRate(throughputOf(seconds)),
    p50: time('p50'),
    p95: time('p95'),
    errors: significant(errorShareOf(seconds)),
  }
}
