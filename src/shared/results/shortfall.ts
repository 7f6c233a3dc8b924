/**
 * Compares, second by second, the arrivals of the load profile with those that the nodes reported as due. Missing
 * arrivals were not executed by any node and count as lost; excess arrivals were executed twice. This works without
 * knowledge of the shares, so it stays correct however they are reassigned. Samples that arrive late are added to their
 * second afterwards.
 */
interface Second {
  second: number
  /** Arrivals due according to the profile but not reported; negative if more were reported than were due. */
  missing: number
  /** Arrivals of this second that count in the result, i.e. those after the warm-up. */
  judged: number
  reported: number
}

export interface SavedShortfall {
  lost: number
  over: number
  /** `told` is the stored name of `reported`. */
  seconds: (Omit<Second, 'reported'> & { told: number })[]
}

/** Nodes do not keep unsent samples for longer, so older seconds cannot change any more. */
const KEPT_SECONDS = 600
/**
 * A node that receives its share late catches up. Excess arrivals are therefore offset against those missing in this
 * many seconds before.
 */
const CAUGHT_UP_SECONDS = 3

export class Shortfall {
  #lost: number
  #over: number
  /** Seconds with missing or excess arrivals, in order. */
  #seconds: Second[]

  constructor({ lost, over, seconds }: SavedShortfall = { lost: 0, over: 0, seconds: [] }) {
    this.#lost = lost
    this.#over = over
    this.#seconds = seconds.map(({ told, ...second }) => ({ ...second, reported: told }))
  }

  /**
   * For random arrivals, of which only the total is known.
   * @param missing number of missing arrivals; negative for excess ones.
   */
  static of(missing: number): Shortfall {
    return new Shortfall({ lost: Math.max(0, missing), over: Math.max(0, -missing), seconds: [] })
  }

  /**
   * Adds a second and returns the number of excess arrivals. `due` contains all arrivals of the second according to the
   * profile (`all`) and those after the warm-up (`judged`); `reported` is the number that the nodes counted.
   */
  close(second: number, due: { all: number; judged: number }, reported: number): number {
    const closed = { second, missing: due.all - reported, judged: due.judged, reported }
    this.#offset(closed)
    if (closed.missing !== 0) this.#seconds.push(closed)
    this.#settle(second - KEPT_SECONDS)
    return Math.max(0, -closed.missing)
  }

  /** Adds a sample that arrived after its second was closed. */
  addLate(second: number, reported: number): void {
    if (reported === 0) return
    const known = this.#seconds.find((each) => each.second === second)
    if (known === undefined) this.#seconds.push({ second, missing: -reported, judged: 0, reported })
    else Object.assign(known, { missing: known.missing - reported, reported: known.reported + reported })
    this.#seconds = this.#seconds.filter(({ missing }) => missing !== 0).sort((a, b) => a.second - b.second)
  }

  /**
   * Records in which second the run was stopped. Arrivals due around the stop are not lost, nor are those that nodes no
   * longer sent before the master learned of the stop.
   */
  stopIn(second: number): void {
    this.#seconds = this.#seconds.filter((each) => each.second < second - 1)
    for (let last = second - 2; this.#seconds.at(-1)?.second === last && this.#seconds.at(-1)?.reported === 0; last--)
      this.#seconds.pop()
  }

  /** Arrivals after the warm-up that no node executed. */
  get lost(): number {
    return this.#seconds.reduce((sum, { missing, judged }) => sum + Math.max(0, Math.min(missing, judged)), this.#lost)
  }

  /** Arrivals executed in excess of those due. */
  get over(): number {
    return this.#seconds.reduce((sum, { missing }) => sum + Math.max(0, -missing), this.#over)
  }

  save(): SavedShortfall {
    const seconds = this.#seconds.map(({ reported, ...second }) => ({ ...second, told: reported }))
    return { lost: this.#lost, over: this.#over, seconds }
  }

  /**
   * Offsets excess arrivals against those missing shortly before. An arrival on the border of two seconds may be
   * counted in either.
   */
  #offset(closed: Second): void {
    for (const before of this.#seconds.toReversed()) {
      if (closed.second - before.second > CAUGHT_UP_SECONDS) break
      const shift =
        closed.missing < 0
          ? Math.min(-closed.missing, Math.max(0, before.missing))
          : before.missing === -1 && closed.second - before.second === 1 && closed.missing > 0
            ? -1
            : 0
      before.missing -= shift
      closed.missing += shift
    }
    this.#seconds = this.#seconds.filter(({ missing }) => missing !== 0)
  }

  #settle(before: number): void {
    while ((this.#seconds[0]?.second ?? Infinity) < before) {
      const { missing, judged } = this.#seconds.shift()!
      this.#lost += Math.max(0, Math.min(missing, judged))
      this.#over += Math.max(0, -missing)
    }
  }
}
