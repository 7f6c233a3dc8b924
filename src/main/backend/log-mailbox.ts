import type { MissingLines } from '../../shared/results/logged-lines.ts'

/**
 * Carries the request log of a run from the nodes that send its load (senders) to the process that has started it (the
 * reader). The master has no part in it. The mailbox holds little, and may lose it at any time: a sender keeps each piece
 * until the reader has confirmed it.
 */
export interface LogMailbox {
  /** Null if nobody reads a log of this run. */
  order(runId: string): Promise<LogOrder | null>
  /** Heartbeats and results do not use this connection. It is opened when needed, and again after a failure. */
  connect(runId: string): LogConnection
}

export interface LogConnection {
  /**
   * Leaves the report, and those pieces that are next and for which there is room. Null if there is no reader.
   * @param sender identifies the process; letters and digits.
   */
  send(sender: string, report: SenderReport, pieces: readonly LogPiece[]): Promise<Receipt | null>
  /**
   * Renews the order, and removes and returns new reports and pieces. What was returned earlier but is not confirmed now
   * will be sent again.
   * @param confirmed by sender, the number of the last piece that the reader has.
   * @param maxBytes is exceeded by at most one piece.
   */
  take(order: LogOrder, confirmed: ReadonlyMap<string, number>, maxBytes: number): Promise<Delivery>
  close(): void
}

/** What the reader wants. */
export interface LogOrder {
  /** `isClosed`: the file takes no more lines, so they are only counted. */
  files: { format: string; failedOnly: boolean; isClosed: boolean }[]
  /** `ending`: the load is over, and the reader waits for the rest. `over`: it takes nothing more. */
  phase: 'open' | 'ending' | 'over'
  isDiskSlow: boolean
}

/** The totals of a sender since it began. */
export interface SenderReport {
  nodeId: string
  name: string
  /** Rises with each report. */
  revision: number
  /** `complete`: it has no further lines. `left`: it sends nothing more, whatever it still had. */
  state: 'sending' | 'complete' | 'left'
  /** The number of its last piece. */
  pieces: number
  /** For each file of the order. `lines` includes the dropped ones. */
  files: { lines: number; dropped: MissingLines }[]
  /** Redis is full, or has failed since the last piece was confirmed. */
  isHeldUp: boolean
}

/** Whole lines for one file, compressed. A sender numbers its pieces from 1. */
export interface LogPiece {
  seq: number
  file: number
  bytes: Uint8Array
}

/** The largest piece, before compression. */
export const MAX_PIECE_BYTES: number = 2 ** 20

export interface Receipt {
  order: LogOrder
  /** The last piece that the reader has, and the last one that it has or can take. */
  confirmed: number
  stored: number
  /** How much more the sender may leave now. */
  freeBytes: number
  isRedisFull: boolean
}

export interface Delivery {
  reports: [sender: string, report: SenderReport][]
  pieces: [sender: string, piece: LogPiece][]
  /** The senders that have more pieces in the mailbox. */
  waiting: string[]
}
