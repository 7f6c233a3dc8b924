import type { Run } from '../../../../shared/results/run.ts'
import { partsOfRunNames } from '../../../../shared/task/steps/main-request.ts'
import type { Task } from '../../../../shared/task/task.ts'
import { hashOf } from '../../large-texts.ts'

const GUARD = '\uFFFD'
/** An unfinished character of UTF-8. It is read as {@link GUARD}, which has as many bytes. */
const GUARD_BYTES = Buffer.of(0xf0, 0x90, 0x80)

/** The fields of an encrypted task or run that stay readable, because the scripts in Redis search for them. */
export function readableFieldsOf(purpose: string, value: unknown): object {
  if (purpose === 'task') {
    const { status, runId, deletedAt } = value as Partial<Task> & { deletedAt?: number }
    return { guard: GUARD, status, runId, deletedAt }
  }
  if (purpose !== 'run') return {}
  const { pinned, baseline } = value as Run
  return { pinned, baseline, names: partsOfRunNames(value as Run).map(nameLabel) }
}

/**
 * An envelope as Redis stores it. Releases up to 0.5.0 take an encrypted task for missing, and would put their own copy in
 * its place. They write only if Redis still has the text that they have read, and with these bytes it never has.
 */
export function storedBytes(envelope: string): Buffer {
  const bytes = Buffer.from(envelope)
  const at = envelope.startsWith('2.') ? bytes.indexOf(`"guard":"${GUARD}`) : -1
  if (at >= 0) GUARD_BYTES.copy(bytes, at + '"guard":"'.length)
  return bytes
}

/** A name is often part of a URL, which can be secret. */
export function nameLabel(part: string): string {
  return hashOf(part).slice(0, 8)
}
