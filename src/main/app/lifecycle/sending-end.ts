import { TIMINGS } from '../../../shared/cluster/timings.ts'
import { elapsed } from '../../../shared/format.ts'
import { msg } from '../../../shared/messages/en/interruptions.ts'
import type { Text } from '../../../shared/messages/message.ts'
import type { RunView } from '../../../shared/results/run.ts'
import { workloadsIn } from '../../../shared/task/scenarios/scenarios.ts'
import { longestIterationMs } from '../../../shared/task/steps/steps.ts'
import { hasTeardown } from '../../../shared/task/stored/large-texts.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'

/**
 * When no worker can be sending a run any more, so that its teardown may begin. A process that has lost its cluster cannot
 * tell whether the workers have lost it too, or will regain it. So this is the planned end. Without one, a command waits as
 * long as workers send without a master, because it must end. A process that stays waits for the cluster.
 */
export class SendingEnd {
  readonly #spec: TaskSpec
  readonly #warn: (text: Text) => void
  readonly #unplannedMs: number
  /** Nobody sends before the start. */
  #last = { at: -Infinity, leftMs: 0 as number | null }
  #isReported = false

  constructor(spec: TaskSpec, warn: (text: Text) => void, stays: boolean) {
    this.#spec = spec
    this.#warn = warn
    this.#unplannedMs = stays ? Infinity : TIMINGS.ordersMs
  }

  /** @param startsInMs how long the run may still wait for its nodes. */
  readView({ plannedMs, elapsedMs }: Pick<RunView, 'plannedMs' | 'elapsedMs'>, startsInMs: number = 0): void {
    this.#last = {
      at: performance.now() + startsInMs,
      leftMs: plannedMs === null ? null : Math.max(0, plannedMs - elapsedMs),
    }
    this.#isReported = false
  }

  #leftMs(): number {
    const loadMs = this.#last.leftMs ?? this.#unplannedMs
    // Without the load, whose time limit for a number of iterations would count too.
    const iterationsMs = workloadsIn(this.#spec).map(({ spec }) => longestIterationMs({ ...spec, load: {} }))
    return this.#last.at + loadMs + Math.max(...iterationsMs) - performance.now()
  }

  /** Whether a teardown has to wait for it. Says so the first time. */
  isAwaited(): boolean {
    const leftMs = hasTeardown(this.#spec) ? this.#leftMs() : 0
    if (leftMs <= 0) return false
    if (!this.#isReported && leftMs < Infinity) this.#warn(msg('interruption.teardownWaits', { time: elapsed(leftMs) }))
    return (this.#isReported = true)
  }
}
