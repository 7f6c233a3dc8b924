import { messagesOf } from '../message.ts'
import { common } from './common.ts'

/** Connections that users hold. */
export const holds = {
  'hold.lost': 'connection lost: {reason}',
  'hold.silent': 'no message for {time}',
  'hold.invalid': '{value} is not a time, end or background.',
  'hold.example': 'Write a time such as 30s or 20s-40s, end (until the load ends) or background (during later steps).',
  'hold.noStream': 'Only a stream or a WebSocket can be held.',
  'hold.addStream': 'Over HTTP, add stream: sse or stream: chunks.',
  'hold.otherOpener': 'The step {name} uses the WebSocket that {opener} opens, and its figures count for that step.',
  'hold.nameOpener': 'Write "{threshold}".',
  'hold.silenceAlone': 'maxSilence works only with hold.',
  'hold.addHold': 'Add hold: end, hold: background or a time such as hold: 30s.',
  'hold.expectsEnd': 'A stream that is held must not end.',
  'hold.noneUnheld': 'Over gRPC, expect: none works only with hold.',
  'hold.unary': '{method} returns one message, so {field} does not apply.',
  'hold.noDuration': 'The load has no duration, so hold: end would never end.',
  'hold.addDuration': 'Give the load a duration, or hold for a time such as 30s.',
  'hold.once': 'A step with once: {once} cannot have hold: {hold}.',
  'hold.inLogin': 'To stay connected during all iterations, write hold: background.',
  'hold.nothingFollows': 'Nothing follows this step, so its connection would be closed at once.',
  'hold.closed': 'A WebSocket that is closed after its step cannot stay open in the background.',
  'hold.neverReached': 'Users wait here until the load ends, so they would never hold the connection of a later step.',
  'hold.afterEnd': 'Users wait here until the load ends, so each sends "{step}" only once, after that.',
  'hold.useBackground': 'To go on while the connection is open, write hold: background.',
  'hold.namespaces': 'maxSilence watches the whole WebSocket, on which another namespace may keep sending.',
  'hold.ownSocket': 'Give this step a WebSocket of its own, with another query in its URL.',
  'hold.silenceTooLong': 'The connection is held for only {hold}, so it cannot be silent for that long.',
  'hold.useTime': 'Write hold: end, or a time such as hold: 30s.',
  'hold.nothingToRead': 'The step ends before its first message, so it has nothing to read for {expression}.',
  'hold.expectMessage': 'Add expect: {expect}.',
} as const

export const msg = messagesOf({ ...common, ...holds })
