import { computed, reactive } from 'vue'
import { useEnvironments } from '../../stores/environments.ts'
import { snapshotOf } from '../../stores/documents/form.ts'
import type { Draft } from './draft.ts'
import { textOfForm } from './task-text.ts'
import { rebased } from './task-value.ts'

/** The state of the YAML view. What is typed is a part of the task's document, which applies it as soon as it is valid. */
export function createTypedText(draft: Draft) {
  const { form } = draft
  const environments = useEnvironments()
  const ofTask = computed(() => draft.document?.base.value.wording ?? textOfForm(snapshotOf(form), environments.all))
  const merged = computed(() => form.typed && rebased(form.typed, ofTask.value))
  /** The forms have changed the same lines. */
  const isOutdated = computed(() => form.typed !== null && merged.value === null)
  const text = computed({
    get() {
      if (form.typed !== null) return merged.value ?? form.typed.text
      // An applied text stays as it was typed, until the task changes.
      return draft.appliedText?.result === ofTask.value ? draft.appliedText.text : ofTask.value
    },
    set(typed: string) {
      if (typed === text.value) return
      const isKept = isOutdated.value || draft.state === 'conflict'
      const from = isKept && form.typed !== null ? form.typed.from : ofTask.value
      // During a write, the text of the task is about to change.
      form.typed = typed === from && draft.state !== 'saving' ? null : { text: typed, from }
    },
  })

  return reactive({
    text,
    isOutdated,
    /** Why the typed text is not applied. */
    error: computed(() => (form.typed === null ? null : (draft.document?.error ?? null))),
    /** Lets the text replace what the forms have changed. */
    keep: (): void => void (form.typed = { text: text.value, from: ofTask.value }),
    discard: (): void => void (form.typed = null),
  })
}
