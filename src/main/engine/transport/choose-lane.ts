import { texts, type Text } from '../../../shared/messages/message.ts'
import { msg } from '../../../shared/messages/en/engine.ts'
import type { TLSSocket } from 'node:tls'
import { OWN_PAUSE_MS } from '../../../shared/cluster/timings.ts'
import { parseDuration } from '../../../shared/duration.ts'
import { protocolOf } from '../../../shared/task/protocol.ts'
import { proxyTo } from '../../../shared/task/request/allowed-hosts.ts'
import { hostPart, serverOf } from '../../../shared/task/request/url-host.ts'
import type { CompiledRequest } from './common/compiled-request.ts'
import { LaneFailure } from './common/failure.ts'
import type { LaneChoice, LaneName } from './common/lane-choice.ts'
import { SocketOpener } from './socket-opener.ts'
import type { Workload } from '../../../shared/task/workload.ts'

/** The protocol that a server chose with ALPN, or why it could not be asked. */
export type ProbedProtocol = { protocol: 'h2' | 'http/1.1' } | { failure: Text }

const PROTOCOL_NAMES = { tcp: 'TCP', websocket: 'WebSocket', grpc: 'gRPC' }

/**
 * Chooses the lane of a task, once per task. The reason is shown to the user.
 * @param protocolName the protocol chosen by the server, for a task that {@link needsProbe}.
 */
export function chooseLane(spec: Workload, protocolName: ProbedProtocol | null = null): LaneChoice {
  const { transport } = spec
  const protocol = protocolOf(spec.request.url)
  if (protocol !== 'http') return choice(protocol, msg('lane.scheme', { schemes: PROTOCOL_NAMES[protocol] }))
  if (transport.protocol === 'http2') return choice('http2', msg('lane.http2Wanted'))
  if (transport.protocol === 'http1') return choice('http1', msg('lane.http1Wanted'))
  if (isProxied(spec)) return choice('http1', msg('lane.proxy'))
  if (transport.follow) return choice('http1', msg('lane.http1Redirects'))
  if (protocolName === null) return choice('http1', msg('lane.plain'))
  if ('failure' in protocolName) return choice('http1', msg('lane.http1Unknown', { reason: protocolName.failure }))
  if (protocolName.protocol === 'h2') return choice('http2', msg('lane.http2Supported'))
  return choice('http1', msg('lane.http2Unsupported'))
}

function choice(lane: LaneName, reason: Text): LaneChoice {
  return { lane, ...texts({ reason }) }
}

/** True when the server decides which lane is used. This requires ALPN, hence TLS. */
export function needsProbe(spec: Workload): boolean {
  const { protocol, follow } = spec.transport
  return protocol === 'auto' && !follow && /^https:/i.test(spec.request.url) && !isProxied(spec)
}

function isProxied({ transport, request }: Workload): boolean {
  const url = URL.parse(hostPart(request.url))
  return url === null ? transport.proxy !== undefined : proxyTo(transport, serverOf(url)) !== null
}

/** Timeout of the probe. An unresponsive target must not delay the start; the run's results will show the problem. */
const PROBE_LIMIT_MS = 1_000

/** Chooses the lane of a task. If the task leaves the protocol open, a TLS handshake asks the server. */
export async function decideLane(spec: Workload, request: CompiledRequest): Promise<LaneChoice> {
  if (request.login !== undefined) return choice('http1', msg('lane.http1Login'))
  if (!needsProbe(spec)) return chooseLane(spec)
  const limitMs = Math.min(PROBE_LIMIT_MS, parseDuration(spec.transport.timeout) ?? PROBE_LIMIT_MS)
  const since = Date.now()
  const found = await probe(request, limitMs)
  // If this process was held up, the server had no chance to answer in time.
  const wasHeldUp = 'failure' in found && Date.now() - since > limitMs + OWN_PAUSE_MS
  return chooseLane(spec, wasHeldUp ? await probe(request, limitMs) : found)
}

async function probe(request: CompiledRequest, limitMs: number): Promise<ProbedProtocol> {
  const opener = new SocketOpener({ ...request, alpn: ['h2', 'http/1.1'] }, { timeoutMs: limitMs })
  try {
    const socket = (await opener.open()) as TLSSocket
    socket.destroy()
    return { protocol: socket.alpnProtocol === 'h2' ? 'h2' : 'http/1.1' }
  } catch (error) {
    if (!(error instanceof LaneFailure)) throw error
    return { failure: error.kind === 'connect-timeout' ? msg('lane.noAnswer') : error.failure.message }
  } finally {
    opener.close()
  }
}
