import type { StepSpec } from '../../../../shared/task/task.ts'
import type { PlanElement } from '../document/plan.ts'
import type { SamplerCode } from '../scripts/sampler-code.ts'

/** A request of the plan at the place where it is executed. */
export interface Sampler {
  /** Unique in the thread group. */
  name: string
  element: PlanElement
  /** The elements that apply to it, the nearest first. */
  scope: readonly PlanElement[]
  /** Set if the step is not executed in every iteration, see {@link StepSpec.once}. */
  once: StepSpec['once']
  /** How often an iteration sends it on average. */
  perIteration: number
  /** Its variables, and its calls that store their result → variables of the task. Set when the flow is written. */
  bindings: ReadonlyMap<string, string>
  /** The flow has its rate limits, so its step has none. Set when the flow is written. */
  waitsInFlow?: boolean
  /** Only in a plan with code. */
  code?: SamplerCode
}
