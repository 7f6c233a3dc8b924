import { count } from '../../format.ts'
import { msg } from '../../messages/en/findings.ts'
import { roseTo } from '../evidence/overload.ts'
import type { Rule } from './rule.ts'
import { slowCalls } from '../evidence/slots.ts'

/** A queue filled up from the knee on, and not because of a slow call behind it. */
export const queue: Rule = {
  name: 'queue',
  independentOf: ['refusals'],
  find: (overload) =>
    overload
      .all('queue.length')
      .filter((length) => roseTo(length, 3) && length.after > 2 * length.before * overload.loadFactor)
      .filter(() => slowCalls(overload, 'downstream.time').length === 0)
      .map((length) => ({
        sentence: msg('finding.queue', {
          source: length.source,
          before: count(length.before),
          after: count(length.max),
        }),
        evidence: [length],
      })),
}
