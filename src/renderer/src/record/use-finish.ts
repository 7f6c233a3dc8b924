import { nextTick, ref } from 'vue'
import { useRouter } from 'vue-router'
import type { Task } from '../../../shared/task/task.ts'
import { useStart } from '../composables/use-start.ts'
import { useOpenTasks } from '../editor/draft/open-tasks.ts'
import { useText } from '../locales/use-text.ts'
import { UNDO_MS, useNotices } from '../stores/notices.ts'
import { useRecording } from '../stores/recording.ts'
import { useTasks } from '../stores/tasks.ts'
import { recordRoute } from '../stores/record-target.ts'
import type { Outcome } from './use-outcome.ts'

/** What follows once the recording is saved. */
export type Next = 'run' | 'edit' | 'record'

/** Saves the outcome of the review, and goes on. */
export function useFinish(outcome: Outcome) {
  const [recording, tasks, notices, router] = [useRecording(), useTasks(), useNotices(), useRouter()]
  const [{ start }, { t }] = [useStart(), useText()]
  const openTasks = useOpenTasks()
  const saving = ref(false)

  /** Null if a field has a problem, which the review shows. */
  async function save(): Promise<Task | null> {
    await recording.applyAccounts()
    await outcome.loadTask()
    await nextTick()
    await outcome.loadPreview()
    const { input, error, task: before } = outcome
    if (input === null || error !== null || recording.accountsError !== null) {
      await nextTick()
      document.querySelector<HTMLElement>('[data-finish] [aria-invalid="true"]')?.focus()
      return null
    }
    const saved = await recording.save(input)
    if (before !== null) await openTasks.noteReplaced(before)
    return saved
  }

  /** Deletes the task that was imported earlier from the same HAR file. */
  async function removeImport(id: string): Promise<void> {
    await tasks.remove(id)
    const undo = { label: t('shell.undo'), run: () => void tasks.restore(id).catch(notices.showError) }
    notices.show({ level: 'info', text: t('record.importRemoved'), action: undo }, UNDO_MS)
  }

  async function goOn({ id, spec }: Task, next: Next): Promise<void> {
    if (next === 'record') return void (await router.push(recordRoute({ as: 'scenario', task: id })))
    // If the run cannot start, the editor is the place to mend that.
    await router.push({ name: 'task', params: { id } })
    if (next === 'run') await start(id, spec.request.url)
  }

  async function finish(next: Next): Promise<void> {
    if (saving.value) return
    saving.value = true
    try {
      const { replaced } = recording
      const saved = await save()
      if (saved === null) return
      await goOn(saved, next)
      if (replaced !== null && replaced !== saved.id) await removeImport(replaced)
    } catch (error) {
      notices.showError(error)
    } finally {
      saving.value = false
    }
  }

  return { saving, finish }
}
