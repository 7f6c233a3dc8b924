import { visit } from 'jsonc-parser'
import { formatJsonPath } from '../../../../shared/task/expressions/json-path.ts'

/** A piece of a JSON text. A value also has its path. */
export interface Piece {
  text: string
  kind: 'key' | 'string' | 'number' | 'plain'
  path?: string
}

/** Splits valid JSON into keys, values and the text between them. Numbers stay as written, so no digits are lost. */
export function jsonPieces(text: string): Piece[] {
  const pieces: Piece[] = []
  let end = 0
  function add(offset: number, length: number, piece: Omit<Piece, 'text'>): void {
    if (offset > end) pieces.push({ text: text.slice(end, offset), kind: 'plain' })
    end = offset + length
    pieces.push({ text: text.slice(offset, end), ...piece })
  }
  visit(text, {
    onObjectProperty: (_, offset, length) => add(offset, length, { kind: 'key' }),
    onLiteralValue: (value, offset, length, _, __, path) =>
      add(offset, length, {
        kind: typeof value === 'string' ? 'string' : 'number',
        path: formatJsonPath({ steps: path() }),
      }),
  })
  return end < text.length ? [...pieces, { text: text.slice(end), kind: 'plain' }] : pieces
}
