import { z } from 'zod'
import { problem, type Problem } from '../../../errors.ts'
import { msg as requestMsg } from '../../../messages/en/request.ts'
import { msg } from '../../../messages/en/sockets.ts'
import { defined } from '../../../records.ts'
import { sentTexts, type HeartbeatSpec, type SentSpec } from '../../heartbeat.ts'
import { expectationOf, socketUses } from '../../steps/socket-steps.ts'
import type { TaskSpec } from '../../task.ts'
import { readExpect, sentShape } from './content-fields.ts'
import { durationMeta, field, readDuration, type Refuse } from './task-fields.ts'

/** Reads and checks `heartbeat`. */

const MIN_INTERVAL_MS = 100

export const replyObject = z.strictObject({
  to: field(readOneOf('contains', 'matches'), {
    type: 'string',
    description: "The server's heartbeat: contains or matches, as in expect.",
    examples: ['contains "ping"'],
  }),
  ...describedAs('The reply'),
})

export const heartbeatObject = z.strictObject({
  every: field(
    readDuration(MIN_INTERVAL_MS),
    durationMeta('The time between two heartbeats. Without a message, each is a ping frame.', ['25s']),
  ).optional(),
  ...describedAs('The heartbeat'),
  expect: field(readOneOf('contains', 'matches', 'echo', 'none'), {
    type: 'string',
    description:
      "The server's answer to a heartbeat, which no step gets: contains, matches, echo or none. Default: echo.",
    examples: ['contains "pong"'],
  }).optional(),
  reply: replyObject
    .transform((written) => defined<NonNullable<HeartbeatSpec['reply']>>(written))
    .meta({ description: "A message that is sent for each of the server's heartbeats." })
    .optional(),
})

export const heartbeatField = heartbeatObject
  .transform((written) => defined<HeartbeatSpec>(written))
  .meta({ description: "In a step with ws://: send heartbeats and answer the server's, from this step on." })
  .optional()

function describedAs(what: string): typeof sentShape {
  const as = (name: keyof typeof sentShape, form: string): (typeof sentShape)['send'] => {
    const own = sentShape[name].unwrap()
    return own.meta({ ...own.meta(), description: `${what}, as ${form}.` }).optional()
  }
  return {
    send: as('send', 'text'),
    sendBase64: as('sendBase64', 'bytes in base64'),
    sendHex: as('sendHex', 'bytes in hexadecimal'),
  }
}

function readOneOf(...answers: string[]) {
  return (value: unknown, refuse: Refuse): string | undefined => {
    const text = readExpect(value ?? '', refuse)
    if (text === undefined || answers.includes(text.split(' ', 1)[0]!)) return text
    return refuse(msg('heartbeat.expectUnsupported'), msg('hint.known', { known: answers.join(', ') }))
  }
}

export function heartbeatProblems({ steps = [], flow }: TaskSpec): Problem[] {
  if (steps.every(({ request }) => request.heartbeat === undefined)) return []
  const uses = socketUses(steps)
  return uses.flatMap(({ step, opener }) => {
    const { heartbeat } = steps[step]!.request
    if (heartbeat === undefined) return []
    const at = `steps[${step}].request.heartbeat`
    if (steps[opener]!.request.socketio !== undefined) return problem(at, msg('heartbeat.socketIo'), msg('hint.remove'))
    const { every, expect, reply } = heartbeat
    const sends = sentTexts(heartbeat).length > 0
    // Unless a flow repeats it, the step that opens the WebSocket has its reply before the first heartbeat.
    const takesAny = uses.find(
      (use) =>
        use.opener === opener &&
        (use.step !== opener || flow !== undefined) &&
        expectationOf(steps[use.step]!.request) === 'any',
    )
    return [
      every === undefined &&
        (sends || reply === undefined) &&
        problem(`${at}.every`, msg('heartbeat.noInterval'), msg('heartbeat.example')),
      expect !== undefined && !sends && problem(`${at}.expect`, msg('heartbeat.expectAlone'), msg('hint.remove')),
      expect === undefined &&
        sends &&
        takesAny !== undefined &&
        problem(
          `${at}.expect`,
          msg('heartbeat.anyReply', { step: steps[takesAny.step]!.name }),
          msg('heartbeat.nameAnswer'),
        ),
      reply !== undefined &&
        sentTexts(reply).length === 0 &&
        problem(`${at}.reply.send`, msg('heartbeat.noReply'), msg('heartbeat.example')),
      secondMessage(heartbeat, at),
      secondMessage(reply ?? {}, `${at}.reply`),
    ].filter((found) => found !== false)
  })
}

function secondMessage(spec: SentSpec, at: string): Problem | false {
  const names = sentTexts(spec).map(([name]) => name)
  return (
    names.length > 1 &&
    problem(`${at}.${names[1]}`, requestMsg('protocol.sendTwice', { fields: names.join(' and ') }), msg('hint.keepOne'))
  )
}
