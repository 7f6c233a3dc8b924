import type { Language } from '../../../../shared/messages/message.ts'
import { signalName } from '../../../../shared/results/views/series-text.ts'
import { SIGNALS, type Signal } from '../../../../shared/task/signals.ts'

export function signalChoices(language: Language): { value: string; label: string }[] {
  return (Object.keys(SIGNALS) as Signal[]).map((value) => ({ value, label: signalName(value, language) }))
}
