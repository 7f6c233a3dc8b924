import { literally } from '../../../shared/task/expressions/template-text.ts'

/** Part of a text in a task: text as it is, or a variable, such as `step.token`. */
export type Piece = string | { variable: string }

/** Writes a text for a task file. @param encode escapes the parts that are not variables. */
export function written(pieces: readonly Piece[], encode: (text: string) => string = (text) => text): string {
  return pieces
    .map((piece) => (typeof piece === 'string' ? literally(encode(piece)) : `{{${piece.variable}}}`))
    .join('')
}

/** The positions at which `text` occurs in `value` as a whole word. */
export function placesOfWord(value: string, text: string): number[] {
  const places: number[] = []
  for (let at = value.indexOf(text); at >= 0; at = value.indexOf(text, at + text.length))
    if (!/[a-z\d]/i.test(value[at - 1] ?? '') && !/[a-z\d]/i.test(value[at + text.length] ?? '')) places.push(at)
  return places
}

/** A name for a variable. */
export function variableName(text: string): string {
  const name = text.replace(/\W+/g, '_').replace(/^_+|_+$/g, '')
  return name === '' || /^\d/.test(name) ? `value${name === '' ? '' : `_${name}`}` : name.slice(0, 60)
}

const LONGEST_WORD = 14

/** Whether a value is pronounceable, such as `published` or `isArchived`. Random letters have more consonants. */
export function isWord(value: string): boolean {
  return value.split(/[-_]|(?<=[a-z])(?=[A-Z])/).every((word) => {
    if (!/^(?:[A-Z]?[a-z]{2,}|[A-Z]{3,})$/.test(word) || word.length > LONGEST_WORD) return false
    const vowels = word.match(/[aeiouy]/gi)?.length ?? 0
    return vowels >= word.length / 4 && !/[^aeiouy]{5}/i.test(word)
  })
}
