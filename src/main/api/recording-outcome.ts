import type { RecordingInput, RecordingPreview } from '../../shared/contract/recording.ts'
import type { Environment } from '../../shared/environments/environment.ts'
import { parseWrittenTask } from '../../shared/environments/written-task.ts'
import type { ParseResult, TaskSpec } from '../../shared/task/task.ts'
import { mergeRecording, transactionChanges } from '../../shared/task/upkeep/merge-recording.ts'
import type { Merged } from '../../shared/task/upkeep/merge-types.ts'
import { accountUse, withOtherAccounts } from '../../shared/task/upkeep/scenario-accounts.ts'
import { plannedTask } from '../../shared/task/upkeep/test-plan.ts'
import type { Visit } from './parts.ts'

/**
 * The task that a recording becomes, with the passwords of the recording.
 * @param stored the task that it goes into. Its masks stay.
 */
export function outcomeOfRecording(
  visit: Visit,
  { plan = {}, into }: RecordingInput,
  stored: TaskSpec | null,
  environments: readonly Environment[] = [],
): Merged {
  const recorded = plannedTask(visit.task(), plan, visit.reloads)
  if (into === undefined || stored === null) return { task: recorded, notes: [] }
  const { destination } = into
  const hasOwnAccounts = visit.view.result?.hasOwnAccounts === true
  const parse = (task: unknown): ParseResult<TaskSpec> => parseWrittenTask(task, environments)
  const options = { responses: visit.responses(), parse }
  const merged = mergeRecording(stored, recorded, destination, options)
  if (destination.as === 'scenario' || !hasOwnAccounts) return merged
  return withOtherAccounts(merged, stored, destination.scenario, recorded, parse)
}

export function previewOfRecording(
  visit: Visit,
  input: RecordingInput,
  stored: TaskSpec | null,
  environments: readonly Environment[] = [],
): RecordingPreview {
  const { task, notes } = outcomeOfRecording(visit, input, stored, environments)
  const destination = input.into?.destination
  const accounts = accountUse(task, destination?.as === 'scenario' ? destination.name : destination?.scenario, stored)
  return {
    notes,
    ...(accounts && { accounts }),
    ...(destination?.as === 'version' && {
      changes: transactionChanges(stored!, visit.task(), destination.scenario, visit.responses()),
    }),
  }
}
