import { problem, type Problem } from '../../../errors.ts'
import { msg } from '../../../messages/en/request.ts'
import { isAnswerCheck } from '../../expressions/check.ts'
import type { TaskSpec } from '../../task.ts'

/** Reports checks of a language model's answer that apply to no stream. */
export function answerCheckProblems({
  request,
  checks,
  steps,
}: Pick<TaskSpec, 'request' | 'checks' | 'steps'>): Problem[] {
  const hasStream = (steps ?? [{ request }]).some((one) => one.request.stream !== undefined)
  return [
    ...(hasStream ? [] : refused(checks, '')),
    ...(steps ?? []).flatMap((step, i) =>
      step.request.stream === undefined ? refused(step.checks ?? [], `steps[${i}].`) : [],
    ),
  ]
}

function refused(checks: readonly string[], at: string): Problem[] {
  return checks.flatMap((text, i) =>
    isAnswerCheck(text) ? problem(`${at}checks[${i}]`, msg('stream.checkOnly'), msg('stream.checkMove')) : [],
  )
}
