import { problem, type Problem } from '../../errors.ts'
import { msg } from '../../messages/en/flow.ts'
import { isPasswordName } from '../secret-names.ts'
import type { StepSpec, TaskSpec } from '../task.ts'
import { keepsUsers } from './user-rows.ts'

/** Recognizes the steps that begin and end a session. */

/** "Sign off" is missing, because it usually approves a document. */
const LOGOUT = /(?:(?<!\bb|cata|dia|back)log[-_ ]?(?:out|off)|sign[-_ ]?out)\b|^(?:退出|退出登录|注销|登出)$/i
const OWN_SESSION = /\/(?:sessions?|login|auth)(?:\/(?:current|me))?\/?$/i

export function sendsPassword({ request }: StepSpec): boolean {
  return [...JSON.stringify(request).matchAll(/\{\{[^{}]{0,200}?\.([\w-]+)\s*\}\}/g)].some(([, name]) =>
    isPasswordName(name!),
  )
}

export function namesLogout(text: string): boolean {
  return LOGOUT.test(text)
}

export function logsOut({ name, request: { method, url } }: StepSpec): boolean {
  const address = url.replace(/^\w+:\/\/[^/]*/, '')
  return namesLogout(name) || namesLogout(address) || (method === 'DELETE' && OWN_SESSION.test(address))
}

/** Warns if each iteration ends the session of a user who logs in only once. */
export function logoutWarnings({ steps = [], load, relogin }: TaskSpec): Problem[] {
  const enabled = steps.filter(({ disabled }) => disabled !== true)
  const repeated = enabled.filter(({ once }) => once === undefined)
  const logsInOnce = enabled.some(({ once }) => once === 'user') && relogin === undefined
  if (!logsInOnce || !keepsUsers(load) || load.iterationsPerUser === 1 || repeated.some(sendsPassword)) return []
  return repeated
    .filter(logsOut)
    .map((step) =>
      problem(`steps[${steps.indexOf(step)}]`, msg('leave.repeated', { name: step.name }), msg('leave.useOnce')),
    )
}
