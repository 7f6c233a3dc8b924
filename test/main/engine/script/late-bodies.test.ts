import { createHash, randomBytes } from 'node:crypto'
import { createSecureServer } from 'node:http2'
import { gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { certificates } from '../../../support/certificates.ts'
import { closing, portOf } from '../../../support/closing.ts'
import { runFlow } from '../../../support/flow-run.ts'

const SCRIPT = `import http from 'k6/http'
  import { check } from 'k6'
  import { sha256 } from 'k6/crypto'
  const held = []
  export default () => {
    held.push(http.get(URL + '/text'), http.get(URL + '/gzip'), http.get(URL + '/binary', { responseType: 'binary' }))
    const page = http.get(URL + '/text')
    check(page.html().text(), { decoded: (text) => text[0] === '张' && text === page.body })
    const unread = http.get(URL + '/text')
    check(unread, { ok: (r) => r.status === 200 && r.headers['X-Hash'].length === 64 })
    if (__ITER % 3 === 2)
      for (const res of held.splice(0)) http.get(URL + '/same/' + (sha256(res.body, 'hex') === res.headers['X-Hash']))
  }`

test.each(['http1', 'http2'])('a script reads large bodies of earlier iterations over %s', async (protocol) => {
  const verdicts: string[] = []
  const server = createSecureServer({ ...certificates().good, allowHTTP1: true }, ({ url }, response) => {
    if (url.startsWith('/same/')) return void response.end(String(verdicts.push(url)))
    const random = randomBytes(150_000)
    const body = url === '/binary' ? random : Buffer.from(`张${random.toString('base64')}`)
    response.setHeader('X-Hash', createHash('sha256').update(body).digest('hex'))
    if (url === '/gzip') response.setHeader('Content-Encoding', 'gzip')
    response.end(url === '/gzip' ? gzipSync(body) : body)
  })
  const code = SCRIPT.replaceAll('URL', `'https://127.0.0.1:${await portOf(closing(server))}'`)
  const { aggregate } = await runFlow({
    load: { connections: 1, requests: 6 },
    script: { file: 'late.js', modules: { 'late.js': code } },
    transport: { protocol, insecure: true },
  })
  expect(aggregate.ledger()).toMatchObject({ completed: 6, failed: 0 })
  expect(verdicts).toEqual(Array(18).fill('/same/true'))
})
