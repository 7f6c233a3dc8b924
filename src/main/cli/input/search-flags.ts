import type { CapacityInput } from '../../../shared/contract/contract.ts'
import { msg } from '../../../shared/messages/en/capacity.ts'
import { defaultTerms } from '../../../shared/task/running/search-plan.ts'
import { readHold, readLevel, wrongValue } from '../../../shared/task/schema/search-level.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import type { RunFlags } from '../../task-files/sources/run-flags.ts'

export type SearchInput = Omit<CapacityInput, 'id'> & Required<Pick<CapacityInput, 'by' | 'holdMs'>>

/**
 * The flags that change the task of a search. With a file, `--users` only says where a search by users starts, so the
 * scenarios, the pacing and the planned load stay as they are written.
 */
export function taskFlags(target: string | undefined, flags: RunFlags): RunFlags {
  const { users: _, ...others } = flags
  return flags.by === 'users' && flags.rate === undefined && target?.includes('://') === false ? others : flags
}

/** Throws AppError `bad-input`. */
export function searchInput(spec: TaskSpec, flags: RunFlags): SearchInput {
  const { by = defaultTerms(spec), ceiling, hold = '', users } = flags
  if (by !== 'users' && by !== 'rate') throw wrongValue('--by', msg('capacity.wrongBy', { text: by }))
  return {
    by,
    holdMs: readHold(hold, '--hold'),
    ...(flags.by === 'users' && users !== undefined && { fromRate: readLevel(users, 'users', '--users') }),
    ...(ceiling !== undefined && { ceiling: readLevel(ceiling, by === 'users' ? by : 's', '--ceiling') }),
  }
}
