/** The condition of a block as form fields, such as `step.role`, `==` and `admin`. */
export interface ConditionForm {
  subject: string
  operator: string
  /** A text needs no quotes, unless it looks like a number, `true` or `false`. */
  value: string
}

const QUOTED = /^"(?:[^"\\]|\\["\\/bfnrt]|\\u[\da-f]{4})*"$/
const NUMBER_OR_BOOLEAN = /^(?:-?(?:0|[1-9]\d*)(?:\.\d+)?(?:e[+-]?\d+)?|true|false)$/

/** @param condition in its canonical form. */
export function conditionForm(condition: string): ConditionForm {
  const [, subject = condition, operator = '==', literal = ''] =
    /^(\S+) ((?:not )?\S+)(?: (.*))?$/s.exec(condition) ?? []
  const text = QUOTED.test(literal) ? (JSON.parse(literal) as string) : literal
  const isPlain = literalOf(operator, text) === literal && !/\p{Cc}/u.test(text)
  return { subject, operator, value: isPlain ? text : literal }
}

export function conditionText({ subject, operator, value }: ConditionForm): string {
  return `${subject.trim()} ${operator}${operator.endsWith('exists') ? '' : ` ${literalOf(operator, value)}`}`
}

function literalOf(operator: string, value: string): string {
  const isTyped = !/(contains|matches)$/.test(operator) && NUMBER_OR_BOOLEAN.test(value.trim())
  return isTyped || QUOTED.test(value) ? value : JSON.stringify(value)
}
