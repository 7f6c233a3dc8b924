import { percent, significant } from '../../format.ts'
import { msg } from '../../messages/en/findings.ts'
import { reached, roseTo } from '../evidence/overload.ts'
import type { Rule } from './rule.ts'

/** A process or a container used all the CPU that it is allowed. */
export const cpuLimit: Rule = {
  name: 'cpu-limit',
  independentOf: ['refusals'],
  worksFromStart: true,
  find: (overload) => [
    ...overload
      .all('process.throttled')
      .filter((throttled) => roseTo(throttled, 0.25))
      .map((throttled) => ({
        sentence: msg('finding.throttled', { source: throttled.source, share: percent(throttled.after) }),
        evidence: [throttled, overload.beside(throttled, 'process.cpu')],
      })),
    ...overload.all('process.cpu').flatMap((cpu) => {
      const limit = overload.beside(cpu, 'process.cpu_limit')
      if (!reached(cpu, limit.after, 0.85)) return []
      const figures = { source: cpu.source, used: significant(cpu.after), limit: significant(limit.after) }
      return { sentence: msg('finding.cpuLimit', figures), evidence: [cpu, limit] }
    }),
  ],
}
