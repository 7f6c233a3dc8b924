import { createServer } from 'node:http'
import { buffer } from 'node:stream/consumers'
import { closing, portOf } from './closing.ts'

interface Reply {
  status?: number
  headers?: Record<string, string | string[]>
  /** URL to redirect to. */
  to?: string
  html?: string
  json?: unknown
}

/** A request that the site received. */
export interface Visit {
  /** Method and path, such as `POST /notes`. */
  asked: string
  path: string
  query: URLSearchParams
  headers: Record<string, string | undefined>
  cookies: Record<string, string>
  text: string
  bytes: Buffer
  form: URLSearchParams
}

/** Starts a site for a test. A visit without a reply gets the status 404. */
export async function startSite(replyTo: (visit: Visit) => Reply | undefined): Promise<string> {
  const server = createServer(async (request, response) => {
    const [path = '', query] = request.url!.split('?')
    const bytes = await buffer(request)
    const sent = bytes.toString('utf8')
    const { cookie = '' } = request.headers
    const reply = replyTo({
      asked: `${request.method} ${decodeURIComponent(path)}`,
      path,
      query: new URLSearchParams(query),
      headers: request.headers as Visit['headers'],
      cookies: Object.fromEntries(cookie.split('; ').map((one) => [one.split('=')[0]!, one.replace(/^[^=]*=/, '')])),
      text: sent,
      bytes,
      form: new URLSearchParams(sent),
    })
    const { status = reply?.to === undefined ? 200 : 302, headers = {}, to, html, json } = reply ?? { status: 404 }
    response.writeHead(status, {
      'content-type': json === undefined ? 'text/html' : 'application/json',
      ...(to === undefined ? {} : { location: to }),
      ...headers,
    })
    response.end(json === undefined ? html : JSON.stringify(json))
  })
  const port = await portOf(server)
  closing({ close: () => server.close() })
  return `http://127.0.0.1:${port}`
}
