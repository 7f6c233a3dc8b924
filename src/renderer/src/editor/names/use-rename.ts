import { inject, onScopeDispose, provide, type InjectionKey } from 'vue'
import type { TaskForm } from '../draft/task-form.ts'
import { rename, settleNames, type Renamed } from './rename.ts'

const KEY: InjectionKey<TaskForm> = Symbol('renamed form')

/** A name is final when its field is left, or when a click has removed the row that had it too. */
export function provideRenaming(form: TaskForm): void {
  provide(KEY, form)
  const ending = new AbortController()
  for (const type of ['focusout', 'click']) addEventListener(type, () => settleNames(form), { signal: ending.signal })
  onScopeDispose(() => ending.abort())
}

/** Returns the function to call for each change of a field that holds a name. */
export function useRename(): (row: Renamed, typed: string) => void {
  const form = inject(KEY)!
  return (row, typed) => rename(form, row, typed)
}
