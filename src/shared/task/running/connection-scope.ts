import type { TaskSpec, TransportSpec } from '../task.ts'

export type ConnectionScope = NonNullable<TransportSpec['connectionScope']>

/** Who owns the connections of a task. */
export function connectionScopeOf({ transport, steps, script }: TaskSpec): ConnectionScope {
  return transport.connectionScope ?? (steps === undefined && script === undefined ? 'shared' : 'user')
}
