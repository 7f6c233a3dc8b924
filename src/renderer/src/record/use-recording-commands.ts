import { useRouter } from 'vue-router'
import { refusedHost, useAllowHost } from '../composables/use-allow-host.ts'
import { asAppError } from '../stores/bridge.ts'
import { useText } from '../locales/use-text.ts'
import { UNDO_MS, useNotices } from '../stores/notices.ts'
import { useRecording } from '../stores/recording.ts'
import { useTasks } from '../stores/tasks.ts'

/** Commands of the recording that can fail or need a permission. */
export function useRecordingCommands() {
  const [recording, tasks, notices, router] = [useRecording(), useTasks(), useNotices(), useRouter()]
  const askToAllow = useAllowHost()
  const { t } = useText()

  /** Executes a command and shows its error. For a public host, it asks for permission and tries again. */
  async function attempt(command: () => Promise<void>, url = ''): Promise<void> {
    try {
      await command()
    } catch (error) {
      const refusal = asAppError(error)
      if (refusal.code !== 'target-not-allowed') return notices.showError(refusal)
      const host = refusedHost(refusal, url)
      askToAllow({ host, refusal, again: () => attempt(command, url), label: 'record.allowHost' })
    }
  }

  /** Saves the task and opens it. A task that was imported earlier from the same HAR file is deleted. */
  async function openInEditor(): Promise<void> {
    const { replaced, typedAccounts } = recording
    if (typedAccounts.trim() !== '') await recording.setAccounts(typedAccounts)
    const task = await recording.save()
    recording.replaced = null
    await router.push({ name: 'task', params: { id: task.id } })
    if (replaced !== null) await removeImport(replaced)
  }

  async function removeImport(id: string): Promise<void> {
    await tasks.remove(id)
    const undo = { label: t('shell.undo'), run: () => void tasks.restore(id).catch(notices.showError) }
    notices.show({ level: 'info', text: t('record.importRemoved'), action: undo }, UNDO_MS)
  }

  return { attempt, openInEditor }
}
