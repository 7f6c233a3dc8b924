import {
  formatExtraction,
  parseExtraction,
  type Extraction,
  type JsonForm,
  type Near,
} from '../../../../shared/task/expressions/extraction.ts'
import { formatJsonPath } from '../../../../shared/task/expressions/json-path.ts'
import type { OwnMetricType } from '../../../../shared/task/metric-types.ts'
import { selectorDetail, selectorText } from '../checks/selector-form.ts'
import { isField, fieldOwner } from '../../../../shared/task/expressions/field-names.ts'

export const EXTRACT_SOURCES = [
  'json',
  'css',
  'xpath',
  'header',
  'timing',
  'cookie',
  'body',
  'group',
  'input',
  'meta',
  'status',
  'text',
] as const

/** Where a value is extracted from. With `text`, the user types a whole expression, as in a task file. */
export type ExtractSource = (typeof EXTRACT_SOURCES)[number]

/** A value to extract from a response. `where` is a path, a selector, a name or an expression. */
export interface ExtractRow {
  name: string
  source: ExtractSource
  where: string
  /** For a header, a regular expression that selects a part of it. For a selector, its attribute or namespaces. */
  pattern: string
  /** Those that differ from {@link DEFAULT_OPTIONS}. Options that the source lacks are not sent to the parser. */
  options?: Partial<ExtractOptions>
  /** Set if the value is recorded as a metric of its name. */
  metric?: OwnMetricType | undefined
}
type Fields = Omit<ExtractRow, 'name'>

export interface ExtractOptions {
  which: 'first' | 'last' | 'random' | 'all' | 'number' | Near['side']
  /** With `which: number`. */
  position: string
  /** With `which: before` or `after`. */
  near: string
  form: JsonForm | 'plain'
  isDecoded: boolean
  ifMissing: 'fail' | 'default' | 'keep'
  otherwise: string
}

const DEFAULT_OPTIONS: ExtractOptions = {
  which: 'first',
  position: '2',
  near: '',
  form: 'plain',
  isDecoded: false,
  ifMissing: 'fail',
  otherwise: '',
}

export function optionsOf(row: Fields): ExtractOptions {
  const options = { ...DEFAULT_OPTIONS, ...row.options }
  // What was chosen for another source stays in the row, but does not count.
  return {
    ...options,
    ...(!matchChoices(row).includes(options.which) && { which: 'first' }),
    ...(!formChoices(row).includes(options.form) && { form: 'plain' }),
  }
}

/** Empty if the source has only one value. */
export function matchChoices({ source, pattern }: Fields): ExtractOptions['which'][] {
  if (['cookie', 'group', 'timing', 'status'].includes(source) || (source === 'header' && pattern === '')) return []
  return ['first', 'last', 'random', 'all', 'number', ...(source === 'body' ? (['before', 'after'] as const) : [])]
}

export function formChoices({ source }: Fields): ExtractOptions['form'][] {
  if (source === 'status' || source === 'timing') return []
  return source === 'json' ? ['plain', 'as json', 'as string', 'joined'] : ['plain', 'as json']
}

export function canDecode({ source, pattern }: Fields): boolean {
  return source === 'cookie' || source === 'group' || source === 'body' || (source === 'header' && pattern !== '')
}

/** The source of the fields of a row's matches; null if it cannot define any. */
export function fieldSource({ name, source, pattern }: ExtractRow): ExtractSource | null {
  if (isField(name)) return null
  if (source === 'css' || source === 'xpath') return source
  return source === 'body' || (source === 'header' && pattern !== '') ? 'group' : null
}

/** The name by which steps use a row's value. The field of a list needs an item, here the first. */
export function usedName({ name }: ExtractRow, rows: readonly ExtractRow[]): string {
  const owner = rows.find((row) => row.name === fieldOwner(name))
  return owner?.options?.which === 'all' ? name.replace('.', '.0.') : name
}

