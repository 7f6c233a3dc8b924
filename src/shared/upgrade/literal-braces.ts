import { defined, isRecord, ofEach } from '../records.ts'
import { nearest } from '../suggest.ts'
import { literally, ONCE, parseTemplate } from '../task/expressions/template-text.ts'
import { EXPRESSIONS } from '../task/masking.ts'
import type { RequestSpec, TaskSpec } from '../task/task.ts'
import { keepsBracesInVars } from '../task/schema/rules/unreplaced-braces.ts'
import { mapTaskAndScenarios } from '../task/parts.ts'

const EXPRESSION_FIELDS = new Set(['checks', 'extract', 'expect', 'if', 'until', 'while'])
const HOLDERS = new Set(['steps', 'request', 'flow', 'do', 'else', 'choose'])

/**
 * In format 1, braces were text in `vars`, in the names of fields, and in an expression if they named no value. Now they
 * need `{{'{{'}}`. Those that were meant as a variable are left as they are, so they are replaced or refused.
 */
export function withLiteralBraces(spec: TaskSpec): TaskSpec {
  const groups = ['vars', 'env', 'step', 'draw', ...Object.keys(spec.data ?? {})]
  const escaped = (written: string, content: string): string => {
    const [, group] = /^\s*([\w-]+)\./.exec(content) ?? []
    const isMeant =
      group === undefined
        ? parseTemplate(written.replace(ONCE, '{{$1}}')).ok
        : groups.includes(group) || nearest(group, groups) !== null
    return isMeant ? written : literally(written)
  }
  const visit = (value: unknown, isExpression: boolean): unknown => {
    if (typeof value === 'string') return isExpression ? value.replace(EXPRESSIONS, escaped) : value
    if (Array.isArray(value)) return value.map((one) => visit(one, isExpression))
    if (!isRecord(value)) return value
    return ofEach(value, (inner, key) => {
      const holdsExpressions = isExpression || EXPRESSION_FIELDS.has(key)
      if (holdsExpressions) return visit(inner, true)
      return HOLDERS.has(key) ? visit(key === 'request' ? withLiteralNames(inner as RequestSpec) : inner, false) : inner
    })
  }
  const changed = <Part extends Pick<TaskSpec, 'vars'>>(part: Part): Part => ({
    ...(visit(part, false) as Part),
    ...(part.vars && !keepsBracesInVars(spec) && { vars: visit(part.vars, true) }),
  })
  return mapTaskAndScenarios(spec, changed)
}

function withLiteralNames({ form, multipart, ...request }: RequestSpec): RequestSpec {
  const named = (name: string): string => (parseTemplate(name).ok ? name : literally(name))
  return defined<RequestSpec>({
    ...request,
    form: form && Object.fromEntries(Object.entries(form).map(([name, value]) => [named(name), value])),
    multipart: multipart?.map((part) => ({
      ...part,
      name: named(part.name),
      ...(part.filename && { filename: named(part.filename) }),
    })),
  })
}
