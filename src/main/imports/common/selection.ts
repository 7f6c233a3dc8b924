import { msg } from '../../../shared/messages/en/imports.ts'
import { refusal, shorten, type ImportNotes } from './notes.ts'

/** Selects requests by patterns: `GET /orders`, `/orders/*`, `POST https://auth.example.com/*`, `listOrders`. */
export interface Selectable {
  method: string
  /** Without query. */
  url: string
  /** The path as in the document, e.g. `/orders/{id}`. */
  path: string
  /** Further texts that select it, and that contain a secret. */
  unshown?: readonly string[]
  name: string
  /** The folders that contain the request. Selecting a folder's name selects all requests in it. */
  folders?: readonly string[]
}

export class Selection {
  readonly #patterns: { written: string; method: string | null; glob: string; hits: number }[]

  /** Without patterns, everything is selected. */
  constructor(patterns: readonly string[] = []) {
    this.#patterns = patterns.map((written) => {
      const [, method, glob = ''] = /^(?:([A-Za-z]+)\s+)?(\S[^]*)$/.exec(written.trim()) ?? []
      return { written, method: method?.toUpperCase() ?? null, glob, hits: 0 }
    })
  }

  get isEmpty(): boolean {
    return this.#patterns.length === 0
  }

  /**
   * The selected requests; the others are reported. Throws AppError `bad-input` for a pattern without a match.
   * @param nameOf how a request is named in the report.
   */
  keep<Request extends Selectable>(
    known: readonly Request[],
    notes: ImportNotes,
    nameOf: (request: Request) => string = ({ name }) => name,
  ): Request[] {
    const kept = known.filter((one) => {
      const isKept = this.takes(one)
      if (!isKept) notes.skip(nameOf(one), 'not-selected')
      return isKept
    })
    this.requireMatches(known)
    return kept
  }

  /** Whether the request is selected. */
  takes(request: Selectable): boolean {
    if (this.isEmpty) return true
    const fitting = this.#patterns.filter(
      (pattern) =>
        [request.name, ...(request.folders ?? [])].includes(pattern.written.trim()) ||
        ((pattern.method ?? request.method) === request.method &&
          [request.url, request.path, request.name, ...(request.unshown ?? [])].some((text) =>
            matches(pattern.glob, text),
          )),
    )
    for (const pattern of fitting) pattern.hits += 1
    return fitting.length > 0
  }

  /** Throws AppError `bad-input` for a pattern without a match. @param known the requests that can be selected. */
  requireMatches(known: readonly Selectable[]): void {
    const missed = this.#patterns.find(({ hits }) => hits === 0)
    if (missed === undefined) return
    const shown = known
      .slice(0, 8)
      .map(({ method, path }) => `${method} ${shorten(path)}`)
      .join(', ')
    throw refusal(
      msg('import.nothingSelected', { selection: shorten(missed.written) }),
      shown === ''
        ? msg('import.noRequests')
        : msg('import.requestsAre', {
            names: shown,
            more: known.length > 8 ? msg('value.more', { count: known.length - 8 }) : '',
          }),
      'select',
    )
  }
}

interface Labelled {
  method: string
  path: string
  origin: string
}

/**
 * The text that selects a request. It includes the host if several hosts have the same path, because the path alone
 * would select all of them.
 */
export function labelIn(all: readonly Labelled[]): (one: Labelled) => string {
  const origins = Map.groupBy(all, ({ method, path }) => `${method} ${path}`)
  return ({ method, path, origin }) =>
    origins.get(`${method} ${path}`)?.every((one) => one.origin === origin) === true
      ? `${method} ${path}`
      : `${method} ${origin}${path}`
}

/** `*` matches any text. Compares piece by piece, so that no pattern can take exponential time. */
function matches(glob: string, text: string): boolean {
  const [first = '', ...rest] = glob.split('*')
  if (rest.length === 0) return text === first
  const last = rest.pop() ?? ''
  if (!text.startsWith(first) || text.length < first.length + last.length || !text.endsWith(last)) return false
  let at = first.length
  for (const piece of rest) {
    const found = text.indexOf(piece, at)
    if (found === -1) return false
    at = found + piece.length
  }
  return at <= text.length - last.length
}
