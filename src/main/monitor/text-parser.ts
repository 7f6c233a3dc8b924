import { TranslatableError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/monitors.ts'
import type { LabelSets } from './label-sets.ts'
import { MAX_LINE_KILOBYTES, MAX_OTHER_SERIES, MAX_SAMPLES, TooLarge } from './limits.ts'
import type { MetricSample, Scrape } from './samples.ts'

const NAME = /[a-zA-Z_:][\w:.]*/y
const TYPE = /^#[ \t]+TYPE[ \t]+(\S+)[ \t]+(\w+)/
const SAMPLE = /^[a-zA-Z_:][\w:.]*(?:[ \t]*\{.*\}[ \t]*|[ \t]+)[+-]?(?:[\d.]+(?:e[+-]?\d+)?|inf|nan)(?:\s|$)/i
/** What the name of a sample can add to that of its metric. */
const SUFFIXES = ['', '_total', '_sum', '_count', '_bucket']

/**
 * Parses one response in the text format of Prometheus or OpenMetrics while it arrives. Of lines that are not wanted,
 * only the name is read. Bytes are treated as Latin-1, which is fastest; `LabelSets` decodes UTF-8.
 */
export class TextParser {
  readonly #names: ReadonlySet<string>
  readonly #isOther: (name: string) => boolean
  readonly #labelSets: LabelSets
  readonly #isOpenMetrics: boolean
  readonly #samples = new Map<string, MetricSample[]>()
  readonly #types = new Map<string, string>()
  #incomplete = ''
  /** The last name that was not wanted. The lines of a metric follow each other. */
  #skipped = ''
  #lines = 0
  #kept = 0
  #others = 0
  /** The name of the last line that was kept, and its samples. */
  #current = { name: '', isNeeded: false, samples: [] as MetricSample[] }
  #content: 'none' | 'other' | 'metrics' = 'none'
  #hasEndMark = false

  /** @param isOther whether to keep a further name, as far as its lines are valid and there is room. */
  constructor(
    names: ReadonlySet<string>,
    labelSets: LabelSets,
    isOpenMetrics: boolean,
    isOther: (name: string) => boolean = () => false,
  ) {
    this.#names = names
    this.#isOther = isOther
    this.#labelSets = labelSets
    labelSets.rewind()
    this.#isOpenMetrics = isOpenMetrics
  }

  /** Throws if a limit is exceeded or a wanted line is invalid: a sum of the other lines would be wrong. */
  write(chunk: Buffer): void {
    const text = chunk.toString('latin1')
    let start = 0
    for (let end = text.indexOf('\n'); end !== -1; end = text.indexOf('\n', start)) {
      const line = text.slice(start, end)
      this.#readLine(limited(start === 0 ? this.#incomplete + line : line).trim())
      this.#incomplete = ''
      start = end + 1
    }
    this.#incomplete = limited(this.#incomplete + text.slice(start))
  }

  end(): Omit<Scrape, 'at'> {
    this.#readLine(this.#incomplete.trim())
    if (this.#content === 'other') throw new TranslatableError(msg('scrape.notMetrics'))
    if (this.#isOpenMetrics && !this.#hasEndMark) throw new TranslatableError(msg('scrape.incomplete'))
    return {
      samples: this.#samples,
      types: this.#types,
      ...(this.#others >= 2 * MAX_OTHER_SERIES && { isPartial: true }),
    }
  }

  #readLine(line: string): void {
    this.#lines++
    if (line === '') return
    if (line[0] === '#') return this.#readComment(line)
    if (this.#content !== 'metrics') this.#content = SAMPLE.test(line) ? 'metrics' : 'other'
    const { length } = this.#skipped
    if (line[length] === '{' && line.slice(0, length) === this.#skipped) return
    const current = this.#current
    const end = current.name.length
    // Comparing a slice is several times as fast as `startsWith`.
    if (end > 0 && line[end] === '{' && line.slice(0, end) === current.name) return this.#readSample(line.slice(end))
    NAME.lastIndex = 0
    if (!NAME.test(line)) return
    const name = line.slice(0, NAME.lastIndex)
    const isNeeded = this.#names.has(name)
    if (isNeeded || (this.#others < 2 * MAX_OTHER_SERIES && this.#isOther(name))) {
      this.#current = { name, isNeeded, samples: this.#samples.get(name) ?? [] }
      this.#readSample(line.slice(name.length).trimStart())
    } else this.#skipped = name
  }

  #readComment(line: string): void {
    if (line === '# EOF') this.#hasEndMark = true
    const [, name, type] = TYPE.exec(line) ?? []
    if (name === undefined || type === undefined) return
    const isOther = this.#types.size < 2 * MAX_OTHER_SERIES && this.#isOther(name)
    if (isOther || SUFFIXES.some((suffix) => this.#names.has(name + suffix))) this.#types.set(name, type)
  }

  #readSample(rest: string): void {
    const { name, isNeeded, samples } = this.#current
    if (!isNeeded && this.#others >= 2 * MAX_OTHER_SERIES) return
    const set = this.#labelSets.atStartOf(rest)
    if (set?.isWanted === false) return
    const sample = set === null ? null : this.#sampleOf(set.labels, rest.slice(set.length).trimStart())
    if (sample === null && isNeeded) throw new TranslatableError(msg('scrape.invalidLine', { line: this.#lines }))
    if (sample === null) return
    if (!isNeeded) this.#others++
    else if (++this.#kept > MAX_SAMPLES) throw new TooLarge(msg('scrape.tooManySamples', { most: MAX_SAMPLES }))
    if (samples.push(sample) === 1) this.#samples.set(name, samples)
  }

  /** @param text the value, then optionally a timestamp and, after `#`, an exemplar. */
  #sampleOf(labels: MetricSample['labels'], text: string): MetricSample | null {
    const alone = parseValue(text)
    if (alone !== null) return { labels, value: alone }
    const [written = '', time = '#'] = text.split(/[ \t]+/, 2)
    const value = parseValue(written)
    if (value === null) return null
    if (time === '#') return { labels, value }
    const at = Number(time) * (this.#isOpenMetrics ? 1000 : 1)
    return Number.isFinite(at) ? { labels, value, at } : null
  }
}

/** A number as Prometheus writes it, including `NaN` and `+Inf`. Null for any other text. */
export function parseValue(text: string): number | null {
  const value = Number(text)
  if (!Number.isNaN(value)) return text === '' ? null : value
  if (/^[+-]?inf(?:inity)?$/i.test(text)) return text[0] === '-' ? -Infinity : Infinity
  return /^[+-]?nan$/i.test(text) ? NaN : null
}

function limited(line: string): string {
  if (line.length > MAX_LINE_KILOBYTES * 1024) throw new TooLarge(msg('scrape.longLine', { most: MAX_LINE_KILOBYTES }))
  return line
}
