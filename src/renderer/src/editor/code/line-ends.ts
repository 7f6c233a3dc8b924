import type { ChangeSet } from '@codemirror/state'

/**
 * Applies the changes of the editor, in which every line end is one character, to the original text. Existing line ends
 * stay as they are, even mixed ones. New lines end like the first line.
 */
export function withChanges(text: string, changes: ChangeSet): string {
  const lineEnd = /\r\n?|\n/.exec(text)?.[0] ?? '\n'
  let [position, offset] = [0, 0]
  const offsetOf = (wanted: number): number => {
    for (; position < wanted; position++) offset += text[offset] === '\r' && text[offset + 1] === '\n' ? 2 : 1
    return offset
  }
  let [result, copied] = ['', 0]
  changes.iterChanges((from, to, _, __, inserted) => {
    result += text.slice(copied, offsetOf(from)) + inserted.sliceString(0, inserted.length, lineEnd)
    copied = offsetOf(to)
  })
  return result + text.slice(copied)
}
