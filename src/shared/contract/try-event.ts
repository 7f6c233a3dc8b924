import type { Text } from '../messages/message.ts'
import type { TryStep } from './contract.ts'
import type { WithLog } from '../results/run-log.ts'

/** Something that happens while a task is tried, in the order in which it happens. */
export type TryEvent =
  | { type: 'stage'; stage: 'setup' | 'iteration' | 'teardown'; scenario?: string | undefined }
  | { type: 'request'; step: TryStep }
  /** A check of a script. Checks of steps are part of their request. */
  | { type: 'check'; name: string; ok: boolean }
  /** A WebSocket message of a script. */
  | { type: 'message'; isSent: boolean; text: string }
  /** Something to know that is no failure. */
  | { type: 'note'; message: Text }
  | { type: 'error'; message: Text }

export type TryListener = (event: TryEvent) => void

/** What a script did when it was tried. */
export interface TriedScript extends WithLog {
  events: TryEvent[]
  /** Number of the events beyond the limit. */
  droppedEvents: number
}
