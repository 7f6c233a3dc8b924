import { percent } from '../../format.ts'
import { msg } from '../../messages/en/findings.ts'
import { reached } from '../evidence/overload.ts'
import type { Rule } from './rule.ts'

/**
 * One core of a host filled up while the others had room. This still shows when the process is too busy to report its
 * own CPU usage. It does not name the process, so the more specific rules come first.
 */
export const busiestCore: Rule = {
  name: 'busiest-core',
  find: (overload) =>
    overload.all('host.busiest_core').flatMap((core) => {
      const whole = overload.beside(core, 'host.cpu')
      const followsLoad = core.before < 0.8 && core.before * overload.loadFactor >= 0.7
      if (!reached(core, 1, 0.97) || core.low < 0.97 || !followsLoad || !(whole.after < 0.8)) return []
      const figures = { source: core.source, before: percent(core.before), whole: percent(whole.after) }
      return { sentence: msg('finding.busiestCore', figures), evidence: [core, whole] }
    }),
}
