import { OPEN_OBJECT } from './json-skip.ts'

const EVENT_STREAM = /^\ufeff?[\r\n]*(?:data|event|id|retry)?:/
const OBJECT_LINES = /^\{.*\}\r?\n\{/

/** The texts of the events in a `text/event-stream`, or the lines of JSON lines. Empty for any other body. */
export function eventsIn(body: Buffer): Buffer[] {
  const isStream = EVENT_STREAM.test(body.toString('utf8', 0, 32))
  if (!isStream && body[0] !== OPEN_OBJECT) return []
  const text = body.toString('utf8')
  if (!isStream) return OBJECT_LINES.test(text) ? text.split('\n').map((line) => Buffer.from(line)) : []
  const events = text.trimStart().replace(/\r\n?/g, '\n').split('\n\n')
  return events.map((event) =>
    Buffer.from(
      event
        .split('\n')
        .flatMap((line) => (line.startsWith('data:') ? [line.slice(5)] : []))
        .join('\n'),
    ),
  )
}
