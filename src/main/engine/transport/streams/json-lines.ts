import { MAX_DATA_BYTES } from './event-parser.ts'

const LF = 10
const OPEN_OBJECT = 123

/** Finds the lines of a response that has one JSON object per line. Any other response is ignored. */
export class JsonLines {
  readonly #onLine: (line: string) => void
  #isJson: boolean | null = null
  #parts: Buffer[] = []
  #length = 0

  constructor(onLine: (line: string) => void) {
    this.#onLine = onLine
  }

  push(bytes: Uint8Array, start: number, end: number): void {
    if (start < end) this.#isJson ??= bytes[start] === OPEN_OBJECT
    if (this.#isJson !== true) return
    for (let rest = bytes.subarray(start, end); rest.length > 0;) {
      const at = rest.indexOf(LF)
      const part = at < 0 ? rest : rest.subarray(0, at)
      this.#length += part.length
      if (this.#length <= MAX_DATA_BYTES) this.#parts.push(Buffer.from(part))
      if (at < 0) return
      this.endLine()
      rest = rest.subarray(at + 1)
    }
  }

  endLine(): void {
    if (this.#length > 0) this.#onLine(Buffer.concat(this.#parts).toString('utf8'))
    this.#parts = []
    this.#length = 0
  }
}
