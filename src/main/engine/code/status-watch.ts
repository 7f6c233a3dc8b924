import { Assertion } from 'chai'
import type { Relation, StatusUse } from '../../../shared/task/code/watched-places.ts'
import { firstAbove, namesRange, type Bound } from '../../../shared/task/status-rule.ts'
import type { Link } from './chai-chains.ts'

/** The counts of a watch before an expression. */
export interface StatusMark {
  watch: StatusWatch
  namings: number
  conditions: number
}

/** Parts of the messages of Chai and of Postman's plugin, and the words of `passing-assertions.ts`. */
const OF_STATUS = /^expected response (?:code to be|to have status)/
const BOUND = /(?:^|to be (?:at )?)(above|below|least|most)\b/
const RANGE = /to be within |to match \/[^\w!\\]*[1-5]/
const BOUNDS: Readonly<Record<string, Bound>> = { above: '>', below: '<', least: '>=', most: '<=' }
const MIRRORED: Readonly<Record<Bound, Bound>> = { '<': '>', '<=': '>=', '>': '<', '>=': '<=' }
/** A pattern that begins with a digit of a status, unlike `\d+`. */
const STATUS_PATTERN = /^[^\w!\\]*[1-5]/

/**
 * Observes whether a test names the status of a response, as `status-rule.ts` demands. An assertion of Chai does so by
 * itself. A comparison must reach an assertion or the result of a test; messages and branches do not count.
 */
export class StatusWatch {
  /** Chai does not know whose script calls it. It is the one that has touched its response last. */
  static latest: StatusWatch | null = null
  isNamed = false
  /** The status was compared with something, whatever the result. */
  isCompared = false
  /** Its text, such as `Not Found`, once that was read. */
  reason: string | undefined
  readonly #response: object
  readonly #status: number
  /** Until then, a value that equals the status does so by chance. */
  #isRead = false
  /** The first digit of the status, once a script has divided that by 100. */
  #class: number | undefined
  /** The comparisons that have named the status. A watched expression takes back its own, unless it returns its value. */
  #namings = 0
  #openTests = 0
  /** How many results and assertions of tests were booleans. */
  #conditions = 0
  /** The names whose values follow from a comparison that has named the status. */
  #carriers: Set<string> | null = null
  /** Whether the latest watched `return` of a test has carried such a value. */
  #hasReturned: boolean | undefined

  constructor(response: object, status: number) {
    this.#response = response
    this.#status = status
  }

  read(): void {
    this.#isRead = true
    StatusWatch.latest = this
  }

  mark(): StatusMark {
    return { watch: this, namings: this.#namings, conditions: this.#conditions }
  }

  /** Called for each watched comparison. @param isPart it is combined with others, which may narrow a lower bound. */
  compared(relation: Relation, left: unknown, right: unknown, isPart = false): void {
    if (!this.#isRead) return
    if (relation !== '/') this.#namings += Number(this.#names(relation, left, right, isPart))
    else if (left === this.#status && right === 100) this.#class = Math.floor(left / 100)
  }

  /** Called after a watched expression. @param reads the names in it. @param stores the names that get its value. */
  used(use: StatusUse, mark: StatusMark, value: unknown, reads: string[], stores: string[]): void {
    const carries = this.#namings > mark.namings || reads.some((name) => this.#carriers?.has(name))
    this.#namings = mark.namings + Number(carries && use === 'returned')
    if (use === 'returned') this.#hasReturned = carries
    for (const name of stores) this.#carriers?.delete(name)
    if (!carries || use === 'ignored') return
    if (use !== 'stored')
      this.isNamed ||=
        use === 'test' || (use === 'asserted' && this.#openTests > 0) || this.#conditions > mark.conditions
    // An object holds other values too.
    else if (typeof value !== 'object') for (const name of stores) (this.#carriers ??= new Set()).add(name)
  }

  /** The returned function ends the test with its result, and must be called once. */
  beginTest(): (result?: unknown) => void {
    const before = this.#namings
    this.#openTests++
    this.#hasReturned = undefined
    this.beginAssertion()
    return (result) => {
      if (typeof result === 'boolean') {
        this.isNamed ||= this.#hasReturned ?? this.#namings > before
        this.#conditions++
      }
      this.#namings = before
      this.#openTests--
    }
  }

  beginAssertion(): void {
    StatusWatch.latest = this
  }

  /** Called for each assertion of Chai, also in modules and libraries. @param holds without regard to `not`. */
  asserted(
    { object, negate }: Link['__flags'],
    holds: unknown,
    text: string,
    expected: unknown,
    actual: unknown,
  ): void {
    if (this.isNamed || !this.#isRead) return
    if (typeof object === 'boolean') return void (this.#conditions += Number(this.#openTests > 0))
    const isResponse = object === this.#response
    const isStatus = isResponse ? OF_STATUS.test(text) : this.#is(object)
    this.isCompared ||= isStatus
    const bound = isStatus && !isResponse ? BOUND.exec(text) : null
    if (bound !== null) this.isNamed = this.#names(BOUNDS[bound[1]!]!, object, expected, false)
    else if (holds && !negate)
      this.isNamed =
        (isStatus && (isResponse || RANGE.test(text))) ||
        this.#names('=', actual ?? object, expected, false) ||
        this.#areFields(object, expected)
  }

  #names(relation: Exclude<Relation, '/'>, left: unknown, right: unknown, isPart: boolean): boolean {
    const isLeft = this.#is(left)
    if (!isLeft && !this.#is(right)) return false
    this.isCompared = true
    const other = isLeft ? right : left
    if (relation === '=') return this.#isAmong(other)
    // The statuses of gRPC have no ranges.
    if (typeof other !== 'number' || this.#status < 100) return false
    const first = firstAbove(isLeft ? relation : MIRRORED[relation], other)
    return this.#status < first ? namesRange('below', first) : !isPart && namesRange('from', first)
  }

  #is(value: unknown): boolean {
    if (typeof value === 'number') return value === this.#status || value === this.#class
    return typeof value === 'string' && (value === this.reason || value === String(this.#status))
  }

  #isAmong(wanted: unknown): boolean {
    if (wanted instanceof RegExp) return STATUS_PATTERN.test(wanted.source) && String(this.#status).search(wanted) >= 0
    return Array.isArray(wanted) || wanted instanceof Set ? [...wanted].some((one) => this.#is(one)) : this.#is(wanted)
  }

  /** Whether two objects that are equal hold the status. Only an error is worth the search. */
  #areFields(actual: unknown, expected: unknown): boolean {
    if (this.#status < 400 || typeof expected !== 'object' || expected === null) return false
    return Object.entries(expected).some(([key, one]) => this.#is(one) && Reflect.get(Object(actual), key) === one)
  }
}

/** Lets the watches see the assertions of Chai, in the whole thread. */
export function watchAssertions(): void {
  const prototype = Assertion.prototype as unknown as { assert: (...values: unknown[]) => void }
  // The library outlives this module if that is loaded again.
  const assert = (Reflect.get(prototype.assert, 'ofChai') ?? prototype.assert) as typeof prototype.assert
  function watched(this: Link, ...values: unknown[]): void {
    const text = typeof values[1] === 'string' ? values[1] : ''
    StatusWatch.latest?.asserted(this.__flags, values[0], text, values[3], values[4])
    assert.apply(this, values)
  }
  prototype.assert = Object.assign(watched, { ofChai: assert })
}
