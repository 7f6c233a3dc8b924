import { TIMINGS } from '../../../shared/cluster/timings.ts'
import type { NodeRow, Notice } from '../../../shared/contract/contract.ts'
import { isSuccessor } from '../../../shared/contract/successors.ts'
import { elapsed } from '../../../shared/format.ts'
import { msg } from '../../../shared/messages/en/interruptions.ts'
import type { RunView } from '../../../shared/results/run.ts'
import { workloadsIn } from '../../../shared/task/scenarios/scenarios.ts'
import { longestIterationMs } from '../../../shared/task/steps/steps.ts'
import { hasTeardown } from '../../../shared/task/stored/large-texts.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'

/**
 * When no worker can be sending a run any more, so that its teardown may begin. A command that has lost its cluster cannot
 * tell whether the workers have lost it too, or will regain it. So this is the planned end. A run without one is over only
 * if no other node can become master, because workers stop without a master.
 */
export class SendingEnd {
  readonly #spec: TaskSpec
  readonly #report: (notice: Notice) => void
  #last = { at: performance.now(), leftMs: null as number | null }
  #hasSuccessor = true
  #isReported = false

  constructor(spec: TaskSpec, report: (notice: Notice) => void) {
    this.#spec = spec
    this.#report = report
  }

  readNodes(rows: readonly NodeRow[]): void {
    this.#hasSuccessor = rows.some(isSuccessor)
  }

  readView({ plannedMs, elapsedMs }: Pick<RunView, 'plannedMs' | 'elapsedMs'>): void {
    this.#last = { at: performance.now(), leftMs: plannedMs === null ? null : Math.max(0, plannedMs - elapsedMs) }
    this.#isReported = false
  }

  /** Infinity if it is not known. */
  leftMs(): number {
    const loadMs = this.#last.leftMs ?? (this.#hasSuccessor ? Infinity : TIMINGS.ordersMs)
    // Without the load, whose time limit for a number of iterations would count too.
    const iterationsMs = workloadsIn(this.#spec).map(({ spec }) => longestIterationMs({ ...spec, load: {} }))
    return this.#last.at + loadMs + Math.max(...iterationsMs) - performance.now()
  }

  /** Whether a teardown has to wait for it. Says so the first time. */
  isAwaited(): boolean {
    const leftMs = hasTeardown(this.#spec) ? this.leftMs() : 0
    if (leftMs <= 0 || leftMs === Infinity) return false
    const sentence = msg('interruption.teardownWaits', { time: elapsed(leftMs) })
    if (!this.#isReported) this.#report({ id: 'teardown-waits', level: 'warn', sentence })
    return (this.#isReported = true)
  }
}
