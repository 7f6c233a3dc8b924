import { remembered } from './remembered.ts'

/** Returns the localStorage key for a task's unsaved changes. `id` is null for a new task. */
export function draftKey(id: string | null): string {
  return `stampede.draft.3.${id ?? 'new'}`
}

/** Whether the editor has unsaved changes to this task. */
export function hasDraft(id: string): boolean {
  return remembered(draftKey(id)) !== null
}
