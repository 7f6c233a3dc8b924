import { defaultTaskSpec } from '../../../../shared/task/schema/task-schema.ts'
import type { TransportSpec } from '../../../../shared/task/task.ts'
import { codeInput } from '../code/code-form.ts'
import { queryPairs } from '../fields/pairs.ts'
import type { RequestForm } from '../request/request-form.ts'
import type { PageName, TabName } from './tabs.ts'
import type { TaskForm } from './task-form.ts'

/** Rare pages and tabs wait in a menu until the task says something there. These read the form, which may be incomplete. */

const DEFAULT_TRANSPORT = new Map<string, unknown>(Object.entries(defaultTaskSpec('').transport))

/** Whether the task or any of its scenarios uses a page. Those that every task needs are always in use. */
export function isPageInUse(page: PageName, form: TaskForm): boolean {
  const owners = [form, ...form.scenarios]
  switch (page) {
    case 'request':
    case 'load':
      return true
    case 'data':
      return form.data.length > 0
    case 'variables':
      return form.env.length > 0 || owners.some(({ vars, draw, tags }) => vars.length + draw.length + tags.length > 0)
    case 'sharedCode':
      return owners.some(({ code }) => 'code' in codeInput(code))
    case 'auth':
      return form.auth.type !== 'none' || form.scenarios.some(({ auth }) => auth !== null)
    case 'transport':
      return owners.some(({ transport }) => transport !== null && hasSettings(transport))
    case 'monitors':
      return form.monitors.length > 0 || form.tracing.isOn
    case 'yaml':
      return false
  }
}

/** The usual tabs are always in use, so that they stay in their place from step to step. */
export function isTabInUse(tab: TabName, request: RequestForm): boolean {
  if (tab === 'query') return queryPairs(request.url).length > 0
  return tab !== 'answer' || request.stream !== ''
}

function hasSettings(transport: TransportSpec): boolean {
  return Object.entries<unknown>({ ...transport }).some(
    ([name, value]) => value !== undefined && value !== '' && value !== DEFAULT_TRANSPORT.get(name),
  )
}
