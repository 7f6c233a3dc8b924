import type { HeartbeatSpec, SentSpec } from '../../../../shared/task/heartbeat.ts'
import { filled } from '../fields/filled.ts'

export type SendAs = 'text' | 'hex' | 'base64'
export const SENT_FIELDS = { text: 'send', hex: 'sendHex', base64: 'sendBase64' } as const

export interface BeatForm {
  as: SendAs
  /** Null: there is no message. An empty one can only come from a file. */
  text: string | null
}

/** The heartbeat of a WebSocket, as typed. */
export interface HeartbeatForm {
  every: string
  message: BeatForm
  expect: string
  replyTo: string
  reply: BeatForm
}

export function heartbeatForm(spec: HeartbeatSpec = {}): HeartbeatForm {
  const { every = '', expect = '', reply } = spec
  return { every, message: beatForm(spec), expect, replyTo: reply?.to ?? '', reply: beatForm(reply ?? {}) }
}

function beatForm({ send, sendHex, sendBase64 }: SentSpec): BeatForm {
  const as = sendHex !== undefined ? 'hex' : sendBase64 === undefined ? 'text' : 'base64'
  return { as, text: sendHex ?? sendBase64 ?? send ?? null }
}

/** Undefined if nothing is filled in. */
export function heartbeatInput(form: HeartbeatForm | undefined): object | undefined {
  if (form === undefined) return undefined
  const { every, message, expect, replyTo, reply } = form
  const hasReply = replyTo.trim() !== '' || reply.text !== null
  const input = {
    ...filled({ every, expect }),
    ...sentInput(message),
    ...(hasReply && { reply: { to: replyTo, ...sentInput(reply) } }),
  }
  return Object.keys(input).length === 0 ? undefined : input
}

function sentInput({ as, text }: BeatForm): SentSpec {
  return text === null ? {} : { [SENT_FIELDS[as]]: text }
}
