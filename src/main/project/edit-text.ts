import { AppError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/task.ts'
import { isSame } from '../../shared/plain-input.ts'
import { withAnchorsFirst, withoutAliases } from './text/anchors.ts'
import { withLostComments } from './text/comments.ts'
import { Layout } from './text/layout.ts'
import { mergeChanges } from './text/merge-changes.ts'
import { withOrigins, type Part } from './text/origins.ts'
import { TextWriter, type Style, type TextFormat } from './text/text-writer.ts'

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
  const file = Layout.of(text)
  const written = file?.value()
  if (file === null || written === undefined) throw notEditable()
  const wanted = withOrigins(written, JSON.parse(JSON.stringify(change(written))))
  const changed =
    write(file, wanted, { format, blocks: true, moves: true }) ??
    // A block of text would swallow an indented comment below it.
    write(file, wanted, { format, blocks: false, moves: true }) ??
    // Not every notation is valid in another place.
    write(file, wanted, { format, blocks: false, moves: false }) ??
    write(withoutAliases(file), wanted, { format, blocks: false, moves: false })
  if (changed === null) throw notEditable()
  const whole = withLostComments(changed, file, wanted)
  if (whole !== changed.text && !isSame(Layout.of(whole)?.value(), wanted.value)) throw notEditable()
  return whole
}

/** A change within an anchor also changes its aliases. Further rounds give them their values back. */
function write(file: Layout | null, wanted: Part, style: Style, rounds = 3): Layout | null {
  if (file === null || rounds === 0) return null
  const text = new TextWriter(file, style).withValue(wanted)
  const result = text === file.text ? file : withAnchorsFirst(text, file)
  const value = result?.value()
  if (isSame(value, wanted.value)) return result
  if (value === undefined || !/\*\S/.test(text)) return null
  return write(result, withOrigins(value, wanted.value), style, rounds - 1)
}

function notEditable(): AppError {
  return new AppError('bad-input', msg('text.notEditable'), { hint: msg('text.editDirectly') })
}
