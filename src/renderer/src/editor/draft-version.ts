import type { Task } from '../../../shared/task/task.ts'
import { draftKey } from '../stores/draft-key.ts'
import { remember, remembered } from '../stores/remembered.ts'

/** A draft notes the version of the task on which it is based, so that it never overwrites a newer one unasked. */

const keyOf = (id: string): string => `${draftKey(id)}.version`

/** For a stored task this is a hash (FNV-1a), because its runs change `updatedAt` too. */
export function versionOf({ file, spec }: Task): string {
  if (file !== undefined) return file.version
  const text = JSON.stringify(spec)
  let hash = 0x811c9dc5
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193)
  return String(hash)
}

/** Null if it is not known, as for drafts of earlier releases. */
export function versionOfDraft(id: string): string | null {
  return remembered(keyOf(id))
}

export function setVersionOfDraft(id: string, version: string): void {
  remember(keyOf(id), version)
}
