import { parseExtraction, formatExtraction } from '../../../../shared/task/expressions/extraction.ts'
import { formatJsonPath } from '../../../../shared/task/expressions/json-path.ts'

/** Where a value is extracted from. With `text`, the user types a whole expression, as in a task file. */
export type ExtractSource = 'json' | 'header' | 'cookie' | 'body' | 'input' | 'meta' | 'status' | 'text'

/** A value to extract from a response. `where` is a path, a name or an expression. */
export interface ExtractRow {
  name: string
  source: ExtractSource
  where: string
  /** For headers: a regular expression that selects a part of the value. */
  pattern: string
}

export const EXTRACT_SOURCES: readonly ExtractSource[] = [
  'json',
  'header',
  'cookie',
  'body',
  'input',
  'meta',
  'status',
  'text',
]

export function extractFields(expression: string): Omit<ExtractRow, 'name'> {
  const parsed = parseExtraction(expression)
  if (!parsed.ok) return { source: 'text', where: expression, pattern: '' }
  const { extraction } = parsed
  const isSpecial =
    extraction.otherwise !== undefined ||
    extraction.keeps ||
    extraction.isDecoded ||
    'near' in extraction ||
    'form' in extraction ||
    ('which' in extraction && extraction.which !== 1)
  if (isSpecial || extraction.source === 'markup') return { source: 'text', where: expression, pattern: '' }
  switch (extraction.source) {
    case 'json':
      return { source: 'json', where: formatJsonPath(extraction.path), pattern: '' }
    case 'body':
      return { source: 'body', where: extraction.pattern, pattern: '' }
    case 'header':
      return { source: 'header', where: extraction.name, pattern: extraction.pattern ?? '' }
    case 'input':
    case 'meta':
    case 'cookie':
      return { source: extraction.source, where: extraction.name, pattern: '' }
    case 'status':
      return { source: 'status', where: '', pattern: '' }
  }
}

/** Returns the expression of a row. If the row is incomplete, the parser rejects the expression with a reason. */
export function extractText({ source, where, pattern }: Omit<ExtractRow, 'name'>): string {
  switch (source) {
    case 'json':
    case 'text':
      return where
    case 'body':
      return `body ${JSON.stringify(where)}`
    case 'header':
      return pattern === '' ? `header ${where}` : `header ${where} ${JSON.stringify(pattern)}`
    case 'input':
    case 'meta':
      return formatExtraction({ source, name: where, which: 1 })
    case 'cookie':
      return formatExtraction({ source: 'cookie', name: where })
    case 'status':
      return 'status'
  }
}
