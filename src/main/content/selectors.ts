import { createRequire } from 'node:module'
import { AppError, inputError, problem, type Problem } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/expressions.ts'
import { isStackOverflow } from '../../shared/plain-input.ts'
import type { Check } from '../../shared/task/expressions/check.ts'
import type { Syntax } from '../../shared/task/expressions/expression-text.ts'
import type { Extraction } from '../../shared/task/expressions/extraction.ts'
import { SELECTOR_EXAMPLES, type Selector } from '../../shared/task/expressions/selector.ts'
import type * as Css from './css-query.ts'
import type * as Json from './json-query.ts'
import type { Markup, MarkupQuery, Selected } from './markup.ts'
import type * as XPath from './xpath-query.ts'
import { TASK_LIMITS, tooDeep } from '../../shared/input-limits.ts'

/** Compiles CSS selectors, XPath and full JSONPath. Each language loads its libraries at its first use. */

/** Returns null if the body cannot be parsed. `within`: a node that was just selected from this body. */
export type Select = (response: { head: Buffer | null; body: Buffer | null; within?: object }) => Selected | null

/** Throws AppError `bad-input`. @param path of the field that holds the selector. */
export function compileSelector(selector: Selector, path: string): Select {
  const query = queryOf(selector, path)
  return ({ head, body, within }) => {
    if (body === null) return null
    try {
      return query(within === undefined ? markupOf(head, body) : latest!, within)
    } catch {
      // A document that is nested too deeply overflows the stack.
      return null
    }
  }
}

/** Throws like {@link compileSelector}. */
export function compileJsonQuery(query: string, path: string): Json.JsonQuery {
  const { jsonQuery } = createRequire(import.meta.url)('./json-query.ts') as typeof Json
  return validated(() => jsonQuery(query), query, path, '$.items[?@.price < 10 || @.sale].sku')
}

/**
 * What the libraries refuse in a check or an extraction.
 * @param fill replaces the variables of its query.
 */
export function queryProblems(
  expression: Check | Extraction,
  path: string,
  fill: (query: string, syntax: Syntax) => string = (query) => query,
): readonly Problem[] {
  try {
    if ('selector' in expression) {
      const { selector } = expression
      queryOf({ ...selector, query: fill(selector.query, selector.language) }, path)
    } else if ('path' in expression && expression.path.query !== undefined)
      compileJsonQuery(fill(expression.path.query, 'jsonpath'), path)
    return []
  } catch (error) {
    if (error instanceof AppError) return error.problems
    throw error
  }
}

function queryOf(selector: Selector, path: string): MarkupQuery {
  const { query } = selector
  if (selector.language === 'css') {
    const { cssQuery } = createRequire(import.meta.url)('./css-query.ts') as typeof Css
    return validated(() => cssQuery(query, selector.attribute), query, path, SELECTOR_EXAMPLES.css)
  }
  const { xpathQuery } = createRequire(import.meta.url)('./xpath-query.ts') as typeof XPath
  return validated(() => xpathQuery(query, selector.namespaces), query, path, SELECTOR_EXAMPLES.xpath)
}

/** How deeply brackets are nested outside of quotes. */
function depthOf(query: string): number {
  let [depth, most] = [0, 0]
  for (const [token] of query.matchAll(/"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|[()[\]]/g))
    if (token.length === 1) most = Math.max(most, (depth += '(['.includes(token) ? 1 : -1))
  return most
}

function validated<T>(compile: () => T, query: string, path: string, example: string): T {
  // Whether the stack overflows depends on how far V8 has compiled the parser, so it could happen only during the run.
  if (depthOf(query) > TASK_LIMITS.depth) throw inputError([tooDeep(TASK_LIMITS, path)])
  try {
    return compile()
  } catch (cause) {
    if (isStackOverflow(cause)) throw inputError([tooDeep(TASK_LIMITS, path)])
    const message = msg('selector.invalid', {
      selector: JSON.stringify(query),
      reason: (cause as Error).message.trim(),
    })
    const problems = [problem(path, message, msg('hint.exampleAfterColon', { example }))]
    throw new AppError('bad-input', message, { problems, cause })
  }
}

const HTML_TYPE = /\ncontent-type:[ \t]*(?:text\/html|application\/xhtml)/i

/** Its body is a copy, because lanes reuse their buffers. */
let latest: Markup | null = null

/** All selectors of a response get the same object, so that the body is parsed once. */
export function markupOf(head: Buffer | null, body: Buffer): Markup {
  const hasHtmlType = HTML_TYPE.test(head?.toString('latin1') ?? '')
  if (latest?.hasHtmlType !== hasHtmlType || !latest.body.equals(body))
    latest = { body: Buffer.from(body), hasHtmlType }
  return latest
}
