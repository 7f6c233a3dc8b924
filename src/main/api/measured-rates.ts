import type { Capabilities } from '../../shared/contract/contract.ts'
import { isShortOfTarget } from '../../shared/results/counting/figures/iterations.ts'
import { causeOfLoad, isEnded } from '../../shared/results/outcome.ts'
import type { Run } from '../../shared/results/run.ts'
import type { ApiParts } from './parts.ts'

/** How many recent runs are searched for the highest rate of this machine. */
const LOOK_BACK_RUNS = 50

type Rates = Pick<Capabilities, 'measuredRate' | 'mostRate' | 'requestRate' | 'requestLimit'>

/** The highest rates of the recent runs that this machine has sent alone, and the rates at which its CPU was the limit. */
export async function measuredRates({ tasks, thisNode }: Pick<ApiParts, 'tasks' | 'thisNode'>): Promise<Rates> {
  // Without a cluster, ids are not compared, because the app and the command line can have different ones.
  const ranOnlyHere = ({ onlyNodeId }: Run): boolean =>
    thisNode.mode === 'local' ? onlyNodeId !== null : onlyNodeId === thisNode.id
  const runs = (await tasks.runs({ limit: LOOK_BACK_RUNS })).filter(ranOnlyHere)
  const trusted = runs.filter(({ verdict }) => verdict !== 'not-trustworthy')
  const cpuBound = runs.filter(wasCpuBound)
  const limitOf = (rateOf: (run: Run) => number | undefined, limited: Run[]): number | null => {
    const limit = highest(limited, rateOf)
    return limit !== null && limit >= (highest(trusted, rateOf) ?? 0) ? limit : null
  }
  return {
    measuredRate: highest(trusted, iterationsOf),
    mostRate: limitOf(
      iterationsOf,
      cpuBound.filter(({ headline }) => headline?.targetRate !== null),
    ),
    // The requests of a run were sent even if its times cannot be trusted.
    requestRate: highest(runs, requestsOf),
    requestLimit: limitOf(requestsOf, cpuBound),
  }
}

function highest(runs: readonly Run[], rateOf: (run: Run) => number | undefined): number | null {
  const rates = runs.flatMap((run) => rateOf(run) ?? [])
  return rates.length === 0 ? null : Math.max(...rates)
}

function iterationsOf({ headline }: Run): number | undefined {
  return headline?.achievedRate
}

/** Undefined for a run that has sent nothing. */
function requestsOf({ headline }: Run): number | undefined {
  return headline?.requestRate || undefined
}

/** Whether the generator used all of the CPU, and not other programs. A run with a rate must also have missed it. */
function wasCpuBound(run: Run): boolean {
  const { headline } = run
  if (headline === null || !isEnded(run) || causeOfLoad(run) !== 'generator-cpu') return false
  return headline.targetRate === null || isShortOfTarget(headline)
}
