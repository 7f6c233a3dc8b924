import { achievedRate, dueRate, isRateUnknown, sendingEndMs, targetRate } from '../../task/load/run-rates.ts'
import type { Measured } from '../counting/aggregate.ts'

/** The period in which a scenario was planned to send, from the end of its warm-up, ms. */
function sendingTimeOf({ basis: { load, stopAtMs, atMs } }: Measured): { fromMs: number; toMs: number } {
  const toMs = load.model === 'closed' ? atMs : Math.min(atMs, sendingEndMs(load, stopAtMs))
  return { fromMs: load.warmupMs, toMs: Math.max(toMs, load.warmupMs) }
}

/**
 * Mean rates from the start of the first scenario to the end of the last. Each scenario's rate is weighted by its own
 * sending time, so a run reaches its target rate if all scenarios do.
 */
export function meanRates(measured: readonly Measured[]): { target: number; achieved: number } {
  const times = measured.map(sendingTimeOf).filter(({ fromMs, toMs }) => toMs > fromMs)
  const wholeMs = Math.max(0, ...times.map(({ toMs }) => toMs)) - Math.min(...times.map(({ fromMs }) => fromMs))
  const mean = (iterations: number): number => (times.length === 0 ? 0 : iterations / wholeMs)
  return {
    target: mean(weighted(measured, (run) => targetRate(run.basis) ?? 0)),
    achieved: mean(weighted(measured, (run) => achievedRate(run.basis))),
  }
}

/** Achieved rate of the scenarios with a target rate, divided by the rate at which their iterations were due. */
export function rateOfTarget(measured: readonly Measured[]): number | null {
  const open = measured.filter(({ basis }) => basis.load.model === 'open' && !isRateUnknown(basis))
  const due = weighted(open, ({ basis }) => dueRate(basis) ?? 0)
  return due === 0 ? null : weighted(open, ({ basis }) => achievedRate(basis)) / due
}

function weighted(measured: readonly Measured[], rateOf: (run: Measured) => number): number {
  return measured.reduce((sum, run) => {
    const { fromMs, toMs } = sendingTimeOf(run)
    return toMs > fromMs ? sum + rateOf(run) * (toMs - fromMs) : sum
  }, 0)
}
