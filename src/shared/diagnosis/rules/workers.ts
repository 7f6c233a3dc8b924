import { count } from '../../format.ts'
import { msg } from '../../messages/en/findings.ts'
import { withQueue } from './place.ts'
import type { Rule } from './rule.ts'
import { areKeptLonger, fullSlots, slowCalls } from '../evidence/slots.ts'

/** All workers of a server were busy, and not because each request kept them longer. */
export const workers: Rule = {
  name: 'workers',
  independentOf: ['refusals'],
  worksFromStart: true,
  find: (overload) =>
    fullSlots(overload, 'workers').flatMap((slots) => {
      const { source, used, size, waiting } = slots
      const waitsForCalls = slowCalls(overload, 'downstream.time').some(
        ({ monitor }) => monitor === (used.monitor || waiting.monitor),
      )
      if (waitsForCalls || areKeptLonger(overload, slots)) return []
      const full =
        slots.count > 0
          ? msg('finding.workers', { source, count: count(slots.count) })
          : msg('finding.workersOfUnknownNumber', { source })
      const state = withQueue(overload, full, waiting)
      return { sentence: msg('finding.fullStop', { state }), evidence: [used, size, waiting] }
    }),
}
