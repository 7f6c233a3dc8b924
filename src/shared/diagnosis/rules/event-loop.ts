import { latency } from '../../format.ts'
import { msg } from '../../messages/en/findings.ts'
import { roseTo } from '../evidence/overload.ts'
import type { Rule } from './rule.ts'

/** An event loop was held up without using its core. That inflates every time that the process measures. */
export const eventLoop: Rule = {
  name: 'event-loop',
  find: (overload) =>
    overload
      .all('runtime.loop_lag')
      .filter((lag) => roseTo(lag, 100) || (roseTo(lag, 30) && overload.explains(lag)))
      .map((lag) => ({
        sentence: msg('finding.eventLoop', {
          source: lag.source,
          before: latency(lag.before),
          after: latency(lag.after),
        }),
        evidence: [lag, overload.beside(lag, 'process.cpu')],
      })),
}
