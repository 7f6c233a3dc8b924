import type { AuthSpec } from '../../../../shared/task/task.ts'
import { affecting, type PlanNotes } from '../document/plan-notes.ts'
import { expressionPieces } from '../variables/expressions.ts'
import type { PlanElement, Properties } from '../document/plan.ts'
import { usesJavaClient } from './request-source.ts'
import type { PlanValues, Place } from '../variables/values.ts'

/** Reads logins from HTTP Authorization Managers, and from headers that compute Basic authentication. */

interface Request {
  element: PlanElement
  /** The elements that apply to it, the nearest first. */
  scope: readonly PlanElement[]
  settings: readonly Properties[]
  place: Place
  /** The URL with the server of the plan, even if the user has chosen another server. */
  url: string
}

export function loginOf(
  { element, scope, settings, place, url }: Request,
  values: PlanValues,
  notes: PlanNotes,
): AuthSpec | null {
  const login = (username: string, password: string): AuthSpec & { type: 'basic' } => ({
    type: 'basic',
    username: values.template(username, place),
    password: values.template(password, place),
  })
  for (const header of scope.flatMap(({ properties }) => properties.items('HeaderManager.headers'))) {
    const computed = loginInHeader(header.text('Header.value'), values)
    if (/^authorization$/i.test(header.text('Header.name').trim()) && computed !== null) return login(...computed)
  }
  // These only concern Kerberos.
  for (const { properties } of scope)
    properties.ignore('AuthManager.clearEachIteration', 'AuthManager.controlledByThreadGroup')
  // The nearest manager whose URL fits.
  const entries = scope
    .filter(({ type }) => type === 'AuthManager')
    .flatMap(({ properties }) => properties.items('AuthManager.auth_list'))
  // Those for other URLs have no effect.
  for (const entry of entries)
    entry.ignore(...['url', 'username', 'password', 'domain', 'mechanism'].map((name) => `Authorization.${name}`))
  const found = entries.find((entry) => {
    const prefix = (values.fixed(entry.text('Authorization.url')) ?? '').trim()
    return entry.text('Authorization.username') !== '' && (prefix === '' || url.startsWith(prefix))
  })
  if (found === undefined) return null
  const mechanism = found.text('Authorization.mechanism')
  if (mechanism === 'KERBEROS') {
    notes.skip(affecting(element, `${element.place}: ${mechanism}`), 'auth-kind')
    return null
  }
  const domain = found.text('Authorization.domain')
  const known = values.fixed(domain)
  // JMeter's client writes it in upper case before the name, which a task cannot do with a value of the run.
  if (known === null) notes.skip(`Authorization.domain (${element.place})`, 'computed-setting')
  const prefix = domain === '' || known === '' || usesJavaClient(settings) ? '' : (known?.toUpperCase() ?? domain)
  const named = login(found.text('Authorization.username'), found.text('Authorization.password'))
  const basic = {
    ...named,
    username: prefix === '' ? named.username : `${values.template(prefix, place)}\\${named.username}`,
  }
  if (mechanism === 'DIGEST') return { ...basic, type: 'digest' }
  // JMeter sends Basic first, and NTLM only if the server asks for it. So the plan does not say which one is needed.
  if (isOfWindows((known ?? domain).trim(), url)) notes.skip(`Domain ${domain.trim()}`, 'ntlm-domain')
  return basic
}

/** JMeter has no mechanism for NTLM, so a domain is its only sign. Some plans have their server in that field. */
function isOfWindows(domain: string, url: string): boolean {
  return domain !== '' && !/[:/]/.test(domain) && domain.toLowerCase() !== URL.parse(url)?.hostname
}

/** User and password in `Basic ${__base64Encode(${user}:${password})}`. Null if the header has a fixed value. */
export function loginInHeader(value: string, values: PlanValues): [username: string, password: string] | null {
  if (values.hasCode) return null
  const [scheme, encoded, ...others] = expressionPieces(value.trim())
  if (scheme !== 'Basic ' || typeof encoded !== 'object' || !('call' in encoded) || others.length > 0) return null
  const text = encoded.call === 'base64Encode' ? encoded.given[0] : undefined
  const [, username, password] = /^((?:\$\{[^{}]*\}|[^:$])*):([^]*)$/.exec(text ?? '') ?? []
  return username === undefined || values.fixed(text!) !== null ? null : [username, password!]
}
