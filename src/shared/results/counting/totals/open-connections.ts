import type { HeldTally, Sample, Tally } from '../../sample.ts'
import type { Point } from '../../summary.ts'
import type { MeasuredPart } from './measured-parts.ts'
import { stepAt } from './step-total.ts'
import { StreamTotal } from './stream-total.ts'
import type { TallyTotal } from './tally-total.ts'

/** Numbers of connections by the name of the step. */
type ByStep = Map<string, number>
type Entries = [string, number][]

/** Stands for all steps together. No step has this name. */
const ALL = ''
/** A sample still adds to its second if that is one of the last this many. */
const KEPT_SECONDS = 60

export interface SavedConnections {
  seconds: [number, Entries][]
  most: Entries
  fromWarmup: Entries
  inWarmup?: HeldInWarmup
}

export interface HeldInWarmup {
  lost: number
  mostOpen: number
}

/**
 * How many held connections were open at once after the warm-up. The numbers of all nodes are added for each second, also
 * if a sample arrives after its second was closed.
 */
export class OpenConnections {
  readonly #seconds: Map<number, ByStep>
  readonly #most: ByStep
  /** Connections that were opened in the warm-up, and were still open after it. */
  #fromWarmup: ByStep
  readonly inWarmup: HeldInWarmup

  constructor(saved?: SavedConnections) {
    this.#seconds = new Map(saved?.seconds.map(([second, open]) => [second, new Map(open)]))
    this.inWarmup = { lost: 0, mostOpen: 0, ...saved?.inWarmup }
    this.#most = new Map(saved?.most)
    this.#fromWarmup = new Map(saved?.fromWarmup)
  }

  /** @param parts the steps of the task, in the order of the tallies. */
  add({ second, tally, warmup }: Sample, parts: readonly MeasuredPart[], warmupMs: number): void {
    const open = [...countsIn(tally, 'open', parts), ...countsIn(warmup, 'open', parts)]
    this.inWarmup.lost += warmup?.stream?.held?.lost ?? 0
    const firstMeasured = Math.floor(warmupMs / 1000)
    if (second === firstMeasured - 1) addTo(this.#fromWarmup, open)
    if (second < firstMeasured) return
    addTo(this.#fromWarmup, countsIn(warmup, 'opened', parts))
    if (open.length === 0) return
    const sums = this.#seconds.get(second) ?? new Map<string, number>()
    this.#seconds.set(second, sums)
    this.#raise(addTo(sums, open))
    this.#raise(new Map(countsIn(tally, 'most', parts)))
    for (const kept of this.#seconds.keys()) if (kept <= second - KEPT_SECONDS) this.#seconds.delete(kept)
  }

  closeSecond({ warmup, held }: Point): void {
    if (warmup) this.inWarmup.mostOpen = Math.max(this.inWarmup.mostOpen, held?.open ?? 0)
  }

  /** For a run with scenarios: adds up their latest seconds. Call it at least once a minute. */
  follow(scenarios: readonly OpenConnections[]): void {
    const seconds = new Map<number, ByStep>()
    this.#fromWarmup = new Map()
    for (const scenario of scenarios) {
      this.#raise(scenario.#most)
      addTo(this.#fromWarmup, scenario.#fromWarmup)
      for (const [second, open] of scenario.#seconds)
        seconds.set(second, addTo(seconds.get(second) ?? new Map<string, number>(), open))
    }
    for (const sums of seconds.values()) this.#raise(sums)
  }

  /** Puts these figures beside the counts, where results and thresholds read them. */
  writeTo(total: TallyTotal, parts: readonly MeasuredPart[]): void {
    for (const name of new Set([...this.#most.keys(), ...this.#fromWarmup.keys()])) {
      const place = parts.findIndex((part) => part.name === name && part.transaction !== true)
      if (name !== ALL && place < 0) continue
      const owner = name === ALL ? total : stepAt(total.steps, place)
      ;(owner.stream ??= new StreamTotal()).setOpen(this.#most.get(name) ?? 0, this.#fromWarmup.get(name) ?? 0)
    }
  }

  /** Nothing for a run without held connections. */
  save(): { openConnections?: SavedConnections } {
    if (this.#most.size + this.#fromWarmup.size + this.inWarmup.lost + this.inWarmup.mostOpen === 0) return {}
    const seconds = [...this.#seconds].map(([second, open]): [number, Entries] => [second, [...open]])
    return {
      openConnections: { seconds, most: [...this.#most], fromWarmup: [...this.#fromWarmup], inWarmup: this.inWarmup },
    }
  }

  #raise(open: ByStep): void {
    for (const [name, count] of open) this.#most.set(name, Math.max(count, this.#most.get(name) ?? 0))
  }
}

function countsIn(tally: Tally | null, what: keyof HeldTally, parts: readonly MeasuredPart[]): Entries {
  const all = tally?.stream?.held
  if (all === undefined) return []
  const ofSteps = parts.flatMap(({ name }, place): Entries => {
    const held = tally?.steps?.[place]?.stream?.held
    return held === undefined ? [] : [[name, held[what] ?? 0]]
  })
  return [[ALL, all[what] ?? 0], ...ofSteps]
}

function addTo(sums: ByStep, counts: Iterable<[string, number]>): ByStep {
  for (const [name, count] of counts) sums.set(name, (sums.get(name) ?? 0) + count)
  return sums
}
