import { AppError } from '../../../shared/errors.ts'
import { DEMO_NAME, demoSpec } from '../../../shared/task/demo-task.ts'
import { parseTaskSpec } from '../../../shared/task/schema/task-schema.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { rememberDemoTarget } from '../../app/demo-targets.ts'
import { startDemoTarget } from '../../demo/start.ts'
import type { RunFlags } from '../../task-files/sources/run-flags.ts'
import { readTask } from '../../task-files/read-task.ts'
import type { Entries } from '../../app/single-run/open-app.ts'

/** `stampede demo`: a run against the built-in target. Flags override the demo task. */
export async function demo(flags: RunFlags, entries: Entries): Promise<number> {
  const { execute } = await import('./run.ts')
  const target = await startDemoTarget(entries.cli)
  try {
    const exitCode = await execute(() => demoTask(target.url, flags, entries), flags, entries)
    await remember(target.url, flags).catch(() => undefined) // the run has already reported a store that fails
    return exitCode
  } finally {
    target.close()
  }
}

async function remember(url: string, { dataDir }: RunFlags): Promise<void> {
  const store = await (await import('../../app/stored-data.ts')).openTasks(dataDir)
  await rememberDemoTarget(store, url).finally(() => store.close())
}

async function demoTask(url: string, given: RunFlags, entries: Entries): Promise<TaskSpec> {
  // Ignores `target`, because STAMPEDE_TARGET may be set for other commands.
  const { target: _, ...flags } = given
  const base = demoSpec(url)
  const own = [flags.rate, flags.stage, flags.connections, flags.requests].some((flag) => flag !== undefined)
  const load = own ? {} : { rate: String(base.load.rate), duration: flags.duration ?? base.load.duration ?? '30s' }
  const { spec } = await readTask(url, { ...flags, ...load }, entries)
  return withDemoThresholds(spec, base.thresholds, flags)
}

function withDemoThresholds(spec: TaskSpec, thresholds: string[], flags: RunFlags): TaskSpec {
  const parsed = parseTaskSpec({ ...spec, name: flags.name ?? DEMO_NAME, thresholds: flags.threshold ?? thresholds })
  if (!parsed.ok) throw new AppError('bad-input', 'The demo task has problems:', { problems: parsed.problems })
  return parsed.value
}
