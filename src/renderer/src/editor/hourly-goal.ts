import { formatDuration, parseDuration } from '../../../shared/duration.ts'
import { parseDecimal } from '../../../shared/quantity.ts'
import { sumOfFlow } from '../../../shared/task/steps/flow.ts'
import { longestFlowPausesMs, parseThinkTime } from '../../../shared/task/steps/steps.ts'
import { flowOfVisit, meanOfVisit, type Visit } from '../../../shared/task/workload/visit-length.ts'
import type { WorkloadForm } from './scenarios/scenario-form.ts'
import { scalePauses } from './steps/pauses.ts'

/** Finds the users and the pacing for a goal such as "600 orders per hour from 20 people". */

/** The time that a proposal leaves for each response. */
export const RESPONSE_MS = 500
const FEWEST_PACINGS = 5

export interface HourlyGoal {
  perSecond: number
  /** The step or transaction that is counted. Null: whole visits. */
  counted: string | null
  /** Null: as few as possible. */
  users: number | null
}

export interface Proposal {
  users: number
  pacingMs: number
  /** Below 1 if the pauses must be shortened for this pacing. */
  pauseFactor: number
}

/**
 * Even the longest visit must fit into the pacing, because a user who is late does not catch up. If the wanted users are
 * too few for that, there are up to two proposals: shorter pauses, or more users. There is none if visits never reach what
 * is counted.
 * @param visit without disabled parts.
 */
export function proposalsFor(visit: Visit, { perSecond, counted, users }: HourlyGoal): Proposal[] {
  const perVisit = counted === null ? 1 : meanOfVisit(visit, ({ name }) => Number(name === counted), counted).sum
  if (perVisit === 0) return []
  const intervalMs = (1000 * perVisit) / perSecond
  const pauses = new Map(visit.steps?.map(({ name, thinkTime = '' }) => [name, parseThinkTime(thinkTime)?.maxMs]))
  const pausesMs =
    sumOfFlow(flowOfVisit(visit), 'max', (name) => pauses.get(name) ?? 0, 1) + longestFlowPausesMs(visit.flow, 1)
  // The time for which a connection is held cannot be shortened like a pause.
  const holds = new Map(visit.steps?.map(({ name, request }) => [name, parseThinkTime(request.hold ?? '')?.maxMs]))
  const responsesMs = sumOfFlow(flowOfVisit(visit), 'max', (name) => RESPONSE_MS + (holds.get(name) ?? 0), 1)
  const proposal = (n: number, pauseFactor = 1): Proposal => ({
    users: n,
    pacingMs: Math.round(Number((n * intervalMs).toPrecision(4))),
    pauseFactor,
  })
  const fewest = Math.ceil((pausesMs + responsesMs) / intervalMs - 1e-9)
  if (users === null || users >= fewest) return [proposal(users ?? fewest)]
  const pauseFactor = Math.floor((100 * (users * intervalMs - responsesMs)) / pausesMs) / 100
  return [...(pauseFactor > 0 ? [proposal(users, pauseFactor)] : []), proposal(fewest)]
}

/** Divides users among scenarios in proportion to those that they have. Each gets at least one. */
export function dividedUsers(total: number, scenarios: readonly WorkloadForm[]): number[] {
  const weights = scenarios.map(({ load }) => parseDecimal(load.users) || 1)
  let [left, weightLeft] = [total, weights.reduce((sum, weight) => sum + weight, 0)]
  return weights.map((weight, i) => {
    const users = Math.max(1, Math.min(Math.round((left * weight) / weightLeft), left - (weights.length - 1 - i)))
    left -= users
    weightLeft -= weight
    return users
  })
}

/** Stages of users keep their shape, with this number at their peak. */
export function setUsers({ load }: WorkloadForm, users: number): void {
  if (load.model === 'open') load.userShape = load.shape === 'ramp' ? 'ramp' : 'constant'
  const counts = load.userStages.map((stage) => parseDecimal(stage.users) ?? 0)
  for (const [i, stage] of load.userStages.entries())
    stage.users = String(Math.round((counts[i]! * users) / Math.max(1, ...counts)))
  load.model = 'closed'
  load.users = String(users)
}

/**
 * Users who start together stay in step. So a constant load gets an unmeasured ramp of one pacing, and enough time after
 * that to measure the goal.
 */
export function spreadUsers({ load }: WorkloadForm, pacingMs: number): void {
  const durationMs = parseDuration(load.duration)
  if (load.userShape !== 'constant' || durationMs === null || load.requests || load.iterationsPerUser) return
  load.userShape = 'ramp'
  load.ramp = formatDuration(pacingMs)
  load.excludeRamp = true
  load.duration = formatDuration(pacingMs * Math.max(FEWEST_PACINGS, Math.ceil(durationMs / pacingMs)))
}

export function applyProposal(form: WorkloadForm, { users, pacingMs, pauseFactor }: Proposal): void {
  setUsers(form, users)
  spreadUsers(form, pacingMs)
  form.pacing = formatDuration(pacingMs)
  if (pauseFactor < 1) scalePauses(form, pauseFactor)
}
