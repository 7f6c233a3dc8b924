import { hasCode } from '../../../shared/task/code.ts'
import { hasScript } from '../../../shared/task/steps/steps.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { isSecondLaunchFor, saveCompiledCode } from '../../system/code-cache.ts'

/**
 * Caches the compiled code after a run of this task. Threads for code may not cache theirs: they execute users' code, and
 * other processes execute the cache. So their files are loaded here, where only the libraries run.
 */
export async function saveCodeOfRun(spec: TaskSpec): Promise<void> {
  if (hasScript(spec)) return saveCompiledCode('script')
  saveCompiledCode(spec.steps === undefined ? 'run' : 'steps')
  if (!hasCode(spec) || !isSecondLaunchFor('code')) return
  await import('../../engine/iteration/recorders/iteration-recorder.ts')
  await (await import('../../engine/code/lane/load-runtime.ts')).compileCodeRuntime()
  saveCompiledCode('libraries')
}
