import { distributionOf } from './figures.ts'
import { statusesOfStep } from './status-results.ts'
import type { StepTotal } from './step-total.ts'
import type { StepResult } from '../summary.ts'

interface StepFigures {
  times: Pick<StepResult, 'responseTime' | 'serviceTime'>
  statuses: ReturnType<typeof statusesOfStep>
}

type Times = Pick<StepTotal, 'response' | 'service'>

const known = new WeakMap<Times, { count: number; figures: StepFigures }>()

/**
 * The times and statuses of a step whose total only grows. They are computed again only after it has, because most of a
 * script's hundreds of names have no response in a given second. They are frozen, so an `Edition` need not compare them.
 */
export function figuresOfStep(step: Times): StepFigures {
  const count = step.response.count + step.service.count
  const before = known.get(step)
  if (before?.count === count) return before.figures
  const statuses = statusesOfStep(step.response)
  Object.freeze(statuses.statusCodes)
  const [responseTime, serviceTime] = [distributionOf(step.response), distributionOf(step.service)]
  const figures = {
    times: { responseTime: Object.freeze(responseTime), serviceTime: Object.freeze(serviceTime) },
    statuses,
  }
  known.set(step, { count, figures })
  return figures
}
