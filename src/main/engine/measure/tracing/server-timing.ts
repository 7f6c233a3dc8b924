import { MAX_TIMING_ENTRIES, type ServerTimingEntry } from '../../../../shared/results/tracing.ts'
import { TOKEN } from '../../request/http-syntax.ts'

/** A day. Larger numbers are instants, not durations. */
const MAX_MS = 86_400_000

const IS_TOKEN = Array.from({ length: 128 }, (_, code) => TOKEN.test(String.fromCharCode(code)))

/**
 * Parses the W3C header `Server-Timing`, such as `db;dur=53, cache;desc="Cache read"`. Of repeated parameters the first
 * counts. Unknown parameters and text that does not fit the syntax are skipped.
 */
export function parseServerTiming(text: string): ServerTimingEntry[] {
  const reader = new ListReader(text)
  const entries: ServerTimingEntry[] = []
  do {
    const entry = readEntry(reader)
    if (entry.name !== '') entries.push(entry)
  } while (entries.length < MAX_TIMING_ENTRIES && reader.skipTo(','))
  return entries
}

function readEntry(reader: ListReader): ServerTimingEntry {
  const entry: ServerTimingEntry = { name: reader.token() }
  let duration: string | undefined
  let description: string | undefined
  while (reader.skipTo(';')) {
    const name = reader.token().toLowerCase()
    const value = reader.take('=') ? reader.value() : ''
    if (name === 'dur') duration ??= value
    else if (name === 'desc') description ??= value
  }
  const ms = Number.parseFloat(duration ?? '')
  if (ms >= 0 && ms <= MAX_MS) entry.ms = ms
  if (description !== undefined && description !== '') entry.description = description
  return entry
}

class ListReader {
  readonly #text: string
  #at = 0

  constructor(text: string) {
    this.#text = text
  }

  token(): string {
    this.#skipBlanks()
    const from = this.#at
    while (this.#at < this.#text.length && IS_TOKEN[this.#text.charCodeAt(this.#at)] === true) this.#at++
    return this.#text.slice(from, this.#at)
  }

  /** A token or a quoted string. */
  value(): string {
    return this.take('"') ? this.#quoted() : this.token()
  }

  take(character: string): boolean {
    this.#skipBlanks()
    const isNext = this.#text[this.#at] === character
    if (isNext) this.#at++
    return isNext
  }

  /** Moves behind the next separator. Returns false if the current item or the list ends first. */
  skipTo(separator: ',' | ';'): boolean {
    while (this.#at < this.#text.length) {
      const character = this.#text[this.#at]
      if (character === ',' && separator === ';') return false
      this.#at++
      if (character === separator) return true
      if (character === '"') this.#quoted()
    }
    return false
  }

  #quoted(): string {
    const text = this.#text
    const from = this.#at
    while (this.#at < text.length && text[this.#at] !== '"') this.#at += text[this.#at] === '\\' ? 2 : 1
    const content = text.slice(from, this.#at++)
    return content.includes('\\') ? content.replace(/\\(.)/g, '$1') : content
  }

  #skipBlanks(): void {
    while (this.#text[this.#at] === ' ' || this.#text[this.#at] === '\t') this.#at++
  }
}
