import { parseExactly } from '../../../shared/long-numbers.ts'
import { msg } from '../../../shared/messages/en/imports.ts'
import type { Text } from '../../../shared/messages/message.ts'
import { refusal } from './notes.ts'
import { isTextOfTask, keepAsWritten } from './yaml-numbers.ts'

const MAX_DEPTH = 200
const MAX_VALUES = 5_000_000
/** More aliases than this indicate a file that expands to an enormous size. */
const MAX_ALIASES = 100
/** Examples of OpenAPI are kept as they are written, because only their schema tells whether they are numbers. */
const EXAMPLE = 'example'

/**
 * Parses a JSON or YAML file into plain objects, lists and values. Dangerous content is refused here for all formats:
 * deep nesting, cycles, huge numbers of aliases, `__proto__`. Throws AppError `bad-input`. @param what the expected
 * kind of file for messages: `a HAR file`.
 */
export async function readDocument(text: string, what: Text): Promise<unknown> {
  const value = /^\s*[{[]/.test(text) ? readJson(text, what) : await readYaml(text, what)
  sanitize(value)
  return value
}

function readJson(text: string, what: Text): unknown {
  try {
    return parseExactly(text, (digits, key) => (key === EXAMPLE ? digits : Number(digits)))
  } catch (error) {
    throw refusal(msg('import.jsonBroken', { format: what, reason: firstLine(error) }), msg('import.exportAgain'))
  }
}

async function readYaml(text: string, what: Text): Promise<unknown> {
  const { parseDocument, visit } = await import('yaml')
  try {
    const document = parseDocument(text, { prettyErrors: true, merge: true, strict: false, logLevel: 'silent' })
    // A bracket with wrong indentation is common, and its meaning is clear.
    const error = document.errors.find(({ code }) => code !== 'BAD_INDENT')
    if (error !== undefined) throw error
    const isTask = document.has('load') || String(document.get('schema')).startsWith('stampede.')
    keepAsWritten(document, visit, isTask ? isTextOfTask : (keys) => keys.at(-1) === EXAMPLE)
    return document.toJS({ maxAliasCount: MAX_ALIASES })
  } catch (error) {
    throw refusal(
      msg('import.neitherJsonNorYaml', { format: what, reason: firstLine(error) }),
      msg('import.exportAgain'),
    )
  }
}

function firstLine(error: unknown): string {
  const line = (error as Error).message.split('\n')[0] ?? ''
  return line.length > 160 ? `${line.slice(0, 159)}…` : line
}

/**
 * Checks the document and removes `__proto__` in place, because documents are large. An object may occur twice through
 * an alias, but not inside itself.
 */
function sanitize(document: unknown): void {
  let left = MAX_VALUES
  const above = new Set<object>()
  const visit = (value: unknown): void => {
    if (typeof value !== 'object' || value === null) return
    if (--left < 0)
      throw refusal(msg('import.tooManyValues', { most: MAX_VALUES.toLocaleString('en') }), msg('file.exportLess'))
    if (above.size >= MAX_DEPTH || above.has(value))
      throw refusal(msg('import.tooDeep', { most: MAX_DEPTH }), msg('import.exportFileAgain'))
    if (Object.hasOwn(value, '__proto__')) delete (value as Record<string, unknown>)['__proto__']
    above.add(value)
    for (const item of Array.isArray(value) ? (value as unknown[]) : Object.values(value)) visit(item)
    above.delete(value)
  }
  visit(document)
}
