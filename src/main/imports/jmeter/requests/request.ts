import { isSetByTransport } from '../../../../shared/task/request/header-rules.ts'
import type { RequestSpec } from '../../../../shared/task/task.ts'
import { literally } from '../../../../shared/task/expressions/template-text.ts'
import { encodeUrlText, moveUrl } from '../../common/foreign.ts'
import { ImportHeaders, noteUpgrade } from '../../common/headers.ts'
import type { PlanNotes } from '../document/plan-notes.ts'
import { inUrl, templateOf, type Part } from '../../common/template-parts.ts'
import { argumentsOf, charsetOf, isNamed, isRawBody, encodedText } from './arguments.ts'
import { samplerBody, isFileBody } from './body.ts'
import { isHttp, isTcp } from '../document/element-kinds.ts'
import { loginInHeader } from './logins.ts'
import type { PlanElement, Properties } from '../document/plan.ts'
import { setting, type RequestSource, usesJavaClient } from './request-source.ts'
import type { Place, PlanValues } from '../variables/values.ts'
import { inHeader } from '../variables/setters.ts'
import { exampleOf, runServerOf, withServer } from '../../../../shared/task/request/run-server.ts'

/** An HTTP sampler with the defaults and headers that apply to it, as a request of a task. */

const NO_HOST = 'http://127.0.0.1:8080'
/** JMeter sends the parameters of these methods in the URL. */
const IN_URL = new Set(['GET', 'DELETE', 'OPTIONS'])
/** JMeter never sends a body with these methods. With DELETE, it sends the parameters in the URL and as a body. */
const WITHOUT_BODY = new Set(['HEAD', 'TRACE', 'OPTIONS'])

/** What the implementation *Java* asks for on Java 17, unless the plan has its own `Accept`. */
const JAVA_ACCEPT = 'text/html, image/gif, image/jpeg, */*; q=0.2'

const OF_ADDRESS = ['protocol', 'domain', 'port'].map((name) => `HTTPSampler.${name}`)
const OF_BODY = ['postBodyRaw', 'contentEncoding', 'DO_MULTIPART_POST', 'BROWSER_COMPATIBLE_MULTIPART'].map(
  (name) => `HTTPSampler.${name}`,
)

export function samplerRequest(source: RequestSource): RequestSpec {
  const method = methodOf(source)
  const url = samplerUrl(source)
  const headers = samplerHeaders(source, url)
  if (usesJavaClient(source.settings)) headers.addDefault('Accept', JAVA_ACCEPT)
  const hasBody = !WITHOUT_BODY.has(method) && (method !== 'GET' || isRawBody(source) || isFileBody(source))
  // They are read where JMeter sends them.
  for (const one of source.settings) one.ignore(...OF_BODY)
  const body = hasBody ? samplerBody(source, headers) : {}
  return { method, url, headers: headers.toRecord(), ...body }
}

export function methodOf({ settings, values }: Pick<RequestSource, 'settings' | 'values'>): string {
  return values.fixed(setting(settings, 'HTTPSampler.method'))?.trim().toUpperCase() || 'GET'
}

/** The sampler and the defaults in its scope, the nearest first. */
export function settingsOf({ element, scope }: Pick<RequestSource, 'element' | 'scope'>): Properties[] {
  const defaults = scope.filter(
    ({ type, properties }) => type === 'ConfigTestElement' && properties.has('TCPSampler.server') === isTcp(element),
  )
  return [element, ...defaults].map(({ properties }) => properties)
}

