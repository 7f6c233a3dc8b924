import { msg } from '../messages/en/flow.ts'
import type { Message } from '../messages/message.ts'
import type { TryResult } from './try-event.ts'

/** What was left out when a task was tried, for the terminal and the editor. */
export function tryNotes({ stoppedAfter, emptyQueue, unreached }: Partial<TryResult>): Message[] {
  return [
    ...(stoppedAfter === undefined ? [] : [msg('flow.tryStopped', { count: stoppedAfter })]),
    ...(emptyQueue === undefined ? [] : [msg('queue.tryEmpty', { queue: emptyQueue })]),
    ...(unreached === undefined ? [] : [msg('flow.tryUnreached', { names: unreached.join(', ') })]),
  ]
}
