import { ITERATION_DURATION } from '../../../../shared/task/thresholds/k6-metrics.ts'
import { fileParts } from '../../../../shared/task/steps/steps.ts'
import { transactionNames } from './flow-form.ts'
import type { StepsForm } from './step-form.ts'
import { EACH, EVERYTHING, type Scope } from '../checks/threshold-choices.ts'

/** The scopes of a task or scenario. This works even while the form is incomplete. */
export function scopesOf({ steps, stepwise, flow }: StepsForm): Scope[] {
  if (!stepwise) return [EVERYTHING]
  const named = (kind: Scope['kind'], names: string[]): Scope[] =>
    names.filter((name) => name !== '').map((name) => ({ kind, name }))
  const pages = steps.filter(({ embedded }) => embedded.isOn)
  return [
    EVERYTHING,
    ...(transactionNames(flow).length > 0 ? [EACH] : []),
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

/** The scopes of a whole run with scenarios. */
export function scopesOfRun(scenarios: readonly (StepsForm & { name: string })[]): Scope[] {
  const each = scenarios.some((scenario) => scopesOf(scenario).includes(EACH)) ? [EACH] : []
  return [EVERYTHING, ...each, ...scenarios.map(({ name }): Scope => ({ kind: 'scenario', name }))]
}
