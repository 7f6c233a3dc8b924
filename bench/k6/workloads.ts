import { CONNECTIONS } from '../bench-context.ts'
import type { WorkloadName } from '../options.ts'
import type { Nginx } from '../targets/nginx.ts'
import { ITEMS } from '../targets/shop-files.ts'

/** The same requests as a k6 script and as a task. */
export interface Workload {
  name: WorkloadName
  title: string
  /** Highest allowed ratio of the script's CPU time per request to that in k6. */
  goal: number | null
  users: number
  seconds: number
  /** The body of the default function. It makes one check per request. */
  code: string
  options?: object
  /** The task without its load. */
  task: object
  /** For our runs of script and task. */
  flags?: string[]
}

const USUAL = { users: CONNECTIONS, seconds: 8 }

export function workloadsOf({ url, tlsUrl, http2Url }: Nginx): Workload[] {
  const unkept = { ...get(`${tlsUrl}/`), options: { noConnectionReuse: true }, flags: ['--no-keepalive'] }
  return [
    { name: 'tiny', title: 'tiny response, no TLS', goal: 0.15, ...get(`${url}/`) },
    { name: 'shop', title: 'HTTPS: login, gzipped JSON list, order', goal: 0.4, ...shop(tlsUrl, false) },
    { name: 'thinking', title: 'the same, 300 users who think', goal: 0.6, ...shop(tlsUrl, true) },
    { name: 'html', title: 'HTML page, one input found', goal: 0.3, ...page(`${url}/page`) },
    { name: 'large', title: 'a file of 1 MB over HTTPS, body not read', goal: 0.9, ...get(`${tlsUrl}/1m`) },
    { name: 'handshakes', title: 'a new TLS 1.3 connection per request', goal: 1.5, ...unkept },
    { name: 'changing', title: '1 MB that differs each time, not read', goal: null, ...get(`${tlsUrl}/changing`) },
    {
      name: 'resumed',
      title: 'new TLS connections, which only Stampede resumes',
      goal: null,
      ...unkept,
      flags: [...unkept.flags, '--tls-resumption'],
    },
    { name: 'http2', title: 'HTTP/2: login, gzipped JSON list, order', goal: null, ...shop(http2Url, false) },
  ]
}

type Requests = Omit<Workload, 'name' | 'title' | 'goal'>

export function get(url: string): Requests {
  return {
    ...USUAL,
    code: `check(http.get('${url}'), { ok: (r) => r.status === 200 })`,
    task: { request: { url }, checks: ['status == 200'] },
  }
}

function page(url: string): Requests {
  return {
    ...USUAL,
    code: `const token = http.get('${url}').html().find('input[name=csrf]').attr('value')
  check(token, { found: (value) => value.length === 32 })`,
    task: { steps: [{ request: { url }, extract: { csrf: 'input csrf' } }] },
  }
}

function shop(origin: string, thinks: boolean): Requests {
  const json = { 'Content-Type': 'application/json' }
  const headers = { ...json, 'Accept-Encoding': 'gzip', Authorization: 'Bearer {{step.token}}' }
  return {
    ...(thinks ? { users: 300, seconds: 15 } : USUAL),
    code: `const json = { 'Content-Type': 'application/json' }
  const login = http.post('${origin}/login', JSON.stringify({ user: 'ada' }), { headers: json })
  check(login, { 'logged in': (r) => r.status === 200 })
  const headers = { ...json, 'Accept-Encoding': 'gzip', Authorization: 'Bearer ' + login.json('token') }
  const { items } = http.get('${origin}/items', { headers }).json()
  check(items, { listed: (all) => all.length === ${ITEMS} })
  const order = http.post('${origin}/orders', JSON.stringify({ id: items[${ITEMS - 1}].id }), { headers })
  check(order, { ordered: (r) => r.status === 200 })
  ${thinks ? 'sleep(1 + 2 * Math.random())' : ''}`,
    task: {
      checks: ['status == 200'],
      steps: [
        {
          request: { method: 'POST', url: `${origin}/login`, headers: json, body: '{"user":"ada"}' },
          extract: { token: '$.token' },
        },
        { request: { url: `${origin}/items`, headers }, extract: { id: `$.items[${ITEMS - 1}].id` } },
        {
          request: { method: 'POST', url: `${origin}/orders`, headers, body: '{"id":{{step.id}}}' },
          ...(thinks ? { thinkTime: '1s-3s' } : {}),
        },
      ],
    },
  }
}

export function scriptText(code: string, options: object, imports = ''): string {
  return `import http from 'k6/http'
import { check, sleep } from 'k6'
${imports}
export const options = ${JSON.stringify({ insecureSkipTLSVerify: true, ...options })}
export default function () {
  ${code}
}
`
}
