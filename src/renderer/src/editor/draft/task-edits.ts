import { defineStore } from 'pinia'
import type { Task } from '../../../../shared/task/task.ts'
import { deepCopy } from '../fields/deep-copy.ts'
import { addEdit, noEdits, type Edits } from './form-history.ts'
import type { PageName, TabName } from './tabs.ts'
import { emptyForm, specInput, taskForm, type TaskForm } from './task-form.ts'

/** The page, the tab and the row of the tree in which an edit was made. */
export interface EditPlace {
  page: PageName
  tab: TabName
  key: string | undefined
}

export interface TaskEdits extends Edits<TaskForm, EditPlace> {
  /** The task as it was last opened or saved here, as JSON. */
  known: string
  /** See `trimmedSize`. Null until it is measured, which happens when another task is opened. */
  size: number | null
}

const MAX_TASKS = 30
/** For all tasks but the open one, in characters. */
const MAX_SIZE = 32_000_000
/** What a field of a form counts, besides its text. */
const FIELD_SIZE = 16

/** The edits of the tasks that were opened last. They are only in memory, because they can contain secrets. */
export const useTaskEdits = defineStore('task-edits', () => {
  /** By id, the most recent last. A new task has the id null. */
  const all = new Map<string | null, TaskEdits>()

  /**
   * Returns the edits of a task that is being opened. Whatever has changed it since it was last seen becomes one edit.
   * A screen that is about to change a task calls this too, so that the change can be undone.
   * @param draft its unsaved changes.
   * @param isOutside false if the editor has made that change itself, but not through the form.
   */
  function follow(task: Task | null, draft: TaskForm | null, isOutside = true): TaskEdits {
    const [id, known] = [task?.id ?? null, JSON.stringify(task?.spec ?? null)]
    const saved = (): TaskForm => ({ removed: [], ...(task === null ? emptyForm() : taskForm(task.spec)) })
    const form = deepCopy(draft === null ? saved() : { removed: [], ...draft })
    let edits = all.get(id)
    if (edits === undefined || (task === null && (draft === null || differ(edits.state, form))))
      edits = { ...noEdits(form), known, size: null }
    // A saved task comes back with masks and in its canonical form, which is no change.
    else if ((edits.known !== known || draft !== null) && differ(edits.state, form))
      addEdit(edits, { state: edits.state, isOutside }, form)
    // The draft hides what was saved elsewhere, and would replace it.
    else if (edits.known !== known && draft !== null) addEdit(edits, { state: saved() }, form)
    keep(id, Object.assign(edits, { known, size: null }))
    forgetOldest()
    return edits
  }

  /** Notes that the editor has saved a task, which may have got its id by that. */
  function saved(edits: TaskEdits, task: Task): void {
    edits.known = JSON.stringify(task.spec)
    if (all.get(task.id) !== edits) keep(task.id, edits)
  }

  function keep(id: string | null, edits: TaskEdits): void {
    for (const [other, one] of all) if (other === id || one === edits) all.delete(other)
    all.set(id, edits)
  }

  function forgetOldest(): void {
    let size = 0
    for (const [i, [id, edits]] of [...all].toReversed().slice(1).entries()) {
      size += edits.size ??= trimmedSize(edits)
      if (size > MAX_SIZE || i + 1 >= MAX_TASKS) all.delete(id)
    }
  }

  return { follow, saved }
})

function differ(one: TaskForm, other: TaskForm): boolean {
  return JSON.stringify(specInput(one)) !== JSON.stringify(specInput(other))
}

/** Drops the farthest edits of a task that is too large by itself. Returns its size, in which shared parts count once. */
function trimmedSize({ state, past, future, known }: TaskEdits): number {
  const seen = new Set<unknown>()
  const sizeOf = (value: unknown): number => {
    if (seen.has(value)) return FIELD_SIZE
    seen.add(value)
    if (typeof value === 'string') return FIELD_SIZE + value.length
    const parts: unknown[] = typeof value === 'object' && value !== null ? Object.values(value) : []
    return parts.reduce<number>((sum, part) => sum + sizeOf(part), FIELD_SIZE)
  }
  let size = known.length + sizeOf(state)
  for (const list of [past, future])
    for (let i = list.length - 1; i >= 0; i--) {
      const added = sizeOf(list[i]!.state)
      if (size + added > MAX_SIZE) {
        list.splice(0, i + 1)
        break
      }
      size += added
    }
  return size
}
