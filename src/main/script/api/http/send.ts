import type { ScriptReply, ScriptRequest } from '../../host.ts'
import { decodeCredentials, NamedUrl } from './address.ts'
import { isSetCookie, storeCookies } from './cookies.ts'
import { digestAuthorization } from './digest.ts'
import { errorTextOf, RequestError, UnsentReply } from './failures.ts'
import type { User } from '../user/virtual-user.ts'
import { addCookies, nameTag, prepareCall, setHeader, type Call } from './prepare-call.ts'
import { redirectedRequest } from './redirects.ts'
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
