import { findHeader } from '../../../../shared/task/request/header-name.ts'
import { offeredSchemes, parseChallenges } from '../../../auth/challenges.ts'
import { DigestNonce } from '../../../auth/digest-nonce.ts'
import type { ScriptReply, ScriptRequest } from '../../host.ts'
import { requestPath } from '../../request-path.ts'
import { accountOf, decodeCredentials, NamedUrl } from './address.ts'
import { isSetCookie, storeCookies } from './cookies.ts'
import { errorTextOf, RequestError, UnsentReply } from './failures.ts'
import type { User } from '../user/virtual-user.ts'
import { addCookies, isSameName, nameTag, prepareCall, setHeader, type Call } from './prepare-call.ts'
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
    let next: ScriptRequest | null
    if (reply.status === 401 && call.usesDigest && !isAuthorized) {
      isAuthorized = true
      next = digestAnswer(call, request, reply)
    } else {
      next = redirects < call.redirects ? redirectedRequest(request, reply, call.request) : null
      if (next === null) break
      redirects++
      // Another host gets no answer, so its 401 is not expected either.
      if (call.usesDigest && new URL(next.url).hostname !== new URL(call.request.url).hostname) {
        isAuthorized = true
        next.isExpected = call.isExpected
      }
      addCookies(next, call.cookies, call.jar ?? user.jar)
    }
    request = next
    const latest = await user.host.send(request)
    if (request.flaw !== undefined) break
    reply = latest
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
    login: target.origin === new URL(first.url).origin ? first.login : undefined,
    spentMs: (from.spentMs ?? 0) + reply.timings.blocked + reply.timings.duration,
  }
}

/**
 * Returns the request that answers the challenge in a 401 response. As in k6, each call gets a nonce of its own. If the
 * server does not offer Digest, the request only counts as failed: the 401 itself was expected.
 */
function digestAnswer({ credentials, isExpected }: Call, request: ScriptRequest, reply: ScriptReply): ScriptRequest {
  const fields = reply.headers.filter(([name]) => isSameName(name, 'WWW-Authenticate'))
  const challenges = parseChallenges(fields.map(([, value]) => Buffer.from(value).toString('latin1')))
  const authorization = DigestNonce.from(challenges)?.authorization(accountOf(decodeCredentials(credentials!)), {
    method: request.method,
    uri: requestPath(request.url, new URL(request.url)),
    body: () => [Buffer.from(request.body ?? '')],
  })
  const answer = { ...request, headers: [...request.headers], isExpected }
  if (authorization === undefined)
    return {
      ...answer,
      flaw: `the server does not offer Digest, but ${offeredSchemes(challenges) || 'no login at all'}`,
    }
  setHeader(answer.headers, 'Authorization', Buffer.from(authorization, 'latin1').toString())
  return answer
}
