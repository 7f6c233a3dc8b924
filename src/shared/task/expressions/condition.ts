import { msg } from '../../messages/en/expressions.ts'
import { problem, type Problem } from '../../errors.ts'
import { formatComparison, parseComparison, type ComparisonExamples, type ValueComparison } from './check.ts'
import { show } from '../../suggest.ts'

/**
 * The condition of a block in the flow of a task. It compares an extracted or any other named value, with the
 * operators of checks on JSON values:
 *
 *     step.role == "admin" · step.count > 10 · step.next exists · step.name not matches "^test"
 *     users.role == "admin" · step.owner == "{{users.name}}"
 *
 * {@link parseCondition} parses it, {@link formatCondition} writes the canonical form.
 */
export interface Condition {
  /** Name of the extracted value, or of its field. */
  name: string
  /** Set if `name` is instead the whole name of another value, such as `users.role`. */
  isVariable?: true
  comparison: ValueComparison
}

/** `problem.path` is empty; the caller fills in the path of the condition. */
export type ParsedCondition = { ok: true; condition: Condition } | { ok: false; problem: Problem }

const EXAMPLES: ComparisonExamples = [msg('condition.example'), msg('condition.numberExample')]
const MAX_LENGTH = 4096
/** Also accepts the braces that the same value has in a request: `{{step.role}} == "admin"`. */
const VALUE =
  /^(?:([\p{L}_][\p{L}\p{N}_-]*(?:\.[\p{L}\p{N}_-]+)+)|\{\{\s*([^\s.{}]+(?:\.[^\s.{}]+)+)\s*\}\})(?![\p{L}\p{N}_.-])/u

export function parseCondition(text: string): ParsedCondition {
  const written = text.trim()
  if (written.length > MAX_LENGTH)
    return { ok: false, problem: problem('', msg('expression.tooLong', { most: MAX_LENGTH }), EXAMPLES[0]) }
  const match = VALUE.exec(written)
  if (match === null)
    return { ok: false, problem: problem('', msg('condition.noValue', { value: show(written) }), EXAMPLES[0]) }
  const subject = (match[1] ?? match[2])!
  const parsed = parseComparison(written.slice(match[0].length).trim(), subject, EXAMPLES)
  if (!parsed.ok) return parsed
  const comparison = parsed.check
  if ('value' in comparison && comparison.value === null)
    return {
      ok: false,
      problem: problem(
        '',
        msg('condition.null'),
        msg('hint.write', { text: `${subject} ${comparison.operator === '==' ? 'not exists' : 'exists'}` }),
      ),
    }
  const name = subject.replace(/^step\./, '')
  return { ok: true, condition: { name, comparison, ...(name === subject && { isVariable: true }) } }
}

export function formatCondition({ name, isVariable, comparison }: Condition): string {
  return `${isVariable ? '' : 'step.'}${name} ${formatComparison(comparison)}`
}

/** Whether the condition holds for a missing value, as `!=` and `not …` do. */
export function holdsWithoutValue({ comparison: { operator } }: Condition): boolean {
  return operator === '!=' || operator.startsWith('not ')
}
