import { latency } from '../../format.ts'
import { msg } from '../../messages/en/findings.ts'
import type { Rule } from './rule.ts'

/** The usual names for the whole time of a request, which says nothing about where it was spent. */
export const TOTAL_TIME = /^(total|app|all|request|response|server|origin)([-_.]?(time|duration))?$/i

/** A part of `Server-Timing` holds much of the added time. Its name is the target's own, so it is not interpreted. */
export const serverTiming: Rule = {
  name: 'server-timing',
  find: (overload) =>
    overload
      .timings()
      .filter((time) => !TOTAL_TIME.test(time.name) && overload.explains(time))
      .map(({ name, before, after }) => ({
        sentence: msg('finding.serverTiming', { name, before: latency(before), after: latency(after) }),
        evidence: [],
      })),
}
