import type { Share } from '../../../shared/cluster/cluster.ts'
import { measure } from '../../../shared/cluster/split.ts'
import { userCount } from '../../../shared/cluster/user-progress.ts'
import { parentOfPart } from '../../../shared/task/scenarios/scenario-parts.ts'
import { rpsOf } from '../../../shared/task/load/script-load.ts'
import { plannedUserCount, type LoadPlan } from '../../../shared/task/load/load.ts'
import type { Workload } from '../../../shared/task/workload.ts'

/** Places in the shared memory: when the next request may be sent, and the time between two requests. Both in ns. */
const [NEXT, GAP] = [0, 1]

/** Spaces turns evenly, for a script's `rps` and for `--max-rate`. Threads that use the same buffer share the limit. */
export class RequestLimit {
  readonly buffer: SharedArrayBuffer
  readonly #cells: BigInt64Array

  constructor(buffer: SharedArrayBuffer = new SharedArrayBuffer(16)) {
    this.buffer = buffer
    this.#cells = new BigInt64Array(buffer)
  }

  setRate(perSecond: number): this {
    Atomics.store(this.#cells, GAP, BigInt(Math.ceil(1e9 / perSecond)))
    return this
  }

  /** Reserves the next turns, and returns the wait for the first in ms. Unused turns are not saved up. */
  reserve(nowNs: bigint = process.hrtime.bigint(), count = 1): number {
    for (;;) {
      const next = Atomics.load(this.#cells, NEXT)
      const turn = next > nowNs ? next : nowNs
      if (
        Atomics.compareExchange(this.#cells, NEXT, next, turn + BigInt(count) * Atomics.load(this.#cells, GAP)) === next
      )
        return Number(turn - nowNs) / 1e6
    }
  }

  /** The wait for a turn after this many others that are not reserved yet, ms. */
  backlogMs(others: number): number {
    const reservedNs = Math.max(0, Number(Atomics.load(this.#cells, NEXT) - process.hrtime.bigint()))
    return (reservedNs + others * Number(Atomics.load(this.#cells, GAP))) / 1e6
  }
}

/** By the id of the whole run. Entries are never removed, because the process of a script ends with its run. */
const limits = new Map<string, { limit: RequestLimit; rates: Map<string, number> }>()

/**
 * Sets the part of `rps` that comes with this node's share of a scenario, and returns the buffer for its threads. The
 * parts of all scenarios form one limit, so each can use what the others leave. Undefined without `rps`.
 */
export function shareRequestLimit(
  { runId, spec, load }: { runId: string; spec: Workload; load: LoadPlan },
  share: Share,
): SharedArrayBuffer | undefined {
  const rps = rpsOf(spec.script)
  if (rps === null) return undefined
  const id = parentOfPart(runId)?.id ?? runId
  const { limit, rates } = limits.get(id) ?? { limit: new RequestLimit(), rates: new Map<string, number>() }
  limits.set(id, { limit, rates })
  const part = load.model === 'closed' ? userCount(load, share) / plannedUserCount(load) : measure(share)
  rates.set(runId, rps * part * (spec.script?.rpsShare ?? 1))
  const rate = [...rates.values()].reduce((sum, one) => sum + one)
  // A node that has lost its whole share must still be able to end its iterations.
  if (rate > 0) limit.setRate(rate)
  return limit.buffer
}
