import type { ReloginSpec } from '../../../../shared/task/task.ts'
import { filled } from '../fields/filled.ts'

export interface StatusForm {
  /** One or more statuses: `401, 302`. */
  status: string
  /** The task has a list, which stays a list even with one status. */
  isList: boolean
}

/** When a virtual user logs in again, as typed. If both fields are empty, it never does. */
export interface ReloginForm extends StatusForm {
  after: string
}

export function reloginForm({ status, after = '' }: ReloginSpec = {}): ReloginForm {
  return { ...statusForm(status), after }
}

export function reloginInput(form: ReloginForm): { relogin?: object } {
  const relogin = { ...statusInput(form), ...filled({ after: form.after }) }
  return Object.keys(relogin).length === 0 ? {} : { relogin }
}

export function statusForm(status: number | number[] | undefined): StatusForm {
  return { status: [status ?? []].flat().join(', '), isList: Array.isArray(status) }
}

export function statusInput({ status, isList }: StatusForm): { status?: string | string[] } {
  const statuses = status.split(/[\s,，]+/).filter((text) => text !== '')
  return statuses.length === 0 ? {} : { status: isList || statuses.length > 1 ? statuses : statuses[0]! }
}
