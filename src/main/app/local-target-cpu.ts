import { loopbackHosts } from '../../shared/environments/loopback-hosts.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import { otherProgramsMeter } from '../engine/threads/vitals.ts'

/** Measures the CPU of everything but Stampede. Null unless the task names `localhost` or a loopback address. */
export async function localTargetMeter(spec: TaskSpec): Promise<(() => number | null) | null> {
  const { hosts, isCertain } = await loopbackHosts(spec, async () => [])
  return hosts.length > 0 && isCertain ? otherProgramsMeter() : null
}
