import { AppError } from '../../../shared/errors.ts'
import { MAX_USERS } from '../../../shared/task/schema/parts/load-schema.ts'
import { readCount, type Refuse } from '../../../shared/task/schema/parts/task-fields.ts'
import { readScale } from '../../../shared/task/schema/variant-fields.ts'
import type { WantedLoad } from '../../../shared/task/schema/load-change.ts'

/** Reads a typed number of users or a factor. Throws AppError `bad-input`. */
export function readWantedLoad(setting: 'users' | 'scale', typed: string): WantedLoad {
  const refuse: Refuse = (message, hint) => {
    throw new AppError('bad-input', message, hint === undefined ? {} : { hint })
  }
  return { [setting]: (setting === 'users' ? readCount(0, MAX_USERS) : readScale)(typed, refuse) }
}
