import { parsedCode } from '../../../shared/task/code/parsed-code.ts'
import type { Relation, StatusUse, WatchedPlace } from '../../../shared/task/code/watched-places.ts'
import type { StatusMark, StatusWatch } from './status-watch.ts'

/**
 * JavaScript does not tell a proxy or a getter what a script does with a value. So a few expressions of each script are
 * wrapped in calls of `$watch`, which return what they get. Lines stay where they are.
 */

export const WATCH = '$watch'

/** Thrown for a name that is not defined. */
export class UnknownName extends ReferenceError {
  constructor(name: string) {
    super(`${name} is not defined`)
  }
}

const INSERTED = / \/\*\$\*\/.*?\/\*\$\*\//g

export function watchedText(text: string): string {
  // What ends at a position comes before what begins there. Inner places end first, and begin last.
  const edits = parsedCode(text).watched.flatMap((place, i) => {
    const [opening, closing] = wrapping(place)
    return [
      { at: place.start, order: i + 1, inserted: ` /*$*/${WATCH}.${opening}/*$*/` },
      { at: place.end, order: -i, inserted: ` /*$*/${closing}/*$*/` },
    ]
  })
  edits.sort((a, b) => a.at - b.at || a.order - b.order)
  return (
    edits.reduce((done, { at, inserted }, i) => done + text.slice(edits[i - 1]?.at ?? 0, at) + inserted, '') +
    text.slice(edits.at(-1)?.at ?? 0)
  )
}

function wrapping(place: WatchedPlace): [opening: string, closing: string] {
  if (place.kind === 'left') return ['left((', '))']
  if (place.kind === 'right') return [`right('${place.relation}', ${place.isPart}, (`, '))']
  if (!('reads' in place)) return [`${place.kind}(${place.kind === 'source' ? '' : '() => '}(`, '))']
  return [
    `used('${place.kind}', ${WATCH}.mark(), (`,
    `), ${JSON.stringify(place.reads)}, ${JSON.stringify(place.stores)})`,
  ]
}

/** Lets the text of a function be what its author has written, in the whole thread. Code may send it. */
export function hideWatching(): void {
  const { toString } = Function.prototype as { toString: (this: unknown) => string }
  if (toString.name === 'written') return
  Object.defineProperty(Function.prototype, 'toString', {
    value: function written(this: unknown): string {
      return toString.call(this).replace(INSERTED, '')
    },
  })
}

const MAX_SOURCES = 100
/** Collections pass the same libraries to `eval` before each request. */
const sources = new Map<string, string>()

interface WatchedUser {
  readonly statusWatch: StatusWatch | undefined
  readonly variables: { markRows(): () => unknown }
}

/** The object `$watch` of a user. */
export class Watch {
  readonly #user: WatchedUser
  #left: unknown

  constructor(user: WatchedUser) {
    this.#user = user
  }

  typeOf(read: () => string): string {
    try {
      return read()
    } catch (error) {
      if (error instanceof UnknownName) return 'undefined'
      throw error
    }
  }

  source(text: unknown): unknown {
    if (typeof text !== 'string') return text
    if (sources.size >= MAX_SOURCES) sources.clear()
    return sources.get(text) ?? sources.set(text, watchedText(text)).get(text)
  }

  mark(): StatusMark | undefined {
    return this.#user.statusWatch?.mark()
  }

  /** The first operand of a comparison. A `switch` compares it several times. */
  left(value: unknown): unknown {
    return (this.#left = value)
  }

  right(relation: Relation, isPart: boolean, value: unknown): unknown {
    this.#user.statusWatch?.compared(relation, this.#left, value, isPart)
    return value
  }

  used(use: StatusUse, mark: StatusMark | undefined, value: unknown, reads: string[], stores: string[]): unknown {
    mark?.watch.used(use, mark, value, reads, stores)
    return value
  }

  /** A row that is only logged does not count as read. */
  logged(log: () => unknown): unknown {
    const releaseRows = this.#user.variables.markRows()
    try {
      return log()
    } finally {
      releaseRows()
    }
  }
}
