import { randomUUID } from 'node:crypto'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { z } from 'zod'
import { readJson, sendEvent, sendJson } from './json-messages.ts'

export const MCP_PATH = '/mcp'

const MAX_SESSIONS = 100_000
const ERROR_CODES = { invalidRequest: -32_600, unknownMethod: -32_601, invalidParams: -32_602 }
const termsSchema = z.object({ a: z.number(), b: z.number() })
const TOOL = { name: 'add', description: 'Adds two numbers.', inputSchema: z.toJSONSchema(termsSchema) }
const SERVER = {
  protocolVersion: '2025-11-25',
  capabilities: { tools: {} },
  serverInfo: { name: 'demo', version: '1' },
}

const messageSchema = z.object({
  jsonrpc: z.literal('2.0'),
  id: z.union([z.string(), z.number()]).optional(),
  method: z.string(),
  params: z.object({ name: z.string().optional(), arguments: z.unknown().optional() }).default({}),
})

/** The MCP server of the demo target, with one tool. A tool answers with an event, and all else with JSON. */
export class DemoMcp {
  readonly #sessions = new Set<string>()

  async answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    if (request.method !== 'POST' && request.method !== 'DELETE')
      return void response.writeHead(405, { allow: 'POST, DELETE' }).end()
    const { id, method, params } = messageSchema.safeParse(await readJson(request)).data ?? {}
    const reply = (result: object): void => sendJson(response, 200, { jsonrpc: '2.0', id, result })
    const refuse = (status: number, code: keyof typeof ERROR_CODES, message: string): void =>
      sendJson(response, status, { jsonrpc: '2.0', id, error: { code: ERROR_CODES[code], message } })
    if (method === 'initialize') {
      response.setHeader('mcp-session-id', this.#open())
      return reply(SERVER)
    }
    const session = request.headers['mcp-session-id']
    if (typeof session !== 'string') return refuse(400, 'invalidRequest', 'Send the Mcp-Session-Id from initialize.')
    if (!this.#sessions.has(session)) return refuse(404, 'invalidRequest', 'The session has ended.')
    if (request.method === 'DELETE') {
      this.#sessions.delete(session)
      return void response.writeHead(204).end()
    }
    if (method === undefined) return refuse(400, 'invalidRequest', 'Send a message of JSON-RPC 2.0.')
    if (id === undefined) return void response.writeHead(202).end()
    if (method === 'ping') return reply({})
    if (method === 'tools/list') return reply({ tools: [TOOL] })
    if (method !== 'tools/call') return refuse(200, 'unknownMethod', 'The methods are tools/list and tools/call.')
    if (params?.name !== TOOL.name) return refuse(200, 'invalidParams', 'The only tool is add.')
    const terms = termsSchema.safeParse(params.arguments).data
    const text = terms === undefined ? 'a and b must be numbers.' : String(terms.a + terms.b)
    sendEvent(response, { jsonrpc: '2.0', id, result: { content: [{ type: 'text', text }], isError: !terms } })
    response.end()
  }

  /** Ends the oldest session if clients leave too many open. */
  #open(): string {
    if (this.#sessions.size >= MAX_SESSIONS) this.#sessions.delete(this.#sessions.values().next().value!)
    const session = randomUUID()
    this.#sessions.add(session)
    return session
  }
}
