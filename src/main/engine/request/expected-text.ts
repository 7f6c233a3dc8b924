import { mapExpectationTexts } from '../../../shared/task/expressions/expect.ts'
import type { CompiledMessage } from '../transport/common/compiled-request.ts'
import { soughtOf, type Expected } from '../transport/common/sought.ts'
import { compileWithValues } from './expression-values.ts'
import type { ValueSources } from './variables.ts'

/** Compiles the variables in `expect`. Throws AppError `bad-input` for an unusable regular expression. */
export function withExpectedValues(message: CompiledMessage, sources: ValueSources): CompiledMessage & Expected {
  const soughtFor = compileWithValues(message.expect, mapExpectationTexts, sources, soughtOf)
  if (soughtFor !== null) return { ...message, soughtFor }
  soughtOf(message.expect)
  return message
}
