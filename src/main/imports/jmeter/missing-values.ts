import { parseExtraction } from '../../../shared/task/expressions/extraction.ts'
import { argumentsOf } from './requests/arguments.ts'
import { extractedBy, type Extracted, type UsedNames } from './elements/extractors.ts'
import type { Sampler } from './samplers/sampler.ts'
import type { PlanElement } from './document/plan.ts'
import type { ThreadContext } from './flow/thread-context.ts'
import type { PlanValues } from './variables/values.ts'

/**
 * What each request extracts. In JMeter, no request fails because its extractor finds nothing. Without a default, the
 * variable stays as it is, and one that was never set is sent as `${name}`.
 */
export function extractionsOf(
  samplers: readonly Sampler[],
  values: PlanValues,
  used: UsedNames,
): Map<Sampler, Extracted[]> {
  const urls = samplers.map(({ element }) => unencodedIn(element)).join('\n')
  const controllers = new Set(samplers.flatMap(({ element }) => controllersAround(element)))
  const conditions = [...controllers].map(({ properties }) => properties.allText()).join('\n')
  const extracted = new Set<string>()
  const valueBefore = (name: string, { element }: Sampler): string | null => {
    const isRepeated = controllersAround(element).some(({ type }) => /^(?:While|Foreach)/.test(type))
    const written = `\${${name}}`
    if (extracted.has(name) || values.isSetByFlow(name) || isRepeated || conditions.includes(name)) return null
    // JMeter fails a request with braces in its URL without sending it, as a task does if a value is missing.
    return values.fixed(written) ?? (urls.includes(written) ? null : written)
  }
  return new Map(
    samplers.map((sampler) => {
      const own = extractedBy(sampler.scope, values, used).map((one) =>
        withFallback(one, valueBefore(one.name, sampler)),
      )
      for (const { name } of own) extracted.add(name)
      return [sampler, own]
    }),
  )
}

/** The variables that keep their value if an extractor finds nothing. */
export function keptIfMissing(
  samplers: readonly Sampler[],
  values: PlanValues,
  used: UsedNames,
): Pick<ThreadContext, 'kept' | 'keptInUrls'> {
  const urls = samplers.map(({ element }) => unencodedIn(element)).join('\n')
  const names = samplers.flatMap(({ scope }) =>
    extractedBy(scope, values, used)
      .filter((one) => withFallback(one, null) !== one)
      .map(({ name }) => name),
  )
  const keptInUrls = names.filter((name) => !values.isDefined(name) && urls.includes(`\${${name}}`))
  return { kept: names.filter((name) => !keptInUrls.includes(name)), keptInUrls }
}

/** @param before the value of the variable before the extraction; null to keep whatever it has. */
function withFallback(extracted: Extracted, before: string | null): Extracted {
  const { expression } = extracted
  const parsed = expression === null ? null : parseExtraction(expression)
  if (parsed?.ok !== true || parsed.extraction.otherwise !== undefined || parsed.extraction.source === 'group')
    return extracted
  return { ...extracted, expression: `${expression} or ${before === null ? 'keep' : JSON.stringify(before)}` }
}

/** The texts that a request puts into its URL as they are. */
function unencodedIn({ properties }: PlanElement): string {
  const query = properties.text('HTTPSampler.method') === 'GET' ? argumentsOf({ settings: [properties] }) : []
  return [properties.text('HTTPSampler.path'), ...query.map(({ value, isPlain }) => (isPlain ? '' : value))].join('\n')
}

function controllersAround({ parent }: PlanElement): PlanElement[] {
  return parent === null || /ThreadGroup$|TestPlan$/.test(parent.type) ? [] : [parent, ...controllersAround(parent)]
}
