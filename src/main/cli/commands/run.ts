import { visibleLines } from '../../../shared/control-characters.ts'
import { AppError, errorReason } from '../../../shared/errors.ts'
import { translate } from '../../../shared/locales/translate.ts'
import { msg } from '../../../shared/messages/en/cluster.ts'
import { english, type Language } from '../../../shared/messages/message.ts'
import type { Summary } from '../../../shared/results/summary.ts'
import { hasScript } from '../../../shared/task/steps/steps.ts'
import type { App } from '../../app/app.ts'
import { saveCodeOfRun } from '../../app/single-run/save-code.ts'
import type { RunFlags } from '../../task-files/sources/run-flags.ts'
import { isScript as namesScript } from '../../task-files/sources/task-source.ts'
import { EXIT, exitCodeOf, exitCodeOfSignal } from '../output/exit-codes.ts'
import { openOutputs, withAllOutputs, type Outputs } from '../output/outputs.ts'
import { progressShows } from '../output/progress-form.ts'
import { painter } from '../output/terminal.ts'
import { terminalLanguage } from '../../config/language.ts'
import { withApp, type Entries } from '../../app/single-run/open-app.ts'
import { RunWatch, type SingleTask } from '../../app/single-run/run-watch.ts'
import { stopOnSignal } from './signals.ts'
import { OUTCOME_MARKS } from '../../../shared/results/ending.ts'
import { withRequestLog } from '../output/request-log.ts'
import type { ScriptSpec } from '../../../shared/task/script.ts'
import { msg as scriptMsg } from '../../../shared/messages/en/script.ts'
import { withScriptLog } from '../output/with-script-log.ts'
import { localPartsOf } from '../../task-files/scripts/local-scripts.ts'
import { prepareTarget } from '../../app/single-run/prepare-target.ts'
import { currentLogPipes } from '../../system/log-pipe.ts'
import { hasCode } from '../../../shared/task/code.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import type { PreparedTask } from '../../../shared/task/running/prepared-task.ts'
import { announced } from '../output/preparation.ts'
import { maskSpec } from '../../../shared/task/secrets/mask-spec.ts'
import { variantOf } from '../../../shared/task/load/load-variant.ts'

/**
 * `stampede run`: runs one task, on this machine or on a cluster. The result goes to stdout, progress to stderr.
 * Resolves with the exit code.
 */
export async function run(target: string | undefined, flags: RunFlags, entries: Entries): Promise<number> {
  return execute((all) => prepareTarget(target, all, entries), flags, entries, { target })
}

/**
 * Prepares a task and runs it to its end. Also used by `demo` and `task start`.
 * @param source what the user has named, or the id of the stored task.
 */
export async function execute(
  prepare: (flags: RunFlags) => Promise<PreparedTask>,
  given: RunFlags,
  entries: Entries,
  { target, id }: { target?: string | undefined; id?: string } = {},
): Promise<number> {
  const [isScript, isStored] = [target !== undefined && namesScript(target), id !== undefined]
  const flags = withAllOutputs(given, isScript)
  const outputs = openOutputs(flags)
  const showsSecond = (atMs: number): boolean => outputs.isLive || (flags.quiet !== true && progressShows(atMs))
  try {
    return await withLogs(flags, (requestLog) =>
      withApp(
        flags,
        entries,
        async () => announced(await prepare(flags), flags),
        async (app, prepared) =>
          follow(app, { id: id ?? (await app.store(prepared, target)), prepared, isStored }, flags, outputs),
        { isStored, requestLog, callsSummary: true, showsSecond },
      ),
    )
  } finally {
    outputs.close()
  }
}

function withLogs(flags: RunFlags, command: Parameters<typeof withRequestLog>[1]): Promise<number> {
  return withRequestLog(flags, (log) => withScriptLog(flags, () => command(log)))
}

/** Runs the task, and repeats it if `--fail-on worse` needs more runs to decide. Resolves with the exit code. */
async function follow(app: App, task: SingleTask, flags: RunFlags, outputs: Outputs): Promise<number> {
  const language = terminalLanguage(flags.lang)
  const spec = maskSpec(task.prepared.spec)
  if (app.address !== null && spec.script?.withheldEnv !== undefined) {
    const names = Object.keys(spec.script.env ?? {}).join(', ') || '–'
    process.stderr.write(`${translate(language, scriptMsg('script.variablesSent', { names }))}\n`)
  }
  // Read first, so that an unknown baseline fails before anything is sent.
  const baseline =
    flags.baseline === undefined
      ? null
      : await (
          await import('../input/stored.ts')
        ).readBaseline(flags.baseline, spec.name, app.api, task.prepared.environment, variantOf(spec), task.prepared)
  const gate =
    flags.failOn === undefined
      ? null
      : (await import('../../app/single-run/baseline-gate.ts')).openGate(
          flags,
          baseline,
          spec,
          printLine,
          app.storeNotices(),
        )
  for (;;) {
    const ended = await runOnce(app, task, flags, outputs).catch(async (error: unknown) => {
      await reportFailedSetup(app, task, spec, flags, outputs)
      throw error
    })
    if (typeof ended === 'number') return ended
    const { runId, signal } = ended
    // The run is over, so ignore a single Ctrl-C or SIGTERM: it would only lose the result.
    const signals = stopOnSignal(async () => undefined)
    try {
      const summary = gate !== null && signal === null ? await gate.judge(ended.summary, app) : ended.summary
      if ((signal ?? signals.received()) === null && gate?.needsAnotherRun(summary) === true) continue
      const printed = hasScript(spec) ? await summaryOfScript(app, spec.script, runId, summary) : null
      const run = outputs.needsRun ? ((await app.api['run.get']({ id: runId }).catch(() => null))?.run ?? null) : null
      const isWritten = await outputs.summary({ summary, spec, run, baseline }, language, flags.color, printed)
      if (printed !== null) await printProblems(summary, spec, language)
      gate?.explain()
      await saveCodeOfRun(spec)
      const exitCode = exitCodeOf(summary, signal)
      return exitCode === EXIT.passed && !isWritten ? EXIT.outputFailed : exitCode
    } finally {
      signals.close()
    }
  }
}

