import { isIP } from 'node:net'
import { MAX_TIMEOUT_MS } from '../../../../shared/task/schema/parts/transport-schema.ts'
import type { StepSpec, TaskSpec } from '../../../../shared/task/task.ts'
import type { PlanNotes } from '../document/plan-notes.ts'
import { isHttp, isTcp } from '../document/element-kinds.ts'
import type { Sampler } from './sampler.ts'
import { methodOf, settingsOf } from '../requests/request.ts'
import type { PlanValues } from '../variables/values.ts'
import { isRawBody } from '../requests/arguments.ts'
import { setting } from '../requests/request-source.ts'

/**
 * The connection settings of a thread group. JMeter has them per request, but a task has one set for all requests. As
 * in JMeter, any certificate is accepted, and only the sampler of a plugin uses HTTP/2.
 */
export function transportOf(
  samplers: readonly Sampler[],
  steps: readonly StepSpec[],
  values: PlanValues,
  notes: PlanNotes,
): Partial<TaskSpec['transport']> {
  const follow = samplers.map(followsRedirects).includes(true)
  const insecure = steps.some(({ request }) => /^https:/i.test(request.url))
  if (insecure) notes.take('insecure')
  const timeout = groupTimeout(samplers, values, notes)
  const [proxy, ...others] = new Set(samplers.map((sampler) => proxyOf(sampler, values)))
  if (others.length > 0) notes.skip('HTTPSampler.proxyHost', 'only-some')
  const isHttp1 = insecure && !samplers.some(({ element }) => element.type.startsWith('HTTP2'))
  const closing = samplers.filter((sampler) => !keepsAlive(sampler))
  const keepAlive = closing.length === 0 || closing.length < samplers.length
  if (keepAlive) for (const { element } of closing) notes.skip(`Connection: close (${element.place})`, 'only-some')
  const resolve = fixedAddresses(samplers, steps)
  return {
    follow,
    ...(followsAsGet(samplers, values, notes) && { followAsGet: true }),
    ...cookieRules(samplers),
    ...(insecure ? { insecure } : {}),
    ...(timeout === null ? {} : { timeout }),
    ...(isHttp1 ? { protocol: 'http1' } : {}),
    ...(keepAlive ? {} : { keepAlive: false }),
    ...(resolve.length > 0 ? { resolve } : {}),
    ...(proxy ? { proxy } : {}),
  }
}

/** Where JMeter waits without a limit, a task waits as long as it can. Null for the default timeout. */
function groupTimeout(samplers: readonly Sampler[], values: PlanValues, notes: PlanNotes): string | null {
  if (samplers.length === 0) return null
  const unlimited = samplers.filter((sampler) => timeoutOf(sampler, values) === 0)
  if (unlimited.length === 0) return `${Math.max(...samplers.map((sampler) => timeoutOf(sampler, values)))}ms`
  const waiting = unlimited.filter(({ element }) => isHttp(element) || isTcp(element))
  // WebSocket samplers always have a limit of a few seconds.
  if (waiting.length < unlimited.length) {
    if (waiting.length > 0) notes.skip('HTTPSampler.response_timeout', 'default-timeout')
    return null
  }
  for (const name of ['HTTPSampler.connect_timeout', 'TCPSampler.ctimeout'])
    if (waiting.some((one) => values.number(setting(settingsOf(one), name)) > 0)) notes.skip(name, 'connect-timeout')
  return `${MAX_TIMEOUT_MS / 60_000}m`
}

function proxyOf(sampler: Sampler, values: PlanValues): string {
  const [scheme, host, port] = ['proxyScheme', 'proxyHost', 'proxyPort'].map((name) =>
    values.fixed(setting(settingsOf(sampler), `HTTPSampler.${name}`))?.trim(),
  )
  return host ? `${scheme || 'http'}://${host}:${port || 80}` : ''
}

/** JMeter 5.6 leaves the setting out of the file if it is switched off. */
function keepsAlive({ element, scope }: Sampler): boolean {
  if (!isHttp(element)) return true
  const header = scope
    .flatMap(({ properties }) => properties.items('HeaderManager.headers'))
    .find((one) => /^connection$/i.test(one.text('Header.name').trim()))
  const isOn = element.properties.flag('HTTPSampler.use_keepalive', element.type.startsWith('HTTP2'))
  return isOn && !/close/i.test(header?.text('Header.value') ?? '')
}

