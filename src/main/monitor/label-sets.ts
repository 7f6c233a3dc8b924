import type { MetricSample } from './samples.ts'

export interface LabelSet {
  labels: MetricSample['labels']
  /** As it is written, with the braces, and the length of that in bytes. */
  text: string
  length: number
  /** Whether it matches the `labels` of the monitor. */
  isWanted: boolean
}

const BRACES = /^\{(?:[^"}]|"(?:[^"\\]|\\[^])*")*\}/
const PAIR = /[ \t]*(?:([a-zA-Z_][\w.]*)|"([^"\\]+)")[ \t]*=[ \t]*"((?:[^"\\]|\\[^])*)"[ \t]*(?:,|(?=\}))/gy
/** Bounds the memory for an exporter whose labels keep changing. */
const MAX_CACHED_BYTES = 4_000_000
const MAX_ORDERED = 30_000
const BYTES_PER_ENTRY = 100

/** Parses the labels of a monitor. They repeat in every response, so each text is parsed only once. */
export class LabelSets {
  readonly #required: [string, string][]
  readonly #empty: LabelSet
  readonly #cache = new Map<string, LabelSet>()
  #cachedBytes = 0
  readonly #order: LabelSet[] = []
  #position = 0

  constructor(required: Readonly<Record<string, string>> = {}) {
    this.#required = Object.entries(required)
    this.#empty = this.#setOf({}, '')
  }

  /** Null if the labels are invalid. @param text what follows the name in a line, as Latin-1. */
  atStartOf(text: string): LabelSet | null {
    if (text[0] !== '{') return this.#empty
    // Lines come in the same order each time, and a comparison costs less than a hash.
    const expected = this.#order[this.#position]
    const set = expected !== undefined && text.slice(0, expected.length) === expected.text ? expected : this.#find(text)
    if (set !== null && this.#position < MAX_ORDERED) this.#order[this.#position++] = set
    return set
  }

  /** Call it before each response. */
  rewind(): void {
    this.#position = 0
  }

  #find(text: string): LabelSet | null {
    // The first closing brace ends the labels unless it is part of a value.
    const known = this.#cache.get(text.slice(0, text.indexOf('}') + 1))
    if (known !== undefined) return known
    const written = BRACES.exec(text)?.[0]
    return written === undefined ? null : (this.#cache.get(written) ?? this.#add(Buffer.from(written, 'latin1')))
  }

  /** Takes a copy of the text, because a slice would keep the whole response in memory. */
  #add(bytes: Buffer): LabelSet | null {
    const labels = parseLabels(bytes.toString('utf8', 1))
    if (labels === null) return null
    if (this.#cachedBytes > MAX_CACHED_BYTES) {
      this.#cache.clear()
      this.#order.length = this.#position = 0
      this.#cachedBytes = 0
    }
    const set = this.#setOf(labels, bytes.toString('latin1'))
    this.#cache.set(set.text, set)
    this.#cachedBytes += bytes.length + BYTES_PER_ENTRY
    return set
  }

  #setOf(labels: LabelSet['labels'], text: string): LabelSet {
    const isWanted = this.#required.every(([name, value]) => (labels[name] ?? '') === value)
    return { labels, text, length: text.length, isWanted }
  }
}

/** @param text from after the opening brace up to and including the closing one. */
function parseLabels(text: string): LabelSet['labels'] | null {
  const pairs: [string, string][] = []
  let end = 0
  for (const [pair, name, quotedName = '', value = ''] of text.matchAll(PAIR)) {
    end += pair.length
    // For Prometheus, an empty label is the same as none.
    if (value !== '') pairs.push([name ?? quotedName, unescaped(value)])
  }
  return text.slice(end).trim() === '}' ? Object.fromEntries(pairs) : null
}

function unescaped(value: string): string {
  return value.replace(/\\([n"\\])/g, (_, character: string) => (character === 'n' ? '\n' : character))
}
