import { createServer as createHttpServer } from 'node:http'
import { createServer as createHttpsServer } from 'node:https'
import { createServer } from 'node:net'
import { TLSSocket } from 'node:tls'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { usesBoringSsl } from '../../../../../src/main/system/tls.ts'
import { requireTaskSpec } from '../../../../../src/shared/task/schema/task-schema.ts'
import { certificates, type Certificate } from '../../../../support/certificates.ts'
import { closing, portOf } from '../../../../support/closing.ts'
import { connectionLog } from '../../../../support/connection-log.ts'
import { runFlow } from '../../../../support/flow-run.ts'
import { manualExample } from '../../../../support/manual-example.ts'
import { get, runScript } from '../../../../support/script-run.ts'

/** Numbers of the IANA registries for TLS. */
const [X25519MLKEM768, X25519, P256, P384] = [0x11ec, 0x1d, 0x17, 0x18]
const [SUPPORTED_GROUPS, KEY_SHARE] = [10, 51]
const ONCE = { connections: 1, requests: 1 }

interface Hello {
  ciphers: number[]
  groups: number[]
  shares: number[]
}

/** RFC 8446 §4.1.2. */
function readHello(bytes: Buffer): Hello {
  const hello: Hello = { ciphers: [], groups: [], shares: [] }
  const numbersAt = (start: number): number[] =>
    Array.from({ length: bytes.readUInt16BE(start) / 2 }, (_, i) => bytes.readUInt16BE(start + 2 + 2 * i))
  let at = 44 + bytes[43]!
  hello.ciphers = numbersAt(at)
  at += 2 + 2 * hello.ciphers.length
  for (at += 3 + bytes[at]!; at < bytes.length;) {
    const [type, end] = [bytes.readUInt16BE(at), at + 4 + bytes.readUInt16BE(at + 2)]
    if (type === SUPPORTED_GROUPS) hello.groups = numbersAt(at + 4)
    for (let share = at + 6; type === KEY_SHARE && share < end; share += 4 + bytes.readUInt16BE(share + 2))
      hello.shares.push(bytes.readUInt16BE(share))
    at = end
  }
  return hello
}

/** Returns the last hello that a server receives while `send` runs. */
async function helloOf(send: (url: string) => Promise<unknown>): Promise<Hello> {
  const hellos: Hello[] = []
  const server = createServer((socket) =>
    socket.once('data', (bytes: Buffer) => (hellos.push(readHello(bytes)), socket.destroy())),
  )
  await send(`https://127.0.0.1:${await portOf(closing(server))}/`)
  return hellos.at(-1)!
}

const SENDERS: [string, (url: string, transport: object) => Promise<unknown>][] = [
  ['a task', (url, transport) => runFlow({ load: ONCE, request: { url }, transport })],
  ['a script', (url, transport) => runScript(ONCE, async (host) => void (await host.send(get(url))), { transport })],
  [
    'a task after a redirect',
    async (Location, transport) => {
      const port = await portOf(closing(createHttpServer((_, response) => response.writeHead(302, { Location }).end())))
      const request = { url: `http://127.0.0.1:${port}/` }
      return runFlow({ load: ONCE, request, transport: { ...transport, follow: true } })
    },
  ],
]

describe.each(SENDERS)('the hello of %s', (_, send) => {
  test('has the first ciphers and the key shares of Chrome', async () => {
    const { ciphers, groups, shares } = await helloOf((url) => send(url, {}))
    expect(ciphers.slice(0, 7)).toEqual([0x1301, 0x1302, 0x1303, 0xc02b, 0xc02f, 0xc02c, 0xc030])
    expect(groups).toEqual(expect.arrayContaining([X25519MLKEM768, X25519, P256, P384]))
    expect(shares).toEqual([X25519MLKEM768, X25519])
  })

  test('offers only the groups of keyExchange, with a key for the first', async () => {
    const hello = await helloOf((url) => send(url, { keyExchange: ['P-384', 'X25519'] }))
    expect(hello).toMatchObject({ groups: [P384, X25519], shares: [P384] })
  })
})

test('a post-quantum key comes with a classic one', async () => {
  const { shares } = await helloOf((url) => SENDERS[0]![1](url, { keyExchange: 'X25519MLKEM768:P-256:X25519' }))
  expect(shares).toEqual([X25519MLKEM768, P256])
})

