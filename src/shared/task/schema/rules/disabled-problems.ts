import { problem, type Problem } from '../../../errors.ts'
import { msg } from '../../../messages/en/flow.ts'
import { joinPath } from '../../../plain-input.ts'
import { enabledSpec } from '../../scenarios/enabled-spec.ts'
import type { ParseResult, TaskSpec } from '../../task.ts'
import { writtenPath, type WrittenPaths } from '../../steps/enabled-steps.ts'
import { flowProblems } from '../../steps/flow-problems.ts'
import { stepProblems } from '../parts/step-schema.ts'
import { workloadsIn } from '../../scenarios/scenarios.ts'
import { hasScenarios } from '../../parts.ts'

/** Names must fit together in disabled parts too, because they decide what is disabled. */
const OF_NAMES = new Set<string | undefined>(['step.nameTwice', 'flow.stepUnknown', 'flow.stepUnused'])

/**
 * Validates a task with disabled parts as it will be executed, and reports problems where their fields are written.
 * Returns null if the task has no such parts.
 */
export function parseEnabledParts(
  spec: TaskSpec,
  parse: (input: unknown) => ParseResult<TaskSpec>,
): ParseResult<TaskSpec> | null {
  const paths: WrittenPaths = new Map()
  const enabled = enabledSpec(spec, paths)
  if (enabled === spec) return null
  const problems = [...ofWorkloads(spec, nameProblems), ...nothingLeft(enabled)]
  if (problems.length > 0) return { ok: false, problems, warnings: [] }
  const placed = (found: Problem): Problem => ({ ...found, path: writtenPath(found.path, paths) })
  const parsed = parse(enabled)
  const warnings = parsed.warnings.map(placed)
  return parsed.ok
    ? { ok: true, value: spec, warnings }
    : { ok: false, problems: parsed.problems.map(placed), warnings }
}

function nameProblems(spec: TaskSpec): Problem[] {
  return [...stepProblems(spec), ...flowProblems(spec)].filter(({ messages }) => OF_NAMES.has(messages?.message?.key))
}

function nothingLeft(enabled: TaskSpec): Problem[] {
  if (enabled.scenarios !== undefined && Object.keys(enabled.scenarios).length === 0)
    return [problem('scenarios', msg('disabled.allScenarios'), msg('disabled.enableOne'))]
  return ofWorkloads(enabled, ({ steps }) =>
    steps?.every(({ once }) => once !== undefined) === true
      ? [problem('steps', msg('disabled.allSteps'), msg('disabled.enableOne'))]
      : [],
  )
}

function ofWorkloads(task: TaskSpec, problemsOf: (spec: TaskSpec) => Problem[]): Problem[] {
  if (!hasScenarios(task)) return problemsOf(task)
  return workloadsIn(task).flatMap(({ name, spec }) =>
    problemsOf(spec).map((found) => ({ ...found, path: `${joinPath('scenarios', name)}.${found.path}` })),
  )
}
