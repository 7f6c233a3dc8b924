// The site that collections and Artillery scripts visit. Each login gets its own token, cookie and ids.
import { usualAnswer, type Answer, type Recorded } from './recording-server.ts'

export function shop(): (request: Recorded) => Answer {
  let logins = 0
  return (request) => {
    const json = (body: object, headers = {}): Answer => ({
      headers: { 'content-type': 'application/json', ...headers },
      body: JSON.stringify(body),
    })
    switch (request.url) {
      case '/login':
        logins++
        return json({ token: `t${logins}`, id: logins, zip: '01234', isAdmin: false }, { 'set-cookie': `s=${logins}` })
      case '/items':
        return json({ items: [1, 2].map((id) => ({ id, sku: `${id}00` })) })
      case '/page':
        return { body: '<meta name="csrf" content="abc123">' }
      default:
        return usualAnswer(request)
    }
  }
}

/** The request with the headers that change what a server does. In a query, `+` and `%20` are the same. */
export function describeFully({ method, url, headers, body }: Recorded): string {
  const own = Object.entries(headers).filter(([name]) => /^(?:authorization|cookie|content-type|x-.*)$/.test(name))
  const compression = /gzip/.test(headers['accept-encoding'] ?? '') && 'gzip'
  return [
    method,
    url.replace(/\?.*/, (query) => query.replaceAll('+', '%20')),
    ...own.map((pair) => pair.join(': ')).sort(),
    compression,
    body,
  ]
    .filter(Boolean)
    .join(' | ')
}
