/** The fields that can hold a message: as text, or as bytes. */
export const SENT = ['send', 'sendBase64', 'sendHex'] as const
export type SentSpec = Partial<Record<(typeof SENT)[number], string>>

/** What keeps a WebSocket alive, whatever its user does. Without a message, `every` sends a ping frame. */
export interface HeartbeatSpec extends SentSpec {
  every?: string
  /** The server's answer to the message, which no step gets: an expression, see `expect.ts`. */
  expect?: string
  /** Is sent for each message of the server that matches the expression `to`. */
  reply?: SentSpec & { to: string }
}

/** The texts that may contain variables and secrets, each with its path. */
export function heartbeatTexts({ reply = { to: '' }, ...own }: HeartbeatSpec = {}): [path: string, text: string][] {
  return [...sentTexts(own), ...sentTexts(reply).map(([name, text]): [string, string] => [`reply.${name}`, text])]
}

export function sentTexts(spec: SentSpec): [field: string, text: string][] {
  return SENT.flatMap((name): [string, string][] => (spec[name] === undefined ? [] : [[name, spec[name]]]))
}

/** Changes the messages that are text. */
export function mapHeartbeatTexts(heartbeat: HeartbeatSpec, change: (text: string) => string): HeartbeatSpec {
  const changed = <T extends SentSpec>(one: T): T => (one.send === undefined ? one : { ...one, send: change(one.send) })
  return { ...changed(heartbeat), ...(heartbeat.reply && { reply: changed(heartbeat.reply) }) }
}
