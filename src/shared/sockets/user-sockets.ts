import { reachedByCode } from '../environments/code-environment.ts'
import { scriptUrls } from '../environments/script-servers.ts'
import { urlOrigin } from '../environments/servers.ts'
import { isSecureUrl, protocolOf } from '../task/protocol.ts'
import { proxyTo } from '../task/request/allowed-hosts.ts'
import { endpointOf, serverOf } from '../task/request/url-host.ts'
import { connectionScopeOf, MAX_AT_ONCE, STREAMS_PER_CONNECTION } from '../task/running/connection-scope.ts'
import { withScopeOfRequest } from '../task/running/connection-scope.ts'
import { routeTo, type Route } from '../task/running/route.ts'
import { mentions } from '../task/script.ts'
import type { StepSpec } from '../task/task.ts'
import { blocksIn } from '../task/steps/flow.ts'
import { IN_BACKGROUND } from '../task/steps/hold.ts'
import { meanOfVisit } from '../task/workload/visit-length.ts'
import type { Workload } from '../task/workload.ts'

/** What only the run shows. Without these, the case with the fewest connections is taken. */
export interface Assumed {
  /** Servers that could offer HTTP/2 do not. */
  http1?: true
  /** Each user reaches all servers that a script or code names. */
  named?: true
}

/** The connections of one virtual user to one server. */
export interface UserSockets {
  /** Null if a script decides. */
  route: Route | null
  /** Less than 1 if users share a connection, or do not all need it at the same time. */
  connections: number
  /** For how long the user has them. */
  heldFor: 'user' | 'iteration' | 'request'
  /** How many of them this side closes in an iteration. Otherwise the server closes first, and has the TIME_WAIT. */
  closed: number
}

const NETWORK_MODULES = /k6\/(?:http|ws|net|(?:experimental\/)?(?:websockets|grpc))|httpx/

/** @param written a task without scenarios, or one scenario. */
export function userSockets(written: Workload, assumed: Assumed): UserSockets[] {
  const spec = withScopeOfRequest(written)
  const servers = serversOf(spec, assumed)
  return [...servers].map(([origin, steps]) => {
    const protocol = protocolOf(origin)
    const isHttp2 = usesHttp2(origin, spec, assumed)
    const heldFor = holderOf(origin, spec)
    const streams = steps.filter(({ request }) => request.stream !== undefined && request.hold === IN_BACKGROUND).length
    const atOnce = isHttp2 ? 1 : streams + (streams > 0 && streams === steps.length ? 0 : requestsAtOnce(spec, steps))
    const perVisit = steps.length === 0 ? 1 : meanOfVisit(spec, (step) => Number(steps.includes(step))).sum
    const sharers = servers.size * (isHttp2 && spec.transport.keepAlive ? STREAMS_PER_CONNECTION : 1)
    const connections = { user: atOnce, iteration: atOnce * Math.min(1, perVisit), request: 1 / sharers }[heldFor]
    const closesHttp = protocol === 'http' && !isHttp2 && heldFor === 'iteration'
    const closed = closesHttp ? connections : Number(protocol === 'tcp' && closesEachTime(spec))
    return { route: routeOf(origin, spec), connections, heldFor, closed }
  })
}

/** The origins, each with its steps. '' stands for the server of a script that names none, or several. */
function serversOf(spec: Workload, { named }: Assumed): Map<string, StepSpec[]> {
  const { script, steps, request } = spec
  const withoutSteps = (urls: string[]): Map<string, StepSpec[]> => new Map(urls.map((url) => [urlOrigin(url), []]))
  if (script !== undefined) {
    if (!mentions(script, NETWORK_MODULES)) return new Map()
    const found = withoutSteps(scriptUrls(script))
    return found.size === 1 || (named && found.size > 0) ? found : new Map([['', []]])
  }
  if (steps === undefined) return withoutSteps([request.url])
  const ofUsers = steps.filter(({ once = 'user' }) => once === 'user')
  const ofSteps = Map.groupBy(ofUsers, (step) => urlOrigin(step.request.url))
  return new Map([...withoutSteps(named ? reachedByCode(spec) : []), ...ofSteps])
}

function usesHttp2(origin: string, { transport }: Workload, { http1 }: Assumed): boolean {
  const [{ protocol }, url] = [transport, URL.parse(origin)]
  if (protocolOf(origin) !== 'http') return protocolOf(origin) === 'grpc'
  if (protocol !== 'auto') return protocol === 'http2'
  return (
    !http1 &&
    (url === null ? (transport.proxy ?? null) : proxyTo(transport, serverOf(url))) === null &&
    (origin === '' || isSecureUrl(origin))
  )
}

function holderOf(origin: string, spec: Workload): UserSockets['heldFor'] {
  if (protocolOf(origin) === 'websocket' && (spec.steps ?? spec.script) !== undefined) return 'user'
  const scope = connectionScopeOf(spec)
  return scope === 'shared' || !spec.transport.keepAlive ? 'request' : scope
}

function closesEachTime({ script, transport, request: { send, sendBase64, sendHex } }: Workload): boolean {
  return script === undefined && (!transport.keepAlive || (send ?? sendBase64 ?? sendHex) === undefined)
}

function requestsAtOnce({ flow }: Workload, steps: readonly StepSpec[]): number {
  const names = new Set(steps.map(({ name }) => name))
  const parallel = blocksIn(flow).map((block) =>
    'parallel' in block ? Math.min(MAX_AT_ONCE, block.parallel.filter((name) => names.has(name)).length) : 1,
  )
  const files = steps.map(({ embedded }) =>
    embedded === undefined ? 1 : ((embedded === true ? undefined : embedded.parallel) ?? MAX_AT_ONCE),
  )
  return Math.max(1, ...parallel, ...files)
}

function routeOf(origin: string, { transport }: Workload): Route | null {
  const url = URL.parse(origin)
  if (url === null) return null
  const server = serverOf(url)
  const proxy = URL.parse(proxyTo(transport, server) ?? '')
  return proxy === null ? routeTo(transport, server.host, server.port) : { ...endpointOf(proxy), addresses: null }
}
