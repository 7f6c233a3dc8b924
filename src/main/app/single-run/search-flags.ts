import type { CapacityInput } from '../../../shared/contract/contract.ts'
import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/capacity.ts'
import { writtenRate } from '../../../shared/task/load/rate-text.ts'
import { defaultTerms } from '../../../shared/task/running/search-plan.ts'
import { readHold, readLevel, readLevels, wrongValue } from '../../../shared/task/schema/search-level.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import type { RunFlags } from '../../task-files/sources/run-flags.ts'

export type SearchInput = Omit<CapacityInput, 'id'> & Required<Pick<CapacityInput, 'by' | 'holdMs'>>

/**
 * The flags that change the task of a search. With a file, `--users` only says where a search by users starts, so the
 * scenarios, the pacing and the planned load stay as they are written. The same goes for the rates of a sweep.
 */
export function taskFlags(target: string | undefined, flags: RunFlags): RunFlags {
  const { users: _, ...others } = flags
  if (flags.levels !== undefined && flags.users === undefined && target?.includes('://') === false) {
    const { rate: __, ...ofFile } = others
    return ofFile
  }
  return flags.by === 'users' && flags.rate === undefined && target?.includes('://') === false ? others : flags
}

/** Moves the list of a sweep to `levels`, and leaves its first load in its place. Throws AppError `bad-input`. */
export function sweepFlags({ users, rate }: RunFlags): Pick<RunFlags, 'by' | 'levels' | 'users' | 'rate'> {
  const levels = rate ?? users
  if (levels === undefined) throw new AppError('bad-input', msg('sweep.needsLoads'), { hint: msg('sweep.example') })
  if (rate === undefined)
    return { by: 'users', levels, users: String(readLevels(levels, 'users', '--users').levels[0]) }
  if (users?.includes(',')) throw new AppError('bad-input', msg('sweep.twoLists'), { hint: msg('sweep.example') })
  const read = readLevels(levels, 's', '--rate')
  return { by: 'rate', levels, rate: String(writtenRate(read.levels[0]!, read.shownPer)) }
}

/** Throws AppError `bad-input`. */
export function searchInput(spec: TaskSpec, flags: RunFlags): SearchInput {
  const { by = defaultTerms(spec), ceiling, hold = '', users, levels } = flags
  if (by !== 'users' && by !== 'rate') throw wrongValue('--by', msg('capacity.wrongBy', { text: by }))
  const holdMs = readHold(hold, '--hold')
  if (levels !== undefined) return { by, holdMs, ...readLevels(levels, by === 'users' ? by : 's', `--${by}`) }
  return {
    by,
    holdMs,
    ...(flags.by === 'users' && users !== undefined && { fromRate: readLevel(users, 'users', '--users') }),
    ...(ceiling !== undefined && { ceiling: readLevel(ceiling, by === 'users' ? by : 's', '--ceiling') }),
  }
}
