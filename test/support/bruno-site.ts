// The site that the Bruno collections of the tests visit.
import type { Answer, Recorded } from '../peers/recording-server.ts'

const ORDER = {
  id: 7,
  name: 'Dune "1"',
  price: 9.5,
  paid: true,
  note: null,
  tags: [],
  items: [
    { sku: 'a', amount: 10 },
    { sku: 'b', amount: 30 },
  ],
}

export function brunoSite(): (request: Recorded) => Answer {
  let [logins, polls] = [0, 0]
  const json = (body: object, headers = {}, status = 200): Answer => ({
    status,
    headers: { 'content-type': 'application/json', ...headers },
    body: JSON.stringify(body),
  })
  return ({ url }) => {
    const path = url.replace(/\?.*/, '')
    if (path === '/login') return json({ token: `t${++logins}`, user: { id: logins } }, { 'set-cookie': `s=${logins}` })
    if (path === '/token') return json({ access_token: `a${++logins}`, id_token: 'i1', expires_in: 600 })
    if (path === '/job') return json({ busy: ++polls % 3 !== 0 })
    if (path === '/moved') return { status: 302, headers: { location: '/there' } }
    if (path === '/page') return { headers: { 'content-type': 'text/html' }, body: '<p>abc</p>' }
    return json(ORDER, { 'x-id': '42' }, Number(/^\/status\/(\d+)/.exec(path)?.[1] ?? 200))
  }
}
