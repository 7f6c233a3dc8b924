import { Assertion } from 'chai'
import type { StatusUse } from '../../../shared/task/code/watched-places.ts'
import type { Link } from './chai-chains.ts'

/** The counts of a watch before an expression. */
export interface StatusMark {
  watch: StatusWatch
  reads: number
  conditions: number
}

/**
 * Observes whether a test examines the status of a response. Only then does it replace the default check. The status, or
 * what a script has computed from it, must reach an assertion or the result of a test. Messages and branches do not count.
 */
export class StatusWatch {
  /** Chai does not know whose script calls it. It is the one that has touched its response last. */
  static latest: StatusWatch | null = null
  isExamined = false
  /** Its text, such as `Not Found`, once that was read. */
  reason: string | undefined
  readonly #response: object
  readonly #status: number
  /** Each watched expression takes back its own reads, unless it returns its value. */
  #reads = 0
  #readsBeforeTest = 0
  #readsBeforeAssertion = 0
  #openTests = 0
  /** How many assertions of tests were about a boolean or about the number of the status. */
  #conditions = 0
  /** The names whose values follow from the status. Null until a script stores such a value anywhere. */
  #carriers: Set<string> | null = null
  /** Whether the latest watched `return` of a test has carried the status. */
  #hasReturned: boolean | undefined

  constructor(response: object, status: number) {
    this.#response = response
    this.#status = status
  }

  read(): void {
    this.#reads++
    StatusWatch.latest = this
  }

  mark(): StatusMark {
    return { watch: this, reads: this.#reads, conditions: this.#conditions }
  }

  /** Called after a watched expression. @param reads the names in it. @param stores the names that get its value. */
  used(use: StatusUse, mark: StatusMark, value: unknown, reads: string[], stores: string[]): void {
    if (use === 'picked') for (const key of ['code', 'status', 'statusCode']) Reflect.get(Object(value), key)
    const carries = this.#reads > mark.reads || reads.some((name) => this.#carriers?.has(name))
    this.#reads = mark.reads + Number(carries && use === 'returned')
    if (use === 'returned') this.#hasReturned = carries
    for (const name of stores) this.#carriers?.delete(name)
    if (!carries || use === 'ignored') return
    if (use === 'stored' || use === 'picked') {
      this.#carriers ??= new Set()
      // An object holds other values too.
      if (use === 'picked' || typeof value !== 'object') for (const name of stores) this.#carriers.add(name)
    } else
      this.isExamined ||=
        use === 'test' || (use === 'asserted' && this.#openTests > 0) || this.#conditions > mark.conditions
  }

  /** The returned function ends the test with its result, and must be called once. */
  beginTest(): (result?: unknown) => void {
    const before = (this.#readsBeforeTest = this.#reads)
    this.#openTests++
    this.#hasReturned = undefined
    this.beginAssertion()
    return (result) => {
      if (typeof result === 'boolean') {
        this.isExamined ||= this.#hasReturned ?? this.#reads > before
        this.#conditions++
      }
      this.#reads = before
      this.#openTests--
    }
  }

  beginAssertion(): void {
    this.#readsBeforeAssertion = this.#reads
    StatusWatch.latest = this
  }

  /** Called for each assertion of Chai, also in modules and libraries. */
  asserted(subject: unknown): void {
    if (this.isExamined || this.#openTests === 0) return
    const isStatus =
      subject === this.#status ||
      (typeof subject === 'string' && (subject === this.reason || subject === String(this.#status)))
    if (isStatus || typeof subject === 'boolean') this.#conditions++
    this.isExamined =
      subject === this.#response
        ? this.#reads > this.#readsBeforeAssertion
        : isStatus && (this.#carriers !== null || this.#reads > this.#readsBeforeTest)
  }
}

/** Lets the watches see the assertions of Chai, in the whole thread. */
export function watchAssertions(): void {
  const prototype = Assertion.prototype as unknown as { assert: (...values: unknown[]) => void }
  // The library outlives this module if that is loaded again.
  const assert = (Reflect.get(prototype.assert, 'ofChai') ?? prototype.assert) as typeof prototype.assert
  function watched(this: Link, ...values: unknown[]): void {
    StatusWatch.latest?.asserted(this.__flags['object'])
    assert.apply(this, values)
  }
  prototype.assert = Object.assign(watched, { ofChai: assert })
}
