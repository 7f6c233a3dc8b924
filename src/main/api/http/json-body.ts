import { msg } from '../../../shared/messages/en/api.ts'
import type { Text } from '../../../shared/messages/message.ts'
import type { IncomingMessage } from 'node:http'

/** Enough for a task with the largest body (4 MiB as base64) and the most data (4 Mi characters of three bytes). */
const MAX_BYTES = 24 * 2 ** 20

export type JsonBody = { ok: true; value: unknown } | { ok: false; status: number; message: Text; hint: Text }

/**
 * Reads the JSON body of a command. The JSON content type is required, because another site can send it only after a
 * CORS preflight, which this server does not grant.
 * @param maxBytes limit of the body; by default what a task may need.
 */
export async function readJson(request: IncomingMessage, maxBytes: number = MAX_BYTES): Promise<JsonBody> {
  const type = (request.headers['content-type'] ?? '').split(';')[0]?.trim().toLowerCase()
  if (type !== 'application/json')
    return { ok: false, status: 415, message: msg('api.notObject'), hint: msg('api.contentType') }
  const text = await readBounded(request, maxBytes)
  if (text === null)
    return {
      ok: false,
      status: 413,
      message: msg('api.bodyTooLarge', { most: maxBytes / 2 ** 20 }),
      hint: msg('api.makeSmaller'),
    }
  try {
    return { ok: true, value: text.trim() === '' ? {} : JSON.parse(text) }
  } catch (error) {
    return { ok: false, status: 400, message: msg('api.notJson'), hint: `${(error as Error).message}.` }
  }
}

/** Returns null as soon as the body is known to be too large, without reading the rest. */
export async function readBounded(request: IncomingMessage, maxBytes: number): Promise<string | null> {
  if (Number(request.headers['content-length'] ?? 0) > maxBytes) return null
  const chunks: Buffer[] = []
  let length = 0
  // Leaving the loop must not destroy the connection, because the error response is still to be sent on it.
  for await (const chunk of request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    length += chunk.length
    if (length > maxBytes) return null
    chunks.push(chunk)
  }
  return Buffer.concat(chunks).toString()
}
