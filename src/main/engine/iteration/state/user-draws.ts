import { drawnPerUser } from '../../../../shared/task/draw.ts'
import { drawnAtLogin, drawnReadBy, drawnReadByFlow } from '../../../../shared/task/users/drawn-uses.ts'
import { keepsUsers } from '../../../../shared/task/users/user-rows.ts'
import type { DrawnRow } from '../../request/drawn-values.ts'
import type { Rows } from '../../request/variables.ts'
import type { Flight } from './flight.ts'
import type { UserDrawn } from './virtual-user.ts'
import type { Workload, StepsWorkload } from '../../../../shared/task/workload.ts'

interface UserDrawsParts {
  /** The flight whose values are asked for. */
  present: () => Flight | null
  /** When its iteration was due, ms since 1970. */
  startedAt: (flight: Flight) => number
}

/** Whether the values of `draw` depend on more than the number of the iteration. */
export function drawsByUser({ draw, relogin, steps = [], load }: Workload): boolean {
  const keeps = keepsUsers(load) && drawnPerUser(draw).length > 0
  return keeps || relogin !== undefined || steps.some(({ once }) => once === 'leave')
}

/**
 * Keeps the values of `draw` with their user: for its later iterations if they have `once: user`, and for its logout. The
 * random parts of the former depend only on the number of the user, so they stay the same when it moves.
 */
export class UserDraws implements Rows {
  readonly columns: readonly string[]
  readonly last = Infinity
  readonly changes: boolean
  readonly #row: DrawnRow
  readonly #parts: UserDrawsParts
  /** By column. */
  readonly #isOfUser: readonly boolean[]
  /** The names that a new login never changes, and by step those that it does not change once the step was sent. */
  readonly #lasting: readonly string[]
  readonly #readBy: readonly (readonly string[])[]

  constructor(spec: StepsWorkload, row: DrawnRow, parts: UserDrawsParts) {
    this.columns = row.columns
    this.changes = row.changes
    this.#row = row
    this.#parts = parts
    const ofUser = keepsUsers(spec.load) ? drawnPerUser(spec.draw) : []
    this.#isOfUser = row.columns.map((name) => ofUser.includes(name))
    const renews = spec.relogin !== undefined
    this.#lasting = renews ? [...ofUser, ...drawnAtLogin(spec).shared, ...drawnReadByFlow(spec)] : []
    this.#readBy = spec.steps.map((step) => (renews && step.once === undefined ? drawnReadBy(spec, [step]) : []))
  }

  row(n: number): readonly string[] {
    const flight = this.#parts.present()
    return flight?.n === n ? this.#valuesOf(flight) : this.#row.row(n)
  }

  #valuesOf(flight: Flight): readonly string[] {
    const drawn = this.#drawnOf(flight)
    if (drawn.values !== null && !this.changes) return drawn.values
    const values = (drawn.values = this.#row.drawn(drawn.n, drawn.from))
    for (let at = 0; at < values.length; at++) if (this.#isOfUser[at]!) drawn.from[at] = values[at]!
    return values
  }

  /** @param change 1 when a step begins, and −1 when it is refused. */
  count(flight: Flight, change: 1 | -1): void {
    const { step } = flight
    if ((this.#readBy[step]?.length ?? 0) === 0) return
    const sent = (this.#drawnOf(flight).sent ??= new Map<number, number>())
    sent.set(step, (sent.get(step) ?? 0) + change)
  }

  /** Draws the values again on which nothing in the iteration relies yet, such as nonces and times. */
  renew(flight: Flight): void {
    const drawn = this.#drawnOf(flight)
    const ofSent = [...(drawn.sent ?? [])].flatMap(([step, count]) => (count > 0 ? this.#readBy[step]! : []))
    const drawing = { seedNumber: flight.iteration.newSeedNumber(), at: Date.now() }
    for (const [at, name] of this.columns.entries())
      if (!this.#lasting.includes(name) && !ofSent.includes(name)) drawn.from[at] = drawing
    drawn.values = null
  }

  #drawnOf(flight: Flight): UserDrawn {
    const { user, n } = flight
    const earlier = user.drawn
    if (earlier?.n === n) return earlier
    const at = this.#parts.startedAt(flight)
    const drawing = { seedNumber: n, at }
    const from = this.#isOfUser.map((isOfUser, column) =>
      isOfUser ? (earlier?.from[column] ?? { seedNumber: user.number, at }) : drawing,
    )
    return (user.drawn = { n, from, values: null, sent: null })
  }
}
