import { hasLongNumber, parseExactly, losesDigits, parseAsWritten } from '../../../shared/long-numbers.ts'
import { valuesAtPath } from '../../../shared/task/expressions/json-path.ts'
import type { JsonPath } from '../../../shared/task/expressions/json-path.ts'
import type { JsonLocation, JsonQuery } from '../../content/json-query.ts'
import { compileJsonQuery } from '../../content/selectors.ts'
import { BACKSLASH, FALSE, NOT_JSON, NULL, OPEN_ARRAY, OPEN_OBJECT, QUOTE, TRUE } from './json-skip.ts'
import { JsonWalker, isWalkable, startOfJson, UNDECIDED } from './json-walker.ts'

const UNREAD = 0
const WALKED = 1
const PARSED = 2
const REFUSED = 3

/** If the wanted values make up more than this fraction of a body, it is cheaper to parse the whole body. */
const LARGE_PART = 0.5

/**
 * Reads the values of JSON paths from bodies. The result equals `valuesAtPath(JSON.parse(text), path)`, at less than half
 * the cost, because only the selected values are created. All checks and extractions share one pass over a body.
 */
export class JsonReader {
  readonly #paths: JsonPath[] = []
  /** At the indexes of the paths that need the library. */
  readonly #queries: (JsonQuery | undefined)[] = []
  readonly #walker = new JsonWalker()
  /** Parse the whole document, because a path requires it or the values make up most of it. */
  #parses = false
  #state = UNREAD
  #root: unknown
  /** The document with its long integers as bigints; undefined until a query needs it. */
  #exactRoot: unknown
  /** The values of one path with all their digits, for {@link textOf}. */
  #exact: { place: number; values: unknown[] | null } | null = null
  /** If the body is a stream: the text of each value that was selected last. */
  #eventTexts: (string | null)[] = []

  /**
   * Adds a path, before any body is read. Returns its index, to pass to {@link values} and {@link count}. Throws
   * AppError `bad-input` if it is invalid.
   * @param field of the task that holds the path.
   */
  add(path: JsonPath, field = 'checks'): number {
    const place = this.#paths.push(path) - 1
    if (path.query !== undefined) this.#queries[place] = compileJsonQuery(path.query, field)
    if (isWalkable(path)) this.#walker.add(path, place)
    else this.#parses = true
    return place
  }

  /** To be called before a new body is read. */
  turn(): void {
    this.#state = UNREAD
    this.#root = this.#exactRoot = undefined
    this.#exact = null
  }

  /** Wraps the only function that uses this reader. Each call reads a new body, which is not kept afterwards. */
  releasing<Given extends unknown[], Result>(read: (...given: Given) => Result): (...given: Given) => Result {
    return (...given) => {
      const result = read(...given)
      this.turn()
      return result
    }
  }

