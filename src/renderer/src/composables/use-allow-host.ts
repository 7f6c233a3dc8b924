import type { AppError } from '../../../shared/errors.ts'
import type { TextKey } from '../locales/index.ts'
import { useText } from '../locales/use-text.ts'
import { useNotices } from '../stores/notices.ts'
import { useSettings } from '../stores/settings.ts'

/**
 * Returns a function that asks for permission to send requests to a public host. After the user has allowed it, the
 * refused command is executed again.
 */
export function useAllowHost(): (question: {
  host: string
  refusal: AppError
  again: () => Promise<unknown>
  label?: TextKey
}) => void {
  const [settings, notices] = [useSettings(), useNotices()]
  const { t } = useText()

  async function allow(host: string, again: () => Promise<unknown>): Promise<void> {
    try {
      await settings.setHostAllowed(host, true)
      await again()
    } catch (error) {
      notices.showError(error)
    }
  }

  return ({ host, refusal, again, label = 'shell.allowHost' }) => {
    notices.show({
      level: 'warn',
      question: refusal,
      action: { label: t(label, { host }), run: () => void allow(host, again) },
    })
  }
}

/** The host that the refused command would reach. */
export function refusedHost(refusal: AppError, url: string): string {
  return refusal.problems[0]?.value ?? (URL.canParse(url) ? new URL(url).hostname : url)
}
