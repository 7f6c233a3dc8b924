import { problem, type Problem } from '../../../errors.ts'
import { msg } from '../../../messages/en/task.ts'
import { isRecord } from '../../../records.ts'
import type { TaskSpec } from '../../task.ts'
import { variablesUsed } from '../../values/template-problems.ts'

/**
 * A value that a task writes is a text. Reports those that are written as a number or a boolean and used in `{{json …}}`,
 * which would put them in quotes.
 * @param written the task, or one scenario with what it inherits. @param spec the same after parsing.
 */
export function typedLiteralProblems(written: Record<string, unknown>, spec: TaskSpec): Problem[] {
  const entriesOf = (group: string): [string, unknown][] =>
    Object.entries(isRecord(written[group]) ? written[group] : {}).map(([name, one]) => [
      `${group}.${name}`,
      isRecord(one) ? one['value'] : one,
    ])
  const literals = [...['vars', 'env', 'draw'].flatMap(entriesOf), ...assignments(written['flow'])].filter(
    ([, value]) => typeof value === 'number' || typeof value === 'boolean',
  )
  if (literals.length === 0) return []
  const asJson = variablesUsed(spec).flatMap((one) =>
    !('json' in one) ? [] : one.kind === 'data' ? `${one.data}.${one.column}` : `${one.kind}.${one.name}`,
  )
  return [...new Set(literals.map(([name]) => name))]
    .filter((name) => asJson.includes(name))
    .map((name) =>
      problem(
        name.startsWith('step.') ? 'flow' : name,
        msg('variable.jsonOfText', { variable: `{{json ${name}}}` }),
        msg('variable.jsonOrQuote', { variable: `{{${name}}}` }),
      ),
    )
}

function assignments(flow: unknown): [string, unknown][] {
  if (isRecord(flow) && typeof flow['set'] === 'string') return [[`step.${flow['set']}`, flow['value']]]
  return typeof flow === 'object' && flow !== null ? Object.values(flow).flatMap(assignments) : []
}
