import { isUtf8 } from 'node:buffer'
import { boundaryOf, readPartHead } from '../../../content/multipart.ts'
import { posix } from 'node:path'
import stripJsonComments from 'strip-json-comments'
import { decodeText } from '../../../../shared/text-encoding.ts'
import { encodingNamed } from '../../../../shared/task/request/charset.ts'
import type { ImportNotes } from '../../common/notes.ts'
import type { CollectionFiles } from '../reader.ts'
import { IN_TEMPLATE, namedBytes, namedText, type Dialect } from './document.ts'
import { pathIn } from './environments.ts'
import { writtenHeader, settingOf, type Section, type WrittenRequest } from './sections.ts'
import { LITERAL_BRACES } from './variables.ts'

/** Converts the body of a request to that of a Postman request. */

export interface RequestPlace {
  section: Section
  request: WrittenRequest
  /** For notes. */
  name: string
  dialect: Dialect
  files: CollectionFiles
  notes: ImportNotes
  /** Converts the templates of a text. */
  converted: (written: string) => string
  /** See `Bindings.expanded`. */
  expanded: (written: string, isWanted?: (value: string) => boolean) => string
}

const FILE = /^<(@\w*)?\s+(\S.*?)\s*$/
const OPERATION = /^\s*(?:query|mutation)\b(?!\s*=)\s*([^\s({@]*)/
const GRAPHQL_FILE = /^gql(?:\s+(\w+))?\s+<\s+(\S.*?)\s*$/

/** Undefined if there is none. */
export function httpBody(place: RequestPlace): object | undefined {
  const { request, notes, name } = place
  const lines = request.body
  if (lines.length === 0) return undefined
  if (isGraphql(place)) return graphqlOf(place)
  const type = place.expanded(writtenHeader(request, 'content-type') ?? '')
  const isForm = /^multipart\/form-data/i.test(type)
  const parts = isForm && lines.some((line) => FILE.test(line)) ? formParts(type, place) : null
  if (parts !== null) return { mode: 'formdata', formdata: parts }
  const pieces = lines.map((line) => pieceOf(line, place))
  const [first] = pieces
  if (pieces.length === 1 && typeof first === 'object') return { mode: 'file', file: first }
  const texts = pieces.flatMap((piece) => {
    if (typeof piece === 'object') notes.skip(`${name}: ${piece.src}`, 'file-part')
    return typeof piece === 'object' ? [] : piece
  })
  if (/urlencoded/i.test(type)) return { mode: 'raw', raw: formText(texts, place.dialect) }
  const isLines = /^application\/x-ndjson/i.test(type) && !lines.some((line) => FILE.test(line))
  const raw = texts.join(/^multipart\//i.test(type) ? '\r\n' : '\n') + (isLines ? '\n' : '')
  if (/^application\/(?:\S+\+)?json/.test(type) && stripJsonComments(raw) !== raw) notes.skip(name, 'json-comments')
  return { mode: 'raw', raw }
}

/** A line, or the file that it names. A file that is not text stays a file. */
function pieceOf(line: string, place: RequestPlace): string | { src: string } {
  const { files, section, dialect, notes } = place
  const [, mark, written] = FILE.exec(line) ?? []
  if (written === undefined) return place.converted(line)
  const path = place.expanded(written)
  const bytes = namedBytes(files, section, path, notes)
  if (bytes === null) return ''
  if (mark !== undefined) {
    const encoding = mark.slice(1)
    // REST Client takes the names of Node here.
    const isOfNode = Buffer.isEncoding(encoding) && !/^utf-?8$/i.test(encoding)
    return place.converted(
      isOfNode ? bytes.toString(encoding) : decodeText(bytes, path, { encoding: encodingNamed(encoding) }),
    )
  }
  if (!isUtf8(bytes) || bytes.includes(0)) return { src: pathIn(posix.dirname(section.file), path) }
  const text = bytes.toString()
  if (dialect === 'jetbrains' || settingOf(section, 'injectVariables') !== undefined) return place.converted(text)
  if (text.search(IN_TEMPLATE) >= 0) notes.skip(`< ${path}`, 'file-variables')
  return text.replaceAll('{{', LITERAL_BRACES)
}

/** The fields may stand on several lines, with spaces around them. JetBrains writes `%&` for `%26`. */
function formText(lines: readonly string[], dialect: Dialect): string {
  const joined = lines.map((line) => line.trim().replace(/\s*([=&])\s*/g, '$1')).join('')
  const text =
    dialect === 'jetbrains' ? joined.replace(/%([%&=+])/g, (_, one: string) => encodeURIComponent(one)) : joined
  return text
    .toWellFormed()
    .replace(/\{\{[^{}]*\}\}|%[\da-f]{2}|[^!#$&-;=?-_a-z|~]/giu, (one) =>
      /^(?:\{\{|%.)/.test(one) ? one : encodeURI(one),
    )
}

/** The parts of a form with files. Null if the body does not have the boundary of its type. */
function formParts(type: string, place: RequestPlace): object[] | null {
  const boundary = boundaryOf(type)
  const groups: string[][] = []
  for (const line of place.request.body) {
    const mark = place.expanded(line.trim())
    if (mark === `--${boundary}--`) break
    if (mark === `--${boundary}`) groups.push([])
    else groups.at(-1)?.push(line)
  }
  return groups.length === 0 ? null : groups.flatMap((lines) => formPart(lines, place))
}

function formPart(lines: readonly string[], place: RequestPlace): object[] {
  const end = lines.findIndex((line) => line.trim() === '')
  const [head, content] = end < 0 ? [lines, []] : [lines.slice(0, end), lines.slice(end + 1)]
  const stated = readPartHead(head.join('\n'))
  const [key = '', fileName, contentType] = [stated.name, stated.filename, stated.contentType].map(
    (text) => text && place.expanded(text),
  )
  const lost = head.filter((line) => !/^content-(?:disposition|type):/i.test(line)).map((line) => line.split(':')[0]!)
  const filled = content.filter((line) => line.trim() !== '')
  const [, mark, written] = (filled.length === 1 && FILE.exec(filled[0]!)) || []
  const isFile = written !== undefined && mark === undefined && fileName !== undefined
  if (!isFile && fileName !== undefined) lost.push('filename')
  for (const one of lost) place.notes.skip(`${place.name}: ${key}: ${one}`, 'unsupported')
  if (isFile) {
    const src = pathIn(posix.dirname(place.section.file), place.expanded(written))
    return [{ key, type: 'file', src, fileName, contentType }]
  }
  const pieces = content.map((line) => pieceOf(line, place))
  const file = pieces.find((piece) => typeof piece === 'object')
  return [
    {
      key,
      contentType,
      ...(file
        ? { type: 'file', ...file }
        : { type: 'text', value: pieces.filter((piece) => typeof piece === 'string').join('\r\n') }),
    },
  ]
}

/** Only httpyac needs no sign of it. */
function isGraphql({ request, section, dialect }: RequestPlace): boolean {
  if (request.method === 'GRAPHQL' || /^graphql$/i.test(writtenHeader(request, 'x-request-type') ?? '')) return true
  const isParsed = dialect === 'httpyac' || /json/i.test(writtenHeader(request, 'content-type') ?? '')
  const [first = ''] = request.body
  return (
    isParsed && settingOf(section, 'noGqlParsing') === undefined && (OPERATION.test(first) || GRAPHQL_FILE.test(first))
  )
}

/** The variables are a JSON object after the query. */
function graphqlOf(place: RequestPlace): object {
  const { request, files, section, notes } = place
  const lines = request.body
  const start = lines.findIndex(
    (line, i) => i > 0 && /^\s*\{/.test(line) && /^\s*\{\s*(?:"|\}|$)/.test(lines.slice(i).join('\n')),
  )
  const last = lines.length > 1 && FILE.test(lines.at(-1)!) ? lines.length - 1 : lines.length
  const textOf = (own: readonly string[]): string =>
    own
      .map((line) => {
        const [, , path] = GRAPHQL_FILE.exec(line) ?? []
        const piece =
          path === undefined ? pieceOf(line, place) : place.converted(namedText(files, section, path, notes) ?? '')
        return typeof piece === 'string' ? piece : ''
      })
      .join('\n')
  const end = start < 0 ? last : start
  const query = textOf(lines.slice(0, end)).trimEnd()
  for (const [, fragment] of query.matchAll(/\.\.\.(?!on\b)(\w+)/g))
    if (!query.includes(`fragment ${fragment}`)) notes.skip(`${place.name}: ...${fragment}`, 'unsupported')
  const operationName = GRAPHQL_FILE.exec(lines[0]!)?.[1] ?? OPERATION.exec(query)?.[1]
  return { mode: 'graphql', graphql: { query, variables: textOf(lines.slice(end)), operationName } }
}
