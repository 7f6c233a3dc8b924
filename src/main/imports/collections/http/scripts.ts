import { msg } from '../../../../shared/messages/en/imports.ts'
import type { ImportNotes } from '../../common/notes.ts'
import { isExpression } from './document.ts'
import type { HttpScript, Section } from './sections.ts'
import type { HttpVariables, Needs } from './variables.ts'

/** Makes the scripts and assertions of an .http file scripts for `pm`. `dotHttp` is `engine/code/dot-http/dot-http.ts`. */

/** What the adapter lacks. */
const MISSING: Readonly<Record<HttpScript['kind'], RegExp>> = {
  jetbrains:
    /^\s*import\s|\b(?:xpath|execFile|execSync|exec|spawn|string2byteArray)(?<!\.exec)(?=\()|\b(?:DOMParser|jwt\.(?:sign|verify|decode)|crypto\.subtle|client\.(?:global\.headers|variables\.file)|request\.(?:iteration|templateValue)|response\.cookies\w*|body\.(?:onEach\w+|getElement\w+))\b|\$random\.(?!uuid|email|integer|float|alpha|hex)\w+/gm,
  httpyac:
    /(?<![\w$.])(?:httpFile|httpRegion|oauth2Session|__dirname|__filename|\$(?:httpyac|context|requestClient|random)|request\.(?:options|timeout|proxy|noRedirect|noRejectUnauthorized)|response\.timings\.(?!total)\w+)\b/g,
}
const LIST = /\.set\(\s*(["'`])([^"'`]+)\1\s*,\s*\[/g
const OPERATORS: Readonly<Record<string, string>> = {
  '===': '==',
  equals: '==',
  '!==': '!=',
  'not equals': '!=',
  includes: 'contains',
  isTrue: 'exists',
}
const ASSERTION = new RegExp(
  String.raw`^(\w+)(?:\s+(.*?))??\s+([=!]==?|[<>]=?|(?:not equals|equals|(?:starts|ends)With|contains|includes|matches|exists|is(?:True|False|Array|Boolean|Number|String)|md5|sha256|sha512)\b)\s*(.*)$`,
)
/** In JavaScript, the last operator is that of the assertion. */
const JS_ASSERTION = new RegExp(ASSERTION.source.replace('(.*?))??', '(.*))'))

export function lineName({ file }: Section, line: number): string {
  return `${file}:${line}`
}

/** The code keeps its lines. */
export function adaptedScript(script: HttpScript, section: Section, notes: ImportNotes): string {
  const { kind, text, file, line, event } = script
  const code = text.replace(/^\s*\/\/.*/gm, (comment) => comment.replace(/[^\n]/g, ' '))
  for (const { 0: name, index } of code.matchAll(MISSING[kind])) {
    const within = code.slice(0, index).split('\n').length
    const where = file === undefined ? { place: section.file, line: line + within - 1 } : { place: file, line: within }
    notes.skip(msg('postman.line', { name: name.trim(), ...where }), 'missing-api')
  }
  if (kind === 'jetbrains') for (const [, , name] of code.matchAll(LIST)) notes.skip(`{{${name}}}`, 'list-value')
  const scope = kind === 'jetbrains' ? 'jetBrains()' : `httpyac(${event === 'request' ? "'request'" : ''})`
  return `with (dotHttp.${scope}) {${text}\n}`
}

/** A line for `?? status == 200`; null if it is not understood. */
export function assertionLine(written: string, variables: HttpVariables, needs: Needs): string | null {
  const [, subject = '', path = '', word = '', expected = ''] =
    (/^js\s/.test(written) ? JS_ASSERTION : ASSERTION).exec(written) ?? []
  const isMember = subject === 'body' && /^[\w$]+(?:\.[\w$]+|\[\d+\])*$/.test(path)
  const isPlain = /^(?:status|duration|body)$/.test(subject)
    ? path === '' || isMember
    : /^(?:header|xpath)$/.test(subject)
  const code = subject === 'body' ? `(response.parsedBody || response.body).${path}` : subject === 'js' ? path : ''
  if (!isPlain && !isExpression(code)) return null
  const operator = Object.hasOwn(OPERATORS, word) ? OPERATORS[word]! : word
  // The value may come from this response, so it is evaluated here and not before the request.
  const [, template = ''] = /^\{\{(.*)\}\}$/.exec(expected) ?? []
  const isCode = /[.([]/.test(template) && !/\.(?:response|request)\.|^\s*\$/.test(template) && isExpression(template)
  if (isCode || !isPlain) variables.provide(`${isPlain ? '' : code};${isCode ? template : ''}`, needs, true)
  const text = isCode ? '' : variables.converted(expected, needs)
  const quoted = text.includes('{{') ? `pm.variables.replaceIn(${JSON.stringify(text)})` : JSON.stringify(text)
  const value = isPlain ? `'${subject}', ${JSON.stringify(path)}` : `'js', () => (${code})`
  const call = `dotHttp.assert(${JSON.stringify(written)}, ${value}, '${operator}', ${isCode ? `dotHttp.text(${template})` : quoted})`
  return isPlain && !isCode ? call : `with (dotHttp.httpyac()) ${call}`
}
