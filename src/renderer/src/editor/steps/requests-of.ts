import type { StepsForm } from './step-form.ts'

/** Returns what an iteration sends. These fields move together between tasks, scenarios and imports. */
export function requestsOf(form: StepsForm): Omit<StepsForm, 'checks' | 'thresholds'> {
  const { steps, stepwise, stepOrder, statesSequence, flow, cookies, pacing, relogin } = form
  return { steps, stepwise, stepOrder, statesSequence, flow, cookies, pacing, relogin }
}
