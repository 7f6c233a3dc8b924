import { taskRunner } from '../../src/main/api/runner.ts'
import { taskCommands } from '../../src/main/api/task-commands.ts'
import type { WrittenTask } from '../../src/shared/task/running/prepared-task.ts'
import { prepareRun } from '../../src/main/task-files/prepare-run.ts'
import type { ResolvedEnvironment } from '../../src/shared/environments/environment.ts'
import { entries } from './entries.ts'

const { process } = entries

/** Prepares a task as if it were stored. */
export const prepared = (fields: object, environment: ResolvedEnvironment | null = null) =>
  prepareRun({ fields }, { process, environment })

export const executed = async (...args: Parameters<typeof prepared>) => (await prepared(...args)).spec

/** The task commands with only the given parts. */
export function commandsWith(parts: object, admit: Parameters<typeof taskRunner>[2] = async () => undefined) {
  const all = {
    prepare: ({ fields }: WrittenTask) => prepared(fields),
    place: async (task: unknown) => task,
    ...parts,
  } as never
  return taskCommands(all, {} as never, taskRunner(all, {} as never, admit))
}
