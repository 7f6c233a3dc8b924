import { mapExpectationTexts } from '../../../shared/task/expressions/expect.ts'
import type { CompiledMessage, StreamPlan } from '../transport/common/compiled-request.ts'
import { soughtOf, type Expected } from '../transport/common/sought.ts'
import { compileWithValues } from './expression-values.ts'
import type { ValueSources } from './variables.ts'
import { compilePattern } from '../transport/common/pattern.ts'

/** Compiles the variables in `expect`. Throws AppError `bad-input` for an unusable regular expression. */
export function withExpectedValues(message: CompiledMessage, sources: ValueSources): CompiledMessage & Expected {
  const soughtFor = compileWithValues(message.expect, mapExpectationTexts, sources, soughtOf)
  if (soughtFor !== null) return { ...message, soughtFor }
  soughtOf(message.expect)
  return message
}

/** Like {@link withExpectedValues}, for a streamed response. */
export function withStreamValues({ mode, expect }: StreamPlan, sources: ValueSources): StreamPlan {
  const planOf = (filled: StreamPlan['expect']): StreamPlan => ({
    mode,
    expect: filled,
    ...(filled.answer === 'matches' ? { pattern: compilePattern(filled.text, 'request.expect') } : {}),
  })
  const withValues = compileWithValues(expect, mapExpectationTexts, sources, planOf)
  return withValues === null ? planOf(expect) : { mode, expect, withValues }
}
