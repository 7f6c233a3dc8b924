import type { FlowPart } from '../../../shared/task/task.ts'
import type { GroupSize, PlanData } from './data.ts'
import type { PlanElement } from './plan.ts'

/**
 * The columns of data sets in the conditions of a thread group. How a file is read depends on the load, which is known
 * only after the flow. So conditions first get a mark for each column.
 */
export class ConditionColumns {
  readonly #data: PlanData
  readonly #scope: readonly PlanElement[]
  readonly #names: string[] = []

  constructor(data: PlanData, scope: readonly PlanElement[]) {
    this.#data = data
    this.#scope = scope
  }

  /** Null if no data set has the column. */
  mark(name: string): string | null {
    const isColumn = this.#scope.some((element) => this.#data.hasColumn(element, name))
    return isColumn ? `zqz.${this.#names.push(name) - 1}zqz` : null
  }

  resolve(flow: readonly FlowPart[], size: GroupSize): FlowPart[] {
    const json = JSON.stringify(flow).replace(
      /zqz\.(\d+)zqz/g,
      (mark, i: string) => this.#data.variable(this.#names[Number(i)] ?? '', this.#scope, size) ?? mark,
    )
    return JSON.parse(json) as FlowPart[]
  }
}
