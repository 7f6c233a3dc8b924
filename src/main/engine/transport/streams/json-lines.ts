import { MAX_DATA_BYTES } from './event-parser.ts'

const LF = 10
const SPACE = 32
const OPEN_TAG = 60
const OPEN_ARRAY = 91
const OPEN_OBJECT = 123
const CLOSE_OBJECT = 125

/** What a response begins like; null if these bytes are only white space. */
export function beginningOf(bytes: Uint8Array, start: number, end: number): 'json' | 'page' | 'other' | null {
  const byte = bytes.subarray(start, end).find((one) => one > SPACE)
  if (byte === undefined) return null
  return byte === OPEN_OBJECT || byte === OPEN_ARRAY ? 'json' : byte === OPEN_TAG ? 'page' : 'other'
}

/** Finds the objects of a response that has one per line. If its first line is no whole object, it is one document. */
export class JsonLines {
  readonly #onJson: (json: string) => void
  #hasLines: boolean | null = null
  readonly #parts: Buffer[] = []
  #length = 0

  constructor(onJson: (json: string) => void) {
    this.#onJson = onJson
  }

  push(bytes: Uint8Array, start: number, end: number): void {
    for (let rest = bytes.subarray(start, end); rest.length > 0;) {
      const at = this.#hasLines === false ? -1 : rest.indexOf(LF)
      const part = at < 0 ? rest : rest.subarray(0, at)
      this.#length += part.length
      if (part.length > 0 && this.#length <= MAX_DATA_BYTES) this.#parts.push(Buffer.from(part))
      if (at < 0) return
      if (this.#length > 0)
        this.#hasLines ??= Buffer.concat(this.#parts).findLast((byte) => byte > SPACE) === CLOSE_OBJECT
      if (this.#hasLines === true) this.end()
      rest = rest.subarray(at + 1)
    }
  }

  /** Reports what has been read since the last object. */
  end(): void {
    const parts = this.#parts
    if (parts.length > 0) this.#onJson((parts.length === 1 ? parts[0]! : Buffer.concat(parts)).toString('utf8'))
    parts.length = 0
    this.#length = 0
  }
}
