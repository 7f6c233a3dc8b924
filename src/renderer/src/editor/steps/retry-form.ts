import type { RetrySpec, StepSpec } from '../../../../shared/task/task.ts'
import { filled } from '../fields/filled.ts'
import { statusForm, statusInput, type StatusForm } from './relogin-form.ts'

/** When a step sends its request again, as typed. Empty fields have their defaults. All are kept while it is off. */
export interface RetryForm extends StatusForm {
  isOn: boolean
  times: string
  backoff: string
}

export function retryForm(retry?: StepSpec['retry']): RetryForm {
  const { status, times, backoff = '' }: RetrySpec = typeof retry === 'object' ? retry : {}
  return { isOn: retry !== undefined, ...statusForm(status), times: String(times ?? ''), backoff }
}

export function retryInput(form: RetryForm): { retry?: object | true } {
  if (!form.isOn) return {}
  const settings = { ...statusInput(form), ...filled({ times: form.times, backoff: form.backoff }) }
  return { retry: Object.keys(settings).length === 0 ? true : settings }
}
