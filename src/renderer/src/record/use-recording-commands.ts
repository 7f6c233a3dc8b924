import { refusedHost, useAllowHost } from '../composables/use-allow-host.ts'
import { asAppError } from '../../../shared/errors.ts'
import { useNotices } from '../stores/notices.ts'

/** Commands of the recording that can fail or need a permission. */
export function useRecordingCommands() {
  const notices = useNotices()
  const askToAllow = useAllowHost()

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

  return { attempt }
}
