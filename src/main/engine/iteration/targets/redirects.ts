import { msg } from '../../../../shared/messages/en/lanes.ts'
import { proxyTo } from '../../../../shared/task/request/allowed-hosts.ts'
import { endpointOf } from '../../../../shared/task/request/url-host.ts'
import { pathOf } from '../../request/compile-request.ts'
import { serverNameOf, withHostCertificate } from '../../request/destination.ts'
import { originKey, wireOf, type CompiledRequest } from '../../transport/common/compiled-request.ts'
import { LaneFailure } from '../../transport/common/failure.ts'

/** Longer chains of redirects count as endless. */
const MAX_REDIRECTS = 10

const REDIRECTS = new Set([301, 302, 303, 307, 308])
/** Headers that describe a body; they are removed with it. */
const OF_BODY = new Set(['content-length', 'content-type', 'content-encoding', 'content-language', 'content-location'])
/** The types that JMeter gives a body by itself. */
const IMPLIED_TYPE = /^(?:(?:text\/plain|application\/x-www-form-urlencoded); charset=|multipart\/form-data; boundary=)/
const CREDENTIALS = new Set(['authorization', 'cookie', 'proxy-authorization'])

/** Whether a header must not follow a redirect or a link to another server. */
export function isCredential(name: string, { credentialHeader }: CompiledRequest): boolean {
  return CREDENTIALS.has(name.toLowerCase()) || name.toLowerCase() === credentialHeader
}

export function isRedirect(status: number): boolean {
  return REDIRECTS.has(status)
}

/** A 307 forbids another method, so with `followAsGet` it can be the last response. */
export function canFollow({ method, followAsGet }: CompiledRequest, status: number): boolean {
  return followAsGet !== true || status !== 307 || method === 'GET' || method === 'HEAD'
}

/**
 * Like {@link redirectedRequest}, but also throws LaneFailure `protocol` after ten redirects. A page may redirect to
 * itself, because the same request can get a different response once a cookie is set.
 * @param hops number of redirects followed so far.
 */
export function followRedirect(from: CompiledRequest, status: number, location: string, hops: number): CompiledRequest {
  if (hops >= MAX_REDIRECTS) throw new LaneFailure('protocol', msg('failure.redirects', { most: MAX_REDIRECTS }))
  return redirectedRequest(from, status, location)
}

/**
 * The request that a redirect asks for (RFC 9110 §15.4, with the method rules of the Fetch standard: 303 turns all but
 * HEAD into GET, 301 and 302 turn POST into GET, 307 and 308 keep method and body).
 * Throws LaneFailure `protocol` when the Location is invalid. @param location its bytes, one character each.
 */
export function redirectedRequest(from: CompiledRequest, status: number, location: string): CompiledRequest {
  const asHttp = from.message === null ? location : location.replace(/^ws(?=s?:)/i, 'http')
  const url = URL.parse(encoded(asHttp), `${originKey(from)}${from.path}`)
  if (url === null || (url.protocol !== 'http:' && url.protocol !== 'https:')) {
    throw new LaneFailure('protocol', msg('failure.redirectTarget'))
  }
  const to = requestTarget(from, url)
  const foreign = originKey(to) !== originKey(from)
  const turnsIntoGet = leadsToGet(from, status)
  const method = turnsIntoGet ? 'GET' : from.method
  const body = turnsIntoGet ? null : from.body
  const kept = (foreign && from.signer ? from.signer.unsigned(from.headers) : from.headers).filter(
    ([name, value]) =>
      !(turnsIntoGet && leavesWithBody(name.toLowerCase(), value, from)) &&
      !(foreign && (name.toLowerCase() === 'host' || isCredential(name, from))),
  )
  const headers: CompiledRequest['headers'] = foreign ? [['Host', url.host], ...kept] : kept
  if (foreign && to.signer) to.signer = undefined
  if (url.hash !== '' || to.fragment !== undefined) to.fragment = url.hash
  return { ...to, method, headers, body, wire: wireOf(method, to.path, headers, body) }
}

/** JMeter sends the headers of the plan again, even those that describe the body. */
function leavesWithBody(name: string, value: string, { followAsGet }: CompiledRequest): boolean {
  if (followAsGet !== true) return OF_BODY.has(name)
  return name === 'content-length' || (name === 'content-type' && IMPLIED_TYPE.test(value))
}

function leadsToGet({ method, body, followAsGet }: CompiledRequest, status: number): boolean {
  if (method === 'GET') return followAsGet === true && body !== null
  return status === 303 || followAsGet === true ? method !== 'HEAD' : status < 303 && method === 'POST'
}

/** Percent-encodes bytes beyond ASCII, which many servers send raw, without assuming an encoding. */
function encoded(location: string): string {
  return location.replace(/[\x80-\xff]/g, (byte) => `%${byte.charCodeAt(0).toString(16).toUpperCase()}`)
}

/** The target of a redirect, or of a request of code. A client certificate or a login is only used for its own server. */
export function requestTarget(from: CompiledRequest, url: URL): CompiledRequest {
  const secure = url.protocol === 'https:'
  const { host, port } = endpointOf(url)
  // HTTP/2 without TLS was configured for the first host only.
  const http2 = from.http2 && (secure || !from.secure)
  const proxy = from.proxies === undefined ? from.proxy : proxyTo(from.proxies, { secure, host, port })
  const to = { ...from, secure, host, port, http2, proxy, path: pathOf(url) }
  if (originKey(to) === originKey(from)) return to
  const { rejectUnauthorized, ca, keyExchange } = from.tls ?? from.trust ?? { rejectUnauthorized: true, ca: undefined }
  const trust = { rejectUnauthorized, ca, ...(keyExchange && { keyExchange }) }
  const tls = { ...trust, servername: serverNameOf(host), cert: undefined, key: undefined }
  return {
    ...to,
    login: undefined,
    tls: secure ? withHostCertificate(tls, from.certificates, host, port) : null,
    trust,
  }
}