/** Adds a field after the other fields of a row. */
export function addField(rows: ExtractRow[], owner: ExtractRow): void {
  const source = fieldSource(owner)!
  let number = rows.filter(({ name }) => fieldOwner(name) === owner.name).length
  while (rows.some(({ name }) => name === `${owner.name}.field${String(number)}`)) number++
  const field = {
    name: `${owner.name}.field${String(number)}`,
    source,
    where: source === 'group' ? String(number) : '',
    pattern: '',
  }
  rows.splice(rows.findLastIndex(({ name }) => fieldOwner(name) === owner.name) + 1, 0, field)
}

export function extractFields(expression: string): Fields {
  const parsed = parseExtraction(expression)
  // A line break stays an escaped expression, because a single-line field would drop it.
  if (!parsed.ok || /(?<!\\)\\[nr]/.test(expression)) return { source: 'text', where: expression, pattern: '' }
  const options = optionFields(parsed.extraction)
  return { ...sourceFields(parsed.extraction), ...(Object.keys(options).length === 0 ? {} : { options }) }
}

function sourceFields(extraction: Extraction): Fields {
  switch (extraction.source) {
    case 'json':
      return { source: 'json', where: formatJsonPath(extraction.path), pattern: '' }
    case 'markup': {
      const { selector } = extraction
      return { source: selector.language, where: selector.query, pattern: selectorDetail(selector) }
    }
    case 'body':
      return { source: 'body', where: extraction.pattern, pattern: '' }
    case 'header':
      return { source: 'header', where: extraction.name, pattern: extraction.pattern ?? '' }
    case 'input':
    case 'meta':
    case 'group':
    case 'timing':
    case 'cookie':
      return { source: extraction.source, where: extraction.name, pattern: '' }
    case 'status':
      return { source: 'status', where: '', pattern: '' }
  }
}

function optionFields(extraction: Extraction): Partial<ExtractOptions> {
  const { isDecoded, otherwise, keeps } = extraction
  const which = 'which' in extraction ? extraction.which : 1
  const near = extraction.source === 'body' ? extraction.near : undefined
  const form = extraction.source === 'json' ? extraction.form : extraction.isJson && 'as json'
  return {
    ...(typeof which === 'string' ? { which } : which > 1 && { which: 'number', position: String(which) }),
    ...(near && { which: near.side, near: near.text }),
    ...(form && { form }),
    ...(isDecoded && { isDecoded }),
    ...(keeps && { ifMissing: 'keep' }),
    ...(otherwise !== undefined && { ifMissing: 'default', otherwise }),
  }
}

/** Returns the expression of a row. If the row is incomplete, the parser rejects the expression with a reason. */
export function extractText(row: Fields): string {
  if (row.source === 'text') return row.where
  const { which, position, near, form, isDecoded, ifMissing, otherwise } = optionsOf(row)
  const words = [
    sourceText(row),
    which !== 'first' && (which === 'number' ? position : which),
    (which === 'before' || which === 'after') && JSON.stringify(near),
    row.source === 'json' && form !== 'plain' && form,
    isDecoded && canDecode(row) && 'decoded',
    row.source !== 'json' && form !== 'plain' && form,
    ifMissing !== 'fail' && `or ${ifMissing === 'keep' ? 'keep' : JSON.stringify(otherwise)}`,
  ]
  return words.filter((word) => word !== false).join(' ')
}

function sourceText({ source, where, pattern }: Fields): string {
  switch (source) {
    case 'json':
    case 'text':
      return where
    case 'css':
    case 'xpath':
      return selectorText(source, where, pattern)
    case 'body':
      return `body ${JSON.stringify(where)}`
    case 'header':
      return pattern === '' ? `header ${where}` : `header ${where} ${JSON.stringify(pattern)}`
    case 'input':
    case 'meta':
      return formatExtraction({ source, name: where, which: 1 })
    case 'cookie':
    case 'timing':
    case 'group':
      return formatExtraction({ source, name: where })
    case 'status':
      return 'status'
  }
}
