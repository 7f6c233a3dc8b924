import { count } from '../../format.ts'
import { msg } from '../../messages/en/findings.ts'
import { reached } from '../evidence/overload.ts'
import type { Rule } from './rule.ts'
import { median } from '../evidence/statistics.ts'

/** A process ran out of file descriptors at the knee. Later, any backlog of requests uses them up. */
export const openFiles: Rule = {
  name: 'open-files',
  independentOf: ['refusals'],
  find: (overload) =>
    overload.all('process.files').flatMap((files) => {
      const limit = overload.beside(files, 'process.files_limit')
      const atKnee = median(overload.slowdown.after.slice(0, 3).map(({ monitored }) => monitored?.[files.index]))
      if (!reached(files, limit.after) || atKnee < 0.9 * limit.after) return []
      const figures = { source: files.source, used: count(files.max), limit: count(limit.after) }
      return { sentence: msg('finding.openFiles', figures), evidence: [files, limit] }
    }),
}
