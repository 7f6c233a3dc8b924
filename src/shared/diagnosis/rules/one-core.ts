import { msg } from '../../messages/en/findings.ts'
import { reached } from '../evidence/overload.ts'
import type { Rule } from './rule.ts'

/** A process cannot use more than one core: it has one thread for its work, or is bound to a core. */
export const oneCore: Rule = {
  name: 'one-core',
  independentOf: ['refusals'],
  worksFromStart: true,
  find: (overload) =>
    overload.all('process.cpu').flatMap((cpu) => {
      const lag = overload.beside(cpu, 'runtime.loop_lag')
      const staysAtOne = reached(cpu, 1, 0.88) && cpu.after <= 1.08 && cpu.max <= 1.3
      // A thread that shares its core gets less than all of it. What it would need follows from the healthy load.
      const needsOne = cpu.after >= 0.85 || (cpu.after >= 0.5 && cpu.before * overload.loadFactor >= 0.85)
      const isLagging = lag.after > 2 * lag.before + 10 && cpu.after < 1.6
      const fillsCore =
        cpu.after >= 0.7 &&
        cpu.after <= 1.08 &&
        overload.all('host.busiest_core').some((core) => reached(core, 1, 0.97))
      if (!(staysAtOne && (cpu.isFromStart !== true || cpu.low >= 0.88)) && !(needsOne && (isLagging || fillsCore)))
        return []
      if (cpu.isFromStart === true)
        return {
          sentence: msg('finding.oneCoreThroughout', { source: cpu.source, after: ofCore(cpu.after) }),
          evidence: [cpu, lag],
        }
      const figures = { source: cpu.source, before: ofCore(cpu.before), after: ofCore(cpu.after) }
      return { sentence: msg('finding.oneCore', figures), evidence: [cpu, lag] }
    }),
}

/** Helper threads can take a process above 100 %. */
function ofCore(cores: number): string {
  return Number.isNaN(cores) ? '–' : `${Math.round(100 * cores)}%`
}
