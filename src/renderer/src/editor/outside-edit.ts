import { isSame } from '../../../shared/plain-input.ts'
import type { Task } from '../../../shared/task/task.ts'
import { snapshotOf } from './form-history.ts'
import { specInput, taskForm, type TaskForm } from './task-form.ts'

/** Changes that another screen has saved to a task, by its id. The next editor of the task can undo them. */
const edits = new Map<string, { before: TaskForm; after: unknown }>()

export function rememberEdit({ id, spec }: Task, before: TaskForm): void {
  edits.set(id, { before, after: specInput(taskForm(spec)) })
}

/** The form before such a change, unless the task has changed again since. */
export function formBeforeEdit(id: string | null, form: TaskForm): TaskForm | undefined {
  const edit = edits.get(id ?? '')
  return edit !== undefined && isSame(edit.after, specInput(snapshotOf(form))) ? edit.before : undefined
}
