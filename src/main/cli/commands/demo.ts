import { AppError } from '../../../shared/errors.ts'
import { DEMO_NAME, demoSpec } from '../../../shared/task/demo-task.ts'
import { parseTaskSpec } from '../../../shared/task/schema/task-schema.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { rememberDemoTarget } from '../../app/demo-targets.ts'
import { startDemoTarget } from '../../demo/start.ts'
import type { RunFlags } from '../../task-files/sources/run-flags.ts'
import { readTask } from '../../task-files/read-task.ts'
import type { Entries } from '../../app/single-run/open-app.ts'
import { languageOf } from '../../config/language.ts'
import { bottleneckTask } from '../../demo/bottleneck-task.ts'

export interface DemoFlags extends RunFlags {
  bottleneck?: boolean
}

const SEE_CHARTS = {
  en: 'To see the charts, open the run in the console, or write its report:',
  'zh-CN': '要查看图表，可在控制台中打开这次运行，或生成报告：',
}

/** `stampede demo`: a run against the built-in target. Flags override the demo task. */
export async function demo({ bottleneck = false, ...flags }: DemoFlags, entries: Entries): Promise<number> {
  const { execute } = await import('./run.ts')
  const target = await startDemoTarget(entries.cli)
  try {
    // Ignores `target`, because STAMPEDE_TARGET may be set for other commands.
    const { target: _, ...own } = flags
    const spec = await (bottleneck ? shopTask : demoTask)(target.url, own, entries)
    const exitCode = await execute(async () => spec, flags, entries)
    await remember(spec.request.url, flags).catch(() => undefined) // the run has already reported a store that fails
    if (bottleneck && flags.quiet !== true) process.stderr.write(chartsHint(spec.name, flags))
    return exitCode
  } finally {
    target.close()
  }
}

async function remember(url: string, { dataDir }: RunFlags): Promise<void> {
  const store = await (await import('../../app/stored-data.ts')).openTasks(dataDir)
  await rememberDemoTarget(store, url).finally(() => store.close())
}

function chartsHint(name: string, { lang, dataDir }: RunFlags): string {
  const store = dataDir === undefined ? '' : ` --data-dir "${dataDir}"`
  return ` ${SEE_CHARTS[languageOf(lang)]}
   stampede serve --open${store}
   stampede report "${name}" -o report.html${store}
`
}

async function shopTask(url: string, flags: RunFlags, entries: Entries): Promise<TaskSpec> {
  return (await readTask(bottleneckTask(url, flags.duration), flags, entries)).spec
}

async function demoTask(url: string, flags: RunFlags, entries: Entries): Promise<TaskSpec> {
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
