import { msg } from '../../messages/en/findings.ts'
import { sum } from '../evidence/statistics.ts'
import type { Rule } from './rule.ts'

/** For a while, hardly any request got a response. */
export const outage: Rule = {
  name: 'outage',
  find: ({ slowdown: { shape, symptom, after } }) => {
    const responses = sum(after.flatMap(({ statuses }) => Object.values(statuses)))
    const isOutage =
      shape === 'episodes' && symptom.kind === 'errors' && responses < sum(after.map(({ failed }) => failed)) / 2
    return isOutage ? [{ sentence: msg('finding.outage'), evidence: [] }] : []
  },
}
