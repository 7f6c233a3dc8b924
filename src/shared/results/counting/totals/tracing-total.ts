import { readCells } from '../../histogram.ts'
import { MAX_SLOWEST, MAX_TIMING_ROWS, SLOWEST_PER_STEP } from '../../tracing.ts'
import type { SlowRequest, TracingTally, WithTracing } from '../../tracing.ts'
import { ServerTimings } from './server-timings.ts'

/** Server-Timing and the slowest requests, merged over seconds, threads and nodes. */
export class TracingTotal {
  readonly #timings = new ServerTimings()
  #slowest: SlowRequest[] = []

  /** Throws AppError `bad-input` for a damaged histogram, without adding anything. */
  add(tally: TracingTally | undefined): void {
    if (tally === undefined) return
    const rows = tally.serverTiming.map((row) => ({ ...row, cells: readCells(row.times) }))
    for (const { step, name, cells } of rows) this.#timings.timesOf(step, name).mergeCells(cells)
    if (tally.slowest.length === 0) return
    // An edition does not look for changes in what is frozen.
    this.#slowest = keepSlowest([...this.#slowest, ...tally.slowest.map((request) => Object.freeze(request))])
  }

  encoded(): { tracing?: TracingTally } {
    return unlessEmpty({ serverTiming: this.#timings.encode(), slowest: this.#slowest })
  }

  result(): WithTracing {
    return unlessEmpty({ serverTiming: this.#timings.results(), slowest: this.#slowest })
  }
}

export function unlessEmpty<T extends Record<keyof TracingTally, unknown[]>>(tracing: T): { tracing?: T } {
  return tracing.serverTiming.length + tracing.slowest.length === 0 ? {} : { tracing }
}

type Ranked = Pick<SlowRequest, 'scenario' | 'step' | 'responseTimeMs' | 'unsampled'>

/**
 * The slowest requests of each step, and its slowest sampled ones, because only those are sure to have a trace. If they
 * are too many, each step keeps its slowest request before any keeps a second one.
 */
export function keepSlowest<T extends Ranked>(requests: readonly T[]): T[] {
  const slowestFirst = (a: T, b: T): number => b.responseTimeMs - a.responseTimeMs
  const steps = Map.groupBy(requests.toSorted(slowestFirst), ({ scenario, step }) => `${scenario}\n${step}`)
  return [...steps.values()]
    .flatMap((ofStep) => {
      let sampled = 0
      return ofStep.map((request, i) => ({ request, rank: request.unsampled === true ? i : sampled++ }))
    })
    .filter(({ rank }) => rank < SLOWEST_PER_STEP)
    .sort((a, b) => a.rank - b.rank || slowestFirst(a.request, b.request))
    .slice(0, MAX_SLOWEST)
    .map(({ request }) => request)
    .sort(slowestFirst)
}

/** The rows of all scenarios, within the limits of one run. */
export function tracingOfScenarios(scenarios: readonly (readonly [name: string, results: WithTracing])[]): WithTracing {
  const parts = scenarios.flatMap(([scenario, { tracing }]) => (tracing === undefined ? [] : [{ scenario, tracing }]))
  const timings = parts.flatMap(({ scenario, tracing }) => tracing.serverTiming.map((row) => ({ scenario, ...row })))
  const kept = new Set(timings.toSorted((a, b) => b.count * b.mean - a.count * a.mean).slice(0, MAX_TIMING_ROWS))
  return unlessEmpty({
    ...parts[0]?.tracing,
    serverTiming: timings.filter((row) => kept.has(row)),
    slowest: keepSlowest(
      parts.flatMap(({ scenario, tracing }) => tracing.slowest.map((row) => ({ scenario, ...row }))),
    ),
  })
}

export function withoutTracing<T extends WithTracing>({ tracing: _, ...rest }: T): Omit<T, 'tracing'> {
  return rest
}
