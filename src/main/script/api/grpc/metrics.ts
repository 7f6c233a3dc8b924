import type { GrpcEnd, GrpcRequest, ScriptMetric } from '../../host.ts'
import type { User } from '../user/virtual-user.ts'

const counter = (name: string): ScriptMetric => ({ name, type: 'counter', isTime: false })

/** The metrics that k6 has for gRPC. */
export const METRICS = {
  duration: { name: 'grpc_req_duration', type: 'trend', isTime: true } satisfies ScriptMetric,
  streams: counter('grpc_streams'),
  sent: counter('grpc_streams_msgs_sent'),
  received: counter('grpc_streams_msgs_received'),
}

/** Records how long a call took. As in k6, the value is tagged, so that thresholds can select certain calls. */
export function recordCall(user: User, request: GrpcRequest, { durationMs, code }: GrpcEnd): void {
  const [, service, method] = request.method.split('/')
  const measured = { service, method, name: request.method, status: code }
  user.host.record(METRICS.duration, durationMs, { ...measured, ...request.tags })
}
