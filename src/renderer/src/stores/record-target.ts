import type { LocationQuery, RouteLocationRaw } from 'vue-router'

/** Where a recording goes. The editor and the list of tasks preset it through the address of the recording screen. */
export interface RecordTarget {
  as: TargetKind
  /** The id of the task; empty if none is chosen yet. */
  task: string
  /** Empty for the first scenario, and for a task without any. */
  scenario: string
  /** For further steps: the transaction or step that they follow, or {@link AT_START}. Empty: at the end. */
  after: string
}

export const TARGET_KINDS = ['task', 'scenario', 'steps', 'version'] as const
export type TargetKind = (typeof TARGET_KINDS)[number]

/** No name consists of a blank. */
export const AT_START = ' '

/** The fields at the end of the review, as typed. */
export interface PlanForm {
  name: string
  scenarioName: string
  /** For the steps of a task that has no scenarios yet. */
  firstName: string
  users: string
  ramp: string
  duration: string
  /** Of the response time. Empty for no threshold. */
  limit: string
  loginOnce: boolean
}

export function recordRoute(target: Partial<RecordTarget>): RouteLocationRaw {
  return { name: 'record', query: Object.fromEntries(Object.entries(target).filter(([, value]) => value)) }
}

export function targetInQuery(query: LocationQuery): RecordTarget {
  const text = (name: keyof RecordTarget): string => (typeof query[name] === 'string' ? query[name] : '')
  const as = TARGET_KINDS.find((kind) => kind === query.as) ?? 'task'
  return { as, task: text('task'), scenario: text('scenario'), after: text('after') }
}
