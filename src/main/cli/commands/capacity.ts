import type { CapacityInput } from '../../../shared/contract/contract.ts'
import { AppError } from '../../../shared/errors.ts'
import type { CapacityView } from '../../../shared/results/capacity.ts'
import type { App } from '../../app/app.ts'
import { withApp, type Entries } from '../../app/single-run/open-app.ts'
import { prepareTarget } from '../../app/single-run/prepare-target.ts'
import { terminalLanguage } from '../../config/language.ts'
import type { PreparedTask } from '../../../shared/task/running/prepared-task.ts'
import type { RunFlags } from '../../task-files/sources/run-flags.ts'
import { searchInput, taskFlags, type SearchInput } from '../input/search-flags.ts'
import { EXIT } from '../output/exit-codes.ts'
import { announced } from '../output/preparation.ts'
import { withRequestLog } from '../output/request-log.ts'
import { SearchOutputs } from '../output/search-outputs.ts'
import { SearchProgress } from '../output/search-text.ts'
import { withScriptLog } from '../output/with-script-log.ts'
import { stopOnSignal } from './signals.ts'
import { withSearchPeak } from '../../api/search-peak.ts'
import { SOCKETS_NOTICE } from '../../app/cluster/socket-check.ts'
import { warningPrinter } from '../../config/print-warning.ts'
import { translate } from '../../../shared/locales/translate.ts'

/** `stampede capacity` and `stampede sweep`: prints the progress on stderr and the result on stdout. Resolves with the exit code. */
export async function capacity(target: string | undefined, flags: RunFlags, entries: Entries): Promise<number> {
  const outputs = new SearchOutputs(flags)
  let input: SearchInput
  const prepare = async (): Promise<PreparedTask> => {
    const task = await prepareTarget(target, taskFlags(target, flags), entries)
    input = searchInput(task.spec, flags)
    return withSearchPeak(announced(task, flags), input)
  }
  const find = async (app: App, task: PreparedTask): Promise<number> => {
    const view = await search(app, { ...input, id: await app.store(task, target) }, task, flags)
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
async function search(app: App, input: CapacityInput, task: PreparedTask, flags: RunFlags): Promise<CapacityView> {
  const { promise, resolve } = Promise.withResolvers<CapacityView>()
  const progress =
    flags.quiet === true ? null : new SearchProgress(process.stderr, terminalLanguage(flags.lang), flags.color)
  const off = app.on('capacity:changed', (view) => {
    progress?.show(view)
    if (view.status !== 'running') resolve(view)
  })
  const warn = warningPrinter(flags)
  const offNotices = app.on(
    'notice',
    ({ id, sentence }) => id.startsWith(SOCKETS_NOTICE) && warn(translate(terminalLanguage(flags.lang), sentence)),
  )
  const started = app.runner.search(input, task)
  const signals = stopOnSignal(async () => app.api['capacity.stop']({ id: (await started).id }))
  try {
    await started
    return await Promise.race([
      promise,
      signals.cut.then(() => {
        throw new AppError('cannot-start', 'The capacity search could not be stopped.')
      }),
    ])
  } finally {
    off()
    offNotices()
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
