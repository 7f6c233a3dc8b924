import { visit } from 'yaml'
import { msg } from '../../../../shared/messages/en/imports.ts'
import { list, record, text, type Foreign } from '../../common/foreign.ts'
import { refusal } from '../../common/notes.ts'
import { IMPORT_LIMITS, LimitError } from '../../../../shared/input-limits.ts'
import { parseYaml, type ParsedYaml } from '../../../../shared/task-text/yaml-document.ts'

/** The YAML files of Postman, and the lists in them. */

export interface Entry {
  key: string
  value: string
  disabled?: true
}

/** Returns the reason if the text is no YAML object. It does not quote the text, which may hold secrets. */
export function postmanDocument(content: string): Foreign | string {
  try {
    return fieldsOf(parseYaml(content, IMPORT_LIMITS, { logLevel: 'silent' }))
  } catch (error) {
    if (error instanceof LimitError) return error.message.replace(/\.$/, '')
    throw error
  }
}

function fieldsOf({ document, lines }: ParsedYaml): Foreign | string {
  const [error] = document.errors
  if (error !== undefined) return `line ${lines.linePos(error.pos[0]).line} is not valid YAML`
  const unquoted: number[] = []
  visit(document, {
    // Postman's values are texts, so `007` and long ids keep their digits.
    Scalar(_, node) {
      if (typeof node.value === 'number') node.value = node.source
    },
    Map(key, node) {
      if (key === 'key') unquoted.push(node.range?.[0] ?? 0)
    },
  })
  if (unquoted[0] !== undefined) return `the variable in line ${lines.linePos(unquoted[0]).line} needs quotes`
  try {
    // An alias may contain itself, which JSON refuses.
    const value: unknown = JSON.parse(JSON.stringify(document.toJS({ maxAliasCount: 100 })))
    return value === null || value === record(value) ? record(value) : 'it has no fields'
  } catch {
    return 'its aliases are circular, or too many'
  }
}

/** For a file without which all requests would be wrong. Throws AppError `bad-input`. */
export function requiredDocument(content: string, path: string): Foreign {
  const document = postmanDocument(content)
  if (typeof document !== 'string') return document
  throw refusal(msg('collection.unreadable', { path, reason: document }), msg('collection.mendFile'))
}

/** Postman writes a map unless an entry has more than a value, or a name occurs twice. */
export function entriesIn(written: unknown): Entry[] {
  if (!Array.isArray(written))
    return Object.entries(record(written)).map(([key, value]) => ({ key, value: text(value) ?? '' }))
  return list(written)
    .map(record)
    .map(({ key, value, disabled }) => ({
      key: text(key) ?? '',
      value: text(value) ?? '',
      ...(disabled === true && { disabled }),
    }))
}
