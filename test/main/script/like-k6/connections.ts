import { once } from 'node:events'
import { createServer } from 'node:http'
import { createSecureServer } from 'node:http2'
import { text } from 'node:stream/consumers'
import { WebSocketServer } from 'ws'
import { certificates } from '../../../support/certificates.ts'
import type { ScriptCases } from './script-case.ts'

const CIPHER = 'ECDHE-ECDSA-AES128-GCM-SHA256:ECDHE-RSA-AES128-GCM-SHA256'

/** These need real connections. Their thresholds must pass. */
export const CONNECTIONS: ScriptCases = {
  'responses and tags describe the connection and the user': {
    init: `import exec from 'k6/execution'
      export const options = { insecureSkipTLSVerify: true, thresholds: {
        'http_reqs{proto:HTTP/1.1}': ['count==3'], 'http_reqs{proto:HTTP/2.0}': ['count==2'],
        'http_reqs{tls_version:tls1.3}': ['count==1'], 'iterations{role:buyer}': ['count==1'],
        'data_sent{role:buyer}': ['count>0'], 'iteration_duration{role:buyer}': ['max>0'], 'group_duration{role:buyer}': ['max>0'] } }`,
    body: `exec.vu.tags.role = 'buyer'
      const [a, b, plain] = group('all', () => [http.get(__ENV.TLS_1_3), http.get(__ENV.TLS_1_2 + '/422'), echo()])
      see(a.tls_version, a.status_text, /^TLS_(AES|CHACHA)/.test(a.tls_cipher_suite), a.ocsp.status)
      see(b.tls_version, b.status_text, b.tls_cipher_suite.replace(/_(EC|R)[A-Z]*SA/, ''), plain.tls_version === '')
      see(http.get(__ENV.BASE.replace('//', '//key@')).body)`,
    seen: `tls1.3 200 OK true unknown tls1.2 422 Unprocessable Entity TLS_ECDHE_WITH_AES_128_GCM_SHA256 true Basic ${btoa('key:')}`,
  },
  'only the handlers of ws.connect() run until it returns': {
    init: `import ws from 'k6/ws'; import { WebSocket } from 'k6/experimental/websockets'`,
    body: `const url = __ENV.BASE.replace('http', 'ws'), other = new WebSocket(url)
      await new Promise((resolve) => (other.onopen = resolve))
      const events = [new Promise((resolve) => (other.onmessage = resolve)), new Promise((resolve) => setTimeout(resolve, 1))]
      const all = Promise.all(events.map((event) => event.then(() => slow('event'))))
      other.send('a')
      Promise.resolve().then(() => see('promise'))
      ws.connect(url, (socket) => {
        socket.on('open', () => {
          socket.send('message')
          ws.connect(url, (inner) => inner.setTimeout(() => inner.close(), 30))
          see('inner')
        })
        socket.on('message', (text) => { slow(text); socket.close(); see('closed') })
        socket.on('close', () => slow('close'))
      })
      see('returned')
      await all
      other.close()`,
    seen: 'inner (message message) (close close) closed returned promise (event event) (event event)',
  },
}

/** Serves a case while `run` executes it with these variables. Returns what its users have seen. */
export async function seenDuring(run: (variables: Record<string, string>) => Promise<void>): Promise<string[]> {
  const seen: string[] = []
  const answer = (request, response): void =>
    void text(request).then((body) => {
      if (request.url === '/seen') seen.push(body)
      response.writeHead(Number(request.url.slice(1)) || 200).end(request.headers.authorization ?? body)
    })
  const { cert, key } = certificates().good
  const servers = {
    BASE: createServer(answer),
    TLS_1_3: createSecureServer({ cert, key }, answer),
    TLS_1_2: createSecureServer({ cert, key, maxVersion: 'TLSv1.2', ciphers: CIPHER }, answer),
  }
  new WebSocketServer({ server: servers.BASE }).on('connection', (socket) =>
    socket.on('message', (data: Buffer) => socket.send(data.toString())),
  )
  const variables: Record<string, string> = {}
  try {
    for (const [name, server] of Object.entries(servers)) {
      await once(server.listen(0, '127.0.0.1'), 'listening')
      variables[name] = `${name === 'BASE' ? 'http' : 'https'}://127.0.0.1:${server.address().port}`
    }
    await run(variables)
    return seen
  } finally {
    for (const server of Object.values(servers)) server.close()
  }
}
