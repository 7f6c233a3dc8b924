import { parseDuration } from '../../../shared/duration.ts'
import { parseExpectation } from '../../../shared/task/expressions/expect.ts'
import { parseTemplate } from '../../../shared/task/expressions/template-text.ts'
import { sentTexts, type HeartbeatSpec, type SentSpec } from '../../../shared/task/heartbeat.ts'
import { EXPRESSIONS } from '../../../shared/task/masking.ts'
import type { CompiledRequest } from '../transport/common/compiled-request.ts'
import { soughtOf, type Sought } from '../transport/common/sought.ts'
import type { HeartbeatPlan, MessageSource } from '../transport/websocket/heartbeat.ts'
import { BINARY, TEXT } from '../transport/websocket/websocket-frames.ts'
import { NO_VALUES } from './expression-values.ts'
import type { VariableValue } from './random-values.ts'
import { variableValue } from './variables.ts'

/** Compiles a request that sends this message. */
type Compile = (message: SentSpec) => CompiledRequest

/** Stands for a value that is new in each message. Unicode keeps this code point for such uses. */
const FRESH = '\u{10FFFF}'

export function compileHeartbeat(heartbeat: HeartbeatSpec, compile: Compile): HeartbeatPlan {
  const { every, expect = 'echo', reply } = heartbeat
  return {
    everyMs: every === undefined ? Infinity : parseDuration(every)!,
    messageFor: sentTexts(heartbeat).length === 0 ? null : sourceOf(heartbeat, compile),
    answer: expect === 'echo' ? expect : soughtBy(expect),
    reply: reply === undefined ? null : { to: soughtBy(reply.to), messageFor: sourceOf(reply, compile) },
  }
}

function soughtBy(expression: string): Sought {
  const parsed = parseExpectation(expression)
  return parsed.ok ? soughtOf(parsed.expectation) : null
}

/**
 * A heartbeat is sent outside of any iteration, so its variables have the values that they had in its step. Only times
 * and ids in a text are new each time.
 */
function sourceOf(spec: SentSpec, compile: Compile): MessageSource {
  const fresh: VariableValue[] = []
  const send = spec.send?.replace(EXPRESSIONS, (expression) => {
    const parsed = parseTemplate(expression)
    const variable = parsed.ok ? parsed.parts.find((part) => typeof part !== 'string') : undefined
    if ((variable?.kind !== 'now' && variable?.kind !== 'uuid') || 'json' in variable) return expression
    fresh.push(variableValue(variable, NO_VALUES, 0))
    return FRESH
  })
  const { source, message } = compile(send === undefined ? Object.fromEntries(sentTexts(spec)) : { send })
  const opcode = send === undefined ? BINARY : TEXT
  const fixed = { opcode, payload: message!.payload! }
  const sameForAll = (): typeof fixed => fixed
  return (n) => {
    const filled = source === undefined ? fixed : { opcode, payload: source.payloadFor(n) }
    if (fresh.length === 0) return filled === fixed ? sameForAll : () => filled
    const [first, ...rest] = filled.payload.toString().split(FRESH)
    const next = (text: string, piece: string, i: number): string => text + (fresh[i]?.text(n) ?? '') + piece
    return () => ({ opcode, payload: Buffer.from(rest.reduce(next, first!)) })
  }
}
