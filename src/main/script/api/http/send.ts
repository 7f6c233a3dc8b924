import { createHash, randomBytes } from 'node:crypto'
import { findHeader } from '../../../../shared/task/request/header-name.ts'
import type { ScriptReply, ScriptRequest } from '../../host.ts'
import { requestPath } from '../../request-path.ts'
import { decodeCredentials, NamedUrl } from './address.ts'
import { isSetCookie, storeCookies } from './cookies.ts'
import { errorTextOf, RequestError, UnsentReply } from './failures.ts'
import type { User } from '../user/virtual-user.ts'
import { addCookies, nameTag, prepareCall, setHeader, type Call } from './prepare-call.ts'
import { Response } from './response.ts'
import { joinedTags } from '../user/tags.ts'

export type Params = Record<string, unknown> | null | undefined

/**
 * Sends a request and follows redirects. A failure is part of the response, unless the script wants it thrown.
 *
 * @param isAlone whether the request blocks the virtual user, as most k6 calls do.
 */
export async function send(
  user: User,
  isAlone: boolean,
  method: string,
  address: unknown,
  body: unknown,
  params: Params,
): Promise<Response> {
  if (!user.isStarted) throw new Error('Requests can only be sent within functions, not while the script is loaded.')
  const turn = isAlone ? user.beginCall() : null
  if (turn !== null) await turn
  try {
    const call = prepareCall(user, method, address, body, params)
    const reply = await user.host.send(call.request)
    if (user.isOver) await new Promise(() => {})
    return isFinal(reply)
      ? new Response(user, call.request, pageOf(call, call.request.url), reply, call.responseType)
      : await followUp(user, call, reply)
  } catch (error) {
    if (!(error instanceof RequestError)) throw error
    const request = unsentRequest(user, method, address, params, error)
    await user.host.send(request)
    if (user.isOver) await new Promise(() => {})
    if (user.http.throws) throw error
    // As in k6, the script gets a response with status 0.
    return new Response(user, request, request.url, new UnsentReply(error), 'none')
  } finally {
    if (isAlone) user.endCall()
  }
}

/** Whether the reply needs no further handling: no redirect, 401, error or cookie. True for most. */
function isFinal(reply: ScriptReply): boolean {
  const { status, error } = reply
  if ((status >= 300 && status < 400) || status === 401 || error !== null) return false
  return !(reply.setsCookies ?? reply.headers.some(([name]) => isSetCookie(name)))
}

/** Stores cookies, follows redirects and authenticates. */
async function followUp(user: User, call: Call, first: ScriptReply): Promise<Response> {
  let reply = first
  let { request } = call
  for (let redirects = 0, isAuthorized = false; ;) {
    storeCookies(user, call.jar, request.url, reply)
    const authorization =
      reply.status === 401 && call.usesDigest && !isAuthorized
        ? digestAuthorization(request, reply, decodeCredentials(call.credentials ?? ''))
        : null
    let next: ScriptRequest | null
    if (authorization !== null) {
      isAuthorized = true
      next = { ...request, headers: [...request.headers], isExpected: call.isExpected }
      setHeader(next.headers, 'Authorization', authorization)
    } else {
      next = redirects < call.redirects ? redirectedRequest(request, reply, call.request) : null
      if (next === null) break
      redirects++
      addCookies(next, call.cookies, call.jar ?? user.jar)
    }
    request = next
    reply = await user.host.send(request)
  }
  if (reply.error !== null && call.throws) throw new Error(errorTextOf(reply))
  return new Response(user, call.request, pageOf(call, request.url), reply, call.responseType)
}

/** Returns `response.url`. On the original host it keeps the URL's credentials, so that relative links inherit them. */
function pageOf({ credentials, request }: Call, url: string): string {
  if (credentials === null || new URL(url).host !== new URL(request.url).host) return url
  return url.replace('//', `//${credentials}@`)
}

/** Describes a request that cannot be sent, so that it counts as failed. Otherwise a run without requests would pass. */
function unsentRequest(
  user: User,
  method: string,
  address: unknown,
  params: Params,
  error: RequestError,
): ScriptRequest {
  return {
    method,
    url: withoutCredentials(String(address)),
    headers: [],
    body: null,
    name: nameTag(params?.tags) ?? (address instanceof NamedUrl ? address.name : nameTag(user.tags)),
    tags: joinedTags(user.tags, params?.tags),
    timeoutMs: 0,
    needsBody: false,
    isExpected: user.isExpected,
    // Results quote it within sentences.
    flaw: withoutCredentials(error.message).replace(/\.$/, ''),
  }
}

/** Works on text, because the URL may be invalid. */
function withoutCredentials(text: string): string {
  return text.replace(/\/\/[^/\s]*@/, '//')
}

