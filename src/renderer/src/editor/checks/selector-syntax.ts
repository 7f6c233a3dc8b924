import { problem, type Problem } from '../../../../shared/errors.ts'
import { msg } from '../../../../shared/messages/en/expressions.ts'
import { parseFullJsonPath } from '../../../../shared/task/expressions/full-json-path.ts'
import { hasVariables } from '../../../../shared/task/expressions/template-text.ts'

export const QUERY_EXAMPLES = { css: '#list a', xpath: '//order/@id', json: '$.token' } as const
export type QueryLanguage = keyof typeof QUERY_EXAMPLES

/** The parsers that a run uses. They are loaded when the first selector is shown. */
const PARSERS: Record<QueryLanguage, () => Promise<(query: string) => unknown>> = {
  json: async () => (await import('json-p3')).compile,
  css: async () => (await import('css-select')).compile,
  xpath: async () => ((await import('xpath')).default as unknown as { parse: (query: string) => unknown }).parse,
}

/** Finds a syntax error in a selector. One with variables is only checked when the task is tried or run. */
export async function selectorProblem(language: QueryLanguage, typed: string): Promise<Problem | undefined> {
  const query = language === 'json' ? fullJsonPath(typed.trim()) : typed.trim()
  if (query === '' || hasVariables(query)) return undefined
  const parse = await PARSERS[language]()
  try {
    parse(query)
    return undefined
  } catch (error) {
    const message = msg('selector.invalid', {
      selector: JSON.stringify(query),
      reason: (error as Error).message.trim().replace(/\.?$/, '.'),
    })
    return problem('', message, msg('hint.exampleAfterColon', { example: QUERY_EXAMPLES[language] }))
  }
}

/** Empty for the paths that the parser of tasks checks itself. */
function fullJsonPath(text: string): string {
  const parsed = parseFullJsonPath(text)
  return parsed.ok ? (parsed.path.query ?? '') : ''
}
