import { createServer, type IncomingHttpHeaders } from 'node:http'
import { text } from 'node:stream/consumers'
import { onTestFinished } from 'vitest'
import { portOf } from './closing.ts'

export interface SeenRequest {
  path: string
  headers: IncomingHttpHeaders
  body: string
}

/** A server for one test, which keeps the requests that it gets and answers each with status 200. */
export async function serve(
  answer: string | ((request: SeenRequest) => string | Promise<string>) = '{"token":"a"}',
  headers: Record<string, string | string[]> = {},
): Promise<{ seen: SeenRequest[]; url: string }> {
  const seen: SeenRequest[] = []
  const server = createServer((request, response) => {
    void text(request).then(async (body) => {
      const one = { path: request.url!, headers: request.headers, body }
      seen.push(one)
      response.writeHead(200, headers).end(typeof answer === 'string' ? answer : await answer(one))
    })
  })
  onTestFinished(() => void server.close())
  return { seen, url: `http://127.0.0.1:${await portOf(server)}/` }
}
