import { msg } from '../../../../shared/messages/en/results.ts'
import type { Message } from '../../../../shared/messages/message.ts'
import { OTHER_NAMES } from '../../../../shared/results/counting/found-names.ts'
import { OLDER_MAX_NAMES } from '../../../../shared/results/counting/unreported.ts'
import type { Summary } from '../../../../shared/results/summary.ts'
import { shownThreshold } from '../../../../shared/results/verdict/threshold-value.ts'

/** Reports that a script has used more names than get results of their own. */
export function groupedNames({ steps, checks }: Pick<Summary, 'steps' | 'checks'>): Message | null {
  // In a short list, such a name was chosen by the script.
  const lists = [steps.map(({ name }) => name), checks.map(({ expression }) => expression)].filter(
    ({ length }) => length > OLDER_MAX_NAMES,
  )
  const grouped = Object.values(OTHER_NAMES).filter((name) => lists.some((list) => list.includes(name)))
  return grouped.length === 0
    ? null
    : msg('warning.names-grouped', { names: grouped.map((name) => `"${name}"`).join(', ') })
}

/** Explains why a threshold has no value although there were responses. */
export function incompleteThreshold({ thresholds }: Pick<Summary, 'thresholds'>): Message | null {
  const first = thresholds.find(({ incomplete }) => incomplete)
  return first === undefined
    ? null
    : msg('warning.threshold-incomplete', { expression: shownThreshold(first).expression })
}
