import { inputError, problem } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/start.ts'
import { contentTypeOf } from '../../../shared/task/request/charset.ts'
import { workloadsIn } from '../../../shared/task/scenarios/scenarios.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'

/** A text of JSON, or a variable that is a whole value outside of one. */
const TEXT_OR_VALUE = /"(?:[^"\\]|\\.)*"|(?<=[:,[]\s*)\{\{vars\.(\w+)\}\}/g

/** Throws AppError `bad-input` if an id that an OpenAPI description has as a number would make a body invalid JSON. */
export function requireNumberIds(task: TaskSpec): void {
  const names = workloadsIn(task).flatMap(({ spec }) =>
    (spec.steps ?? [spec])
      .filter(({ request }) => /json/i.test(contentTypeOf(request.headers) ?? ''))
      .flatMap(({ request }) => [...(request.body ?? '').matchAll(TEXT_OR_VALUE)].flatMap(([, name]) => name ?? []))
      .filter((name) => !fitsJson(spec.vars?.[name] ?? '0')),
  )
  const [first, ...others] = [...new Set(names)].map((name) =>
    problem(`vars.${name}`, msg('madeUp.noNumber'), msg('madeUp.giveNumber')),
  )
  if (first !== undefined) throw inputError([first, ...others])
}

/** A value that still has variables is only known in the run. */
function fitsJson(value: string): boolean {
  try {
    return value.includes('{{') || (JSON.parse(`[${value}]`) as unknown[]).length > 0
  } catch {
    return false
  }
}
