import { createRequire, stripTypeScriptTypes } from 'node:module'
import { decode } from '@jridgewell/sourcemap-codec'
import type * as Amaro from 'amaro'
import { StrippedParser } from './syntax-tree.ts'

/** Turns TypeScript into JavaScript with the same lines. Throws the SyntaxError of the parser. */
export function stripTypes(text: string): string {
  try {
    return withoutWarning(() => stripTypeScriptTypes(text))
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_UNSUPPORTED_TYPESCRIPT_SYNTAX') throw error
  }
  const { code, map } = convert(text)
  return restoreLines(code, (JSON.parse(map!) as { mappings: string }).mappings)
}

/**
 * Generates the code for enums, namespaces and parameter properties, which Node cannot. That reformats the whole file.
 * The converter has 3 MB, so it is loaded only for such a file.
 */
function convert(text: string): ReturnType<typeof Amaro.transformSync> {
  const { transformSync } = createRequire(import.meta.url)('amaro') as typeof Amaro
  try {
    return transformSync(text, { mode: 'transform', sourceMap: true })
  } catch (error) {
    if (error instanceof Error) throw error
    // It describes a mistake in the text with a plain object.
    const { message, startLine } = error as { message: string; startLine: number }
    throw Object.assign(new SyntaxError(message), { loc: { line: startLine } })
  }
}

/** Hides Node's warning that `stripTypeScriptTypes` is experimental. */
function withoutWarning<T>(action: () => T): T {
  const emitWarning = Reflect.get(process, 'emitWarning')
  process.emitWarning = () => undefined
  try {
    return action()
  } finally {
    process.emitWarning = emitWarning
  }
}

/** Moves the code back to the lines of the original. Comments are dropped. */
function restoreLines(code: string, mappings: string): string {
  const comments: [start: number, end: number][] = []
  const templates: [start: number, end: number][] = []
  StrippedParser.parse(code, {
    ecmaVersion: 'latest',
    sourceType: 'module',
    onComment: (_isBlock, _text, start, end) => comments.push([start, end]),
    onToken: ({ type, start, end }) => type.label === 'template' && templates.push([start, end]),
  })
  let text = code
  for (const [start, end] of comments) {
    text = text.slice(0, start) + text.slice(start, end).replace(/[^\n]/g, ' ') + text.slice(end)
  }

  const segments = decode(mappings)
  let restored = ''
  let lineNumber = 0
  let offset = 0
  for (const [i, line] of text.split('\n').entries()) {
    const firstColumn = line.search(/\S/)
    const original = segments[i]?.find((segment) => segment.length > 1 && segment[0] >= firstColumn)?.[2] ?? 0
    const inTemplate = templates.some(([start, end]) => start < offset && offset <= end)
    const breaks = inTemplate ? 1 : Math.max(0, original - lineNumber)
    if (i > 0) restored += '\n'.repeat(breaks) || ' '
    restored += line
    lineNumber += breaks
    offset += line.length + 1
  }
  return restored
}
