import { bytes, count, percent } from '../../format.ts'
import { msg } from '../../messages/en/findings.ts'
import { reached, roseTo } from '../evidence/overload.ts'
import type { Rule } from './rule.ts'

/** Garbage collection, swapping or a memory limit. They also keep CPU and disk busy, so this rule precedes those. */
export const memory: Rule = {
  name: 'memory',
  independentOf: ['refusals'],
  find: (overload) => [
    ...overload
      .all('runtime.gc')
      .filter((gc) => roseTo(gc, 0.3))
      .map((gc) => ({
        sentence: msg('finding.gc', { source: gc.source, before: percent(gc.before), after: percent(gc.after) }),
        evidence: [gc, overload.beside(gc, 'runtime.heap')],
      })),
    ...overload.all('host.swapping').flatMap((swapping) => {
      const used = overload.beside(swapping, 'host.memory')
      if (!roseTo(swapping, 100) || used.after < 0.8) return []
      return {
        sentence: msg('finding.swapping', { source: swapping.source, pages: count(swapping.after) }),
        evidence: [swapping, used],
      }
    }),
    ...overload.all('process.memory').flatMap((used) => {
      const limit = overload.beside(used, 'process.memory_limit')
      if (!reached(used, limit.after, 0.97)) return []
      const figures = { source: used.source, used: bytes(used.after), limit: bytes(limit.after) }
      return { sentence: msg('finding.memoryLimit', figures), evidence: [used, limit] }
    }),
  ],
}
