import { once } from 'node:events'
import type { Pieces } from '../../report/json-pieces.ts'

/** Writes a text to stdout no faster than it is read. Stops if the reader has gone; `cli.ts` handles that error. */
export async function printPieces(text: string | Pieces): Promise<void> {
  const { stdout } = process
  for await (const piece of typeof text === 'string' ? [text] : text) {
    stdout.write(piece)
    if (stdout.writableNeedDrain && (await once(stdout, 'drain').catch(() => null)) === null) return
  }
}
