import { messagesOf } from '../message.ts'
import { common } from './common.ts'

/** WebSocket and Socket.IO steps, and replies over WebSockets. */
export const sockets = {
  'warning.extra-replies':
    '{n} more WebSocket messages matched expect than were waited for, so broadcasts may have been taken for replies, and response times may be too short. Send a unique value, and expect it in the reply.',
  'warning.extra-replies.unread':
    'No step took {n} WebSocket messages that matched expect, so they were not checked. They came faster than the steps took them, or just before the end.',
  'heartbeat.noInterval': 'A heartbeat needs the time between two of them.',
  'heartbeat.noReply': 'reply needs a message to send.',
  'heartbeat.example':
    'For example, write heartbeat: { every: 25s, send: ping, reply: { to: contains ping, send: pong } }.',
  'heartbeat.expectUnsupported': 'This expectation does not work for a heartbeat.',
  'heartbeat.expectAlone': 'The heartbeat sends no message that the server could answer.',
  'heartbeat.anyReply':
    'The step "{step}" accepts any message, so it could take the answer to a heartbeat for its reply.',
  'heartbeat.nameAnswer':
    'Describe that answer in the expect of the heartbeat: contains "pong", echo, or none if there is none.',
  'heartbeat.noAnswer': 'the heartbeat did not get the answer that its expect describes',
  'heartbeat.socketIo': 'Socket.IO has its own heartbeat, which is always answered.',
  'message.notHex': 'with its values, sendHex is not hexadecimal with two digits for each byte',
  'message.notBase64': 'with its values, sendBase64 is not base64',
  'socketStep.anyReply': 'expect is the same for all users, so this step cannot tell its reply from a broadcast.',
  'socketStep.uniqueValue':
    'If the server sends broadcasts, use a variable such as {variable} in the message and in expect.',
  'socketStep.protocol': 'A step must use HTTP, a WebSocket or gRPC.',
  'socketStep.schemes': 'Use http://, https://, ws://, wss://, grpc:// or grpcs://. For TCP, use a task without steps.',
  'socketStep.only': '{field} works only in a step with a WebSocket.',
  'socketStep.useStep': 'Put the request under steps, with a ws:// or wss:// URL.',
  'socketStep.lost': 'the WebSocket was lost before this step: {reason}',
  'socketStep.closedByStep': 'another step closed the WebSocket',
  'socketIo.unsupported': '{field} does not work with Socket.IO.',
  'socketIo.example': 'For example, write emit: [say, hello] in socketio, with ack: true or on: said.',
  'socketIo.emitInvalid': 'emit must be the name of an event, or a list of the name and the arguments.',
  'socketIo.authInvalid': 'auth must be a JSON object.',
  'socketIo.namespaceInvalid': 'A namespace starts with a slash, and has no commas or spaces.',
  'socketIo.eventVariable': 'The event in on cannot contain variables.',
  'socketIo.ackWithoutEmit': 'ack needs an event to emit.',
  'socketIo.ackAndEvent': 'A step waits either for its acknowledgement, or for an event (on, expect).',
  'socketIo.twoSteps': 'Use checks for the acknowledgement, and wait for the event in the next step.',
  'socketIo.refused': 'Socket.IO refused the connection',
  'socketIo.disconnected': 'disconnected by the Socket.IO server',
  'socketIo.notSocketIo': 'not a packet of Socket.IO 3 or 4',
  'socketIo.noPing': 'the Socket.IO server stopped sending pings',
} as const

export const msg = messagesOf({ ...common, ...sockets })
