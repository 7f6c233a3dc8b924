import type { IncomingMessage, ServerResponse } from 'node:http'
import { jsonIfValid } from '../../shared/if-valid.ts'

/** How the model and the MCP server of the demo target read and write JSON. */

const MAX_CHARACTERS = 4_000_000

/** Returns undefined if the body is no JSON, or too large. Rejects if the request breaks off. */
export async function readJson(request: IncomingMessage): Promise<unknown> {
  let text = ''
  for await (const chunk of request.setEncoding('utf8')) if (text.length <= MAX_CHARACTERS) text += chunk as string
  return text.length > MAX_CHARACTERS ? undefined : jsonIfValid(text)
}

export function sendJson(response: ServerResponse, status: number, body: object): void {
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body))
}

/** Sends a server-sent event. The first one begins the response. */
export function sendEvent(response: ServerResponse, data: object): void {
  if (!response.headersSent) response.writeHead(200, { 'content-type': 'text/event-stream' })
  response.write(`data: ${JSON.stringify(data)}\n\n`)
}
