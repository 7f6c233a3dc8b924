import { mostUsers } from '../../../task/scenarios/scenario-users.ts'
import type { ThresholdFigures } from '../../../task/thresholds/threshold.ts'
import type { Point } from '../../summary.ts'
import { groupsAtOnce } from '../../../task/load/scenario-order.ts'
import type { ExpandedTask } from '../../../task/scenarios/scenarios.ts'

/** The gauges of k6: the users in the latest second that had any, and the users that were created. */
export type UserGauges = Record<'vus' | 'vus_max', number>

/** The gauges before the first second; undefined without a script. */
export function initialGauges(spec: ExpandedTask): UserGauges | undefined {
  if (spec.script === undefined) return undefined
  const users = groupsAtOnce(spec.workloads).map((group) => mostUsers(group.map((scenario) => scenario.spec)))
  return { vus: 0, vus_max: Math.max(...users) }
}

export function gaugesAfter(gauges: UserGauges, point: Point): UserGauges {
  const vus = busyUsersIn(point)
  return vus === 0 ? gauges : { vus, vus_max: Math.max(gauges.vus_max, vus) }
}

export function busyUsersIn({ inFlight, queued }: Point): number {
  return inFlight + queued
}

/** Lets thresholds name the gauges like metrics of the script. */
export function withGauges(gauges: UserGauges | undefined, figures: ThresholdFigures): ThresholdFigures {
  if (gauges === undefined) return figures
  return {
    ...figures,
    ofMetric: (name) =>
      name === 'vus' || name === 'vus_max'
        ? { unit: '', stat: () => null, figure: (figure) => (figure === 'value' ? gauges[name] : null) }
        : figures.ofMetric(name),
  }
}
