import { formatDuration } from '../../../shared/duration.ts'
import { rate as rateText } from '../../../shared/format.ts'
import type { JoinedLoad } from '../../../shared/task/lists/joined-load.ts'
import type { TaskOutline } from '../../../shared/task/lists/listed-task.ts'
import type { Text } from '../locales/use-text.ts'

/** Returns a short description: `up to 220 req/s, 25 virtual users · 5m`. */
export function scenariosText(
  { rate, users: n, durationMs }: JoinedLoad,
  unit: TaskOutline['unit'],
  t: Text['t'],
): string {
  const parts = [
    ...(rate === 0 ? [] : [t('load.upTo', { rate: rateText(rate, unit) })]),
    ...(n === 0 ? [] : [t('scenarios.users', { n })]),
  ]
  return [parts.join(t('load.and')), ...(durationMs === null ? [] : [formatDuration(durationMs)])].join(' · ')
}
