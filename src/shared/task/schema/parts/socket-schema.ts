import { z } from 'zod'
import { problem, type Problem } from '../../../errors.ts'
import { msg as expressionMsg } from '../../../messages/en/expressions.ts'
import { msg } from '../../../messages/en/sockets.ts'
import { defined, isRecord } from '../../../records.ts'
import { hasVariables } from '../../expressions/template-text.ts'
import { replaceVariables } from '../../masking.ts'
import { protocolOf } from '../../protocol.ts'
import type { SocketIoSpec } from '../../socket-io.ts'
import type { RequestSpec, TaskSpec } from '../../task.ts'
import { expectationOf, sendsMessage, socketUses } from '../../steps/socket-steps.ts'
import { MAX_BODY_BYTES } from './body-schema.ts'
import { heartbeatField } from './heartbeat-schema.ts'
import { jsonTemplate } from './json-template.ts'
import { field, readLine, type Refuse } from './task-fields.ts'

/** Reads and checks the fields of a request that only steps with a WebSocket have. */

const EXAMPLE = msg('socketIo.example')

export const socketIoObject = z.strictObject({
  namespace: field(readNamespace, {
    type: 'string',
    description: 'Default: the namespace of the previous step on this WebSocket, or /.',
    examples: ['/chat'],
  }).optional(),
  auth: field(readAuth, {
    type: ['object', 'string'],
    description: 'Credentials for the namespace, as an object or as JSON text.',
    examples: [{ token: '{{step.token}}' }],
  }).optional(),
  emit: field(readEmit, {
    type: ['array', 'string'],
    description: 'The event to send: its name, or its name and arguments as a list or as JSON text.',
    examples: [['say', { text: 'hello' }]],
  }).optional(),
  ack: z.boolean().meta({ description: 'Wait for the acknowledgement of the emitted event.' }).optional(),
  on: field(readLine('on', 1000), {
    type: 'string',
    description: 'Wait for an event with this name, whose arguments match expect if that is set.',
  }).optional(),
})

export const socketShape = {
  socketio: socketIoObject
    .transform((written) => defined<SocketIoSpec>(written))
    .meta({ description: 'In a step with ws://: use Socket.IO. Without emit and on, the step only connects.' })
    .optional(),
  close: z.boolean().meta({ description: 'In a step with ws://: close the WebSocket after the step.' }).optional(),
  heartbeat: heartbeatField,
}

export function socketProblems(request: RequestSpec, isStep: boolean): Problem[] {
  const given = (...fields: (keyof RequestSpec)[]): string[] => fields.filter((name) => request[name] !== undefined)
  if (!isStep || protocolOf(request.url) !== 'websocket')
    return given('socketio', 'close', 'heartbeat').map((name) =>
      problem(`request.${name}`, msg('socketStep.only', { field: name }), msg('socketStep.useStep')),
    )
  if (request.socketio === undefined) return []
  const { expect } = request
  const { emit, ack = false, on } = request.socketio
  return [
    ...given('send', 'sendHex', 'sendBase64').map((name) =>
      problem(`request.${name}`, msg('socketIo.unsupported', { field: name }), EXAMPLE),
    ),
    (expect === 'echo' || expect === 'pong' || (expect === 'none' && on !== undefined)) &&
      problem('request.expect', msg('socketIo.unsupported', { field: expect }), EXAMPLE),
    ack && emit === undefined && problem('request.socketio.ack', msg('socketIo.ackWithoutEmit'), EXAMPLE),
    ack &&
      (on ?? expect) !== undefined &&
      problem('request.socketio.ack', msg('socketIo.ackAndEvent'), msg('socketIo.twoSteps')),
    hasVariables(on ?? '') && problem('request.socketio.on', msg('socketIo.eventVariable'), EXAMPLE),
  ].filter((found) => found !== false)
}

/**
 * Warns of steps that could take a broadcast for their reply unnoticed. A run notices this when the real reply follows,
 * but a WebSocket that lasts for one iteration may be closed by then.
 */
export function broadcastWarnings({ steps = [], load }: TaskSpec): Problem[] {
  if (load.requests === 1 || (load.connections === 1 && (load.rate ?? load.stages) === undefined)) return []
  return socketUses(steps).flatMap(({ step, opener }) => {
    const { request } = steps[step]!
    const expect = expectationOf(request)
    const isOwn =
      request.socketio?.ack === true ||
      ['none', 'pong'].includes(expect) ||
      hasVariables(expect === 'echo' ? (request.send ?? request.sendHex ?? request.sendBase64 ?? '') : expect)
    if (isOwn || !sendsMessage(request) || steps[opener]!.once !== undefined) return []
    const hint = msg('socketStep.uniqueValue', { variable: '{{seq}}' })
    return [problem(`steps[${step}].request.expect`, msg('socketStep.anyReply'), hint)]
  })
}

function readNamespace(value: unknown, refuse: Refuse): string | undefined {
  return typeof value === 'string' && /^\/[^,\s]{0,1000}$/.test(replaceVariables(value, '0'))
    ? value
    : refuse(msg('socketIo.namespaceInvalid'), expressionMsg('hint.exampleAfterColon', { example: '/chat' }))
}

function readAuth(value: unknown, refuse: Refuse): string | undefined {
  const text = typeof value === 'string' ? value.trim() : jsonTemplate(value)
  return isRecord(parsed(text))
    ? text
    : refuse(
        msg('socketIo.authInvalid'),
        expressionMsg('hint.exampleAfterColon', { example: '{ token: "{{step.token}}" }' }),
      )
}

function readEmit(value: unknown, refuse: Refuse): string | undefined {
  const text = typeof value === 'string' && /^\s*\[/.test(value) ? value.trim() : jsonTemplate([value].flat())
  const list = parsed(text)
  return Array.isArray(list) && typeof list[0] === 'string' && list[0] !== ''
    ? text
    : refuse(msg('socketIo.emitInvalid'), EXAMPLE)
}

/** Null if the text is too long, or is not JSON once its variables are filled in. */
function parsed(text: string): unknown {
  try {
    return text.length > MAX_BODY_BYTES ? null : JSON.parse(replaceVariables(text, '0'))
  } catch {
    return null
  }
}
