/** What a step does over Socket.IO. Without `emit` and `on`, it only connects. */
export interface SocketIoSpec {
  /** Default: that of the previous step on the same WebSocket, or `/`. */
  namespace?: string
  /** A JSON object as text, sent when the namespace is joined. */
  auth?: string
  /** A JSON array as text: the name of the event, then its arguments. */
  emit?: string
  /** The reply is the acknowledgement of the emitted event. */
  ack?: boolean
  /** The reply is an event with this name. */
  on?: string
}

/** The texts that may contain variables and secrets, each with its field. */
export function socketIoTexts(socketio: SocketIoSpec = {}): [field: string, text: string][] {
  return (['namespace', 'auth', 'emit'] as const).flatMap((field): [string, string][] =>
    socketio[field] === undefined ? [] : [[field, socketio[field]]],
  )
}

export function mapSocketIoTexts(socketio: SocketIoSpec, change: (text: string) => string): SocketIoSpec {
  return { ...socketio, ...Object.fromEntries(socketIoTexts(socketio).map(([field, text]) => [field, change(text)])) }
}
