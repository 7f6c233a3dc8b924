import { hasLongNumber, parseExactly } from '../../../shared/long-numbers.ts'
import { msg } from '../../../shared/messages/en/imports.ts'
import type { Text } from '../../../shared/messages/message.ts'
import { isStackOverflow } from '../../../shared/plain-input.ts'
import { member } from './foreign.ts'
import { refusal } from './notes.ts'
import { keepDigitsOfOpenApi, keepDigitsOfTask, keepDigitsOfTaurus } from '../../../shared/imports/yaml-numbers.ts'
import { IMPORT_LIMITS, LimitError, tooDeep, tooLarge } from '../../../shared/input-limits.ts'
import { parseJson } from '../../../shared/json-text.ts'

/** More aliases than this indicate a file that expands to an enormous size. */
const MAX_ALIASES = 100
const KEYS_OF_OPENAPI = ['openapi', 'swagger']

/**
 * Parses a JSON or YAML file for an import, and removes all keys named `__proto__`. Throws AppError `bad-input` if the
 * file is invalid, too deeply nested or circular, or if it has too many values or aliases.
 * @param what the kind of file, for error messages: `a HAR file`.
 * @param isPart true for a file that an OpenAPI document refers to. Its numbers are read like those of the document.
 */
export async function readDocument(text: string, what: Text, isPart = false): Promise<unknown> {
  const value = /^\s*[{[]/.test(text) ? readJson(text, what, isPart) : await readYaml(text, what, isPart)
  sanitize(value)
  return value
}

function readJson(text: string, what: Text, isPart: boolean): unknown {
  try {
    const value: unknown = parseJson(text, IMPORT_LIMITS, 'text')
    const isOpenApi = isPart || KEYS_OF_OPENAPI.some((key) => member(value, key) !== undefined)
    const isTaurus = member(value, 'execution') !== undefined
    return (isOpenApi || isTaurus) && hasLongNumber(text) ? parseExactly(text) : value
  } catch (error) {
    if (error instanceof LimitError) throw error
    throw refusal(msg('import.jsonBroken', { format: what, reason: firstLine(error) }), msg('import.exportAgain'))
  }
}

async function readYaml(text: string, what: Text, isPart: boolean): Promise<unknown> {
  const [{ visit }, { parseYaml, withPlace }] = await Promise.all([
    import('yaml'),
    import('../../../shared/task-text/yaml-document.ts'),
  ])
  try {
    const parsed = parseYaml(text, IMPORT_LIMITS, { merge: true, strict: false, logLevel: 'silent', path: 'text' })
    const { document } = parsed
    // A bracket with wrong indentation is common, and its meaning is clear.
    const error = document.errors.find(({ code }) => code !== 'BAD_INDENT')
    if (error !== undefined) throw withPlace(error, parsed)
    if (isPart || KEYS_OF_OPENAPI.some((key) => document.has(key))) keepDigitsOfOpenApi(document, visit)
    else if (document.has('load') || String(document.get('schema')).startsWith('stampede.'))
      keepDigitsOfTask(document, visit)
    else if (document.has('execution')) keepDigitsOfTaurus(document, visit)
    return document.toJS({ maxAliasCount: MAX_ALIASES })
  } catch (error) {
    if (error instanceof LimitError) throw error
    if (isStackOverflow(error)) throw nestedTooDeeply()
    throw refusal(
      msg('import.neitherJsonNorYaml', { format: what, reason: firstLine(error) }),
      msg('import.exportAgain'),
    )
  }
}

function nestedTooDeeply(): Error {
  return new LimitError(tooDeep(IMPORT_LIMITS, 'text'))
}

function firstLine(error: unknown): string {
  const line = (error as Error).message.split('\n')[0] ?? ''
  return line.length > 160 ? `${line.slice(0, 159)}…` : line
}

/**
 * Checks what aliases have added, and removes `__proto__` in place, because documents are large. An object may occur
 * twice through an alias, but not inside itself.
 */
function sanitize(document: unknown): void {
  let left = IMPORT_LIMITS.collections
  const above = new Set<object>()
  const visit = (value: unknown): void => {
    if (typeof value !== 'object' || value === null) return
    if (--left < 0) throw new LimitError(tooLarge(IMPORT_LIMITS, 'text'))
    if (above.size >= IMPORT_LIMITS.depth || above.has(value)) throw nestedTooDeeply()
    if (Object.hasOwn(value, '__proto__')) delete (value as Record<string, unknown>)['__proto__']
    above.add(value)
    for (const item of Array.isArray(value) ? (value as unknown[]) : Object.values(value)) visit(item)
    above.delete(value)
  }
  visit(document)
}
