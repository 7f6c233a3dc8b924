import type { TaskSpec, TransportSpec } from '../task.ts'
import type { Workload } from '../workload.ts'

export type ConnectionScope = NonNullable<TransportSpec['connectionScope']>

/** How many requests browsers send to one server at once over HTTP/1.1, each on a connection of its own. */
export const MAX_AT_ONCE = 6
/** Concurrent streams per connection. Most servers allow this many; if a server's limit is lower, that applies. */
export const STREAMS_PER_CONNECTION = 100

/** Who owns the connections of a task. */
export function connectionScopeOf({
  transport,
  steps,
  script,
}: Pick<TaskSpec, 'transport' | 'steps' | 'script'>): ConnectionScope {
  return transport.connectionScope ?? (steps === undefined && script === undefined ? 'shared' : 'user')
}

/** If an iteration is a single request, a connection for each iteration is one without keep-alive. */
export function withScopeOfRequest(spec: Workload): Workload {
  const { transport, steps, script } = spec
  if (transport.connectionScope !== 'iteration' || steps !== undefined || script !== undefined) return spec
  return { ...spec, transport: { ...transport, keepAlive: false } }
}
