import { computed, nextTick, ref, shallowRef, watch, type ShallowRef } from 'vue'
import { editInForm, type FormOptions } from '../../stores/documents/form.ts'
import { createReads } from '../../stores/reads.ts'
import { useTasks } from '../../stores/tasks.ts'
import type { EditedTask } from './edited-task.ts'
import { useOpenTasks } from './open-tasks.ts'
import type { TaskValue } from './task-value.ts'

/** Shows the document of a task in the form, and tells the editor how far it is saved. */
export function createSaving(form: TaskValue, options: FormOptions) {
  const openTasks = useOpenTasks()
  /** Null until a task is opened. */
  const edited = shallowRef<EditedTask | null>(null)
  const document = computed(() => edited.value?.document ?? null)
  /** The form does not hold the wanted task yet, so it must not be edited or run. */
  const isLoading = ref(false)
  const reads = createReads()
  editInForm(form, () => document.value, options)
  followList(edited)

  /**
   * Loads a task into the form, including its unsaved changes. If `id` is null, opens a new task.
   * @param isForImport an import is about to fill the new task.
   */
  async function open(id: string | null, isForImport = false): Promise<void> {
    reads.outdate()
    isLoading.value = true
    void leave()
    await reads.read(openTasks.open(id, isForImport), (opened) => {
      edited.value = opened
      isLoading.value = false
    })
  }

  /** Saves the changes at once, when the task is closed. Those that cannot be saved stay in the draft. */
  async function leave(): Promise<void> {
    if (document.value?.lacksSecrets === false) await document.value.save().catch(() => false)
  }

  /** Makes sure that all changes are saved. Returns the id of the task, or null if it is incomplete or has a conflict. */
  async function flush(): Promise<string | null> {
    const own = edited.value
    await nextTick()
    // The user may have typed during the first write.
    return own !== null && ((await own.document.save()) || (await own.document.save())) ? own.id.value : null
  }

  /** For a change that makes the project read a file of the task again. Problems are shown like those of any save. */
  async function saveAndShow(): Promise<void> {
    const own = document.value
    if ((await flush().catch(() => null)) !== null) own?.showStored()
  }

  return {
    document,
    id: computed(() => edited.value?.id.value ?? null),
    path: computed(() => edited.value?.path.value ?? null),
    changedPath: computed(() => edited.value?.changedPath ?? null),
    appliedText: computed(() => edited.value?.applied.value ?? null),
    state: computed(() => document.value?.state ?? 'new'),
    /** Why the forms cannot be saved. The YAML view shows what is wrong with a text. */
    saveError: computed(() => (form.typed === null ? (document.value?.error ?? null) : null)),
    isLoading,
    open,
    leave,
    flush,
    saveAndShow,
  }
}

/** The list of tasks follows every change, so it tells when the open one has another version, or is gone. */
function followList(edited: ShallowRef<EditedTask | null>): void {
  const tasks = useTasks()
  watch([edited, () => tasks.rows], ([own, rows]) => {
    if (own === null || own.id.value === null || !tasks.loaded) return
    // A lost connection is reported by its own banner.
    void own.document.refresh(rows.find(({ task }) => task.id === own.id.value)?.task.version).catch(() => undefined)
  })
}
