import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import { portOf } from './closing.ts'

const USERS = [
  { id: '7', name: 'ada', password: 'lovelace-1815' },
  { id: '12', name: 'bob', password: 'builder 42&x' },
]

/** A site whose URLs contain the names of users and boards. Board names are unique and have no spaces. */
export async function startBoardsApp() {
  const boards: { owner: string; name: string }[] = []
  const devices: string[] = []
  const server = createServer(async (request, response) => {
    const url = new URL(request.url ?? '/', 'http://app')
    const form = new URLSearchParams(await text(request))
    const user = USERS.find(({ name }) => request.headers.cookie === `user=${name}`)
    const page = (html: string) => response.setHeader('content-type', 'text/html').end(html)
    const to = (location: string) => response.writeHead(303, { location }).end()
    if (url.pathname === '/login') {
      const known = USERS.find(({ name, password }) => name === form.get('user') && password === form.get('pass'))
      if (known === undefined) return page('<form method="post"><input name="user"><input name="pass"></form>')
      devices.push(form.get('device') ?? '')
      response.setHeader('set-cookie', `user=${known.name}; Path=/`)
      return to(`/${known.name}`)
    }
    if (user === undefined) return to('/login')
    if (url.pathname === '/boards/new')
      return page(`<form method="post"><input type="hidden" name="uid" value="${user.id}"><input name="board"></form>`)
    if (url.pathname === '/boards') {
      const name = form.get('board') ?? ''
      const isFree = /^[a-z\d-]+$/.test(name) && !boards.some((board) => board.name === name)
      if (form.get('uid') !== user.id || !isFree) return response.writeHead(422).end()
      boards.push({ owner: user.name, name })
      return to(`/${user.name}/${name}`)
    }
    const [owner, name] = url.pathname.slice(1).split('/')
    const isFound = owner === user.name && (name === undefined || boards.some((board) => board.name === name))
    return response.writeHead(isFound ? 200 : 404, { 'content-type': 'text/html' }).end('<p>Boards')
  })
  const port = await portOf(server)
  return { url: `http://127.0.0.1:${port}`, boards, devices, close: () => server.close() }
}
