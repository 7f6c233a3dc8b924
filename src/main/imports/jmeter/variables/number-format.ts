import { literally } from '../../../../shared/task/expressions/template-text.ts'
import type { PlanNotes } from '../document/plan-notes.ts'
import type { PlanElement } from '../document/plan.ts'
import type { PlanValues } from './values.ts'

/** Reads a format such as `user_000`, whose zeros give the minimum number of digits. */
export function numberFormat(
  written: string,
  { place }: PlanElement,
  { values, notes }: { values: PlanValues; notes: PlanNotes },
): { before: string; digits: number; after: string } {
  const format = values.fixed(written)
  const [, before = '', zeros, after = ''] = /^([^0#.,;%']*)#*(0*)([^0#.,;%'E]*)$/.exec(format ?? '.') ?? []
  if (zeros === undefined) notes.skip(place, 'number-format')
  return { before: literally(before), digits: zeros?.length ?? 0, after: literally(after) }
}
