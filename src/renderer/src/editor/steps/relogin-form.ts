import type { ReloginSpec } from '../../../../shared/task/task.ts'
import { filled } from '../fields/filled.ts'

/** When a virtual user logs in again, as typed. If both fields are empty, it never does. */
export interface ReloginForm {
  /** One or more statuses: `401, 302`. */
  status: string
  after: string
  /** The task has a list, which stays a list even with one status. */
  isList: boolean
}

export function reloginForm({ status, after = '' }: ReloginSpec = {}): ReloginForm {
  return { status: [status ?? []].flat().join(', '), after, isList: Array.isArray(status) }
}

export function reloginInput({ status, after, isList }: ReloginForm): { relogin?: object } {
  const statuses = status.split(/[\s,，]+/).filter((text) => text !== '')
  const relogin = {
    ...(statuses.length === 0 ? {} : { status: isList || statuses.length > 1 ? statuses : statuses[0] }),
    ...filled({ after }),
  }
  return Object.keys(relogin).length === 0 ? {} : { relogin }
}
