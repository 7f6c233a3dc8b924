import { jsonPathOf } from '../../common/extractions.ts'
import { isValidExtraction } from '../../common/selectors.ts'
import { expressionPieces } from '../variables/expressions.ts'
import { jsonItemsOf } from '../elements/json-lists.ts'
import type { PlanElement } from '../document/plan.ts'
import { jsoupSelector, planXPath } from '../elements/selectors.ts'
import { lines, settingsCode, type PlanCode } from './plan-code.ts'
import { noteFiles, samplesCall } from '../elements/sub-samples.ts'
import type { ThreadCode } from './thread-code.ts'

/** Writes extractors as code, so that they are executed in their place among the scripts. */

/** The texts are those of the plan. */
interface Extraction {
  call: string
  name: string
  /** Null if there is no equivalent. */
  given: string[] | null
  match: string
  otherwise?: string | undefined
  template?: string
  flags?: Record<string, boolean>
}

/** By the setting `useHeaders`. The default is the body. */
const SUBJECTS = new Map([
  ['true', 'prev.getResponseHeaders'],
  ['request_headers', 'prev.getRequestHeaders'],
  ['url', 'prev.getUrlAsString'],
  ['code', 'prev.getResponseCode'],
  ['message', 'prev.getResponseMessage'],
  ['unescaped', 'unescapedBody'],
])

/** Empty for other elements. @param hasSample false if the sampler is left out. */
export function extractorCode(element: PlanElement, thread: ThreadCode, hasSample: boolean): string {
  const { plan } = thread
  const { notes } = plan.parts
  const all = extractionsIn(element)
  const used = all.filter(({ name }) => name.includes('${') || plan.isRead(name.trim()))
  if (all.length > 0 && used.length === 0) element.properties.ignore()
  const statements = used.map(({ call, name, given, match, otherwise, template, flags = {} }) => {
    const from = subjectOf(element, plan)
    if (given === null || !hasSample) {
      // Without its sampler, that is the gap.
      if (hasSample) notes.skip({ what: `${element.place}: ${name}`, element, gap: 'write' }, 'extraction')
      thread.lacking.add(name.trim())
      return ''
    }
    const text = (written: string): string => plan.text(element, written)
    const number = match.includes('${') ? plan.call('wholeNumber', text(match)) : String(parseInt(match) || 0)
    const settings = settingsCode({
      match: number !== '1' && number,
      otherwise: otherwise !== undefined && text(otherwise),
      template: template !== undefined && template !== '$1$' && text(template),
      from,
      ...Object.fromEntries(Object.entries(flags).map(([flag, isSet]) => [flag, isSet && 'true'])),
    })
    return plan.call(call, text(name.trim()), ...given.map(text), ...settings)
  })
  return lines(...statements)
}

/** The code for the text that is searched: empty for the body. */
function subjectOf(element: PlanElement, plan: PlanCode): string {
  const { type, properties } = element
  const [scope, part] = [properties.text('Sample.scope'), properties.text(`${type}.useHeaders`).toLowerCase()]
  if (scope === 'variable') return plan.variable(element, 'Scope.variable')
  if (properties.text('SUBJECT') === 'VAR') return plan.variable(element, 'VARIABLE')
  noteFiles(element, plan.parts.notes)
  if (part === 'as_document') plan.parts.notes.skip(`${type}.useHeaders (${element.place})`, 'unread-setting')
  if (part === 'request_headers') plan.noteRequestHeaders(element)
  const [samples, subject] = [samplesCall(element), SUBJECTS.get(part)]
  if (samples === null) return subject === undefined ? '' : plan.call(subject)
  const text = plan.call(subject ?? 'prev.getResponseDataAsString', ...(part === 'unescaped' ? ['prev'] : []))
  return `${plan.call(samples)}.map((prev) => ${text})`
}

function extractionsIn(element: PlanElement): Extraction[] {
  const { type, properties } = element
  const text = (name: string): string =>
    properties.text(`${type.replace('XPath2Extractor', 'XPathExtractor2')}.${name}`)
  const common = (call: string, given: string[] | null): Extraction => {
    const isEmpty = text('default_empty_value') === 'true'
    const otherwise = text('default') || (isEmpty ? '' : undefined)
    return { call, given, name: text('refname'), match: text('match_number'), otherwise }
  }
  switch (type) {
    case 'RegexExtractor': {
      const isValid = isValidRegex(text('regex'))
      return [{ ...common('extractRegex', isValid ? [text('regex')] : null), template: text('template') }]
    }
    case 'BoundaryExtractor':
      return [common('extractBetween', [text('lboundary'), text('rboundary')])]
    case 'HtmlExtractor':
      return [
        common(
          'extractHtml',
          selector(text('expr'), (query) => jsoupSelector(query, text('attribute').trim())),
        ),
      ]
    case 'XPathExtractor':
    case 'XPath2Extractor': {
      const isHtml = text('tolerant') === 'true'
      const given = selector(text('xpathQuery'), (query) => planXPath(query, text('namespaces'), isHtml))
      const match = text('matchNumber') || (type === 'XPathExtractor' ? '-1' : '0')
      return [{ ...common('extractXPath', text('fragment') === 'true' ? null : given), match, flags: { isHtml } }]
    }
    default:
      return jsonExtractionsIn(element)
  }
}

function jsonExtractionsIn(element: PlanElement): Extraction[] {
  const { type, properties } = element
  const json = ([name = '', path = '', match = '', otherwise]: (string | undefined)[], flags = {}): Extraction => ({
    ...{ call: 'extractJson', name, given: selector(path, jsonPathOf) },
    ...{ match, otherwise: otherwise || undefined, flags },
  })
  const texts = (prefix: string, ...names: string[]): string[] => names.map((name) => properties.text(prefix + name))
  switch (type) {
    case 'JSONPostProcessor': {
      const joins = properties.flag(`${type}.compute_concat`)
      return jsonItemsOf(element, (name) => properties.text(name)).map((item) => json(item, { joins }))
    }
    case 'JMESPathExtractor':
      return [
        json(texts('JMESExtractor.', 'referenceName', 'jmesPathExpr', 'matchNumber', 'defaultValue'), { splits: true }),
      ]
    case 'JSONPathExtractor':
      return [{ ...json(texts('', 'VAR', 'JSONPATH', 'MATCH_NO', 'DEFAULT')), call: 'extractJsonPath', match: '1' }]
    default:
      return []
  }
}

export function isValidRegex(written: string): boolean {
  return selector(written, (pattern) => `body ${JSON.stringify(pattern)}`) !== null
}

/** Converts an expression that can contain `${…}` to the syntax of a task. Null if it is not valid there. */
export function selector(written: string, convert: (expression: string) => string | null): [string] | null {
  const pieces = expressionPieces(written)
  const inserted: string[] = []
  // A number is valid in most places of an expression.
  const marked = pieces.map((piece) => {
    if (typeof piece === 'string') return piece
    return `90817${inserted.push('call' in piece ? piece.written : `\${${piece.variable}}`) + 9}`
  })
  const converted = convert(marked.join(''))
  if (converted === null || !isValidExtraction(converted)) return null
  if (inserted.length === 0) return [converted]
  if (pieces.length === 1 && converted.startsWith('$')) return [written]
  return [
    converted.replaceAll('\\', '\\\\').replace(/90817(\d\d)/g, (mark, n: string) => inserted[Number(n) - 10] ?? mark),
  ]
}