/** A task has one timeout, so a request with a shorter timeout than others in its group gets a duration check. */
export function timeChecks(sampler: Sampler, samplers: readonly Sampler[], values: PlanValues): string[] {
  const timeout = timeoutOf(sampler, values)
  const others = samplers.map((one) => timeoutOf(one, values))
  return timeout > 0 && others.some((one) => one === 0 || one > timeout) ? [`duration <= ${timeout}ms`] : []
}

/** The time allowed for connecting and responding, in ms; 0 if there is no limit. */
function timeoutOf(sampler: Sampler, values: PlanValues): number {
  const names = isTcp(sampler.element)
    ? ['TCPSampler.timeout', 'TCPSampler.ctimeout']
    : ['HTTPSampler.response_timeout', 'HTTPSampler.connect_timeout']
  const limits = names.map((name) => Math.max(0, values.number(setting(settingsOf(sampler), name))))
  const whole = sampler.scope.find(({ type }) => type === 'SampleTimeout')?.properties.text('InterruptTimer.timeout')
  // A limit for connecting alone does not limit the response.
  const found = [limits[0] === 0 ? 0 : limits[0]! + limits[1]!, values.number(whole ?? '')].filter((limit) => limit > 0)
  return found.length === 0 ? 0 : Math.round(Math.min(...found))
}

export function followsRedirects({ element: { properties } }: Pick<Sampler, 'element'>): boolean {
  return ['follow_redirects', 'auto_redirects'].map((name) => properties.flag(`HTTPSampler.${name}`)).includes(true)
}

/** *Redirect Automatically* leaves redirects to JMeter's client, which posts again. For a plain GET, both do the same. */
function followsAsGet(samplers: readonly Sampler[], values: PlanValues, notes: PlanNotes): boolean {
  const concerned = samplers.filter((one) => {
    const settings = settingsOf(one)
    return followsRedirects(one) && (!/^(?:GET|HEAD)$/.test(methodOf({ settings, values })) || isRawBody({ settings }))
  })
  const automatic = concerned.filter(({ element }) => element.properties.flag('HTTPSampler.auto_redirects'))
  if (automatic.length === concerned.length) return false
  for (const { element } of automatic) notes.skip(`Redirect Automatically (${element.place})`, 'only-some')
  return true
}

/** No policy returns an empty cookie. The older ones return the others as they came. */
function cookieRules(samplers: readonly Sampler[]): Pick<TaskSpec['transport'], 'rewriteCookies'> {
  const policies = samplers
    .filter(({ element }) => isHttp(element))
    .flatMap(({ scope }) => scope.find(({ type }) => type === 'CookieManager') ?? [])
    .map(({ properties }) => properties.peek('CookieManager.policy'))
  if (policies.length === 0) return {}
  return { rewriteCookies: policies.some((policy) => /^(?:standard|$)/.test(policy)) || 'drop-empty' }
}

/** Addresses that the plan gives for host names, as rules of a task: `host:port:address`. */
function fixedAddresses(samplers: readonly Sampler[], steps: readonly StepSpec[]): string[] {
  const managers = new Set(samplers.flatMap(({ scope }) => scope.filter(({ type }) => type === 'DNSCacheManager')))
  // Each new connection looks up its host anyway.
  for (const { properties } of managers) properties.ignore('DNSCacheManager.clearEachIteration')
  const hosts = [...managers].flatMap(({ properties }) => properties.items('DNSCacheManager.hosts'))
  const rules = steps.flatMap(({ request }) => {
    const { hostname = '', port = '', protocol } = URL.parse(request.url) ?? {}
    const address =
      hosts
        .find((one) => one.text('StaticHost.Name') === hostname)
        ?.text('StaticHost.Address')
        .trim() ?? ''
    return isIP(address) === 0 ? [] : [`${hostname}:${port || (protocol === 'https:' ? 443 : 80)}:${address}`]
  })
  return [...new Set(rules)]
}
