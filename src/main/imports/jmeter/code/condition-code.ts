import { textParts } from '../../../java/jmeter-text.ts'
import type { PlanElement } from '../document/plan.ts'
import { CodeWriter } from './text-code.ts'
import { keyOf, quoted, refusal, type CodeOptions, type WrittenCode } from './written-code.ts'

export type ConditionCode = WrittenCode & {
  /** The first round of the loop is executed in any case. */
  isTestedAfter?: boolean
  /** If the condition is just one script: its function. */
  script?: string | undefined
}

/** A boolean expression for an If or a While controller. */
export function codeOfCondition(element: PlanElement, options: CodeOptions = {}): ConditionCode {
  const { type, properties } = element
  const text = properties.text(`${type}.condition`).trim()
  const key = keyOf(element)
  const writer = new CodeWriter({ ...options, key })
  try {
    if (type === 'WhileController') return whileCode(writer, text, key)
    if (properties.flag('IfController.useExpression')) {
      const value = writer.text(textParts(text))
      return { ...writer.finish(writer.call('isTrue', value)), script: scriptIn(text, value) }
    }
    const value = writer.valueFunction(textParts(text), { language: 'javascript', globals: {} })
    // Without a comparison, it may give a text such as TRUE, which is not true here.
    return {
      ...writer.finish(`${writer.call('javascriptText', value)} === 'true'`),
      script: /[=<>]/.test(text) ? value : undefined,
    }
  } catch (error) {
    return refusal(error, text)
  }
}

function whileCode(writer: CodeWriter, text: string, key: string): ConditionCode {
  const parts = textParts(text)
  const fixed = writer.fixed(parts)?.trim().toLowerCase()
  if (fixed === '' || fixed === 'last')
    return { ...writer.finish(writer.call('lastSampleOk')), isTestedAfter: fixed === '' }
  if (fixed !== undefined) return writer.finish(String(fixed !== 'false'))
  const value = writer.text(parts)
  const written = writer.finish(writer.call('repeats', quoted(key), `() => ${value}`))
  // A variable may be empty or LAST.
  return value.startsWith('variable(')
    ? { ...written, needsPrevious: true }
    : { ...written, script: scriptIn(text, value) }
}

function scriptIn(text: string, code: string): string | undefined {
  const [call] = textParts(text)
  return typeof call === 'object' && !call.given?.[1]?.some(Boolean) ? /^\w+Text\((.*)\)$/s.exec(code)?.[1] : undefined
}
