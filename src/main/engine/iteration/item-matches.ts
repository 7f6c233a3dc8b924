import { inputError, problem } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/expressions.ts'
import type { Extraction } from '../../../shared/task/expressions/extraction.ts'
import { compileSelector } from '../../content/selectors.ts'
import type { Exchange } from '../measure/checks.ts'
import { utf8Of } from '../request/variable-places.ts'
import { compileGroupFinder } from '../transport/common/pattern.ts'
import { headerValues } from '../transport/common/response-head.ts'

/** One match of an extraction that has fields: a node of the document, or the groups of a regular expression. */
export interface Item {
  within?: object
  groups?: ReadonlyMap<string, string | null>
}

/** Throws AppError `bad-input`, also if one of the fields names a group that does not exist. */
export function compileItems(
  extraction: Extraction,
  fields: readonly Extraction[],
  path: string,
): (exchange: Exchange, max: number) => Item[] {
  if (extraction.source === 'markup') {
    const select = compileSelector(extraction.selector, path)
    return (exchange, max) => (select(exchange)?.nodes ?? []).slice(0, max).map((within) => ({ within }))
  }
  const finder = compileGroupFinder(('pattern' in extraction && extraction.pattern) || '', path)
  for (const field of fields)
    if (field.source === 'group' && !finder.names.includes(field.name))
      throw inputError([problem(path, msg('extract.groupUnknown', { value: field.name }), msg('extract.groupExample'))])
  return ({ head, body }, max) => {
    const texts =
      extraction.source === 'header'
        ? headerValues(head?.toString('latin1') ?? '', extraction.name).map(utf8Of)
        : body === null
          ? []
          : [body.toString('utf8')]
    return texts.flatMap((text) => finder.find(text, max)).map((groups) => ({ groups }))
  }
}
