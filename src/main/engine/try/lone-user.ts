import { randomInt } from 'node:crypto'
import { CookieJar, type CookieSite } from '../../../shared/cookies.ts'
import type { Reply } from '../../../shared/contract/try-event.ts'
import { parseDuration } from '../../../shared/duration.ts'
import { urlHost } from '../../../shared/task/request/url-host.ts'
import type { Workload } from '../../../shared/task/workload.ts'
import { literally } from '../../../shared/task/expressions/template-text.ts'
import { ContentDecoder } from '../measure/content-decoder.ts'
import { compileRequest } from '../request/compile-request.ts'
import { requestValues } from '../request/drawn-values.ts'
import { decideLane } from '../transport/choose-lane.ts'
import { headerValues } from '../transport/common/response-head.ts'
import { exchangeOnce } from '../transport/exchange-once.ts'
import { loadChallengeLane, loadLane } from '../transport/load-lane.ts'

/**
 * Sends requests one at a time as one user: with the engine that later sends the load, and with the cookies of the
 * responses. It follows no redirects. Throws AppError `cannot-start` if there is no access token.
 * @param maxBodyBytes longer responses are cut.
 */
export function loneUser(maxBodyBytes: number): (task: Workload) => Promise<Reply> {
  const jar = new CookieJar()
  const decoder = new ContentDecoder(maxBodyBytes)
  let token: string | undefined
  return async (task) => {
    const url = new URL(task.request.url)
    const site: CookieSite = { secure: url.protocol === 'https:', host: urlHost(url), path: url.pathname + url.search }
    const { cookie: written = '', ...headers } = Object.fromEntries(
      Object.entries(task.request.headers).map(([name, value]) => [/^cookie$/i.test(name) ? 'cookie' : name, value]),
    )
    const cookie = [written, literally(jar.headerFor(site))].filter((one) => one !== '').join('; ')
    const spec: Workload = {
      ...task,
      request: { ...task.request, headers: { ...headers, ...(cookie !== '' && { cookie }) } },
      transport: { ...task.transport, follow: false },
    }
    if (spec.auth?.type === 'oauth2')
      token ??= (await (await import('../request/access-token.ts')).fetchToken(spec, spec.auth)).text
    const values = requestValues(spec, randomInt(2 ** 32), new Map())
    const request = compileRequest(spec, { ...values, token: () => token ?? '' })
    const { lane } = await decideLane(spec, request)
    const outcome = await exchangeOnce(await (request.login ? loadChallengeLane() : loadLane(lane)), request, {
      timeoutMs: parseDuration(spec.transport.timeout) ?? 10_000,
      keepAlive: false,
      maxBodyBytes,
    })
    if (!outcome.ok) return { error: outcome.error.message, kind: outcome.error.kind }
    const { response } = outcome
    const exchange = { ...response, responseTimeMs: response.totalMs }
    decoder.decode(exchange)
    const head = response.head?.toString('latin1') ?? ''
    for (const field of headerValues(head, 'set-cookie')) jar.set(field, site)
    return { status: response.status, headers: headersIn(head), body: exchange.body?.toString('utf8') ?? '' }
  }
}

/** Leaves out `Content-Encoding`, because the body has already been decoded. */
function headersIn(head: string): [string, string][] {
  return head
    .split('\r\n')
    .slice(1)
    .flatMap((line): [string, string][] => {
      const colon = line.indexOf(':')
      const name = line.slice(0, colon).toLowerCase()
      return colon < 1 || name === 'content-encoding'
        ? []
        : [[name, Buffer.from(line.slice(colon + 1).trim(), 'latin1').toString('utf8')]]
    })
}
