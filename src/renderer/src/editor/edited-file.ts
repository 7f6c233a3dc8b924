import { computed, ref, shallowRef } from 'vue'
import type { Task } from '../../../shared/task/task.ts'
import { asAppError, useBridge } from '../stores/bridge.ts'
import { draftKey } from '../stores/draft-key.ts'

export type EditedFile = ReturnType<typeof createEditedFile>

/** The file of the task in the editor, in the version on which the form is based. */
export function createEditedFile() {
  const bridge = useBridge()
  const base = shallowRef<Task['file']>()
  const hasConflict = ref(false)
  /** The file is broken or gone. */
  const isFileLost = ref(false)
  const path = computed(() => base.value?.path ?? null)
  /** Null for stored tasks and for scripts. */
  const file = computed(() => {
    const { path = '', text } = base.value ?? {}
    return text === undefined
      ? null
      : { path, text, format: /\.json$/i.test(path) ? ('json' as const) : ('yaml' as const) }
  })

  /** @param hasDraft the form shows changes that may have been made to an earlier version. */
  function follow(task: Task | null, hasDraft = false): void {
    base.value = task?.file
    hasConflict.value = isFileLost.value = false
    if (task?.file === undefined) return
    const version = versionOfDraft(task.id, task.file.version, hasDraft)
    base.value = { ...task.file, version }
    hasConflict.value = version !== task.file.version
  }

  async function save(id: string, edit: { spec: unknown } | { text: string }): Promise<Task> {
    try {
      return await bridge.invoke('text' in edit ? 'project.saveText' : 'project.save', {
        id,
        version: base.value?.version ?? '',
        ...edit,
      })
    } catch (error) {
      hasConflict.value = asAppError(error).code === 'conflict'
      throw asAppError(error)
    }
  }

  const resolve = (id: string, spec: unknown, keep: 'file' | 'edit') =>
    bridge.invoke('project.resolve', { id, spec, keep })
  return { base, follow, save, resolve, shown: { file, path, hasConflict, isFileLost } }
}

/** Returns the version on which the draft is based. Without a draft, notes the current one for the next draft. */
function versionOfDraft(id: string, current: string, hasDraft: boolean): string {
  const key = `${draftKey(id)}.version`
  try {
    if (hasDraft) return localStorage.getItem(key) ?? current
    localStorage.setItem(key, current)
  } catch {
    // Without storage there are no drafts.
  }
  return current
}
