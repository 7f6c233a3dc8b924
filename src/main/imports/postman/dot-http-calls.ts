import { parseCheck } from '../../../shared/task/expressions/check.ts'
import { escaped } from '../common/extractions.ts'
import type { ScriptEffects } from './script-effects.ts'
import { NOTHING, type ScriptValue } from './script-values.ts'

/**
 * Translates the calls that the reader of .http files writes; `engine/code/dot-http.ts` executes them. Null stands for
 * whatever a task cannot express.
 */
export function dotHttpCall(effects: ScriptEffects, method: string, given: readonly ScriptValue[]): ScriptValue | null {
  const texts = given.map(textOf)
  if (texts.includes(null)) return null
  const [first, second, third, fourth, fifth] = texts as [string, string, string, string, string]
  if (method === 'letters') return { is: 'text', parts: [{ template: `{{string ${first} ${second}}}` }], isText: true }
  if (method === 'take' && first === 'response')
    return { is: 'text', parts: [{ extract: extractionOf(second, third) }] }
  const checks = method === 'assert' ? checksOf(second, third, fourth, fifth) : null
  if (checks === null || !checks.every((check) => parseCheck(check).ok)) return null
  effects.expect({ is: 'condition', yes: checks, no: null })
  return NOTHING
}

/** With the variables of a task, unless they come from the response that is checked. */
function textOf(value: ScriptValue): string | null {
  if (value.is === 'fixed') return String(value.value)
  if (value.is !== 'text') return null
  const texts = value.parts.map((part) =>
    typeof part === 'string'
      ? part.includes('{{')
        ? null
        : part
      : 'variable' in part && !part.isOfResponse
        ? `{{${part.variable}}}`
        : null,
  )
  return texts.includes(null) ? null : texts.join('')
}

function extractionOf(part: string, query: string): string {
  if (part === 'headers') return `header ${query.toLowerCase()}`
  return query === '*' ? 'body "(?s).+"' : query.startsWith('$') ? query : `xpath ${JSON.stringify(query)}`
}

const KINDS: Readonly<Record<string, string>> = {
  exists: 'truthy',
  isFalse: 'not truthy',
  isArray: 'array',
  isBoolean: 'boolean',
  isNumber: 'number',
  isString: 'string',
}

/** httpyac converts the expected text to the type of the value, so `7` equals both 7 and "7". */
function checksOf(kind: string, path: string, operator: string, expected: string): string[] | null {
  const isComparison = /^(?:[=!]=|[<>]=?)$/.test(operator)
  const isWhole = /^(?:0|-?[1-9]\d{0,14})$/.test(expected)
  const quoted = JSON.stringify(expected)
  if (kind === 'status' || kind === 'duration')
    return isComparison && isWhole ? [`${kind} ${operator} ${expected}${kind === 'duration' ? 'ms' : ''}`] : null
  if (kind === 'xpath') return null
  const isJson = kind === 'body' && path !== ''
  const subject = isJson ? `$.${path}` : kind === 'body' ? kind : `header ${path.toLowerCase()}`
  if (isJson && /\blength$/.test(path)) {
    const list = subject.replace(/\.length$/, '')
    return isComparison && isWhole ? [`${list} length ${operator} ${expected}`, `${list} is not object`] : null
  }
  if (Object.hasOwn(KINDS, operator))
    return isJson ? [`${subject} is ${KINDS[operator]}`] : operator === 'exists' ? [`${subject} matches "."`] : null
  if (expected === '') return null
  const hasVariable = expected.includes('{{')
  const start = hasVariable ? null : escaped(expected)
  if (operator === 'contains') return [`${subject} contains ${quoted}`]
  if (operator === 'matches') return hasVariable ? null : [`${subject} matches ${quoted}`]
  if (operator === 'startsWith' || operator === 'endsWith')
    return start === null
      ? null
      : [`${subject} matches ${JSON.stringify(operator === 'endsWith' ? `${start}$` : `^${start}`)}`]
  if (operator !== '==' && operator !== '!=')
    return isJson && isComparison && isWhole ? [`${subject} ${operator} ${expected}`] : null
  if (!isJson || hasVariable) return [`${subject} ${operator} ${quoted}`]
  if (isWhole || /^(?:true|false)$/.test(expected))
    return [`${subject} ${operator === '==' ? '' : 'not '}matches "^${expected}${isWhole ? '([.]0+)?' : ''}$"`]
  return /^(?:[-+.\d[{"]|null$|undefined$)/.test(expected) ? null : [`${subject} ${operator} ${quoted}`]
}
