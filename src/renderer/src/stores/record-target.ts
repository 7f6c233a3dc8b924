import type { LocationQuery, RouteLocationRaw } from 'vue-router'
import { TARGET_KINDS, type RecordTarget } from '../../../shared/contract/recording.ts'

/** No name consists of a blank. */
export const AT_START = ' '

export function recordRoute(target: Partial<RecordTarget>): RouteLocationRaw {
  return { name: 'record', query: Object.fromEntries(Object.entries(target).filter(([, value]) => value)) }
}

export function targetInQuery(query: LocationQuery): RecordTarget {
  const text = (name: keyof RecordTarget): string => (typeof query[name] === 'string' ? query[name] : '')
  const as = TARGET_KINDS.find((kind) => kind === query.as) ?? 'task'
  return { as, task: text('task'), scenario: text('scenario'), after: text('after') }
}
