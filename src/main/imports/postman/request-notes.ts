import type { Reason } from '../../../shared/imports/reasons.ts'
import { gapOfMethod, ImportNotes, type Item } from '../common/notes.ts'

/** With these, a request is sent with less than it has in the collection. */
const CHANGING: ReadonlySet<Reason> = new Set([
  'auth-kind',
  'aws-scope',
  'dynamic',
  'list-value',
  'machine-name',
  'refused',
  'unreadable',
  'unsupported',
])

interface Request {
  /** With its folders. */
  name: string
  method: string
}

/** Notes that know the request which they are about. What a request that writes loses is a gap. */
export class RequestNotes extends ImportNotes {
  readonly #calls: { name: string | undefined; given: Parameters<ImportNotes['skip']> }[] = []
  #request: Request | undefined

  /** What is noted during `read` belongs to this request, or to none. */
  about<T>(request: Request | undefined, read: () => T): T {
    const outer = this.#request
    this.#request = request
    try {
      return read()
    } finally {
      this.#request = outer
    }
  }

  override skip: ImportNotes['skip'] = (given, reason, ...values) => {
    const { name, method = 'GET' } = this.#request ?? {}
    const item: Item = typeof given === 'object' && 'what' in given ? given : { what: given }
    const gap = item.gap ?? (CHANGING.has(reason) ? gapOfMethod(method) : undefined)
    const whole = { ...item, gap, step: item.step ?? name }
    this.#calls.push({ name, given: [whole, reason, ...values] as never })
    super.skip(whole, reason, ...values)
  }

  /**
   * Notes everything again in other notes, apart from what belongs to these requests.
   * @param isSelected the user has chosen the requests, and cannot have chosen one of another protocol or without a URL.
   */
  repeatIn(notes: ImportNotes, unsent: ReadonlySet<string> = new Set(), isSelected = false): void {
    for (const { name, given } of this.#calls) {
      if (isSelected && ['websocket', 'not-http', 'no-url'].includes(given[1]))
        notes.skip((given[0] as Item).what, 'not-selected')
      else if (name === undefined || !unsent.has(name)) notes.skip(...given)
    }
  }
}

/** Reports a request without a URL. Its tool executes its scripts, which can set what others send, so they make it a gap. */
export function noteNoUrl(what: string, hasScripts: boolean, notes: ImportNotes): void {
  notes.skip({ what, gap: hasScripts ? 'write' : undefined }, 'no-url')
}
