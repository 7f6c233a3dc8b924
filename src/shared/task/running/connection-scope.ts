import type { TaskSpec, TransportSpec } from '../task.ts'

export type ConnectionScope = NonNullable<TransportSpec['connectionScope']>

/** Who owns the connections of a task. */
export function connectionScopeOf({ transport, steps, script }: TaskSpec): ConnectionScope {
  return transport.connectionScope ?? (steps === undefined && script === undefined ? 'shared' : 'user')
}

/** If an iteration is a single request, a connection for each iteration is one without keep-alive. */
export function withScopeOfRequest(spec: TaskSpec): TaskSpec {
  const { transport, steps, script } = spec
  if (transport.connectionScope !== 'iteration' || steps !== undefined || script !== undefined) return spec
  return { ...spec, transport: { ...transport, keepAlive: false } }
}
