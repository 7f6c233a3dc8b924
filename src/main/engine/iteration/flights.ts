import type { ErrorKind } from '../../../shared/errors.ts'
import type { Text } from '../../../shared/messages/message.ts'
import { SYSTEM_TIMERS } from '../schedule/pacer.ts'
import type { UserPool } from '../schedule/user-pool.ts'
import type { CompiledRequest } from '../transport/common/compiled-request.ts'
import type { Lane, LaneSink } from '../transport/common/lane.ts'
import { closeSurplus } from '../transport/common/surplus-lanes.ts'
import { FlightResponses } from './flight-responses.ts'
import type { IterationLaneParts } from './lane-parts.ts'
import { Flight, type FlightOwner } from './state/flight.ts'
import type { Iteration } from './state/iteration.ts'
import type { VirtualUser } from './state/virtual-user.ts'
import { NO_SERVER } from './targets/step-links.ts'
import { stepTarget } from './targets/step-target.ts'

/**
 * Sends the requests of virtual users, each on the lane of its target, and follows their redirects. Those lanes know a
 * request only by a number, its slot. Its owner is told of its end when its connection is free again, so that the next
 * request can use it.
 */
export class Flights {
  /** Nothing more may be sent. */
  isClosed = false
  /** One per step with a fixed server; several steps may share a lane. */
  readonly stepLanes: readonly (Lane | undefined)[]
  readonly #parts: IterationLaneParts
  readonly #users: UserPool<VirtualUser>
  readonly #laneSink: LaneSink
  /** All lanes by target: those of the steps, and those to which redirects have led. */
  readonly #lanes = new Map<string, Lane>()
  readonly #free: Flight[] = []
  /**
   * Flights whose response was reported, but whose connection is not free yet. A stack, because the callbacks of the
   * lanes are nested.
   */
  readonly #over: Flight[] = []
  /** The flights that wait for their turn. One that is cancelled leaves, because its object is used again. */
  readonly #inLine = new Map<Flight, unknown>()

  constructor(parts: IterationLaneParts, users: UserPool<VirtualUser>) {
    this.#parts = parts
    this.#users = users
    this.#laneSink = parts.options.watch?.(this.#createLaneSink(), parts) ?? this.#createLaneSink()
    this.stepLanes = parts.compiled.steps.map(({ request }, step) =>
      request.host === NO_SERVER ? undefined : this.#laneTo(request, step, false),
    )
  }

  get lanes(): Iterable<Lane> {
    return this.#lanes.values()
  }

  /** @param isMain for a new iteration, which keeps it. */
  create(owner: FlightOwner, isMain = false): Flight {
    const { flights } = this.#parts
    const flight = new Flight(flights.length, isMain)
    flight.owner = owner
    flights.push(flight)
    return flight
  }

  /** Takes a flight from the pool, until {@link release}. */
  take(owner: FlightOwner, iteration: Iteration, place: Pick<Flight, 'step' | 'seedNumber'>): Flight {
    const flight = this.#free.pop() ?? this.create(owner)
    flight.owner = owner
    flight.isTaken = true
    flight.join(iteration)
    flight.moveTo(place)
    return flight
  }

  release(flight: Flight): void {
    flight.isTaken = false
    this.#free.push(flight)
  }

