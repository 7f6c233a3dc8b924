import { fieldOwner } from '../../../shared/task/expressions/field-names.ts'
import { valueNameOf } from '../../../shared/task/expressions/value-types.ts'
import { cleanupPlan } from '../../../shared/task/values/cleanup-plan.ts'
import { writtenValueAt } from '../../../shared/task/values/changing-values.ts'
import type { StepsWorkload } from '../../../shared/task/workload.ts'
import { SAFE_METHODS } from '../transport/common/compiled-request.ts'
import type { CompiledSteps } from './compile-steps.ts'
import { WAITING } from './flow/flow-instructions.ts'
import type { Flight } from './state/flight.ts'
import type { IterationSink } from './state/iteration-sink.ts'
import type { Iteration } from './state/iteration.ts'
import { waveSize } from './state/leaving-users.ts'
import type { ParallelStep, Stop } from './state/parallel-steps.ts'
import { CleanupLedger, type LedgerRules } from './state/cleanup-ledger.ts'
import { restOfFlow } from './flow/rest-of-flow.ts'

/** What cleanups need from their lane. */
interface CleaningLane {
  mainOf(iteration: Iteration): Flight
  /** Executes the current step of the iteration. */
  send(iteration: Iteration, now: number): void
}

/** What is left of an iteration that has ended early. */
interface Rest {
  steps: Iterator<number>
  /** The cleanup step that is being executed, or that waits for a new login. −1 before the first. */
  step: number
  /** The user could not log in again. */
  isLockedOut: boolean
  /** Ends the iteration. */
  end: (now: number) => void
}

/**
 * The steps with `cleanup`. In their place, it skips those that have nothing to remove. After an early end, it executes
 * those that are left, while the iteration still counts as in progress and has its user.
 */
export class Cleanups {
  /** The time of the iterations is over, so they send only their cleanup steps. */
  isWindingDown = false
  /** So is the time for these, and those that are left only count as missed. */
  isOverdue = false
  readonly #compiled: CompiledSteps
  readonly #rules: LedgerRules
  readonly #repeated: readonly number[]
  /** By step: whether it may create something that a cleanup step removes. */
  readonly #creates: readonly boolean[]
  /** By step: the places of the values that it must extract for cleanup steps. */
  readonly #ids: readonly (readonly number[])[]
  readonly #sink: Pick<IterationSink, 'cleanupMissed'>
  /** By slot: the step or group that the usual order has reached. Undefined before the first and after the last. */
  readonly #reached: (number | undefined)[] = []
  /** By slot: the cleanup steps of that group which have nothing to do. */
  readonly #skipped: number[][] = []
  /** The flights of cleanup steps, and of steps that may create something for them, until they end. */
  readonly #awaited = new Set<Flight>()
  readonly #rests = new Map<Iteration, Rest>()
  readonly #waiting = new Set<Iteration>()
  #atOnce = waveSize(0)
  #lane!: CleaningLane

