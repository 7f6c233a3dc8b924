import { containsMessage, type MessageData } from '../../messages/message.ts'
import { notesOf } from '../outcome.ts'
import type { Run, RunView } from '../run.ts'
import type { RunEvent } from '../summary.ts'

const mentions = (message: MessageData | null | undefined, key: string): boolean =>
  message !== null && message !== undefined && containsMessage(message, key)

/** Whether the user has chosen that only one machine of the cluster sends the run. */
export function wasKeptHere(run: Pick<Run, 'preparation' | 'ending'>): boolean {
  const notes = [...(run.preparation?.warnings ?? []), ...notesOf(run)]
  return notes.some(({ messages }) => mentions(messages?.['text'], 'start.keptHere'))
}

/** Whether this machine might send a run that the cluster could not start. */
export function mayTryHere({ machine, sentence }: Pick<Run, 'machine' | 'sentence'>): boolean {
  return machine === undefined && !mentions(sentence, 'admission.foreignCode')
}

/** The events of the nodes that have stayed out of a run from its start, and said why. */
export function stayedOut({ events }: Pick<RunView, 'events'>): RunEvent[] {
  return events.filter(
    ({ kind, atMs, detail, messages }) =>
      kind === 'node-lost' &&
      atMs <= 0 &&
      detail['reason'] !== undefined &&
      !mentions(messages?.['reason'], 'node.joinsLater'),
  )
}

/** Whether the start was requested, but no master has divided the load among nodes yet. */
export function isUnopened({ run, nodes }: RunView): boolean {
  return run.status === 'starting' && nodes.length === 0
}