  /** Returns the values in order; null: the body is not JSON. The first call after {@link turn} reads the body. */
  values(body: Buffer | null, place: number): unknown[] | null {
    if (body === null) return null
    if (!this.#isJson(body)) return this.#valuesInEvents(body, place)
    return this.#state === PARSED
      ? this.#select(this.#root, body, place)
      : this.#walked(body, this.#walker.spans[place]!)
  }

  /**
   * Returns one of the {@link values} as text, with all digits of long integers. Null if it is too deeply nested.
   * @param index position of `value` in the result of {@link values}.
   */
  textOf(body: Buffer, place: number, value: unknown, index: number): string | null {
    const text = textOfValue(value)
    if (typeof value === 'string' || text === null || !hasLongNumber(text)) return text
    if (this.#state === REFUSED) return this.#eventTexts[index] ?? text
    if (this.#state === WALKED) {
      const spans = this.#walker.spans[place]!
      return textOfValue(parseExactly(body.toString('utf8', spans[2 * index], spans[2 * index + 1])))
    }
    if (this.#exact?.place !== place)
      this.#exact = { place, values: this.#select(parseExactly(body.toString('utf8', startOfJson(body))), body, place) }
    return textOfValue(this.#exact.values?.[index])
  }

  /** Like {@link textOf}, but all numbers stay as the body writes them, such as `10.50`. Use one of the two per path. */
  writtenTextOf(body: Buffer, place: number, value: unknown, index: number): string | null {
    const text = textOfValue(value)
    if (typeof value === 'string' || text === null) return text
    if (this.#state === REFUSED) return this.#eventTexts[index] ?? text
    if (this.#state === WALKED) {
      const spans = this.#walker.spans[place]!
      const written = body.toString('utf8', spans[2 * index], spans[2 * index + 1])
      return written === text || !losesDigits(written) ? text : (textOfValue(parseAsWritten(written)) ?? text)
    }
    if (this.#exact?.place !== place) {
      const written = body.toString('utf8', startOfJson(body))
      this.#exact = { place, values: losesDigits(written) ? this.#select(parseAsWritten(written), body, place) : null }
    }
    return textOfValue(this.#exact.values?.[index] ?? value)
  }

  /** Returns the number of values, without creating them. */
  count(body: Buffer | null, place: number): number | null {
    if (body === null) return null
    if (!this.#isJson(body)) return this.#valuesInEvents(body, place)?.length ?? null
    return this.#state === PARSED
      ? (this.#select(this.#root, body, place)?.length ?? null)
      : this.#walker.spans[place]!.length / 2
  }

  /** @param root the parsed body, in the form in which the values are wanted. */
  #select(root: unknown, body: Buffer, place: number): unknown[] | null {
    const query = this.#queries[place]
    if (query === undefined) return valuesAtPath(root, this.#paths[place]!)
    this.#exactRoot ??= withBigInts(body) ?? this.#root
    return query(this.#exactRoot)?.map((location) => valueAt(root, location)) ?? null
  }

  /** Applies a path to each event of a stream. Null if there is no event with JSON. */
  #valuesInEvents(body: Buffer, place: number): unknown[] | null {
    let values: unknown[] | null = null
    this.#eventTexts = []
    for (const event of eventsIn(body)) {
      this.turn()
      if (!this.#isJson(event)) continue
      values ??= []
      for (const [i, value] of (this.values(event, place) ?? []).entries()) {
        values.push(value)
        this.#eventTexts.push(this.writtenTextOf(event, place, value, i))
      }
    }
    this.#state = REFUSED
    return values
  }

  #isJson(body: Buffer): boolean {
    if (this.#state === UNREAD) this.#state = this.#read(body)
    return this.#state !== REFUSED
  }

  #walked(body: Buffer, spans: readonly number[]): unknown[] {
    const values: unknown[] = []
    let parsed = 0
    for (let i = 0; i < spans.length; i += 2) {
      const [from, to] = [spans[i]!, spans[i + 1]!]
      if (isContainer(body[from]!)) parsed += to - from
      values.push(valueOf(body, from, to))
    }
    if (parsed > body.length * LARGE_PART) this.#parses = true
    return values
  }

  #read(body: Buffer): number {
    const end = this.#parses ? UNDECIDED : this.#walker.walk(body)
    if (end !== UNDECIDED) return end === NOT_JSON ? REFUSED : WALKED
    try {
      this.#root = JSON.parse(body.toString('utf8', startOfJson(body)))
      return PARSED
    } catch {
      return REFUSED
    }
  }
}

/** Parses a body again if it has long integers, which filters must tell apart. Otherwise returns undefined. */
function withBigInts(body: Buffer): unknown {
  const text = body.toString('utf8', startOfJson(body))
  try {
    return /[:,[]\s*-?\d{16}/.test(text) ? parseExactly(text, BigInt) : undefined
  } catch {
    // Too deeply nested.
    return undefined
  }
}

function valueAt(root: unknown, location: JsonLocation): unknown {
  return location.reduce((value, key) => (value as Record<string | number, unknown>)[key], root)
}

/** @param from start of a value that is already known to be valid. */
function valueOf(body: Buffer, from: number, to: number): unknown {
  switch (body[from]) {
    case QUOTE:
      return hasEscape(body, from, to)
        ? JSON.parse(body.toString('utf8', from, to))
        : body.toString('utf8', from + 1, to - 1)
    case OPEN_OBJECT:
    case OPEN_ARRAY:
      return JSON.parse(body.toString('utf8', from, to))
    case TRUE:
      return true
    case FALSE:
      return false
    case NULL:
      return null
    default:
      return Number(body.toString('latin1', from, to))
  }
}

function isContainer(byte: number): boolean {
  return byte === OPEN_OBJECT || byte === OPEN_ARRAY
}

function hasEscape(body: Buffer, from: number, to: number): boolean {
  for (let at = from; at < to; at++) if (body[at] === BACKSLASH) return true
  return false
}

/** Returns a string as it is and any other value as JSON; null: too deeply nested to be written. */
export function textOfValue(value: unknown): string | null {
  if (typeof value === 'string') return value
  try {
    return JSON.stringify(value)
  } catch {
    return null
  }
}

const EVENT_STREAM = /^\ufeff?[\r\n]*(?:data|event|id|retry)?:/
const OBJECT_LINES = /^\{.*\}\r?\n\{/

/** The texts of the events in a `text/event-stream`, or the lines of JSON lines. Empty for any other body. */
export function eventsIn(body: Buffer): Buffer[] {
  const isStream = EVENT_STREAM.test(body.toString('utf8', 0, 32))
  if (!isStream && body[0] !== OPEN_OBJECT) return []
  const text = body.toString('utf8')
  if (!isStream) return OBJECT_LINES.test(text) ? text.split('\n').map((line) => Buffer.from(line)) : []
  const events = text.trimStart().replace(/\r\n?/g, '\n').split('\n\n')
  return events.map((event) =>
    Buffer.from(
      event
        .split('\n')
        .flatMap((line) => (line.startsWith('data:') ? [line.slice(5)] : []))
        .join('\n'),
    ),
  )
}