test.runIf(usesBoringSsl()).each([
  ['a task', (url: string) => ({ request: { url } })],
  ['a script', () => ({ script: { file: 'a.js', modules: { 'a.js': 'export default () => {}' } } })],
])('%s does not start with a group that the TLS library lacks', async (_, work) => {
  const { url } = await connectionLog()
  const transport = { keyExchange: ['X25519', 'SecP256r1MLKEM768'] }
  await expect(runFlow({ load: ONCE, ...work(url), transport })).rejects.toThrow(
    /lacks the key exchange SecP256r1MLKEM768/,
  )
})

test('groups may have their other names, in a list or in a text', () => {
  const read = (keyExchange: unknown) =>
    requireTaskSpec({ load: ONCE, request: { url: 'https://a.test/' }, transport: { keyExchange } }).transport
      .keyExchange
  expect(read('x25519:prime256v1, secp384r1')).toEqual(['X25519', 'P-256', 'P-384'])
  expect(read(['p-256', 'secp256r1'])).toEqual(['P-256'])
  for (const wrong of ['kyber', ['X25519', 7], '']) expect(() => read(wrong)).toThrow(/not a known group/)
  expect(() => read([])).toThrow(/empty/)
})

test('the example of the manual connects', async () => {
  const { url, used } = await connectionLog()
  await runFlow(manualExample('connections.md', 'keyExchange', url))
  expect(used()).toHaveLength(40)
})

describe.each(['TLSv1.2', 'TLSv1.3'] as const)('certificates with %s', (maxVersion) => {
  const { ca, good, named, expired, wrongHost, selfSigned, belowIntermediate, intermediate } = certificates()
  const listen = (certificate: Certificate): Promise<number> =>
    portOf(closing(createHttpsServer({ ...certificate, maxVersion }, (_, response) => response.end())))
  const chain = { ...belowIntermediate, cert: belowIntermediate.cert + intermediate }

  test('each connection is checked, whichever certificates were accepted before', async () => {
    const cases: [Certificate, string, RegExp][] = [
      [good, '127.0.0.1', /^200$/],
      [named, 'localhost', /^200$/],
      [named, '127.0.0.1', /ALTNAME_INVALID/],
      [wrongHost, 'localhost', /ALTNAME_INVALID/],
      [expired, 'localhost', /CERT_HAS_EXPIRED/],
      [selfSigned, 'localhost', /SELF_SIGNED/],
      [chain, 'localhost', /^200$/],
      [belowIntermediate, 'localhost', /UNABLE_TO_VERIFY_LEAF_SIGNATURE|UNABLE_TO_GET_ISSUER/],
    ]
    const urls = await Promise.all(cases.map(async ([one, host]) => `https://${host}:${await listen(one)}/`))
    const outcomes: string[] = []
    await runScript(
      { connections: 1, requests: 2 },
      async (host) => {
        for (const url of urls) {
          const { status, error } = await host.send(get(url))
          outcomes.push(JSON.stringify(error ?? status))
        }
      },
      { transport: { cacert: ca, keepAlive: false } },
    )
    expect(outcomes).toEqual([...cases, ...cases].map(([, , outcome]) => expect.stringMatching(outcome)))
  })

  test('a certificate is converted once, until the server sends another', async () => {
    const server = closing(createHttpsServer({ ...chain, maxVersion }, (_, response) => response.end()))
    const url = `https://localhost:${await portOf(server)}/`
    const convert = vi.spyOn(TLSSocket.prototype, 'getPeerCertificate')
    onTestFinished(() => convert.mockRestore())
    const outcomes: unknown[] = []
    await runScript(
      { connections: 1, requests: 1 },
      async (host) => {
        await host.send(get(url))
        convert.mockClear()
        for (const certificate of [chain, chain, wrongHost, wrongHost, good]) {
          server.setSecureContext({ ...certificate, maxVersion })
          const { status } = await host.send(get(url))
          outcomes.push([status === 200, convert.mock.calls.length])
        }
      },
      { transport: { cacert: ca, keepAlive: false } },
    )
    expect(outcomes.join(' ')).toBe('true,0 true,0 false,1 false,1 true,2')
  })
})
