import { ITERATION_DURATION } from '../../../../shared/task/thresholds/k6-metrics.ts'
import { fileParts } from '../../../../shared/task/workload/steps.ts'
import { transactionNames } from './flow-form.ts'
import type { StepsForm } from './step-form.ts'
import { EVERYTHING, type Scope } from '../checks/threshold-choices.ts'

/** The scopes of a task or scenario. This works even while the form is incomplete. */
export function scopesOf({ steps, stepwise, flow }: StepsForm): Scope[] {
  if (!stepwise) return [EVERYTHING]
  const named = (kind: Scope['kind'], names: string[]): Scope[] =>
    names.filter((name) => name !== '').map((name) => ({ kind, name }))
  const pages = steps.filter(({ embedded }) => embedded.isOn)
  return [
    EVERYTHING,
    ...named('transaction', transactionNames(flow)),
    ...named(
      'step',
      steps.map(({ name }) => name),
    ),
    ...named(
      'step',
      fileParts(
        pages.map(({ name, request: { method, url } }) => ({
          name,
          request: { method, url, headers: {} },
          embedded: true,
        })),
      ),
    ),
    { kind: 'iteration', name: ITERATION_DURATION },
  ]
}