/** Headers that are sent only to the original host and its subdomains. */
const OF_HOST = new Set(['authorization', 'www-authenticate', 'proxy-authorization', 'proxy-authenticate'])

/**
 * Builds the request that follows a redirect, by the rules of k6. Returns null if the response is final. Cookies are
 * added later. Headers such as Content-Type are kept even if the body is dropped.
 * @param first the script's original request. Its credentials are sent only to its own host and subdomains.
 */
function redirectedRequest(from: ScriptRequest, reply: ScriptReply, first: ScriptRequest): ScriptRequest | null {
  const { status } = reply
  const isRedirect = (status >= 301 && status <= 303) || status === 307 || status === 308
  const location = isRedirect ? findHeader(reply.headers, 'location') : undefined
  if (location === undefined || location === '') return null
  const source = new URL(from.url)
  const target = URL.parse(location, source)
  if (target === null || (target.protocol !== 'http:' && target.protocol !== 'https:')) return null

  const keepsBody = status >= 307
  const home = new URL(first.url).hostname
  const isForeign = target.hostname !== home && !target.hostname.endsWith(`.${home}`)
  const hasOwnHost = /^(?:https?:)?\/\//i.test(location)
  const headers = from.headers.filter(([name]) => {
    const field = name.toLowerCase()
    if (field === 'cookie' || field === 'referer') return false
    return !(hasOwnHost && field === 'host') && !(isForeign && OF_HOST.has(field))
  })
  // No Referer is sent on a redirect from HTTPS to HTTP.
  if (source.protocol === 'http:' || target.protocol === 'https:') {
    const own = first.headers.find(([name]) => name.toLowerCase() === 'referer')
    headers.push(own ?? ['Referer', from.url.replace(/#.*$/, '')])
  }
  const keepsMethod = keepsBody || from.method === 'GET' || from.method === 'HEAD'
  return {
    ...from,
    method: keepsMethod ? from.method : 'GET',
    url: target.href,
    headers,
    body: keepsBody ? from.body : null,
    redirectedFrom: first,
    spentMs: (from.spentMs ?? 0) + reply.timings.blocked + reply.timings.duration,
  }
}

const DIGEST_ALGORITHMS: Readonly<Record<string, string>> = { MD5: 'md5', 'SHA-256': 'sha256' }

/**
 * Returns the Authorization header that answers the challenge in a 401 response (RFC 7616). Returns null if the server
 * does not ask for digest authentication.
 */
function digestAuthorization(request: ScriptRequest, reply: ScriptReply, credentials: string): string | null {
  const challenge = reply.headers.find(([name, value]) => isChallenge(name, value))?.[1]
  if (challenge === undefined) return null
  const { realm = '', nonce = '', qop, opaque, algorithm = 'MD5' } = challengeParameters(challenge)
  const [, base = '', session] = /^(.*?)(-sess)?$/i.exec(algorithm) ?? []
  const hashName = DIGEST_ALGORITHMS[base.toUpperCase()]
  if (hashName === undefined) return null
  const hash = (...parts: string[]): string => createHash(hashName).update(parts.join(':')).digest('hex')

  const at = credentials.indexOf(':')
  const [user, password] = at < 0 ? [credentials, ''] : [credentials.slice(0, at), credentials.slice(at + 1)]
  const uri = requestPath(request.url, new URL(request.url))
  const cnonce = randomBytes(8).toString('hex')
  const secret = session === undefined ? hash(user, realm, password) : hash(hash(user, realm, password), nonce, cnonce)
  const target = hash(request.method, uri)
  const hasQop = qop?.split(',').some((one) => one.trim() === 'auth') === true
  const response = hasQop ? hash(secret, nonce, '00000001', cnonce, 'auth', target) : hash(secret, nonce, target)

  const fields = { username: user, realm, nonce, uri, response, ...(opaque === undefined ? {} : { opaque }) }
  const quoted = Object.entries(fields).map(([name, value]) => `${name}="${value.replace(/["\\]/g, '\\$&')}"`)
  const plain = [`algorithm=${algorithm}`, ...(hasQop ? ['qop=auth', 'nc=00000001', `cnonce="${cnonce}"`] : [])]
  return `Digest ${[...quoted, ...plain].join(', ')}`
}

function isChallenge(name: string, value: string): boolean {
  return name.toLowerCase() === 'www-authenticate' && /^digest /i.test(value)
}

function challengeParameters(challenge: string): Partial<Record<string, string>> {
  const pairs = challenge.slice('digest '.length).matchAll(/([\w-]+)\s*=\s*(?:"((?:[^"\\]|\\.)*)"|([^\s,]+))/g)
  return Object.fromEntries(
    [...pairs].map(([, name = '', quoted, plain = '']) => [
      name.toLowerCase(),
      quoted === undefined ? plain : quoted.replace(/\\(.)/g, '$1'),
    ]),
  )
}
