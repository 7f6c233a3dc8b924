import { checksOf, defaultCheckOf, isDefaultCheck } from '../../../task/expressions/check.ts'
import { hasScript, stepTasks } from '../../../task/steps/steps.ts'
import type { Workload } from '../../../task/workload.ts'

export interface CheckCounts {
  passed: number
  failed: number
  /** The task has not written it. */
  isDefault?: true
}

/** Whether the check at a place of the tallies is a default one. @param found the names that code has added so far. */
export type IsDefaultCheck = (place: number, found: readonly string[]) => boolean

/** It follows from the task, so nodes of all versions are judged alike. */
export function defaultChecksOf(spec: Workload): IsDefaultCheck {
  if (hasScript(spec)) return () => false
  const tasks = stepTasks(spec)
  const declared = tasks.flatMap(checksOf).map(isDefaultCheck)
  // After code, the default check is reported like a test.
  const afterCode = new Set(
    spec.steps?.flatMap(({ name }, i) => {
      const check = defaultCheckOf(tasks[i]!)
      return check === null ? [] : `${name}: ${check}`
    }),
  )
  return (place, found) => declared[place] ?? afterCode.has(found[place - declared.length]!)
}

/**
 * The counts behind the figure `checks`: those of all checks, or of the written ones if their share is worse. Otherwise
 * each further step would lift the figure with its default check.
 * @param excused how many failures of written checks count as passed.
 */
export function decisiveChecks(checks: readonly CheckCounts[], excused = 0): CheckCounts {
  const all = sumOf(checks, excused)
  const written = sumOf(
    checks.filter(({ isDefault }) => isDefault !== true),
    excused,
  )
  return failedShare(written) > failedShare(all) ? written : all
}

/** {@link decisiveChecks} as the counts that thresholds read. */
export function countsOfChecks(
  checks: readonly CheckCounts[],
  excused = 0,
): Record<'passedChecks' | 'judgedChecks', number> {
  const { passed, failed } = decisiveChecks(checks, excused)
  return { passedChecks: passed, judgedChecks: passed + failed }
}

function sumOf(checks: readonly CheckCounts[], excused: number): CheckCounts {
  const passed = checks.reduce((sum, check) => sum + check.passed, 0)
  const failed = checks.reduce((sum, check) => sum + check.failed, 0)
  return { passed: passed + Math.min(excused, failed), failed: Math.max(0, failed - excused) }
}

function failedShare({ passed, failed }: CheckCounts): number {
  return failed === 0 ? 0 : failed / (passed + failed)
}
