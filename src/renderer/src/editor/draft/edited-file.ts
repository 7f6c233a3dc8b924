import { computed, ref, shallowRef } from 'vue'
import type { Task } from '../../../../shared/task/task.ts'
import { asAppError, useBridge } from '../../stores/bridge.ts'
import { draftKey } from '../../stores/draft-key.ts'
import { remember, remembered } from '../../stores/remembered.ts'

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

  /** The version of the task on which the form is based, also of a stored task. Empty if it is not known. */
  let version = ''

  /**
   * Returns whether the form is based on this version of the task.
   * @param hasDraft the form shows changes that may have been made to an earlier version.
   */
  function follow(task: Task | null, hasDraft = false): boolean {
    const current = task === null ? '' : versionOf(task)
    version = task !== null && hasDraft ? (versionOfDraft(task.id) ?? '') : current
    base.value = task?.file && { ...task.file, version: version || current }
    hasConflict.value = base.value?.version !== task?.file?.version
    isFileLost.value = false
    return version === current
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
  const markDraft = (id: string): void => setVersionOfDraft(id, version)
  return { base, follow, markDraft, save, resolve, shown: { file, path, hasConflict, isFileLost } }
}

const versionKey = (id: string): string => `${draftKey(id)}.version`

/** For a stored task this is a hash (FNV-1a), because its runs change `updatedAt` too. */
function versionOf({ file, spec }: Task): string {
  if (file !== undefined) return file.version
  const text = JSON.stringify(spec)
  let hash = 0x811c9dc5
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193)
  return String(hash)
}

/** Null if it is not known. */
function versionOfDraft(id: string): string | null {
  return remembered(versionKey(id))
}

/** A draft notes the version of the task on which it is based, so that it never overwrites a newer one unasked. */
function setVersionOfDraft(id: string, version: string): void {
  remember(versionKey(id), version)
}
