import { percent } from '../../format.ts'
import { msg } from '../../messages/en/findings.ts'
import { reached } from '../evidence/overload.ts'
import type { Rule } from './rule.ts'

/** The CPUs of a host filled up with the load. A host that was as busy before the knee does not explain it. */
export const hostCpu: Rule = {
  name: 'host-cpu',
  independentOf: ['refusals'],
  find: (overload) =>
    overload
      .all('host.cpu')
      .filter((cpu) => reached(cpu, 1) && cpu.low >= 0.9 && cpu.before < cpu.after - 0.15)
      // If the load accounts for far less, another program took the CPU, perhaps by coincidence.
      .filter((cpu) => cpu.before * overload.loadFactor >= 0.7)
      .map((cpu) => ({
        sentence: msg('finding.hostCpu', {
          source: cpu.source,
          before: percent(cpu.before),
          after: percent(cpu.after),
        }),
        evidence: [cpu],
      })),
}
