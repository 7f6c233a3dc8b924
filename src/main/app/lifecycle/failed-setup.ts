import { AppError, errorReason } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/script.ts'
import { summaryOfUnstarted } from '../../../shared/results/scenarios/scenarios-state.ts'
import type { Summary } from '../../../shared/results/summary.ts'
import { newRun } from '../../../shared/results/views/run-view.ts'
import { thresholdsOfScript } from '../../../shared/task/thresholds/written-thresholds.ts'
import { VERSION } from '../../../shared/version.ts'
import { thresholdsOfScenario } from '../../task-files/scripts/script-task.ts'
import type { FailedSetup } from './script-lifecycle.ts'
import { NO_RESULTS, withLifecycleResults } from './lifecycle-results.ts'

/** The result of a script whose `setup()` has failed. As in k6, it has what that function has measured. */
export function summaryOfFailedSetup(
  { runId, spec, setup, error, startedAt, ms }: FailedSetup,
  taskId: string,
): Summary {
  const { code } = error instanceof AppError ? error : { code: null }
  const key = code === 'script-failed' ? 'script.throwsAtStart' : code === 'script-aborted' && 'script.abortsAtStart'
  const [first, second] = [key && msg(key, { file: spec.script.file }), errorReason(error)]
  const failure = first === false ? second : msg('text.sentences', { first, second })
  const empty = summaryOfUnstarted(newRun({ id: taskId, spec }, runId, startedAt), VERSION, failure)
  const run = { ...empty.run, durationMs: ms, endedAt: new Date(startedAt + ms).toISOString() }
  return withLifecycleResults(
    { ...empty, run },
    { setup, teardown: NO_RESULTS, ofScenario: thresholdsOfScenario(spec), ofScript: thresholdsOfScript(spec.script) },
  )
}
