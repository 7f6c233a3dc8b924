import { CONNECTIONS } from '../bench-context.ts'
import type { WorkloadName } from '../options.ts'
import type { BareIteration } from '../peers/bare-node.ts'
import type { Counted } from '../targets/counted.ts'
import type { Nginx } from '../targets/nginx.ts'
import { ITEMS } from '../targets/shop-files.ts'
import { REPLY_ID, type Echo } from '../targets/start-echo.ts'

/** One iteration, as a k6 script and as a task. */
export interface Iteration {
  /** The body of the default function. It makes at least one check per request. */
  code: string
  imports?: string
  /** The task without its load. */
  task: object
  /** For the bare Node program. It has no WebSocket. */
  bare?: BareIteration
  /** How many requests or WebSocket messages the server must count for it. */
  requests: number
}

export interface Workload {
  name: WorkloadName
  title: string
  server: Counted
  users: number
  seconds: number
  iteration: Iteration
  /** Code that runs before and after each iteration of the script. */
  pauses?: { before: string; after: string }
  /** Options of the script. */
  options?: object
  /** For our runs of script and task. */
  flags?: string[]
  /** No task is measured. */
  scriptOnly?: true
  /** Stampede gets as many threads as on a laptop. */
  onLaptop?: true
}

/** Messages that a user sends over one WebSocket. */
const MESSAGES = 200
const VERIFY = 'function verify(response) { check(response, { ok: (r) => r.status === 200 }) }'

export function workloadsOf(nginx: Nginx, echo: Echo & Counted): Workload[] {
  const { url, tlsUrl, http2Url } = nginx
  const usual = { server: nginx, users: CONNECTIONS, seconds: 8 }
  const unkept = { ...usual, options: { noConnectionReuse: true }, flags: ['--no-keepalive'] }
  const { bare, ...overHttp2 } = visit(http2Url)
  const thinking = {
    ...usual,
    users: 300,
    seconds: 15,
    iteration: visit(tlsUrl, '1s-3s'),
    pauses: { before: '', after: 'sleep(1 + 2 * Math.random())' },
  }
  return [
    { ...usual, name: 'tiny', title: 'tiny response, no TLS', iteration: get(`${url}/`) },
    { ...usual, name: 'html', title: 'HTML page of 100 kB, one input found', iteration: page(url) },
    { ...usual, name: 'large', title: '1 MB over HTTPS, not read', iteration: get(`${tlsUrl}/1m`) },
    {
      ...usual,
      name: 'kept',
      title: '1 MB over HTTPS, not read, but passed on',
      iteration: { ...get(`${tlsUrl}/1m`), code: `verify(http.get('${tlsUrl}/1m'))`, imports: VERIFY },
      scriptOnly: true,
    },
    {
      ...unkept,
      name: 'handshakes',
      title: 'a new TLS connection per request',
      iteration: get(`${tlsUrl}/new-session`),
    },
    {
      ...unkept,
      name: 'resumed',
      title: 'new TLS connections, which only Stampede resumes',
      iteration: get(`${tlsUrl}/new-connection`),
      flags: [...unkept.flags, '--tls-resumption'],
    },
    { ...usual, name: 'shop', title: 'a visit over HTTPS', iteration: visit(tlsUrl) },
    {
      ...usual,
      name: 'http2',
      title: 'a visit over HTTP/2',
      iteration: { ...overHttp2, bare: { ...bare!, http2: true } },
    },
    { ...usual, name: 'websocket', title: 'WebSocket messages', server: echo, iteration: chat(echo.url) },
    { ...thinking, name: 'thinking', title: '300 users who think' },
    { ...thinking, name: 'laptop', title: "300 users who think, a laptop's threads", scriptOnly: true, onLaptop: true },
    {
      ...usual,
      name: 'crowd',
      title: '2,000 users who think, HTTP/2',
      users: 2000,
      seconds: 30,
      iteration: overHttp2,
      pauses: { before: 'if (__ITER === 0) sleep(6 * Math.random())', after: 'sleep(4 + 4 * Math.random())' },
      // The users of a task cannot pause before their first step, so all would connect at once.
      scriptOnly: true,
    },
  ]
}

export function get(url: string): Iteration {
  return {
    requests: 1,
    code: `check(http.get('${url}'), { ok: (r) => r.status === 200 })`,
    task: { request: { url }, checks: ['status == 200'] },
    bare: { kind: 'get', url },
  }
}

function page(origin: string): Iteration {
  const url = `${origin}/page`
  return {
    requests: 1,
    code: `const token = http.get('${url}').html().find('input[name=csrf]').attr('value')
  check(token, { found: (value) => value.length === 32 })`,
    task: { steps: [{ request: { url }, extract: { csrf: 'input csrf' } }] },
    bare: { kind: 'text', url },
  }
}

/** Logs in, reads a gzipped JSON list, and orders its last item. @param thinkTime of the task, after the order */
function visit(origin: string, thinkTime?: string): Iteration {
  const json = { 'Content-Type': 'application/json' }
  const headers = { ...json, 'Accept-Encoding': 'gzip', Authorization: 'Bearer {{step.token}}' }
  return {
    requests: 3,
    bare: { kind: 'visit', url: origin, thinks: thinkTime !== undefined },
    code: `const json = { 'Content-Type': 'application/json' }
  const login = http.post('${origin}/login', JSON.stringify({ user: 'ada' }), { headers: json })
  check(login, { 'logged in': (r) => r.status === 200 })
  const headers = { ...json, 'Accept-Encoding': 'gzip', Authorization: 'Bearer ' + login.json('token') }
  const { items } = http.get('${origin}/items', { headers }).json()
  check(items, { listed: (all) => all.length === ${ITEMS} })
  const order = http.post('${origin}/orders', JSON.stringify({ id: items[${ITEMS - 1}].id }), { headers })
  check(order, { ordered: (r) => r.status === 200 })`,
    task: {
      checks: ['status == 200'],
      steps: [
        {
          request: { method: 'POST', url: `${origin}/login`, headers: json, body: '{"user":"ada"}' },
          extract: { token: '$.token' },
        },
        { request: { url: `${origin}/items`, headers }, extract: { id: `$.items[${ITEMS - 1}].id` } },
        { request: { method: 'POST', url: `${origin}/orders`, headers, body: '{"id":{{step.id}}}' }, thinkTime },
      ],
    },
  }
}

/** Opens a WebSocket, and sends each message when it has read the reply to the one before. */
function chat(origin: string): Iteration {
  const url = `${origin}/`
  const send = `{"n":{{seq}},"id":"${REPLY_ID}","text":"hello"}`
  return {
    requests: MESSAGES,
    imports: `import ws from 'k6/ws'`,
    code: `ws.connect('${url}', {}, (socket) => {
    let sent = 0
    const send = () => socket.send(JSON.stringify({ n: ++sent, id: '${REPLY_ID}', text: 'hello' }))
    socket.on('open', send)
    socket.on('message', (text) => {
      check(JSON.parse(text), { answered: (reply) => reply.n === sent })
      if (sent < ${MESSAGES}) send()
      else socket.close()
    })
  })`,
    task: {
      steps: [{ name: 'say', request: { url, send }, checks: ['$.text == "hello"'] }],
      flow: [{ repeat: MESSAGES, do: ['say'] }],
    },
  }
}

export function scriptText(code: string, options: object, imports = ''): string {
  return `import http from 'k6/http'
import { check, sleep } from 'k6'
${imports}
export const options = ${JSON.stringify(options)}
export default function () {
  ${code}
}
`
}
