import type { MonitorSpec } from '../../src/shared/task/monitor.ts'
import { parseTaskSpec } from '../../src/shared/task/schema/task-schema.ts'
import type { TaskSpec } from '../../src/shared/task/task.ts'

/** A task with monitors, for tests that connect to nothing. */
export function monitoredTask(
  monitors: Omit<MonitorSpec, 'url'>[],
  thresholds: string[] = [],
  load: object = {},
): TaskSpec {
  const url = 'http://shop.invalid/'
  const parsed = parseTaskSpec({
    schema: 'stampede.task/1',
    name: 'shop',
    request: { url },
    load: { rate: 1, duration: '1m', ...load },
    thresholds,
  })
  if (!parsed.ok) throw new Error(parsed.problems[0]?.message)
  return { ...parsed.value, monitors: monitors.map((monitor) => ({ url, ...monitor })) }
}
