import { metricLabels as english } from '../messages/en/threshold-metrics.ts'
import type { Language } from '../messages/message.ts'
import { metricLabels as chinese } from '../messages/zh-CN/threshold-metrics.ts'

type Labels = typeof english
type Use = keyof Labels['errors']
type NamesWith<U extends Use> = { [Name in keyof Labels]: U extends keyof Labels[Name] ? Name : never }[keyof Labels]

/** One label of each metric that thresholds can use, as entries of a dictionary. Their keys are `prefix` and the metric. */
export function thresholdMetricText<Prefix extends string, U extends Use>(
  prefix: Prefix,
  use: U,
): Record<`${Prefix}${NamesWith<U>}`, Record<Language, string>> {
  const names = Object.keys(english).filter((name) => use in english[name as keyof Labels]) as NamesWith<Use>[]
  const label = (labels: Partial<Record<Use, string>>): string => labels[use]!
  return Object.fromEntries(
    names.map((name) => [`${prefix}${name}`, { en: label(english[name]), 'zh-CN': label(chinese[name]) }]),
  ) as Record<`${Prefix}${NamesWith<U>}`, Record<Language, string>>
}
