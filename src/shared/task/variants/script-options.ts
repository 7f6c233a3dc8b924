import { exact } from '../../quantity.ts'
import { defined, isRecord } from '../../records.ts'
import { isClosed, rateStages, totalIterations, userStages } from '../load/load.ts'
import { rpsOf } from '../load/script-load.ts'
import type { ScriptSpec } from '../script.ts'
import type { LoadSpec } from '../task.ts'
import { peakOf } from '../load/scaled-load.ts'

type Options = Record<string, unknown>

export interface ChangedLoad {
  /** Of the scenario. */
  name: string
  before: LoadSpec
  after: LoadSpec
}

const OF_LOAD = new Set(
  'vus startVUs duration maxDuration iterations stages rate startRate timeUnit preAllocatedVUs maxVUs'.split(' '),
)

/**
 * Writes changed loads into the options of a script. The engine takes some limits from there, and scripts read them
 * from `exec.test.options`, for example to divide data among their users.
 */
export function withLoadOptions(script: ScriptSpec, loads: readonly ChangedLoad[]): ScriptSpec {
  let options = { ...script.options }
  for (const change of loads) {
    const scenarios = isRecord(options['scenarios']) ? options['scenarios'] : {}
    const own = scenarios[change.name]
    if (isRecord(own)) options['scenarios'] = { ...scenarios, [change.name]: replaced(own, executorOf(change, own)) }
    else if (loads.length === 1 && isClosed(change.after)) {
      const { vus, startVUs, duration, maxDuration, iterations, stages } = executorOf(change, {})
      options = replaced(options, { vus: vus ?? startVUs, duration: duration ?? maxDuration, iterations, stages })
    }
  }
  const rps = rpsOf(script)
  if (rps !== null) options['rps'] = Math.ceil(exact(rps * Math.max(...loads.map(growthOf))))
  return { ...script, options }
}

function growthOf({ before, after }: ChangedLoad): number {
  return peakOf(after) / peakOf(before)
}

function replaced(options: Options, load: Options): Options {
  const others = Object.entries(options).filter(([name]) => !OF_LOAD.has(name))
  return { ...Object.fromEntries(others), ...defined<Options>(load) }
}

function executorOf(change: ChangedLoad, written: Options): Options {
  const { after } = change
  const { rate, duration, requests, maxInFlight: maxVUs, startAfter: startTime } = after
  if (isClosed(after)) return { ...usersExecutor(after, written), startTime }
  const preAllocatedVUs = Math.ceil(exact((Number(written['preAllocatedVUs']) || 1) * growthOf(change)))
  const common = { preAllocatedVUs, maxVUs, timeUnit: '1s', startTime }
  return rate === undefined
    ? { executor: 'ramping-arrival-rate', startRate: 0, stages: rateStages(after), ...common }
    : { executor: 'constant-arrival-rate', rate, duration: duration ?? `${Math.ceil(requests! / rate)}s`, ...common }
}

function usersExecutor(load: LoadSpec, { executor, iterations = 1 }: Options): Options {
  const [{ duration }, requests] = [load, totalIterations(load)]
  const stages = userStages(load).map((stage) => ({ duration: stage.duration, target: stage.users }))
  if (stages.length > 0) {
    const first = stages[0]!.duration === '0s' ? stages.shift() : undefined
    return { executor: 'ramping-vus', startVUs: first?.target ?? 0, stages }
  }
  const vus = peakOf(load)
  if (requests === undefined) return { executor: 'constant-vus', vus, duration }
  return executor === 'per-vu-iterations' && requests === vus * Number(iterations)
    ? { executor, vus, iterations, maxDuration: duration }
    : { executor: 'shared-iterations', vus, iterations: requests, maxDuration: duration }
}
