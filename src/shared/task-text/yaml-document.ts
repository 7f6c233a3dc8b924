import { Composer, isAlias, isMap, isScalar, Lexer, LineCounter, Parser, visit, YAMLParseError } from 'yaml'
import type { Alias, CST, Document, DocumentOptions, ParseOptions, Scalar, SchemaOptions, YAMLMap, YAMLSeq } from 'yaml'
import { LimitError, tooDeep, tooLarge, type InputLimits } from '../input-limits.ts'
import { requireJsonWithin } from '../json-text.ts'

/**
 * The one way to parse YAML. `parseDocument` of the library reads any depth and size to the end, and takes quadratic time
 * for keys and aliases.
 */

export interface ParsedYaml {
  /** Its `errors` are the mistakes of syntax. */
  document: Document.Parsed
  lines: LineCounter
}

export interface YamlOptions extends ParseOptions, DocumentOptions, SchemaOptions {
  /** The place that a refusal names. */
  path?: string
}

type Anchored = Scalar | YAMLMap | YAMLSeq

/**
 * Throws a {@link LimitError} soon after the text exceeds a limit. Aliases can still make its value deeper or larger.
 * With `logLevel: 'silent'`, a second document is ignored.
 */
export function parseYaml(text: string, limits: InputLimits, { path = '', ...options }: YamlOptions = {}): ParsedYaml {
  // Many times faster than the parser, and the same for JSON.
  if (/^\s*[{[]/.test(text)) requireJsonWithin(text, limits, path)
  const lines = new LineCounter()
  const composer = new Composer({ logLevel: 'error', ...options, uniqueKeys: false })
  const [first, second] = composer.compose(tokensOf(text, lines, limits, path), true, text.length)
  const document = first!
  if (second !== undefined && options.logLevel !== 'silent')
    document.errors.push(new YAMLParseError([second.range[0], second.range[1]], 'MULTIPLE_DOCS', 'A second document'))
  const anchors = new Map<string, Anchored>()
  visit(document, {
    Node(_, node) {
      if (isAlias(node)) bind(node, anchors.get(node.source))
      else if (node.anchor !== undefined) anchors.set(node.anchor, node)
      if (isMap(node)) reportRepeatedKeys(node, document.errors)
    },
  })
  document.errors.sort((one, other) => one.pos[0] - other.pos[0])
  return { document, lines }
}

/** The plain value of a text, for a reader that needs no places. Throws its first mistake, with the line. */
export function valueOfYaml(text: string, limits: InputLimits, options: YamlOptions = {}): unknown {
  const parsed = parseYaml(text, limits, options)
  const [error] = parsed.document.errors
  if (error !== undefined) throw withPlace(error, parsed)
  return parsed.document.toJS()
}

/** Adds the line and column to a mistake. It never quotes the line, which may hold a secret. */
export function withPlace(error: YAMLParseError, { lines }: ParsedYaml): YAMLParseError {
  const place = lines.linePos(error.pos[0])
  error.linePos = [place]
  error.message += ` at line ${place.line}, column ${place.col}`
  return error
}

function* tokensOf(text: string, lines: LineCounter, limits: InputLimits, path: string): Generator<CST.Token> {
  const parser = new Parser(lines.addNewLine)
  lines.addNewLine(0)
  let collections = 0
  let latest = -1
  for (const lexeme of new Lexer().lex(text)) {
    yield* parser.next(lexeme)
    const open = parser.stack.at(-1)
    if (open === undefined || !('items' in open) || open.offset <= latest) continue
    latest = open.offset
    // The document is the first entry of the stack.
    if (parser.stack.length - 1 > limits.depth) throw new LimitError(tooDeep(limits, path))
    if (++collections > limits.collections) throw new LimitError(tooLarge(limits, path))
  }
  yield* parser.end()
}

/** The library compares each key with all earlier ones. */
function reportRepeatedKeys({ items }: YAMLMap, errors: YAMLParseError[]): void {
  const seen = new Set<unknown>()
  for (const { key } of items) {
    if (!isScalar(key)) continue
    const [from = 0, to = 0] = key.range ?? []
    if (seen.has(key.value)) errors.push(new YAMLParseError([from, to], 'DUPLICATE_KEY', 'Map keys must be unique'))
    seen.add(key.value)
  }
}

/** The library searches the document for the anchor of each alias. Here it is offered only the right one. */
function bind(alias: Alias, anchored: Anchored | undefined): void {
  const resolve = alias.resolve.bind(alias)
  const aliasResolveCache = anchored === undefined ? [] : [anchored]
  // Not enumerable, so that a copy of the alias does not take it along.
  Object.defineProperty(alias, 'resolve', {
    value: (...[document, context]: Parameters<Alias['resolve']>) =>
      context === undefined ? anchored : resolve(document, { ...context, aliasResolveCache }),
  })
}
