import type { Problem } from '../../../shared/errors.ts'
import { parseCheck } from '../../../shared/task/expressions/check.ts'
import type { Syntax } from '../../../shared/task/expressions/expression-text.ts'
import { parseExtraction } from '../../../shared/task/expressions/extraction.ts'
import type { StepSpec } from '../../../shared/task/task.ts'
import { queryProblems } from '../../content/selectors.ts'
import { joinerOf } from './expression-places.ts'
import type { Workload } from '../../../shared/task/workload.ts'

/** The invalid CSS selectors, XPaths and JSON paths of a task, including those of its setup and teardown. */
export function selectorProblems({ checks, steps = [] }: Workload): Problem[] {
  return [...problemsIn({ checks }, ''), ...steps.flatMap((step, i) => problemsIn(step, `steps[${i}].`))]
}

function problemsIn({ checks = [], extract = {} }: Pick<StepSpec, 'checks' | 'extract'>, at: string): Problem[] {
  const ofChecks = checks.flatMap((text, i) => {
    const parsed = parseCheck(text)
    return parsed.ok ? queryProblems(parsed.check, `${at}checks[${i}]`, withExampleValues) : []
  })
  const ofExtractions = Object.entries(extract).flatMap(([name, text]) => {
    const parsed = parseExtraction(text)
    return parsed.ok ? queryProblems(parsed.extraction, `${at}extract.${name}`, withExampleValues) : []
  })
  return [...ofChecks, ...ofExtractions]
}

function withExampleValues(query: string, syntax: Syntax): string {
  const literals = query.split(/\\?\{\{[^{}]*\}\}/)
  return literals.length === 1 ? query : joinerOf(literals, syntax)(literals.slice(1).map(() => '1'))
}
