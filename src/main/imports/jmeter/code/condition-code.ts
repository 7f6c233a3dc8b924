import { textParts } from '../../../java/jmeter-text.ts'
import type { PlanElement } from '../document/plan.ts'
import { CodeWriter } from './text-code.ts'
import { keyOf, quoted, refusal, type CodeOptions, type WrittenCode } from './written-code.ts'

/** With `isTestedAfter`, the first round of the loop is executed in any case. */
export type ConditionCode = WrittenCode & { isTestedAfter?: boolean }

/** A boolean expression for an If or a While controller. */
export function codeOfCondition(element: PlanElement, options: CodeOptions = {}): ConditionCode {
  const { type, properties } = element
  const text = properties.text(`${type}.condition`).trim()
  const key = keyOf(element)
  const writer = new CodeWriter({ ...options, key })
  try {
    if (type === 'WhileController') return whileCode(writer, text, key)
    if (properties.flag('IfController.useExpression'))
      return writer.finish(writer.call('isTrue', writer.text(textParts(text))))
    const value = writer.valueFunction(textParts(text), { language: 'javascript', globals: {} })
    return writer.finish(`${writer.call('javascriptText', value)} === 'true'`)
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
  return value.startsWith('variable(') ? { ...written, needsPrevious: true } : written
}
