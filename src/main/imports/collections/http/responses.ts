import { parseFullJsonPath } from '../../../../shared/task/expressions/full-json-path.ts'
import { free } from '../../common/names.ts'
import type { PlainValue } from '../../postman/request.ts'
import { responseVariable, type HttpDocument } from './document.ts'
import type { Section } from './sections.ts'

/** The values that requests take from named ones. A script of the named request stores each in a variable. */

const OF_REST_CLIENT = /^(.+?)\.(request|response)\.(body|headers)(?:\.(.*))?$/
const OF_HTTPYAC = /^([\w$]+)((?:\.(?!length\b)[A-Za-z_]\w*|\[\d+\])+)$/

export interface TakenValue {
  source: Section
  variable: string
}

export class NamedResponses {
  /** Code reads `response` before a request, where it is the previous one. */
  keepsLast = false
  readonly #document: HttpDocument
  /** The line that sets each variable, and the section in whose script it stands. */
  readonly #lines = new Map<string, { source: Section; line: string }>()
  readonly #plainLines: Map<string, PlainValue>

  constructor(document: HttpDocument, plainLines: Map<string, PlainValue>) {
    this.#document = document
    this.#plainLines = plainLines
  }

  /** Null if the template is no path into a named request. */
  take(template: string): TakenValue | null {
    const [, name = '', side, part, path = '*'] = OF_REST_CLIENT.exec(template) ?? []
    const [, root = '', members] = OF_HTTPYAC.exec(template) ?? []
    if (this.#isRequest(name)) {
      const query = part === 'body' ? queryOf(path) : path
      return query === null ? null : this.#taken(name, [side!, part!, query])
    }
    return this.#isRequest(root) && this.#document.dialect === 'httpyac'
      ? this.#taken(root, ['response', 'body', `$${members}`])
      : null
  }

  /** Keeps a whole response for code that names it, as `login` or `loginResponse`. Returns its section. */
  keep(word: string): Section | null {
    const name = [word, word.replace(/Response$/, '')].find((one) => this.#isRequest(one))
    if (name === undefined) return null
    const source = this.#document.named.get(name)!
    this.#lines.set(` ${name}`, { source, line: `dotHttp.keep(${JSON.stringify(responseVariable(name))})` })
    return source
  }

  scriptOf(section: Section): string[] {
    const lines = [...this.#lines.values()].flatMap(({ source, line }) => (source === section ? line : []))
    return this.keepsLast ? ['dotHttp.keep()', ...lines] : lines
  }

  #isRequest(name: string): boolean {
    return this.#document.named.get(name)?.request != null
  }

  #taken(name: string, given: readonly string[]): TakenValue {
    const source = this.#document.named.get(name)!
    const base = `${name}_${/([\w-]+)\W*$/.exec(given[2]!)?.[1] ?? 'body'}`.replace(/\W+/g, '_')
    const lineOf = (variable: string): string =>
      `pm.variables.set('${variable}', dotHttp.take(${given.map((one) => JSON.stringify(one)).join(', ')}))`
    const variable = free(base, (one) => {
      const known = this.#lines.get(one)
      const isDefined = this.#document.sections.some(({ before, after }) =>
        [...before, ...after].some((other) => other.kind === 'variable' && other.name === one),
      )
      return isDefined || (known !== undefined && (known.source !== source || known.line !== lineOf(one)))
    })
    this.#lines.set(variable, { source, line: lineOf(variable) })
    const [side, part, query] = given
    if (side === 'response')
      this.#plainLines.set(lineOf(variable), { name: variable, extract: extractionOf(part!, query!) })
    return { source, variable }
  }
}

function extractionOf(part: string, query: string): string {
  if (part === 'headers') return `header ${query.toLowerCase()}`
  return query === '*' ? 'body "(?s).+"' : query.startsWith('$') ? query : `xpath ${JSON.stringify(query)}`
}

/** `*`, XPath, or JSONPath, which may lack its `$`. Null if it cannot be read. */
function queryOf(written: string): string | null {
  if (/^(?:\*$|\/)/.test(written)) return written
  const path = (written.startsWith('$') ? written : `$.${written}`)
    .replace(/(?<!\.)\.(?=\[)/g, '')
    .replace(/\.(\d+)(?=$|[.[])/g, '[$1]')
    .replace(/\.([@$][\w@$-]*)(?=$|[.[])/g, '["$1"]')
    .replace(/([=!]=)=/g, '$1')
  const parsed = parseFullJsonPath(path)
  return parsed.ok && parsed.rest === '' ? path : null
}
