import { AppError } from '../../../shared/errors.ts'
import type { CapacityView } from '../../../shared/results/capacity.ts'
import type { App } from '../../app/app.ts'
import { withApp, type Entries } from '../../app/single-run/open-app.ts'
import { prepareTarget } from '../../app/single-run/prepare-target.ts'
import { terminalLanguage } from '../../config/language.ts'
import type { PreparedTask } from '../../../shared/task/running/prepared-task.ts'
import type { RunFlags } from '../../task-files/sources/run-flags.ts'
import { taskFlags } from '../../app/single-run/search-flags.ts'
import { EXIT } from '../output/exit-codes.ts'
import { announced } from '../output/preparation.ts'
import { withRequestLog } from '../output/request-log.ts'
import { SearchOutputs } from '../output/search-outputs.ts'
import { SearchProgress } from '../output/search-text.ts'
import { withScriptLog } from '../output/with-script-log.ts'
import { stopOnSignal } from './signals.ts'
import type { SingleTask } from '../../app/single-run/run-watch.ts'
import { followSearch, preparedSearch } from '../../app/single-run/follow-search.ts'
import { warningPrinter } from '../../config/print-warning.ts'
import { translate } from '../../../shared/locales/translate.ts'

/** `stampede capacity` and `stampede sweep`: prints the progress on stderr and the result on stdout. Resolves with the exit code. */
export async function capacity(target: string | undefined, flags: RunFlags, entries: Entries): Promise<number> {
  const outputs = new SearchOutputs(flags)
  const prepare = async (): Promise<PreparedTask> =>
    preparedSearch(announced(await prepareTarget(target, taskFlags(target, flags), entries), flags), flags)
  const find = async (app: App, task: PreparedTask): Promise<number> => {
    const view = await search(app, { id: await app.store(task, target), prepared: task }, flags)
    const [isWritten, code] = [await outputs.write(view), exitCodeOf(view)]
    return code === EXIT.passed && !isWritten ? EXIT.outputFailed : code
  }
  try {
    outputs.open()
    return await withScriptLog(flags, () =>
      withRequestLog(flags, (requestLog) => withApp(flags, entries, prepare, find, { requestLog })),
    )
  } finally {
    outputs.close()
  }
}

/** Runs a search to its end. The first Ctrl-C stops it cleanly. */
async function search(app: App, task: SingleTask, flags: RunFlags): Promise<CapacityView> {
  const progress =
    flags.quiet === true ? null : new SearchProgress(process.stderr, terminalLanguage(flags.lang), flags.color)
  const warn = warningPrinter(flags)
  const followed = followSearch(app, task, flags, {
    view: (view) => progress?.show(view),
    warning: (sentence) => warn(translate(terminalLanguage(flags.lang), sentence)),
  })
  const signals = stopOnSignal(followed.stop)
  try {
    return await Promise.race([
      followed.ended,
      signals.cut.then(() => {
        throw new AppError('cannot-start', 'The capacity search could not be stopped.')
      }),
    ])
  } finally {
    followed.close()
    signals.close()
    progress?.close()
  }
}

function exitCodeOf({ status, bounds, holds }: CapacityView): number {
  if (status === 'stopped') return EXIT.interrupted
  if (status === 'failed') return holds.at(-1)?.noResponse === true ? EXIT.noResponse : EXIT.couldNotStart
  if (bounds.limitedBy !== 'target' && bounds.limitedBy !== 'ceiling') return EXIT.notTrustworthy
  return bounds.holds === null ? EXIT.thresholdFailed : EXIT.passed
}
