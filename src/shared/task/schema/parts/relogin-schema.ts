import { z } from 'zod'
import { problem, type Problem } from '../../../errors.ts'
import { msg } from '../../../messages/en/flow.ts'
import type { TaskSpec } from '../../task.ts'
import { durationMeta, field, readCount, readDuration, type Refuse } from './task-fields.ts'

export const reloginObject = z
  .strictObject({
    status: field(readStatuses, {
      type: ['integer', 'string', 'array'],
      items: { type: ['integer', 'string'] },
      description: 'After a response with this status, the user logs in again and repeats the step once.',
      examples: [401, [401, 302]],
    }).optional(),
    after: field(
      readDuration(1),
      durationMeta('The user logs in again when its login is this old.', ['15m']),
    ).optional(),
  })
  .meta({
    description: 'When a virtual user logs in again: with its steps with once: refresh, or else with once: user.',
  })

function readStatuses(value: unknown, refuse: Refuse): number | number[] | undefined {
  const read = (status: unknown): number | undefined => readCount(300, 599)(status, refuse)
  return Array.isArray(value) && value.length > 0 ? [...new Set(value.flatMap((one) => read(one) ?? []))] : read(value)
}

export function reloginProblems({ relogin, steps = [] }: TaskSpec): Problem[] {
  if (relogin === undefined)
    return steps.flatMap(({ once }, i) =>
      once === 'refresh' ? problem(`steps[${i}].once`, msg('refresh.needsRelogin'), msg('refresh.addRelogin')) : [],
    )
  if (relogin.status === undefined && relogin.after === undefined)
    return [problem('relogin', msg('relogin.empty'), msg('relogin.example'))]
  return steps.some(({ once }) => once === 'user')
    ? []
    : [problem('relogin', msg('relogin.needsLogin'), msg('relogin.markLogin'))]
}
