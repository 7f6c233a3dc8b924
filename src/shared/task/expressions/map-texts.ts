import type { Check, ValueComparison } from './check.ts'
import type { MapTexts } from './expression-text.ts'
import type { Extraction } from './extraction.ts'
import { parseFullJsonPath } from './full-json-path.ts'
import { formatJsonPath, type JsonPath } from './json-path.ts'
import { isJsonTest } from './json-test.ts'
import type { Selector } from './selector.ts'
import { hasVariables } from './template-text.ts'

/** Where checks, conditions and extractions can have variables, and in which syntax. */

export const mapComparison: MapTexts<ValueComparison> = (comparison, change) => {
  if ('text' in comparison) return { ...comparison, text: change(comparison.text, syntaxOf(comparison.operator)) }
  if (!('value' in comparison) || typeof comparison.value !== 'string' || !hasVariables(comparison.value))
    return comparison
  return { ...comparison, value: change(comparison.value, 'text'), isUntyped: true }
}

export const mapCheck: MapTexts<Check> = (check, change) => {
  switch (check.subject) {
    case 'status':
      return 'value' in check && typeof check.value === 'string'
        ? { ...check, value: change(check.value, 'text') }
        : check
    case 'markup':
      return { ...mapComparison(check, change), subject: 'markup', selector: mapSelector(check.selector, change) }
    case 'json': {
      const path = mapPath(check.path, change)
      if (!isJsonTest(check)) return { ...mapComparison(check, change), subject: 'json', path }
      return 'part' in check && typeof check.part === 'string' && hasVariables(check.part)
        ? { ...check, path, part: change(check.part, 'text'), isUntyped: true }
        : { ...check, path }
    }
    default:
      return 'text' in check ? { ...check, text: change(check.text, syntaxOf(check.operator)) } : check
  }
}

export const mapExtraction: MapTexts<Extraction> = (extraction, change) => {
  const changed = { ...extraction }
  if (changed.source === 'json') changed.path = mapPath(changed.path, change)
  if (changed.source === 'markup') changed.selector = mapSelector(changed.selector, change)
  if (changed.source === 'input' || changed.source === 'meta') changed.name = change(changed.name, 'text')
  if ('pattern' in changed && changed.pattern !== null) changed.pattern = change(changed.pattern, 'pattern')
  if (changed.otherwise !== undefined) changed.otherwise = change(changed.otherwise, 'text')
  return changed
}

const mapSelector: MapTexts<Selector> = (selector, change) => ({
  ...selector,
  query: change(selector.query, selector.language),
})

const mapPath: MapTexts<JsonPath> = (path, change) => {
  const written = formatJsonPath(path)
  if (!hasVariables(written)) return path
  const query = change(written, 'jsonpath')
  const parsed = parseFullJsonPath(query)
  return parsed.ok && parsed.rest === '' ? parsed.path : { steps: [], query }
}

function syntaxOf(operator: string): 'pattern' | 'text' {
  return operator.endsWith('matches') ? 'pattern' : 'text'
}
