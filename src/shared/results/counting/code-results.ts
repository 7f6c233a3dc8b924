import { enclosingTransactions } from '../../task/steps/flow.ts'
import { codePart } from '../../task/steps/steps.ts'
import type { FoundStep } from '../sample.ts'
import { namedInThresholds } from './totals/found-names.ts'
import type { MeasuredPart } from './totals/measured-parts.ts'
import { flowCode } from '../../task/code.ts'
import type { Workload } from '../../task/workload.ts'

/** Places the requests and tests of code, which are found during the run, among the steps and checks of the task. */
export class CodeResults {
  /** The index of each step. */
  readonly #steps: ReadonlyMap<string, number>
  /** By the name under which the requests of a step's code are measured. */
  readonly #parts = new Map<string, MeasuredPart>()
  readonly #named: readonly string[]

  constructor(spec: Workload) {
    const { steps = [], flow = [] } = spec
    const enclosing = enclosingTransactions(flow)
    this.#steps = new Map(steps.map(({ name }, index) => [name, index]))
    for (const step of [...steps, ...flowCode(spec)]) {
      const [name, within] = [codePart(step.name), enclosing.get(step.name) ?? null]
      this.#parts.set(name, { name, ...(within === null ? {} : { within }), maxRequests: 1 })
    }
    this.#named = [...namedInThresholds(spec)].filter((name) => this.#parts.has(name))
  }

  /** The parts that were found, then those that only a threshold names: their number of requests is 0, not unknown. */
  parts(found: readonly FoundStep[]): MeasuredPart[] {
    const names = new Set([...found.map(({ name }) => name), ...this.#named])
    return [...names].map((name) => this.#parts.get(name) ?? { name, maxRequests: 1 })
  }

  /** Puts the tests of each step behind its fixed checks. */
  byStep<Check extends { expression: string }>(checks: readonly Check[]): Check[] {
    return checks
      .map((check) => ({ check, step: this.#stepOf(check.expression) }))
      .sort((a, b) => a.step - b.step)
      .map(({ check }) => check)
  }

  /** The names of steps can contain colons too, so the longest one that fits is taken. */
  #stepOf(label: string): number {
    for (let end = label.lastIndexOf(': '); end > 0; end = label.lastIndexOf(': ', end - 1)) {
      const step = this.#steps.get(label.slice(0, end))
      if (step !== undefined) return step
    }
    return this.#steps.size
  }
}
