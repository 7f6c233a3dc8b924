import { defined } from '../../../../shared/records.ts'
import type { RateLimit } from '../../../../shared/task/task.ts'
import { byName, type Pair } from '../fields/pairs.ts'

/** The value is a rate, or stages in their short form: `30s:10, 1m:10`. */
export type LimitRow = Pair & Pick<RateLimit, 'per' | 'mode' | 'disabled'>

export function limitRows(limits: Record<string, RateLimit> = {}): LimitRow[] {
  return Object.entries(limits).map(([name, { rate, stages, ...settings }]) => ({
    name,
    value: stages?.map(({ duration, target }) => `${duration}:${String(target)}`).join(', ') ?? String(rate),
    ...settings,
  }))
}

/** Empty rows are left out. */
export function limitsInput(rows: readonly LimitRow[]): { rateLimits?: object } {
  const entries = rows
    .filter(({ name, value }) => name.trim() !== '' || value !== '')
    .map(({ name, value, per, mode, disabled }) => {
      const amount = value.includes(':')
        ? { stages: value.split(/,(?=[^,]*:)/).map((one) => one.trim()) }
        : { rate: value }
      return [
        name.trim(),
        defined<object>({ ...amount, per, mode: per === 'user' ? undefined : mode, disabled }),
      ] as const
    })
  return entries.length === 0 ? {} : { rateLimits: byName(entries) }
}

/** The names that a step or a block has, as typed with commas. */
export function limitNames(typed = ''): string[] {
  return typed.split(',').flatMap((name) => name.trim() || [])
}
