import { computed, reactive, ref } from 'vue'
import type { Problem } from '../../../../shared/errors.ts'
import { SerialQueue } from '../../../../shared/serial-queue.ts'

const APPLY_AFTER_MS = 500

export interface TextTarget {
  /** The text of the task as it is now. */
  read: () => string
  /** Makes the text the task. If it is invalid, returns its problems and changes nothing. */
  write: (text: string) => Promise<readonly Problem[]>
}

export interface Edit {
  text: string
  /** The text of the task when the user began to type, or when the edit was last applied. */
  base: string
  isApplied: boolean
}

export type TextEdit = ReturnType<typeof createTextEdit>

/** Applies a typed text to the task whenever it is valid, but never over changes that were made elsewhere. */
export function createTextEdit({ read, write }: TextTarget, unapplied: Edit | null = null) {
  const source = computed(read)
  const edit = ref(unapplied)
  const problems = ref<readonly Problem[]>([])
  const isWriting = ref(false)
  const isPending = computed(() => edit.value?.isApplied === false)
  const isOutdated = computed(() => isPending.value && !isWriting.value && edit.value?.base !== source.value)
  const queue = new SerialQueue()
  let timer: ReturnType<typeof setTimeout> | undefined
  const text = computed({
    // An applied text stays as it was typed, until the task changes.
    get: () => (edit.value && (isPending.value || edit.value.base === source.value) ? edit.value.text : source.value),
    set(typed) {
      edit.value = { text: typed, base: isPending.value ? edit.value!.base : source.value, isApplied: false }
      clearTimeout(timer)
      timer = setTimeout(() => void apply(), APPLY_AFTER_MS)
    },
  })

  /** Resolves with whether the task agrees with the text. */
  async function apply(isForced = false): Promise<boolean> {
    clearTimeout(timer)
    await queue.run(async () => {
      if (!isPending.value || (isOutdated.value && !isForced)) return
      const written = text.value
      isWriting.value = true
      const found = await write(written).finally(() => (isWriting.value = false))
      if (edit.value === null) return
      problems.value = found
      if (found.length === 0 || isForced) edit.value.base = source.value
      edit.value.isApplied = found.length === 0 && edit.value.text === written
    })
    return !isPending.value
  }

  function discard(): void {
    edit.value = null
    problems.value = []
  }

  return reactive({ text, edit, problems, isPending, isOutdated, apply, discard })
}
