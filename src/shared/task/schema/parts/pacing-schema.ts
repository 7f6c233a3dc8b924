import { problem, type Problem } from '../../../errors.ts'
import { msg } from '../../../messages/en/flow.ts'
import { show } from '../../../suggest.ts'
import { isClosed } from '../../load/load.ts'
import type { TaskSpec } from '../../task.ts'
import { formatThinkTime, parseThinkTime } from '../../steps/steps.ts'
import { field, type Refuse } from './task-fields.ts'

const MAX_PACING_MS = 24 * 3_600_000

export const pacingField = field(readPacing, {
  type: ['string', 'number'],
  minimum: 0,
  description: 'With steps and virtual users: each user starts one iteration in this time.',
  examples: ['30s', '20s-40s'],
})

function readPacing(value: unknown, refuse: Refuse): string | undefined {
  const time = typeof value === 'string' || typeof value === 'number' ? parseThinkTime(String(value)) : null
  return time === null || time.minMs < 1 || time.minMs > time.maxMs || time.maxMs > MAX_PACING_MS
    ? refuse(msg('pacing.invalid', { value: show(value) }), msg('pacing.example'))
    : formatThinkTime(time)
}

export function pacingProblems({ pacing, steps, load }: TaskSpec): Problem[] {
  if (pacing === undefined) return []
  if (steps === undefined) return [problem('pacing', msg('pacing.needsSteps'), msg('pacing.useSteps'))]
  return isClosed(load) ? [] : [problem('pacing', msg('pacing.withRate'), msg('pacing.useUsers'))]
}
