// The site that plans, collections and Artillery scripts visit. Each login gets its own token, cookie and ids.
import { usualAnswer, type Answer, type Recorded } from './recording-server.ts'

const json = (body: object, headers = {}): Answer => ({
  headers: { 'content-type': 'application/json', ...headers },
  body: JSON.stringify(body),
})

export function shop(): (request: Recorded) => Answer {
  let logins = 0
  return (request) => {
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

const BOOKS = [
  { id: 1, title: 'Dunes', stock: 0 },
  { id: 2, title: 'Tides', stock: 4 },
  { id: 3, title: 'Peaks', stock: 9 },
]

/** The shop, with books, a token, a SOAP session and a job that is busy twice. */
export function bookshop(): (request: Recorded) => Answer {
  const others = shop()
  let polls = 0
  return (request) => {
    switch (request.url.replace(/\?.*/, '')) {
      case '/token':
        return json({ access_token: 't1', expires_in: 600 }, { 'X-Session': 's1' })
      case '/soap':
        return { body: '<s:Envelope xmlns:s="urn:s"><s:Body><Session>x42</Session></s:Body></s:Envelope>' }
      case '/jobs/7':
        return json(++polls % 3 === 0 ? { busy: false, state: 'done' } : { busy: true, state: 'running' })
      case '/books':
        return json({ items: BOOKS })
      case '/books/2':
        return json(BOOKS[1])
      case '/ping':
        return { body: 'pong\n' }
      default:
        return others(request)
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
