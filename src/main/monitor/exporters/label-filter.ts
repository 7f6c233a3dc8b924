import { compileRe2 } from '../../engine/transport/common/pattern.ts'
import type { LabelMatcher } from '../../../shared/task/metric-selector.ts'
import type { Labels } from './raw-series.ts'

/** As in PromQL, a missing label is empty, and an expression must match the whole value. Throws if one is invalid. */
export function labelFilter(matchers: readonly LabelMatcher[]): (labels: Labels) => boolean {
  const tests = matchers.map(({ label, operator, value }) => {
    const matches = operator.endsWith('~') ? compile(value) : (text: string) => text === value
    const wanted = operator.startsWith('=')
    return (labels: Labels) => matches(Object.hasOwn(labels, label) ? labels[label]! : '') === wanted
  })
  return (labels) => tests.every((test) => test(labels))
}

function compile(source: string): (text: string) => boolean {
  // Alternatives of words and prefixes, which are all that the table uses, cannot backtrack and need no RE2.
  if (source.split('|').every((part) => /^[\w /-]*(\.\*)?$/.test(part))) {
    const simple = new RegExp(`^(?:${source})$`, 's')
    return (text) => simple.test(text)
  }
  const compiled = compileRe2(source, true)
  return (text) => compiled.matches(text)
}
