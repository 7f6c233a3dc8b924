import { hasDrafts } from './documents/drafts.ts'
import { remembered } from './remembered.ts'

/** Names the drafts of a task. `id` is null for a new task. */
export function draftKey(id: string | null): string {
  return `task.${id ?? 'new'}`
}

/** Where 0.5.0 and earlier releases have kept them, the newest first. An import has set new tasks aside. */
export function earlierDraftKeys(id: string | null): string[] {
  const keyOf = (name: string): string => `stampede.draft.3.${name}`
  const aside: string[] = []
  while (id === null && remembered(keyOf(`aside-${String(aside.length)}`)) !== null)
    aside.unshift(keyOf(`aside-${String(aside.length)}`))
  return [keyOf(id ?? 'new'), ...aside].filter((key) => remembered(key) !== null)
}

/** Whether an editor has unsaved changes to this task. */
export function hasDraft(id: string | null): boolean {
  return hasDrafts(draftKey(id)) || earlierDraftKeys(id).length > 0
}