export function samplerUrl(source: RequestSource): string {
  const { settings, values, notes, server } = source
  const place: Place = { ...source.place, isInUrl: true }
  // A full URL, in the path or in a column of data, replaces these.
  for (const one of settings) one.ignore(...OF_ADDRESS)
  // JMeter sends the spaces at the end of a path.
  const path = setting(settings, 'HTTPSampler.path')
    .trimStart()
    .replace(/[^\S ]\s*$/, '')
  const known = values.fixed(path)
  if (known !== null && /^https?:\/\//i.test(known)) {
    // If the path is a full URL, JMeter ignores the parameters.
    for (const one of settings) one.ignore('HTTPsampler.Arguments')
    const [, base = '', rest = ''] = /^([^/]*\/\/[^/?#]*)([^]*)$/.exec(known) ?? []
    return moveUrl(`${base}${literally(encodeUrlText(rest))}`, server)
  }
  const [, head = '', tail = ''] = /^((?:[^/]*\/\/)?[^/?#]*)([^#]*)/.exec(path) ?? []
  const origin = values.fixed(head) ?? ''
  if (/^https?:\/\/[^/]/i.test(origin)) {
    for (const one of settings) one.ignore('HTTPsampler.Arguments')
    return moveUrl(`${origin}${inUrl(values.parts(tail, place))}`, server)
  }
  const parts = values.parts(path.replace(/#.*$/s, ''), place)
  const isLink = setting(settings, 'HTTPSampler.domain') === '' && path.startsWith('${')
  const fixed = serverIn(parts[0], notes) ?? baseOf(settings, values)
  const base = fixed ?? (isLink ? source.hostBefore() : server === undefined ? baseOfRun(source) : null)
  if (base === null && server === undefined) {
    const texts = ['domain', 'port', 'protocol'].map((name) => setting(settings, `HTTPSampler.${name}`))
    noteNoHost(source, texts, NO_HOST)
  }
  const written = inUrl(parts.slice(parts.findIndex((part) => typeof part === 'string' || part.value !== '')))
  const slash = written.startsWith('/') || written.startsWith('{{raw ') ? '' : '/'
  const start = (server ?? base ?? NO_HOST).replace(/\/+$/, '')
  return `${start}${written.startsWith('{{raw ') ? '/' : slash}${written}${queryOf(source, path.includes('?'))}`
}

/** Reports a missing host. @param texts the address fields as written in the plan, host first. */
export function noteNoHost({ values, notes, element }: RequestSource, texts: readonly string[], server: string): void {
  const name = texts.map((one) => values.missingProperty(one)).find((one) => one !== null)
  const variable = texts.find((one) => values.fixed(one) === null)
  if (name !== undefined) notes.skip(`\${__P(${name})}`, 'host-value', { name, server })
  else if (variable !== undefined) notes.skip(variable, 'variable-host', { server })
  else notes.skip(texts[0] || element.place, 'no-host', { server })
}

/** If the path is a data column that holds complete URLs, returns their server. Otherwise null. */
function serverIn(part: Part | undefined, notes: PlanNotes): string | null {
  const { variable = '', examples = '' } = typeof part === 'object' ? part : {}
  const urls = examples.split('\n').filter((one) => /^https?:\/\//i.test(one))
  const [server, ...others] = new Set(urls.flatMap((url) => URL.parse(url)?.origin ?? []))
  if (others.length > 0) notes.skip(variable, 'several-servers', { server: server! })
  return server ?? null
}

/** Scheme, host and port, sometimes with a folder; null if one of them is only known during the run, or missing. */
export function baseOf(settings: readonly Properties[], values: PlanValues): string | null {
  const [protocol, domain, port] = ['protocol', 'domain', 'port'].map((name) =>
    values.beforeRun(setting(settings, `HTTPSampler.${name}`))?.trim(),
  )
  if (!domain || protocol === undefined || port === undefined) return null
  const [, inside, host = '', folder = ''] = /^(?:(https?):\/\/)?([^/]+)([^?#]*)/i.exec(domain) ?? []
  const scheme = (protocol || inside || 'http').toLowerCase().replace(/:.*$/s, '')
  const isUsual = ['', '0', '-1', scheme === 'https' ? '443' : '80'].includes(port)
  // JMeter accepts the beginning of the path in the field for the host.
  const base = `${scheme}://${host.trim()}${isUsual ? '' : `:${port}`}${encodeUrlText(folder.replace(/\/+$/, ''))}`
  return /^https?:/.test(base) && URL.canParse(base) ? base : null
}

/** Like {@link baseOf}, with the values of the run that give the host or the port. Null if one of them has none. */
function baseOfRun({ settings, values, place }: RequestSource): string | null {
  const [protocol = '', ...address] = ['protocol', 'domain', 'port'].map((name) =>
    setting(settings, `HTTPSampler.${name}`).trim(),
  )
  if (address.some((text) => values.fixed(text) === null && !values.isComputed(text))) return null
  const [host = '', port = ''] = address.map((text) => {
    const parts = values.beforeRun(text) === null ? values.parts(text, place) : [values.beforeRun(text)!]
    return templateOf(parts.map((part) => (typeof part === 'string' ? part : (part.value ?? part)))).trim()
  })
  const scheme = values.beforeRun(protocol)?.toLowerCase().replace(/:.*$/s, '')
  if (scheme === undefined || /\$\{|\{\{'/.test(host + port)) return null
  const isUsual = ['', '0', '-1', scheme === 'https' ? '443' : '80'].includes(port)
  const base = `${scheme || 'http'}://${host}${isUsual ? '' : `:${port}`}`
  const server = runServerOf(base)
  return server !== null && base.endsWith(server) && URL.canParse(withServer(base, exampleOf(server).server))
    ? base
    : null
}

function queryOf(source: RequestSource, hasQuery: boolean): string {
  const { values } = source
  if (!IN_URL.has(methodOf(source)) || isRawBody(source)) return ''
  const pairs = argumentsOf(source)
    .filter((one) => isNamed(one, source))
    .map(({ name, value, isPlain, sign }) => {
      const between = value === '' ? sign : '='
      // In a URL, JMeter always encodes the names in UTF-8.
      if (isPlain) return `${encodedText(name, source, null)}${between}${encodedText(value, source, charsetOf(source))}`
      const [first, last] = [name, value].map((text) => values.parts(text, { ...source.place, isInUrl: true })) as [
        Part[],
        Part[],
      ]
      if ([...first, ...last].some(isInvalidInUrl) && !usesJavaClient(source.settings)) {
        source.notes.skip(`${name} (${source.element.name})`, 'invalid-in-url')
        if (source.encoder === undefined) source.notes.needsCode(source.element.place)
        source.encoder?.refuse(name)
      }
      return inUrl([...first, between, ...last])
    })
  return pairs.length === 0 ? '' : `${hasQuery ? '&' : '?'}${pairs.join('&')}`
}

/** Java refuses a URL with these characters. */
function isInvalidInUrl(part: Part): boolean {
  // An unknown variable stays as text, and has a note of its own.
  const text = typeof part === 'string' ? part.replace(/\$\{.*\}/s, '') : (part.value ?? '')
  return /[\s"<>\\^`{|}]/.test(text)
}

/** The headers of all managers in scope; for each name the nearest manager decides. */
export function samplerHeaders(
  { element, scope, values, place, notes, isExtracted }: RequestSource,
  url: string,
): ImportHeaders {
  const headers = new ImportHeaders(notes)
  const seen = new Map<string, string>()
  for (const manager of scope.filter(({ type }) => type === 'HeaderManager')) {
    const own = manager.properties.items('HeaderManager.headers').flatMap((header) => {
      const name = (values.fixed(header.text('Header.name')) ?? '').trim().replace(/:$/, '')
      const value = header.text('Header.value')
      if (values.fixed(header.text('Header.name')) === null)
        notes.skip({ what: header.text('Header.name'), gap: 'write' }, 'computed-setting')
      else if (name === '' && isHttp(element)) notes.skip(manager.place, 'nameless-header')
      return name === '' || seen.has(name.toLowerCase()) ? [] : [{ name, value }]
    })
    for (const { name, value } of own) {
      seen.set(name.toLowerCase(), value)
      if (loginInHeader(value, values) !== null) continue
      if (isSetByTransport(name)) continue
      const variable = (one: string): string | null => place.variable(one.startsWith('${') ? inHeader(name, one) : one)
      headers.addIfSound(name, values.template(value, { ...place, variable, isUnset: isExtracted }).trim())
    }
  }
  noteUpgrade([...seen], url, element.place, notes)
  if (seen.has('cookie') && scope.some(({ type }) => type === 'CookieManager')) notes.skip('Cookie', 'cookie-header')
  const cookies = cookiesOf(scope, values, place, url)
  if (cookies !== '') headers.add('Cookie', cookies)
  return headers
}

/** The cookies that the plan itself defines, if they fit the URL. */
function cookiesOf(scope: readonly PlanElement[], values: PlanValues, place: Place, url: string): string {
  const server = runServerOf(url)
  const known = server === null ? url : withServer(url, exampleOf(server).server)
  const { hostname = '', pathname = '/', protocol = '' } = URL.parse(known) ?? {}
  const manager = scope.find(({ type }) => type === 'CookieManager')
  const cookies = manager?.properties.items('CookieManager.cookies') ?? []
  return cookies
    .filter((cookie) => {
      const domain = (values.fixed(cookie.text('Cookie.domain')) ?? '').trim().replace(/^\./, '')
      const path = values.fixed(cookie.text('Cookie.path')) ?? ''
      const lacksTls = cookie.flag('Cookie.secure') && !/^(?:https|wss):/.test(protocol)
      // A cookie for another URL has no effect.
      cookie.ignore('Cookie.value')
      return domain !== '' && `.${hostname}`.endsWith(`.${domain}`) && pathname.startsWith(path) && !lacksTls
    })
    .map((cookie) => {
      const name = cookie.text('TestElement.name') || cookie.name
      return `${values.fixed(name) ?? name}=${values.template(cookie.text('Cookie.value'), place)}`
    })
    .join('; ')
}
