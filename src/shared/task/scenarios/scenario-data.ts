import { problem, type Problem } from '../../errors.ts'
import { msg } from '../../messages/en/task.ts'
import { dataPath } from '../data/data-text.ts'
import { dataUsed } from '../stored/large-texts.ts'
import type { TaskSpec } from '../task.ts'
import { workloadsIn } from './scenarios.ts'

/**
 * Reports data in `unique` mode that several scenarios use. Each scenario numbers its own iterations, so all of them
 * would start with the first row.
 */
export function uniqueDataProblems(spec: TaskSpec): Problem[] {
  const used = workloadsIn(spec).map((scenario) => ({ name: scenario.name, data: dataUsed(scenario.spec) }))
  return Object.entries(spec.data ?? {}).flatMap(([data, { mode }]) => {
    const names = used.filter((scenario) => scenario.data.includes(data)).map(({ name }) => name)
    return mode === 'unique' && names.length > 1
      ? [
          problem(
            dataPath(data),
            msg('scenario.uniqueData', { scenarios: names.join(', '), data }),
            msg('scenario.separateData'),
          ),
        ]
      : []
  })
}