  constructor(spec: StepsWorkload, compiled: CompiledSteps, sink: Pick<IterationSink, 'cleanupMissed'>) {
    const plan = cleanupPlan(spec)
    const names = compiled.names.map(valueNameOf).map((name) => writtenValueAt(name)?.name ?? fieldOwner(name))
    // A new login, or the code before a step, may still provide a value.
    const needs = compiled.steps.map((step, i) =>
      step.needs.filter((at) => !compiled.kept.values[at]! && !plan.replaced[i]!.includes(names[at]!)),
    )
    this.#rules = { ...plan, names, needs }
    this.#compiled = compiled
    this.#repeated = spec.steps.flatMap(({ once }, i) => (once === undefined ? i : []))
    this.#creates = compiled.steps.map(({ request, isCode, extracts }, i) => {
      const provided = [
        ...plan.replaced[i]!,
        ...(this.#repeated.includes(i) ? extracts.map(({ place }) => names[place]!) : []),
      ]
      return provided.some((name) => plan.needed.has(name)) && (isCode === true || !SAFE_METHODS.has(request.method))
    })
    this.#ids = compiled.steps.map(({ extracts }) =>
      extracts.flatMap(({ extractor, place }) =>
        extractor.failure !== null && plan.needed.has(names[place]!) ? place : [],
      ),
    )
    this.#sink = sink
  }

  /** How many iterations clean up, or wait for their turn to do so. */
  get size(): number {
    return this.#rests.size
  }

  /** Whether cancelling all requests now could leave something behind. */
  get isBusy(): boolean {
    return this.#awaited.size + this.#rests.size > 0
  }

  attach(lane: CleaningLane): void {
    this.#lane = lane
  }

  /** The first step of an iteration that has just begun. */
  first(iteration: Iteration): number {
    // A load that had ended here can be given a new share.
    this.isWindingDown = this.isOverdue = false
    iteration.ledger = new CleanupLedger(this.#rules)
    this.#reached[iteration.slot] = undefined
    const first = this.#compiled.first(iteration)
    const step = this.reach(iteration, first)
    // An iteration that sends nothing must not keep the thread busy.
    if (step < 0 && first >= 0) iteration.pauseMs = Math.max(1, iteration.pauseMs)
    return step
  }

  /** Returns this step of the usual order, or a later one if it is skipped. Its pause stays, so failures do not raise the load. */
  reach(iteration: Iteration, next: number): number {
    const { slot, user } = iteration
    if (!user.isPrepared) return next
    for (let step = next; step >= 0; step = this.#compiled.next(iteration)) {
      const members = this.#membersOf(step)
      const skipped = members.filter((one) => this.#rules.steps.has(one) && !this.#isDue(iteration, one, true))
      this.#reached[slot] = step
      this.#skipped[slot] = skipped
      for (const one of members) iteration.ledger!.outdate(this.#rules.replaced[one]!)
      if (skipped.length < members.length || step === WAITING) return step
      iteration.pauseMs += Math.max(...skipped.map((one) => this.#compiled.steps[one]!.thinkMs(iteration.seedNumber)))
      iteration.step = step
    }
    // A flow that fails by itself ends between two steps.
    this.#reached[slot] = iteration.loopFailure === null ? undefined : WAITING
    return -1
  }

  withoutSkipped(group: ParallelStep[], { slot }: Iteration): ParallelStep[] {
    return group.filter(({ step }) => !this.#skipped[slot]!.includes(step))
  }

  /** Called before each attempt of a step. */
  began(flight: Flight): void {
    const { step, iteration } = flight
    if (iteration.isLeaving) return
    iteration.ledger!.began(step)
    if (this.#rules.steps.has(step) || this.#creates[step]!) this.#awaited.add(flight)
  }

  /** The attempt was refused, so it has changed nothing. */
  refused(flight: Flight): void {
    this.#awaited.delete(flight)
  }

  ended(flight: Flight): void {
    const { step, iteration, failure, isRefused, sentAt } = flight
    if (iteration.isLeaving || isRefused) return this.refused(flight)
    // Code may have skipped the request.
    if (failure === null && sentAt > 0) iteration.ledger!.passed(step)
    if (!this.#awaited.delete(flight)) return
    if (this.#rules.steps.has(step)) this.#settle(iteration, step, failure !== null)
    else if (this.#hasLostRecord(flight)) this.#sink.cleanupMissed?.()
  }

  /** Whether a request may have created something without telling what. */
  #hasLostRecord({ step, failure, sentAt, values }: Flight): boolean {
    if (failure?.hasNoResponse === true) return sentAt > 0
    return failure?.isAccepted === true && this.#ids[step]!.some((place) => values.get(place) === null)
  }

  /** Without its response, nobody knows what a request has created or removed. */
  cancelled(flight: Flight): void {
    const { step, iteration, sentAt, status } = flight
    if (!this.#awaited.delete(flight) || sentAt === 0) return
    if (this.#rules.steps.has(step)) this.#settle(iteration, step, true)
    else if (status === 0) this.#sink.cleanupMissed?.()
  }

  /**
   * Takes an iteration that is about to end. Returns false if it has reached its end or has not begun. Otherwise `then` is called.
   * @param now to begin at once. Without it, the iteration waits for {@link start}.
   */
  add(iteration: Iteration, then: Rest['end'], now?: number): boolean {
    const { slot, step: last } = iteration
    const reached = this.#reached[slot]
    if (reached === undefined) return false
    this.#reached[slot] = undefined
    const end = (at: number): void => {
      iteration.step = last
      then(at)
    }
    this.#rests.set(iteration, { steps: this.#stepsLeft(iteration, reached), step: -1, isLockedOut: false, end })
    iteration.isCleaning = true
    if (now === undefined) this.postpone(iteration)
    else this.#next(iteration, now)
    return true
  }

  /** Also for an iteration whose cleanup step was cancelled, because the lanes are then in the middle of their work. */
  postpone(iteration: Iteration): void {
    this.#waiting.add(iteration)
    this.#atOnce = Math.max(this.#atOnce, waveSize(this.#waiting.size))
  }

  /** Starts the iterations whose turn it is. */
  start(now: number, isUrgent = false): void {
    for (const iteration of this.#waiting) {
      if (!isUrgent && !this.isOverdue && this.#rests.size - this.#waiting.size >= this.#atOnce) return
      this.#waiting.delete(iteration)
      this.#next(iteration, now)
    }
  }

  /** Called after each step of an iteration that cleans up. */
  continue(flight: Flight, stops: Stop, now: number): void {
    const { iteration } = flight
    const rest = this.#rests.get(iteration)!
    rest.isLockedOut = stops !== false && iteration.interruption?.phase === 'login'
    const step = rest.isLockedOut ? undefined : this.#compiled.relogin?.next(flight)
    if (step === undefined) this.#next(iteration, now)
    else {
      iteration.step = step
      this.#lane.send(iteration, now)
    }
    this.start(now)
  }

  #next(iteration: Iteration, now: number): void {
    const rest = this.#rests.get(iteration)!
    // It was not sent, or was refused.
    if (rest.step >= 0 && this.#isDue(iteration, rest.step, false)) this.#settle(iteration, rest.step, true)
    iteration.interruption = this.#lane.mainOf(iteration).attempts = null
    for (let next = rest.steps.next(); next.done !== true; next = rest.steps.next()) {
      if (this.isOverdue || rest.isLockedOut) this.#settle(iteration, next.value, true)
      else {
        rest.step = iteration.step = next.value
        iteration.seedNumber = iteration.newSeedNumber()
        return this.#lane.send(iteration, now)
      }
    }
    this.#rests.delete(iteration)
    iteration.isCleaning = false
    rest.end(now)
  }

  /** Yields the cleanup steps that are due, each when the one before it has ended. */
  *#stepsLeft(iteration: Iteration, reached: number): Generator<number> {
    const { program } = this.#compiled
    const isDue = (step: number): boolean => this.#rules.steps.has(step) && this.#isDue(iteration, step, false)
    yield* this.#membersOf(reached).values().filter(isDue)
    const pass = (group: number): readonly number[] => {
      const members = this.#membersOf(group)
      for (const step of members) iteration.ledger!.outdate(this.#rules.replaced[step]!)
      return members
    }
    const leftOut: number[] = []
    const later =
      program === undefined
        ? this.#repeated.filter((step) => step > reached)
        : restOfFlow(program, iteration, this.#rules.needed, (group) => leftOut.push(...pass(group)))
    for (const group of later) yield* pass(group).values().filter(isDue)
    // They count last, because a later place in the flow may still execute them.
    for (const step of leftOut) if (isDue(step)) this.#settle(iteration, step, true)
  }

  /** Counts a step as missed if it is blocked. */
  #isDue(iteration: Iteration, step: number, isInPlace: boolean): boolean {
    const due = iteration.ledger!.dueOf(step, iteration.values, isInPlace)
    if (due === 'blocked') this.#settle(iteration, step, true)
    return due === 'due'
  }

  #settle(iteration: Iteration, step: number, isMissed: boolean): void {
    iteration.ledger!.settled(step)
    if (isMissed) this.#sink.cleanupMissed?.()
  }

  #membersOf(step: number): readonly number[] {
    const { steps, program } = this.#compiled
    return step < steps.length ? [step] : (program!.groups[step - steps.length] ?? [])
  }
}
