import { AppError, problem, errorReason, type Problem } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/expressions.ts'
import { msg as projectMsg } from '../../../shared/messages/en/project.ts'
import { joinPath } from '../../../shared/plain-input.ts'
import { parseTemplate } from '../../../shared/task/expressions/template-text.ts'
import { charsetNamed, charsetNameIn, contentTypeOf } from '../../../shared/task/request/charset.ts'
import { workloadsIn } from '../../../shared/task/scenarios/scenarios.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { partEncoder, textEncoder, UnwritableText } from '../../content/encode-text.ts'
import { constantOf } from '../../engine/request/variables.ts'

/** Throws AppError `bad-input` if the known text of a body cannot be sent in its charset. Values of the run fail their step. */
export function requireWritable(task: TaskSpec): void {
  const problems = workloadsIn(task).flatMap(({ name, spec }) => {
    const at = name === '' ? '' : `${joinPath('scenarios', name)}.`
    return (spec.steps ?? [spec]).flatMap(({ request: { headers, body, multipart = [] } }, i) => {
      const path = `${at}${spec.steps === undefined ? '' : `steps[${i}].`}request`
      return [
        ...problemsOf(spec, `${path}.body`, body, contentTypeOf(headers), textEncoder),
        ...multipart.flatMap(({ value, contentType }, k) =>
          problemsOf(spec, `${path}.multipart[${k}].value`, value, contentType, partEncoder),
        ),
      ]
    })
  })
  if (problems.length > 0) throw new AppError('bad-input', projectMsg('environment.taskHasProblems'), { problems })
}

function problemsOf(
  { vars = {}, env = {} }: TaskSpec,
  path: string,
  template = '',
  type = '',
  encoderOf = textEncoder,
): Problem[] {
  const name = charsetNameIn(type)
  const parsed = name === undefined || /^utf-?8$/i.test(name) ? null : parseTemplate(template)
  if (!parsed?.ok) return []
  const text = parsed.parts
    .map((part) => (typeof part === 'string' ? part : (constantOf(part, { vars, env }) ?? '')))
    .join('')
  if (charsetNamed(name) === null)
    return /\P{ASCII}/u.test(text)
      ? [problem(path, msg('charset.unwritable', { name: name! }), msg('charset.sendBytes'))]
      : []
  try {
    encoderOf(type, text)?.(text)
    return []
  } catch (error) {
    if (!(error instanceof UnwritableText)) throw error
    return [problem(path, errorReason(error), msg('charset.useUtf8'))]
  }
}
