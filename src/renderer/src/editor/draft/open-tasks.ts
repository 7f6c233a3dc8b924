import { defineStore } from 'pinia'
import { onScopeDispose } from 'vue'
import type { Task } from '../../../../shared/task/task.ts'
import { useBridge } from '../../stores/bridge.ts'
import { hasDraft } from '../../stores/draft-key.ts'
import { useEnvironments } from '../../stores/environments.ts'
import { useTasks } from '../../stores/tasks.ts'
import { EditedTask, loadTexts, nullIfLost } from './edited-task.ts'

const MAX_TASKS = 30
/** For the steps of Undo of all tasks but the open one, in characters. */
const MAX_SIZE = 32_000_000
/** What a field of a form counts, besides its text. */
const FIELD_SIZE = 16

/** The tasks that this window has edited last. They keep their Undo, and go on saving after their editor is left. */
export const useOpenTasks = defineStore('open-tasks', () => {
  const stores = { bridge: useBridge(), tasks: useTasks(), environments: useEnvironments() }
  const { bridge, tasks } = stores
  /** The most recent first, each with its size once it is left. */
  let all: { edited: EditedTask; size?: number }[] = []
  const find = (id: string | null): EditedTask | undefined =>
    all.find(({ edited }) => edited.id.value === id && (id !== null || edited.document.isEdited))?.edited

  // A hidden tab has no connection for events. It gets a reset when it is shown again.
  const stops = [bridge.onConnection?.((now) => now === 'open' && saveAgain()), bridge.onReset?.(saveAgain)]
  onScopeDispose(() => {
    for (const stop of stops) stop?.()
    for (const { edited } of all) edited.document.close()
  })

  function saveAgain(): void {
    for (const { edited } of all) if (edited.document.isEdited) void edited.document.refresh().catch(() => undefined)
  }

  /**
   * Returns a task with its unsaved changes. Throws if it cannot be read and has none.
   * @param id null for a new task.
   * @param isBlank the new task must not be an unfinished one. That comes back later.
   */
  async function open(id: string | null, isBlank = false): Promise<EditedTask> {
    // A new task that is being saved is not new any more.
    if (id === null) await find(null)?.document.settled()
    if (id === null && isBlank) return keep(new EditedTask(stores, null, null))
    const known = find(id)
    await known?.document.refresh()
    const task = id === null || known !== undefined ? null : await tasks.get(id).catch(hasDraft(id) ? nullIfLost : null)
    const edited = await resumed(find(id) ?? keep(new EditedTask(stores, id, task)))
    // Tells why it is gone.
    if (edited.document.state === 'gone' && !edited.document.isEdited) await tasks.get(id!)
    return keep(edited)
  }

  async function resumed(edited: EditedTask): Promise<EditedTask> {
    if (edited.document.isEdited || !hasDraft(edited.id.value)) return edited
    await loadTexts()
    await edited.document.resumeDraft()
    return edited
  }

  /** For a screen that has replaced a task: Undo can bring back this version and its draft. */
  async function noteReplaced(before: Task): Promise<void> {
    const { document } = await resumed(find(before.id) ?? keep(new EditedTask(stores, before.id, before)))
    document.discard()
  }

  function keep(edited: EditedTask): EditedTask {
    let size = 0
    const others = all.filter((one, i) => {
      if (one.edited === edited) return false
      size += one.size ??= trimmedSize(one.edited)
      const isKept = one.edited.document.isEdited || (size <= MAX_SIZE && i + 1 < MAX_TASKS)
      if (!isKept) one.edited.document.close()
      return isKept
    })
    all = [{ edited }, ...others]
    return edited
  }

  return { open, noteReplaced }
})

/** Drops the farthest steps of a task that is too large by itself. Returns its size, in which shared parts count once. */
function trimmedSize({ document: { value, steps } }: EditedTask): number {
  const seen = new Set<unknown>()
  const sizeOf = (part: unknown): number => {
    if (seen.has(part)) return FIELD_SIZE
    seen.add(part)
    if (typeof part === 'string') return FIELD_SIZE + part.length
    const parts: unknown[] = typeof part === 'object' && part !== null ? Object.values(part) : []
    return parts.reduce<number>((sum, one) => sum + sizeOf(one), FIELD_SIZE)
  }
  let size = sizeOf(value)
  for (const list of [steps.past, steps.future])
    for (let i = list.length - 1; i >= 0; i--) {
      const added = sizeOf(list[i]!.value)
      if (size + added > MAX_SIZE) {
        list.splice(0, i + 1)
        break
      }
      size += added
    }
  return size
}
