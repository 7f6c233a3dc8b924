import { originText, type CompiledRequest } from '../transport/common/compiled-request.ts'
import type { Pair } from './request-parts.ts'

/**
 * Code for all steps comes before that of a step. So what it signs or encodes can lack what the step sets afterwards. Such a
 * request must not be sent.
 */

/** A request in pieces: `path`, `body`, `?NAME` for a parameter, and `header NAME`. */
export type Pieces = ReadonlyMap<string, string | Buffer>

export interface RequestState {
  /** As the step builds it from its variables. */
  built: Pieces
  /** With the changes of code. */
  sent: Pieces
}

export interface EndedScript {
  label: string
  /** `url`, `body`, `headers` or `header NAME`: what its text may read, and not only log or add to. */
  reads(): ReadonlySet<string>
}

export interface OutdatedPart {
  earlier: string
  part: 'url' | 'body' | 'headers'
  /** The earlier script has replaced the part, so the new value would not be sent at all. */
  isLost: boolean
}

export function piecesOf(url: string, headers: readonly Pair[], body: Buffer | null): Pieces {
  const [path = '', query] = url.split(/\?(.*)/s)
  const pieces = new Map<string, string | Buffer>([['path', path]])
  const add = (key: string, text: string): void => void pieces.set(key, `${String(pieces.get(key) ?? '')}\n${text}`)
  for (const field of query?.split('&') ?? []) add(`?${field.split('=', 1)[0]}`, field)
  for (const [name, text] of headers)
    if (!/^(?:host|content-length)$/i.test(name)) add(`header ${name.toLowerCase()}`, text)
  return body?.length ? pieces.set('body', body) : pieces
}

export function piecesOfBuilt(built: CompiledRequest): Pieces {
  return piecesOf(originText(built) + built.path, built.headers, built.body)
}

function differences(one: Pieces, other: Pieces): string[] {
  return [...new Set([...one.keys(), ...other.keys()])].filter((key) => {
    const [a, b] = [one.get(key), other.get(key)]
    return typeof a === 'object' && typeof b === 'object' ? !a.equals(b) : a !== b
  })
}

function partOf(key: string): OutdatedPart['part'] {
  return key === 'body' ? key : key.startsWith('header ') ? 'headers' : 'url'
}

/** Follows the request of one step from script to script. */
export class ScriptOrder {
  #before: Pieces
  /** The scripts that have changed the request. */
  readonly #writers: (EndedScript & RequestState & { wrote: string[]; asked: readonly string[] })[] = []

  constructor(first: Pieces) {
    this.#before = first
  }

  /** @param asked the parts that scripts have asked for so far. */
  ended(script: EndedScript, now: RequestState, asked: readonly string[]): OutdatedPart | null {
    for (const earlier of this.#writers) {
      const [byValues, inAll] = [differences(earlier.built, now.built), differences(earlier.sent, now.sent)]
      // A signature that the later script has made anew is right.
      const kept = earlier.wrote.filter((key) => !inAll.includes(key))
      for (const key of new Set([...byValues, ...inAll])) {
        const part = partOf(key)
        if (!earlier.asked.includes(part)) continue
        const isLost = part !== 'headers' && !inAll.some((one) => partOf(one) === part)
        const isRead = inAll.includes(key) && (earlier.reads().has(part) || earlier.reads().has(key))
        // Scripts may also change one part in turn, as when the first adds a field and the second compresses the body.
        const isStale = byValues.includes(key)
          ? kept.length > 0 || earlier.wrote.includes(key)
          : part !== 'headers' && kept.some((one) => partOf(one) !== part)
        if (isLost || (isRead && isStale)) return { earlier: earlier.label, part, isLost }
      }
    }
    // A new body brings its type.
    const wrote = differences(this.#before, now.sent).filter((key) => key !== 'header content-type')
    if (wrote.length > 0) this.#writers.push({ ...script, ...now, wrote, asked })
    this.#before = now.sent
    return null
  }
}
