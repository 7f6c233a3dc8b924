import { parseWrittenTask } from '../../../../shared/environments/written-task.ts'
import type { Environment } from '../../../../shared/environments/environment.ts'
import type { Problem } from '../../../../shared/errors.ts'
import { leftMasks } from '../../../../shared/task/secrets/left-masks.ts'
import type { ParseResult, Task, TaskSpec } from '../../../../shared/task/task.ts'
import { mergeTexts } from '../../stores/documents/merge.ts'
import { waitingProblems } from '../data/data-form.ts'
import { repeatedNames } from '../names/name-lists.ts'
import { mergingNames } from '../names/rename.ts'
import { emptyForm, specInput, taskForm, type TaskForm } from './task-form.ts'

/** A task as a document: its forms, and what they do not show. */
export interface TaskValue extends TaskForm {
  /** Text in the YAML view that the forms do not have yet. */
  typed: TypedText | null
  /** The text of its file when that was last opened, typed or changed outside. Undo returns to it, with its comments. */
  wording: string | null
  /** The version whose secrets the masks stand for. */
  masksOf: string | null
}

export interface TypedText {
  text: string
  /** The text of the task that it began from. */
  from: string
}

/** @param task null for a new one. */
export function taskValue(task: Task | null): TaskValue {
  const form = task === null ? emptyForm() : taskForm(task.spec)
  return { removed: [], ...form, typed: null, wording: task?.file?.text ?? null, masksOf: task?.version ?? null }
}

export function parseForm(form: TaskForm, environments: readonly Environment[]): ParseResult<TaskSpec> {
  const input = specInput(form)
  const problems = [...formProblems(form), ...leftMasks(input)]
  if (waitingProblems(form).length > 0) return { ok: false, problems, warnings: [] }
  const parsed = parseWrittenTask(input, environments)
  if (problems.length === 0) return parsed
  const others = parsed.ok ? [] : parsed.problems.filter(({ path }) => problems.every((one) => one.path !== path))
  return { ok: false, problems: [...problems, ...others], warnings: [] }
}

/** What the parser cannot see. */
export function formProblems(form: TaskForm): Problem[] {
  return [...waitingProblems(form), ...repeatedNames(form), ...mergingNames(form)]
}

/** The typed text with the changes that the task has had since. Null if they overlap. */
export function rebased({ text, from }: TypedText, textOfTask: string): string | null {
  return from === textOfTask ? text : mergeTexts(from, text, textOfTask)
}
