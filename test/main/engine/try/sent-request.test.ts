import { createServer } from 'node:http'
import http2 from 'node:http2'
import { buffer } from 'node:stream/consumers'
import { describe, expect, it } from 'vitest'
import { tryOnce } from '../../../../src/main/engine/try/try-once.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { certificates } from '../../../support/certificates.ts'
import { closing, portOf } from '../../../support/closing.ts'
import { holdRefusingPort } from '../../../support/refusing-port.ts'

/** A server that records every request as it arrives. `/from` redirects to `/to`, and `/login` sets a cookie. */
async function recorder(protocol = 'http1') {
  const received = []
  const serve = async (request, response) => {
    const { method, url, rawHeaders } = request
    const body = await buffer(request)
    const headers = rawHeaders.flatMap((name, i) => (i % 2 === 0 ? [[name, utf8(rawHeaders[i + 1])]] : []))
    received.push({ method, url, headers, body: body.toString() })
    const { pathname } = new URL(url, 'http://a.test')
    if (pathname === '/from') response.writeHead(307, { location: '/to?of=redirect', 'set-cookie': 'way=long' })
    if (pathname === '/login') response.setHeader('set-cookie', 'visit=first')
    response.end('{"id":"order 7"}')
  }
  const server = protocol === 'h2' ? http2.createSecureServer({ ...certificates().good }, serve) : createServer(serve)
  const sessions = new Set()
  server.on('session', (session) => sessions.add(session))
  closing({
    close: () => {
      server.close()
      server.closeAllConnections?.()
      for (const session of sessions) session.destroy()
    },
  })
  const port = await portOf(server)
  return { received, port, url: `${protocol === 'h2' ? 'https' : 'http'}://127.0.0.1:${port}` }
}

async function tried(task) {
  return tryOnce(requireTaskSpec({ load: { rate: 1, duration: '1s' }, ...task }))
}

/** Node reads headers as Latin-1. */
function utf8(text) {
  return Buffer.from(text, 'latin1').toString()
}

/** Normalizes headers for comparison: lower-case names, repeated fields joined, no :method, :scheme or :path. */
function fields(headers) {
  const values = new Map()
  for (const [name, value] of headers) {
    const field = name.toLowerCase()
    if (!/^:(method|scheme|path)$/.test(field)) values.set(field, [...(values.get(field) ?? []), value])
  }
  return Object.fromEntries([...values].map(([name, all]) => [name, all.join(', ')]))
}

function expectSame(sent, received) {
  expect(sent).toMatchObject({ method: received.method, body: received.body, truncated: false })
  expect(fields(sent.headers)).toEqual(fields(received.headers))
}

const REQUEST = {
  method: 'POST',
  headers: { 'X-Name': 'Jörg {{int 7 7}}', Accept: ['text/html', 'application/json'], cookie: 'own=1' },
  body: '{"id":"{{uuid}}","city":"Zürich"}',
}