function printLine(line: string): void {
  process.stderr.write(`${line}\n`)
}

/** As in k6, a script whose `setup()` has failed gets its summaries. A pipeline would otherwise read those of an earlier run. */
async function reportFailedSetup(
  app: App,
  task: SingleTask,
  spec: TaskSpec,
  flags: RunFlags,
  outputs: Outputs,
): Promise<void> {
  const failed = app.scripts.failedSetup
  if (failed === null) return
  const summary = (await import('../../app/lifecycle/failed-setup.ts')).summaryOfFailedSetup(failed, task.id)
  const printed = await summaryOfScript(app, spec.script!, failed.runId, summary)
  const source = { summary, spec, run: null, baseline: null }
  await outputs.summary(source, terminalLanguage(flags.lang), flags.color, printed ?? '')
}

/** Prints the headline on stderr if the run has failed or has warnings, which a script's own summary does not say. */
async function printProblems(summary: Summary, spec: TaskSpec, language: Language): Promise<void> {
  const { tone } = OUTCOME_MARKS[summary.ending.outcome]
  if (tone === 'ok' || tone === 'plain') return
  const { headline, overviewIn } = await import('../output/overview-rows.ts')
  // The last lines of the script's log may still be on their way.
  await currentLogPipes()?.drain()
  process.stderr.write(`${headline(overviewIn(language, summary, spec), painter(process.stderr, false))}\n`)
}

interface EndedRun {
  runId: string
  summary: Summary
  signal: NodeJS.Signals | null
}

/**
 * Starts a run and shows it to its end. The progress view is loaded after the start, so that it does not delay the first
 * request. Resolves with an exit code if the run was stopped before it began.
 */
async function runOnce(app: App, task: SingleTask, flags: RunFlags, outputs: Outputs): Promise<EndedRun | number> {
  const language = terminalLanguage(flags.lang)
  const watch = new RunWatch(app, task)
  const stop = (): Promise<void> => watch.stop()
  const signals = stopOnSignal(stop)
  try {
    const started = await Promise.race([watch.start(), signals.cut])
    // Stopped during the setup() of a script.
    if (started === undefined) return exitCodeOfSignal(signals.received())
    const { runId } = started
    if (app.address !== null && task.prepared.starter?.onlyMachine === undefined && flags.quiet !== true)
      process.stderr.write(`${translate(language, msg('run.outlivesCommand', { runId }))}\n`)
    const { openProgress } = await import('../output/progress.ts')
    const progress = await openProgress({
      quiet: flags.quiet === true,
      hasScript: hasCode(task.prepared.spec),
      color: flags.color,
      language,
      setRate: (rate) => app.api['task.setRate']({ id: task.id, rate }),
      setLoad: (wanted) => app.api['task.setLoad']({ id: task.id, ...wanted }),
      stop,
    })
    const ended = watch.follow(runId, {
      view(view) {
        progress.show(view)
        outputs.view(view)
      },
      point({ point, events }) {
        progress.point(point, events)
        outputs.point(point)
      },
      notice: (notice) => progress.notice(notice),
    })
    await Promise.race([ended, signals.cut]).finally(() => progress.close())
    const { summary } = await watch.result(runId)
    return { runId, summary, signal: signals.received() }
  } catch (error) {
    // Stopped before a master had opened the run.
    if (signals.received() === null || !(error instanceof AppError) || error.code !== 'cannot-start') throw error
    process.stderr.write(`${visibleLines(english(errorReason(error)))}\n`)
    return exitCodeOfSignal(signals.received())
  } finally {
    watch.close()
    signals.close()
  }
}

/** Calls `handleSummary()`. Returns the text to print instead of the summary, or null to print the usual one. */
async function summaryOfScript(app: App, script: ScriptSpec, runId: string, summary: Summary): Promise<string | null> {
  const [{ k6DataOf }, { writeScriptSummary }] = await Promise.all([
    import('../../report/k6-data.ts'),
    import('../output/script-summary.ts'),
  ])
  try {
    const texts = await app.scripts.handleSummary(runId, (spec) => k6DataOf(summary, spec))
    return texts === null
      ? null
      : await writeScriptSummary(
          texts,
          process.cwd(),
          await app.scripts.scrubberOf(runId),
          localPartsOf(script)?.project,
        )
  } catch (error) {
    process.stderr.write(`${visibleLines(english(errorReason(error)))}\n`)
    return null
  }
}
