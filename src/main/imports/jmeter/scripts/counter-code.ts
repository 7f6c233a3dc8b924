import { keyOf, quoted } from '../code/written-code.ts'
import type { PlanElement } from '../document/plan.ts'
import { settingsCode, type PlanCode } from './plan-code.ts'
import { numberFormat } from '../variables/number-format.ts'

/** Counters and random variables whose limits are known only during the run. */

const LIMITS: Readonly<Record<string, string[]>> = {
  CounterConfig: ['CounterConfig.start', 'CounterConfig.incr', 'CounterConfig.end'],
  RandomVariableConfig: ['minimumValue', 'maximumValue'],
}

export function hasComputedLimits(element: PlanElement, { parts }: PlanCode, changing: ReadonlySet<string>): boolean {
  const texts = Object.hasOwn(LIMITS, element.type) ? limitsOf(element) : []
  return texts.some(
    (text) =>
      parts.values.namesIn(text).some((name) => changing.has(name)) ||
      (parts.values.isComputed(text) && parts.values.beforeRun(text) === null),
  )
}

function limitsOf({ type, properties }: PlanElement): string[] {
  return LIMITS[type]!.map((name) => properties.text(name).trim())
}

/** @param copy see `SetterReader.copies`. */
export function counterCode(element: PlanElement, plan: PlanCode, copy: number = 0): string {
  const { type, properties } = element
  const isCounter = type === 'CounterConfig'
  const limits = limitsOf(element).map((text) => plan.text(element, text))
  const settings = settingsCode({
    perUser: properties.flag('CounterConfig.per_user') && 'true',
    restarts: properties.flag('CounterConfig.reset_on_tg_iteration') && 'true',
  })
  const number = isCounter
    ? plan.call('nextCount', quoted(`${keyOf(element)} ${copy}`), ...limits, ...settings)
    : plan.call('__Random', ...limits)
  const format = properties.text(isCounter ? 'CounterConfig.format' : 'outputFormat')
  const { before, digits, after } = numberFormat(format, element, plan.parts)
  const padded = digits > 1 ? `${number}.replace(/\\d+/, (n) => n.padStart(${digits}, '0'))` : number
  const name = properties.text(isCounter ? 'CounterConfig.name' : 'variableName').trim()
  const text = [before && quoted(before), padded, after && quoted(after)].filter(Boolean).join(' + ')
  return plan.call('vars.put', plan.text(element, name), text)
}
