import { cssSelector, xpathSelector } from '../../common/selectors.ts'

/** Converts the selectors of a plan, whose libraries differ from the standards in a few points. */

const JSOUP_PART = /\[\s*([\w:-]+)\s*([*^$]?=)\s*("[^"]*"|'[^']*'|[^\]"']*?)\s*\]|:(eq|lt|gt)\((\d+)\)|:contains\(/g
/** In jsoup these take regular expressions. CSS has the same syntax with another meaning. */
const JSOUP_PATTERN = /:matches\(|~=(?!\s*["']?[\w/-]+["']?\s*\])/

/** Returns null if a task has no equivalent. jsoup ignores case in values and texts, and counts siblings from 0. */
export function jsoupSelector(written: string, attribute: string): string | null {
  if (attribute.startsWith('abs:') || JSOUP_PATTERN.test(written)) return null
  const plain = cssSelector(written, attribute)
  if (plain.startsWith('input ')) return plain
  const query = written
    .replaceAll('~=', '*=')
    .replace(JSOUP_PART, (_, name?: string, operator?: string, value?: string, place?: string, index?: string) => {
      if (value !== undefined)
        return `[${name!.replace(':', '\\:')}${operator}${/^["']/.test(value) ? value : `'${value}'`} i]`
      if (place === undefined) return ':icontains('
      const n = Number(index)
      return `:nth-child(${place === 'eq' ? n + 1 : place === 'lt' ? `-n+${n}` : `n+${n + 2}`})`
    })
  return cssSelector(query, attribute)
}

/** @param isTidy the plan reads HTML with Tidy, which adds no `tbody` to tables as browsers do. */
export function planXPath(query: string, aliases: string, isTidy: boolean): string {
  return xpathSelector(isTidy ? query.replace(/(\btable(?:\[[^\]]*\])*)\/tr\b/g, '$1/tbody/tr') : query, aliases)
}
