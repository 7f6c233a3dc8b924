import { latency } from '../../format.ts'
import { msg } from '../../messages/en/findings.ts'
import type { Rule } from './rule.ts'
import { slowCalls } from '../evidence/slots.ts'

/** Calls to another service got slower. */
export const downstream: Rule = {
  name: 'downstream',
  independentOf: ['refusals'],
  find: (overload) =>
    slowCalls(overload, 'downstream.time').map((time) => ({
      sentence: msg('finding.downstream', {
        source: time.source,
        before: latency(time.before),
        after: latency(time.after),
      }),
      evidence: [time],
    })),
}
