import { expect } from 'vitest'
import { parseTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import type { TaskSpec } from '../../../src/shared/task/task.ts'

export function accepted(input: unknown): TaskSpec {
  const parsed = parseTaskSpec(input)
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems))
  return parsed.value
}

export function problemsOf(input: unknown): Record<string, string> {
  const parsed = parseTaskSpec(input)
  if (parsed.ok) throw new Error('accepted')
  for (const problem of parsed.problems) expect(problem.hint, problem.path).toBeTruthy()
  return Object.fromEntries(parsed.problems.map(({ path, message, hint }) => [path, `${message} ${hint}`]))
}
