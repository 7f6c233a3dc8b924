import { escaped } from '../../common/extractions.ts'
import type { PlanElement } from '../document/plan.ts'
import type { CodeParts, PlanCode } from './plan-code.ts'

/**
 * A cookie manager saves each cookie that it receives as the variable `COOKIE_name`. JMeter needs the property
 * `CookieManager.save.cookies` for it, which is usually set in its installation. So a plan that reads one gets it.
 */

const PREFIX = 'COOKIE_'

/** Those that the elements read, and that nothing else sets. The prefix alone stands for names that code computes. */
export function cookieVariables(
  elements: readonly PlanElement[],
  { survey, values }: Pick<CodeParts, 'survey' | 'values'>,
): string[] {
  if (!elements.some(({ type }) => type === 'CookieManager')) return []
  const [reads, writes] = [survey.names(elements, 'reads'), survey.names(elements, 'writes')]
  const isComputed = reads.isOpen && elements.some(({ properties }) => properties.allText().includes(PREFIX))
  const named = [...reads.named].filter((name) => name.startsWith(PREFIX))
  return [
    ...named.filter((name) => !writes.named.has(name) && !values.isDefined(name)),
    ...(isComputed ? [PREFIX] : []),
  ]
}

/** Sets them after a request, from its response and those of its redirects. An empty value changes nothing. */
export function cookieCode(variables: readonly string[], plan: PlanCode): string {
  if (variables.length === 0) return ''
  const names = variables.includes(PREFIX)
    ? '[^=;\\s]+'
    : variables.map((one) => escaped(one.slice(PREFIX.length))).join('|')
  const pattern = new RegExp(`^(?i:set-cookie): *(${names}) *= *"?([^;"\\r\\n]*[^;"\\s])`, 'gm')
  return [
    `for (const sample of ${plan.call('allSamples')})`,
    `  for (const [, name, value] of sample.getResponseHeaders().matchAll(${pattern}))`,
    `    ${plan.call('vars.put', `'${PREFIX}' + name`, 'value')}`,
  ].join('\n')
}
