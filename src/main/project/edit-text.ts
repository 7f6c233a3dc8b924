import { parseDocument, visit, type Document } from 'yaml'
import { AppError } from '../../shared/errors.ts'
import { keepDigitsOfTask } from '../../shared/imports/yaml-numbers.ts'
import { msg } from '../../shared/messages/en/task.ts'
import { isSame } from '../../shared/plain-input.ts'
import { mergeChanges } from '../../shared/task-text/merge-changes.ts'
import { TextWriter, type TextFormat } from '../../shared/task-text/text-writer.ts'

/**
 * Writes the changes from `before` to `after` into the text of a valid YAML or JSON file. Everything else stays byte
 * for byte: comments, order, quotes and line ends.
 * @param before what was read from the text. It may contain defaults that the text leaves out.
 */
export function editedText(text: string, format: TextFormat, before: unknown, after: unknown): string {
  return changedText(text, format, (written) => mergeChanges(written, before, after))
}

/**
 * Changes as little of a text as is needed for it to have another value. The result is read again, so a file never gets
 * a wrong value. Throws AppError `bad-input` for notations that cannot be edited.
 */
export function changedText(text: string, format: TextFormat, change: (written: unknown) => unknown): string {
  if (text.startsWith('\uFEFF')) return `\uFEFF${changedText(text.slice(1), format, change)}`
  // The yaml package does not read a lone CR as a line end.
  if (text.includes('\r') && !text.includes('\n'))
    return changedText(text.replaceAll('\r', '\n'), format, change).replaceAll('\n', '\r')
  const file = read(text)
  if (file !== null) {
    const wanted: unknown = JSON.parse(JSON.stringify(change(file.value)))
    const changed =
      write(file, wanted, format, true) ??
      // A block of text would swallow an indented comment below it.
      write(file, wanted, format, false) ??
      // If an anchor is removed, or moves behind its aliases, they need values of their own.
      write(read(new TextWriter(text, format).withoutAliases(file.document)), wanted, format, false)
    if (changed !== null) return changed
  }
  throw new AppError('bad-input', msg('text.notEditable'), { hint: msg('text.editDirectly') })
}

interface ReadText {
  text: string
  document: Document.Parsed
  value: unknown
}

/** Null if the text is not valid. */
function read(text: string): ReadText | null {
  const document = parseDocument(text, { merge: true, keepSourceTokens: true, logLevel: 'error' })
  if (document.errors.length > 0) return null
  keepDigitsOfTask(document, visit)
  try {
    return { text, document, value: document.toJS() }
  } catch {
    return null // an alias without its anchor
  }
}

/** A change within an anchor also changes its aliases. The second round gives them their values back. */
function write(
  file: ReadText | null,
  wanted: unknown,
  format: TextFormat,
  blocks: boolean,
  isFirst = true,
): string | null {
  if (file === null) return null
  const text = new TextWriter(file.text, format, blocks).withValue(file.document, file.value, wanted)
  const result = text === file.text ? file : read(text)
  if (isSame(result?.value, wanted)) return text
  return isFirst && /\*\S/.test(text) ? write(result, wanted, format, blocks, false) : null
}
