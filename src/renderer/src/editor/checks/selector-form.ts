import { formatSelector, type Selector } from '../../../../shared/task/expressions/selector.ts'

/** A form holds a selector as its query and a detail: the attribute for CSS, the namespaces for XPath. */

export function isSelector(kind: string): kind is Selector['language'] {
  return kind === 'css' || kind === 'xpath'
}

export function selectorDetail(selector: Selector): string {
  if (selector.language === 'css') return selector.attribute ?? ''
  return formatSelector({ ...selector, query: '' }).slice('xpath "" '.length)
}

export function selectorText(language: Selector['language'], query: string, detail: string): string {
  const after = language === 'css' ? detail.trim().replace(/^(?=[^@])/, '@') : detail.trim()
  return `${language} ${JSON.stringify(query)} ${after}`.trim()
}
