import { TIMINGS } from './timings.ts'

/**
 * The nodes of a run take the turns of a rate limit from one counter in the cluster state, so they pass what one machine
 * would. A turn is a position: the number of turns that the limit, as it is written, has had until then.
 */
export interface TurnRequest {
  /** The limit and its run. */
  key: string
  /** The process that asks. */
  boot: string
  /** The fraction of the limit that it uses by itself if it gets no more answers. */
  size: number
  /** 0 only shows that it is alive. */
  count: number
  /** When the limit's time began, ms of the run. The first request for turns decides that for all. */
  originMs: number
  /** The earliest position that it wants. */
  from: number
  /** The distance of two turns, and the most that it may grow to for the parts of silent nodes. */
  step: number
  maxStep: number
}

/** The turns are `first`, `first + step`, …. There are none if the request had another `originMs`. */
export interface GivenTurns {
  originMs: number
  count: number
  first: number
  step: number
}

/** Asks for the process in which it is called. */
export type TakeTurnsOf = (request: Omit<TurnRequest, 'boot'>) => Promise<GivenTurns>

/**
 * A node without an answer for `aloneMs` uses its part by itself, until its lease ends. The others leave that part unused
 * while the node has been silent for between `silentMs` and `lostMs`. So the limit holds, whoever is cut off.
 */
export const TURN_TIMES: Readonly<Record<'askMs' | 'silentMs' | 'aloneMs' | 'lostMs' | 'keptMs', number>> = {
  askMs: 400,
  silentMs: 1200,
  aloneMs: 1500,
  lostMs: TIMINGS.lostAfterMs,
  keptMs: 60_000,
}
/** If silent nodes have more of a limit, the others get no turns, which would be very far apart. */
export const MAX_SILENT = 0.9
