import { containsMessage, messageOfField, texts, type Text, type Translatable } from '../messages/message.ts'
import type { RunEvent } from './summary.ts'

/**
 * Something other than the task and its user that has ended a run, or has taken load from it. It is stored as an event
 * with `detail.cause`, so it is saved with the run, and the next master has it. `verdict/first-cause.ts` judges it.
 */
export interface Interruption {
  /** In ms since the start of the run. */
  atMs: number
  cause: InterruptionCause
  /** The name of the machine that has caused or noticed it; empty if that is not known. */
  machine: string
  reason?: Text | undefined
}

/**
 * The event that records each cause. A cause with the kind `stop-requested` ends the run.
 */
const KINDS = {
  /** By another machine than the one that started the run. */
  'stopped-by-other': 'stop-requested',
  'lowered-by-other': 'rate-changed',
  /** The console or the app that started the run was shut down. */
  'shut-down': 'stop-requested',
  'secret-replaced': 'stop-requested',
  /** The cluster has got a master of another release, which cannot continue the run. */
  'release-changed': 'stop-requested',
  'endless-code': 'stop-requested',
  /** The command that started the run has given up waiting for Redis. */
  'cluster-lost': 'stop-requested',
  /** The last node has left or was lost before the planned end. */
  'no-node-left': 'stop-requested',
  /** The store of this machine has not taken the rest of the run. */
  'not-stored': 'stop-requested',
  /** Results are lost, because Redis had no memory for them. */
  'redis-full': 'gap',
  /** A node has stopped sending, because Redis refused its heartbeats, or could not be reached. */
  'redis-disk': 'storage-failed',
  'cut-off': 'storage-failed',
  /** A node has reported why it cannot continue. */
  'node-failed': 'node-lost',
  'node-lost': 'node-lost',
  /** A node has left or was drained while no other one could take its load. */
  'node-left': 'node-drained',
} as const

export type InterruptionCause = keyof typeof KINDS

export function endsRun({ cause }: Pick<Interruption, 'cause'>): boolean {
  return KINDS[cause] === 'stop-requested'
}

export function interruptionEvent({ atMs, cause, machine, reason }: Interruption): RunEvent {
  const { messages, ...shown } = texts({ reason })
  return { atMs, kind: KINDS[cause], detail: { cause, node: machine, ...shown }, ...(messages && { messages }) }
}

/** The interruptions of a run, the first one first. */
export function interruptionsIn(events: readonly RunEvent[]): Interruption[] {
  return events.flatMap((event) => interruptionOf(event) ?? []).sort((a, b) => a.atMs - b.atMs)
}

/** Null for other events, and for causes of a later release. */
export function interruptionOf({ atMs, kind, detail, messages }: RunEvent): Interruption | null {
  const { cause = kind === 'node-lost' ? kind : '', node, reason } = detail
  // These results still wait on their nodes, so nothing is lost yet.
  if (kind === 'storage-failed' && cause === 'redis-full') return null
  if (typeof cause !== 'string' || !Object.hasOwn(KINDS, cause)) return null
  const text =
    typeof reason === 'string' ? messageOfField({ reason, ...(messages && { messages }) }, 'reason') : undefined
  return { atMs, cause: cause as InterruptionCause, machine: String(node ?? ''), reason: text }
}

/** Whether a field says that code has not returned. Nodes report this only as a message. */
export function namesEndlessCode({ messages }: Translatable, field: string): boolean {
  const message = messages?.[field]
  return message !== undefined && ['thread.endless', 'thread.endlessAt'].some((key) => containsMessage(message, key))
}
