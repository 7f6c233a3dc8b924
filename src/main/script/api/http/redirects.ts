import { findHeader } from '../../../../shared/task/request/header-name.ts'
import type { ScriptReply, ScriptRequest } from '../../host.ts'

/** Headers that are sent only to the original host and its subdomains. */
const OF_HOST = new Set(['authorization', 'www-authenticate', 'proxy-authorization', 'proxy-authenticate'])

/**
 * Builds the request that follows a redirect, by the rules of k6. Returns null if the response is final. Cookies are
 * added later. Headers such as Content-Type are kept even if the body is dropped.
 * @param first the script's original request. Its credentials are sent only to its own host and subdomains.
 */
export function redirectedRequest(from: ScriptRequest, reply: ScriptReply, first: ScriptRequest): ScriptRequest | null {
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
