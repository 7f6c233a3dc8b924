import type { Run } from '../../../shared/results/run.ts'
import { partsOfRunNames } from '../../../shared/task/steps/main-request.ts'
import type { Task } from '../../../shared/task/task.ts'
import { hashOf } from '../large-texts.ts'

/** The fields of an encrypted task or run that stay readable, because the scripts in Redis search for them. */
export function readableFieldsOf(purpose: string, value: unknown): object {
  if (purpose === 'task') {
    const { status, runId, deletedAt } = value as Partial<Task> & { deletedAt?: number }
    return { status, runId, deletedAt }
  }
  if (purpose !== 'run') return {}
  const { pinned, baseline } = value as Run
  return { pinned, baseline, names: partsOfRunNames(value as Run).map(nameLabel) }
}

/** A name is often part of a URL, which can be secret. */
export function nameLabel(part: string): string {
  return hashOf(part).slice(0, 8)
}