describe('the request as it was sent', () => {
  const cacert = certificates().ca
  it.each([
    ['HTTP/1.1', 'http1', {}],
    ['HTTP/1.1 without keep-alive', 'http1', { keepAlive: false }],
    ['HTTP/2', 'h2', { cacert }],
    ['HTTP/1.1 after a redirect', 'http1', { follow: true }],
    ['HTTP/1.1 after a redirect, without keep-alive', 'http1', { follow: true, keepAlive: false }],
    ['HTTP/2 after a redirect', 'h2', { follow: true, protocol: 'http2', cacert }],
  ])('is what the server received with %s', async (_, protocol, transport) => {
    const { url, received } = await recorder(protocol)
    const request = { ...REQUEST, url: `${url}/from?n={{seq}}` }
    const path = transport.follow ? '/to?of=redirect' : '/from?n=1'
    for (const task of [{ request }, { steps: [{ name: 'order', request }] }]) {
      const { sent, steps, error } = await tried({ ...task, transport })
      expect(error).toBeNull()
      expect(sent.url).toBe(`${url}${path}`)
      expectSame(sent, received.at(-1))
      expect(steps?.[0].sent ?? sent).toEqual(sent)
    }
    expect(received).toHaveLength(transport.follow ? 4 : 2)
  })

  it('is what a proxy received, without its password', async () => {
    const proxy = await recorder()
    const transport = { proxy: `http://me:geheim@127.0.0.1:${proxy.port}` }
    const request = { ...REQUEST, url: `${proxy.url}/orders` }
    for (const task of [{ request }, { steps: [{ name: 'order', request }] }]) {
      const { sent } = await tried({ ...task, transport })
      const last = proxy.received.at(-1)
      expect(last.url).toBe(sent.url)
      const masked = last.headers.map(([name, value]) => [name, /^proxy-auth/i.test(name) ? 'Basic •••' : value])
      expectSame(sent, { ...last, headers: masked })
      expect(sent.headers).toContainEqual(['Proxy-Authorization', 'Basic •••'])
    }
  })

  it('contains the cookies and extracted values of earlier steps', async () => {
    const { url, received } = await recorder()
    const { steps } = await tried({
      steps: [
        { name: 'login', request: { url: `${url}/login` }, extract: { id: '$.id' } },
        { name: 'order', request: { method: 'PUT', url: `${url}/orders`, form: { id: '{{step.id}}' } } },
      ],
    })
    steps.forEach(({ sent }, i) => expectSame(sent, received[i]))
    expect(steps[1].sent).toMatchObject({ method: 'PUT', url: `${url}/orders`, body: 'id=order%207' })
    expect(steps[1].sent.headers).toContainEqual(['Cookie', 'visit=first'])
  })

  it('has its secrets masked, also when they are encoded', async () => {
    const { url, received } = await recorder()
    const task = {
      env: { KEY: 'pass&word "1"' },
      auth: { type: 'basic', username: 'ada', password: '{{env.KEY}}' },
      request: {
        method: 'POST',
        url: `${url}/orders?q={{env.KEY}}&token=abc`,
        headers: { 'x-raw': 'is {{env.KEY}}', 'content-type': 'application/json' },
        body: '{"word":"{{env.KEY}}"}',
      },
    }
    const { sent } = await tried(task)
    expect(received[0].body).toBe('{"word":"pass&word \\"1\\""}')
    expect(sent).toMatchObject({ url: `${url}/orders?q=•••&token=•••`, body: '{"word":"•••"}' })
    expect(Object.fromEntries(sent.headers)).toMatchObject({ 'x-raw': 'is •••', Authorization: 'Basic •••' })
    const form = { ...task.request, headers: {}, body: undefined, form: { q: '{{env.KEY}}' } }
    const { steps } = await tried({ ...task, request: undefined, steps: [{ name: 'a', request: form }] })
    expect(steps[0].sent.body).toBe('q=•••')
  })

  it('has the secret columns of its data masked, whichever row it uses', async () => {
    const { url, received } = await recorder()
    const rows = Array.from({ length: 5_000 }, (_, i) => `user${i},word-of-${i}`)
    const data = {
      users: {
        csv: 'users.csv',
        content: `name,word\n${rows.join('\n')}\n`,
        mode: 'random',
        secret: ['word'],
        columns: ['name', 'word'],
        rows: 5_000,
      },
    }
    const request = { method: 'POST', url, form: { name: '{{users.name}}', word: '{{users.word}}' } }
    const { sent } = await tried({ data, request })
    const { name, word } = Object.fromEntries(new URLSearchParams(received[0].body))
    expect(word).toBe(name.replace('user', 'word-of-'))
    expect(Number(name.replace('user', ''))).toBeGreaterThan(100)
    expect(sent.body).toBe(`name=${name}&word=•••`)
  })

  it('shows the beginning of a large body, and the size of a binary one', async () => {
    const { url } = await recorder()
    const large = await tried({ request: { method: 'POST', url, body: `a${'ö'.repeat(40_000)}` } })
    expect(large.sent).toMatchObject({ body: `a${'ö'.repeat(32_767)}`, truncated: true })
    const multipart = [{ name: 'file', filename: 'a.bin', base64: Buffer.from([0, 255, 254]).toString('base64') }]
    const { sent } = await tried({ request: { method: 'POST', url, multipart } })
    const length = Number(sent.headers.find(([name]) => name === 'Content-Length')[1])
    expect(sent).toMatchObject({ body: '', truncated: false, binaryBytes: length })
  })

  it('is missing if nothing was sent', async () => {
    const { url } = await recorder()
    const silent = closing(await holdRefusingPort().then((port) => ({ ...port, close: port.release })))
    const steps = [url, silent.url].map((to, i) => ({ name: `step ${i}`, request: { url: to } }))
    const result = await tried({ steps })
    expect(result.steps.map(({ sent }) => sent?.method)).toEqual(['GET', undefined])
    expect(result).not.toHaveProperty('sent')
    for (const follow of [false, true])
      expect(await tried({ request: { url: silent.url }, transport: { follow } })).not.toHaveProperty('sent')
  })
})
