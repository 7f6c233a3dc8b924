import { count } from '../../format.ts'
import { msg } from '../../messages/en/flow.ts'
import type { Message } from '../../messages/message.ts'
import type { Warning } from '../ending.ts'
import type { QueueCounts } from '../queue-counts.ts'
import type { Summary } from '../summary.ts'
import { warning } from './decide-ending.ts'
import { SIGNIFICANT_SHARE } from './verdict.ts'

/** Says where values have not reached a user, or users have not got a value. Only for a whole run. */
export function queueWarnings({ requests }: Pick<Summary, 'requests'>): Warning[] {
  return (requests.queues ?? []).flatMap(ofQueue).map((text) => warning('queue', text))
}

function ofQueue(counts: QueueCounts): Message[] {
  const { name: queue, put, taken, givenUp, didNotFit } = counts
  const found: Message[] = []
  if (put + taken === 0 && takesOf(counts) > 0) found.push(msg('queue.stayedEmpty', { queue }))
  else if (givenUp > SIGNIFICANT_SHARE * (taken + givenUp))
    found.push(msg('queue.givenUp', { queue, n: count(givenUp), tries: count(taken + givenUp) }))
  if (didNotFit > 0) found.push(msg('queue.full', { queue, n: count(didNotFit), tries: count(put + didNotFit) }))
  return found
}

function takesOf({ taken, givenUp, stillWaiting }: QueueCounts): number {
  return taken + givenUp + stillWaiting
}
