import type { CompiledRequest } from '../common/compiled-request.ts'
import type { Lane, LaneOptions, LaneSink } from '../common/lane.ts'
import { SerialLane } from '../common/serial-lane.ts'
import { Http1Connection, http1PartsOf } from './http1-connection.ts'

/**
 * The raw HTTP/1.1 lane: TCP or TLS, one request at a time per connection. Throws AppError `bad-input` for an unusable
 * certificate.
 */
export function createHttp1Lane(request: CompiledRequest, options: LaneOptions, sink: LaneSink): Lane {
  const { traits, destination } = http1PartsOf(request, options, sink)
  return new SerialLane(
    (owner, dial, address, deadline) => new Http1Connection(owner, dial, address, traits, deadline),
    destination,
    options,
    sink,
  )
}