  mustStop({ user, iteration }: Flight, now: number): boolean {
    if (this.#parts.options.maySend?.(now) === false) return true
    // What a user has created is its own to remove, also after it has moved.
    return !iteration.isCleaning && this.#users.mustStop(user, now, iteration.isLeaving)
  }

  /** Sends the request that a redirect asks for, or that code has made, or else that of the step. */
  send(flight: Flight): void {
    const { step } = flight
    // A WebSocket stays with the lane of its steps, wherever a redirect leads.
    const other = flight.redirect?.message === null ? flight.redirect : flight.own
    this.#sendInTurn(other === null ? this.stepLanes[step]! : this.#laneTo(other, step, true), flight)
  }

  /** A file may come from further hosts than a redirect, so those have their own lanes. */
  sendFile(flight: Flight, now: number): void {
    if (this.#parts.options.maySend?.(now) === false) return this.cancel(flight)
    const request = flight.redirect!
    const ofStep = this.#lanes.get(stepTarget(request))
    if (ofStep !== undefined && this.stepLanes.includes(ofStep)) return this.#sendInTurn(ofStep, flight)
    const target = `files ${stepTarget(request)}`
    const lane = this.#lanes.get(target) ?? this.#parts.files!.createLane(request, this.#laneSink)
    this.#lanes.set(target, lane)
    this.#sendInTurn(lane, flight)
  }

  /** For a flight that no lane has. */
  cancel(flight: Flight): void {
    if (!flight.isActive) return
    this.#inLine.delete(flight)
    flight.owner.cancelled(flight)
  }

  /** Called after the lanes have cancelled what they had. */
  cancelAll(): void {
    this.#over.length = 0
    for (const flight of this.#parts.flights) this.cancel(flight)
  }

  tick(now: number): void {
    for (const lane of this.#lanes.values()) lane.tick(now)
    closeSurplus(this.#lanes, this.stepLanes)
  }

  /** The lane to the target of a request, created when it is needed for the first time. */
  #laneTo(request: CompiledRequest, step: number, isRedirect: boolean): Lane {
    const target = stepTarget(request)
    const known = this.#lanes.get(target)
    if (known !== undefined) return known
    const lane = this.#parts.createLane(request, this.#laneSink, step, isRedirect)
    this.#lanes.set(target, lane)
    return lane
  }

  /** The wait for `--max-rate` is no part of the time of the request. */
  #sendInTurn(lane: Lane, flight: Flight): void {
    const { turns } = this.#parts.options
    if (turns === undefined || turns.take()) return this.#sendOn(lane, flight)
    const waiter = (waitedMs: number): boolean => {
      if (this.#inLine.get(flight) !== waiter) return false
      this.#inLine.delete(flight)
      flight.leaveOut(waitedMs)
      const mayGoOn = !this.isClosed && !this.mustStop(flight, (this.#parts.timers ?? SYSTEM_TIMERS).now())
      if (mayGoOn) this.#sendOn(lane, flight)
      else this.cancel(flight)
      return mayGoOn
    }
    this.#inLine.set(flight, waiter)
    turns.wait(waiter)
  }

  #sendOn(lane: Lane, flight: Flight): void {
    if (!lane.send(flight.dueAt, flight.slot)) this.cancel(flight)
  }

  #createLaneSink(): LaneSink {
    const { sink, flights, holds, files } = this.#parts
    const responses = new FlightResponses(this.#parts)
    return {
      wantsContent: (status, slot) => flights[slot]!.owner.wantsContent?.(flights[slot]!, status) !== false,
      ...(files && { wantsBody: (slot) => flights[slot]!.owner.wantsBody?.(flights[slot]!) !== false }),
      sent: (_, sentAt, bytes, slot) => {
        const flight = flights[slot]!
        flight.owner.sent(flight, sentAt, bytes)
        if (flight.sentAt === 0) flight.sentAt = sentAt
      },
      streamCounters: (_, slot) => sink.streamTotals?.(flights[slot]!) ?? [],
      firstSentAt: (slot) => flights[slot]!.sentAt,
      holderFor: (slot) => holds?.holderFor(flights[slot]!),
      detailsOf: (slot) => flights[slot]!.details,
      resent: (_, bytes, slot, challenge) => sink.resent?.(flights[slot]!, bytes, challenge),
      done: (_, __, headAt, now, status, bytes, head, body, slot, grpc) => {
        const flight = flights[slot]!
        this.#over.push(flight)
        responses.read(flight, { headAt, now, status, bytes, head, body, grpc })
      },
      failed: (_, __, ___, kind, message, bytes, slot) => this.#failed(flights[slot]!, kind, message, bytes),
      cancelled: (_, __, slot) => this.cancel(flights[slot]!),
      dropped: (_, slot) => this.cancel(flights[slot]!),
      connected: (dnsMs, connectMs, tlsMs) => sink.connected(dnsMs, connectMs, tlsMs),
      extraReply: (dueAt) => sink.extraReply?.(dueAt),
      idle: (now) => this.#freed(now),
    }
  }

  #failed(flight: Flight, kind: ErrorKind, problem: Text, bytes: number): void {
    const message = flight.owner.explain?.(flight, problem) ?? problem
    flight.received += bytes
    flight.failure = { kind, status: 0, message, hasNoResponse: true }
    this.#over.push(flight)
  }

  /** Continues the flight whose response was reported last, now that its connection is free. */
  #freed(now: number): void {
    const flight = this.#over.pop()
    if (flight === undefined) return
    const { redirect } = flight
    if (flight.failure === null && redirect !== null && redirect !== flight.request)
      return this.isClosed ? this.cancel(flight) : this.send(flight)
    // Otherwise each user would keep its last request, with the body, while it pauses.
    flight.text = ''
    flight.owner.ended(flight, now)
  }
}
