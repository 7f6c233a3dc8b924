import { CookieJar, type CookieSite } from '../../../shared/cookies.ts'
import { parseDuration } from '../../../shared/duration.ts'
import { requireTaskSpec } from '../../../shared/task/schema/task-schema.ts'
import type { RequestSpec, TransportSpec } from '../../../shared/task/task.ts'
import { urlHost } from '../../../shared/task/request/url-host.ts'
import { ContentDecoder } from '../../engine/measure/content-decoder.ts'
import { compileRequest } from '../../engine/request/compile-request.ts'
import { decideLane } from '../../engine/transport/choose-lane.ts'
import { headerValues } from '../../engine/transport/common/response-head.ts'
import { exchangeOnce } from '../../engine/transport/exchange-once.ts'
import { loadLane } from '../../engine/transport/load-lane.ts'
import { answerOf, type Answer } from './recorded-request.ts'
import { onlyWorkload } from '../../../shared/task/workload.ts'

/** Sends one request of a recording again. Null: there was no response. */
export type Play = (request: RequestSpec) => Promise<Answer | null>

/** A long timeout, because only one request is sent at a time and none can be repeated. */
const TIMEOUT = '30s'
/** Longer responses are cut. */
const MAX_BODY = 4 * 2 ** 20

/** Plays requests as one user: with the engine that later sends the load, and with the cookies of the responses. */
export function createPlayer(transport: Partial<TransportSpec> = {}): Play {
  const jar = new CookieJar()
  const decoder = new ContentDecoder(MAX_BODY)
  return async (request) => {
    const url = new URL(request.url)
    const site: CookieSite = {
      secure: url.protocol === 'https:',
      host: urlHost(url),
      path: `${url.pathname}${url.search}`,
    }
    const { cookie: ofPage = '', ...headers } = Object.fromEntries(
      Object.entries(request.headers ?? {}).map(([name, value]) => [/^cookie$/i.test(name) ? 'cookie' : name, value]),
    )
    const cookie = [ofPage, jar.headerFor(site)].filter((one) => one !== '').join('; ')
    const spec = onlyWorkload(
      requireTaskSpec({
        load: { connections: 1, requests: 1 },
        request: { ...request, headers: { ...headers, ...(cookie === '' ? {} : { cookie }) } },
        transport: { timeout: TIMEOUT, ...transport, follow: false },
      }),
    )
    const compiled = compileRequest(spec, { seed: 1, data: new Map(), token: () => '' })
    const { lane } = await decideLane(spec, compiled)
    const outcome = await exchangeOnce(await loadLane(lane), compiled, {
      timeoutMs: parseDuration(spec.transport.timeout) ?? 10_000,
      keepAlive: false,
      maxBodyBytes: MAX_BODY,
    })
    if (!outcome.ok) return null
    const { response } = outcome
    const exchange = { ...response, responseTimeMs: response.totalMs }
    decoder.decode(exchange)
    const head = response.head?.toString('latin1') ?? ''
    for (const field of headerValues(head, 'set-cookie')) jar.set(field, site)
    return answerOf(response.status, headersIn(head), exchange.body?.toString('utf8') ?? '')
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
