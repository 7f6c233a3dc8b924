import { isRecord } from '../../../shared/records.ts'
import type { RunFlags } from '../sources/run-flags.ts'
import type { RawTask } from '../sources/task-source.ts'

/** Either flag switches tracing on. The other settings of the task stay. */
export function applyTracingFlags(raw: RawTask, { traceparent, traceLink: link }: RunFlags): void {
  if (traceparent !== true && link === undefined) return
  raw['tracing'] = { ...(isRecord(raw['tracing']) && raw['tracing']), ...(link !== undefined && { link }) }
}
