import { count } from '../../format.ts'
import { msg } from '../../messages/en/findings.ts'
import { areKeptLonger, fullSlots } from '../evidence/slots.ts'
import { withQueue } from './place.ts'
import type { Rule } from './rule.ts'

/** A proxy passed on as many requests as it may, and its servers answered them about as fast as before. */
export const proxy: Rule = {
  name: 'proxy',
  independentOf: ['refusals'],
  worksFromStart: true,
  find: (overload) =>
    fullSlots(overload, 'proxy').flatMap((slots) => {
      const { source, used, size, waiting } = slots
      if (!(slots.count > 0) || areKeptLonger(overload, slots)) return []
      const state = withQueue(overload, msg('finding.proxy', { source, count: count(slots.count) }), waiting)
      return { sentence: msg('finding.fullStop', { state }), evidence: [waiting, used, size] }
    }),
}
