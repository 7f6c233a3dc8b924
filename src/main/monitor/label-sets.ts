import type { MetricSample } from './samples.ts'

export interface LabelSet {
  labels: MetricSample['labels']
  /** Of its text with the braces, in bytes. */
  length: number
  /** Whether it matches the `labels` of the monitor. */
  isWanted: boolean
}

const BRACES = /^\{(?:[^"}]|"(?:[^"\\]|\\[^])*")*\}/
const PAIR = /[ \t]*(?:([a-zA-Z_][\w.]*)|"([^"\\]+)")[ \t]*=[ \t]*"((?:[^"\\]|\\[^])*)"[ \t]*(?:,|(?=\}))/gy
/** Bounds the memory for an exporter whose labels keep changing. */
const MAX_CACHED_BYTES = 4_000_000
const BYTES_PER_ENTRY = 100

/** Parses the labels of a monitor. They repeat in every response, so each text is parsed only once. */
export class LabelSets {
  readonly #required: [string, string][]
  readonly #empty: LabelSet
  readonly #cache = new Map<string, LabelSet>()
  #cachedBytes = 0

  constructor(required: Readonly<Record<string, string>> = {}) {
    this.#required = Object.entries(required)
    this.#empty = this.#setOf({}, 0)
  }

  /** Null if the labels are invalid. @param text what follows the name in a line, as Latin-1. */
  atStartOf(text: string): LabelSet | null {
    if (text[0] !== '{') return this.#empty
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
      this.#cachedBytes = 0
    }
    const set = this.#setOf(labels, bytes.length)
    this.#cache.set(bytes.toString('latin1'), set)
    this.#cachedBytes += bytes.length + BYTES_PER_ENTRY
    return set
  }

  #setOf(labels: LabelSet['labels'], length: number): LabelSet {
    return { labels, length, isWanted: this.#required.every(([name, value]) => (labels[name] ?? '') === value) }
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
