import { exact } from '../../../quantity.ts'
import { sum } from '../../../sum.ts'
import { sendingEndMs } from '../../../task/load/run-rates.ts'
import type { WindowFigure } from '../../../task/thresholds/judgement.ts'
import { thresholdOf } from '../../../task/thresholds/threshold-parser.ts'
import { formatThreshold, type Threshold } from '../../../task/thresholds/threshold.ts'
import { Histogram } from '../../histogram.ts'
import { statMs } from '../totals/time-figures.ts'
import { firstOpenSlice, sliceSeconds, type MeasuredWindow, type Slice } from '../totals/window-slices.ts'
import type { Measurement } from './measurement.ts'

/**
 * Finds the worst window for each threshold with `in every`. Windows overlap and all have their full length, so a bad
 * minute cannot hide on a boundary, and no short rest is judged alone. The last one includes the responses that came after
 * the load had ended. A run that is shorter than a window is one window.
 */

/** The windows before the slice `next` are final, and only the worst of them is kept. */
interface Settled {
  next: number
  worst: MeasuredWindow | null
}

export type SavedWindows = Record<string, Settled>

/** See `MeasuredRun`. */
interface Run {
  readonly measurements: readonly Measurement[]
  readonly scenarios?: readonly { name: string }[]
  readonly nextSecond: number
}

type Windowed = Threshold & { everyMs: number }

export class ThresholdWindows {
  readonly #run: Run
  readonly #watches = new Map<string, Watch>()

  constructor(expressions: readonly string[], run: Run, saved: SavedWindows = {}) {
    this.#run = run
    for (const threshold of expressions.map((expression) => thresholdOf({ expression }))) {
      if (threshold?.everyMs === undefined) continue
      const key = formatThreshold(threshold)
      this.#watches.set(key, new Watch(threshold as Windowed, saved[key]))
    }
  }

  /** Null until a window with a value is complete. It must be called after each second, before slices are dropped. */
  worst(threshold: Threshold): MeasuredWindow | null {
    const { scenarios, measurements, nextSecond } = this.#run
    const scenario = scenarios?.findIndex(({ name }) => name === threshold.step) ?? -1
    const watch = this.#watches.get(formatThreshold(threshold))!
    return scenario < 0
      ? watch.worst(measurements, threshold.step, nextSecond)
      : watch.worst([measurements[scenario]!], undefined, nextSecond)
  }

  save(): { windows?: SavedWindows } {
    const entries = [...this.#watches].map(([key, { settled }]) => [key, settled] as const)
    return entries.length === 0 ? {} : { windows: Object.fromEntries(entries) }
  }
}

class Watch {
  settled: Settled
  readonly #threshold: Windowed
  /** The windows that may still change, by their first slice. Each is measured again only if its slices differ. */
  readonly #open = new Map<number, { slices: Slice[]; toMs: number; window: MeasuredWindow | null }>()

  constructor(threshold: Windowed, settled: Settled = { next: 0, worst: null }) {
    this.#threshold = threshold
    this.settled = settled
  }

  worst(measurements: readonly Measurement[], step: string | undefined, nextSecond: number): MeasuredWindow | null {
    const { everyMs } = this.#threshold
    const sliceMs = sliceSeconds(everyMs) * 1000
    const { fromMs, toMs, isOver } = loadedPeriod(measurements, nextSecond * 1000)
    const tracks = measurements.map(({ slices }) => slices.of(everyMs, step) ?? {})
    const [first, latest] = [Math.floor(fromMs / sliceMs), Math.floor((toMs - everyMs) / sliceMs)]
    const last = isOver ? Math.max(first, latest) : latest
    let { worst } = this.settled
    for (let start = Math.max(first, this.settled.next); start <= last; start++) {
      const isLast = isOver && start === last
      const end = isLast ? Infinity : start + everyMs / sliceMs
      const period = { fromMs: Math.max(fromMs, start * sliceMs), toMs: isLast ? toMs : end * sliceMs }
      worst = this.#worse(worst, this.#window(start, slicesBetween(tracks, start, end), period))
      if (isLast || start >= firstOpenSlice(everyMs, nextSecond)) continue
      this.settled = Object.freeze({ next: start + 1, worst })
      this.#open.delete(start)
    }
    return worst
  }

  #window(start: number, slices: Slice[], period: Omit<WindowFigure, 'value'>): MeasuredWindow | null {
    const known = this.#open.get(start)
    const isSame = known?.slices.length === slices.length && known.slices.every((one, i) => one === slices[i])
    if (isSame && known.toMs === period.toMs) return known.window
    const window = measured(this.#threshold, slices, period)
    this.#open.set(start, { slices, toMs: period.toMs, window })
    return window
  }

  /** Of equal ones, the earlier one. */
  #worse(earlier: MeasuredWindow | null, later: MeasuredWindow | null): MeasuredWindow | null {
    if (earlier === null || later === null) return earlier ?? later
    const isUpperLimit = this.#threshold.operator.startsWith('<')
    return (isUpperLimit ? later.value > earlier.value : later.value < earlier.value) ? later : earlier
  }
}

/** From the end of the warm-up until now, or until the load has ended. */
function loadedPeriod(measurements: readonly Measurement[], nowMs: number) {
  const bases = measurements.map(({ basis }) => basis)
  const ends = bases.map(({ load, stopAtMs, ended, atMs }) =>
    Math.min(sendingEndMs(load, stopAtMs), ended ? atMs : Infinity),
  )
  const [fromMs, endMs] = [Math.min(...bases.map(({ load }) => load.warmupMs)), Math.max(...ends)]
  const isOver = endMs <= nowMs || bases.every(({ ended }) => ended)
  return { fromMs, toMs: Math.round(isOver ? endMs : nowMs), isOver }
}

function slicesBetween(tracks: readonly Readonly<Record<number, Slice>>[], start: number, end: number): Slice[] {
  const found: Slice[] = []
  for (const slices of tracks) {
    const stop = end < Infinity ? end : Math.max(...Object.keys(slices).map(Number)) + 1
    for (let index = start; index < stop; index++) if (slices[index] !== undefined) found.push(slices[index]!)
  }
  return found
}

function measured(
  threshold: Windowed,
  slices: readonly Slice[],
  period: Omit<WindowFigure, 'value'>,
): MeasuredWindow | null {
  const total = (name: Exclude<keyof Slice, 'times'>): number => sum(slices.map((slice) => slice[name]))
  const failed = total('failed')
  if (!('stat' in threshold)) {
    // A connection that is held all the time neither begins nor ends, but could be lost.
    const held = total('held') / Math.max(1, (period.toMs - period.fromMs) / 1000)
    if (total('ended') + failed + held === 0) return null
    // Iterations that fail end early, so at first they are too large a share of those that have ended.
    const all = Math.max(total('begun'), total('ended'), failed, held)
    return { ...period, value: exact((100 * failed) / all), failed, times: '' }
  }
  const times = new Histogram('growing')
  for (const slice of slices) times.mergeEncoded(Uint8Array.fromBase64(slice.times))
  const value = statMs(times, threshold.stat)
  return value === null ? null : { ...period, value, failed, times: times.encode().toBase64() }
}
