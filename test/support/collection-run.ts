import { prepareRun } from '../../src/main/task-files/prepare-run.ts'
import { NO_FLAGS, type RunFlags } from '../../src/main/task-files/sources/run-flags.ts'
import { readTarget } from '../../src/main/task-files/sources/task-source.ts'
import type { TaskSpec } from '../../src/shared/task/task.ts'
import { runCode, type CodeRun } from './code-run.ts'
import { entries } from './entries.ts'

/** What `stampede run PATH --users 1` would execute, and its warnings. */
export async function preparedFile(
  path: string,
  given: Partial<RunFlags> = {},
): Promise<{ spec: TaskSpec; warnings: string[] }> {
  const flags = { ...NO_FLAGS, users: '1', ...given }
  const { spec, warnings } = await prepareRun(await readTarget(path, flags), { process: entries.process, flags })
  return { spec, warnings: warnings.map(({ path: place, message }) => `${place}: ${message}`) }
}

/** In the process of the test. */
export function runPrepared(spec: TaskSpec, iterations = 1): Promise<CodeRun> {
  const { load: _, request, checks, steps, ...task } = spec
  return runCode(
    { ...task, ...(steps === undefined ? { steps: [{ request, checks }] } : { steps, checks }) },
    { iterations },
  )
}
