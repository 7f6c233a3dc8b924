// A Bruno collection whose hosts each have a client certificate, and the servers that say which one they got.
import { generateKeyPairSync, createPrivateKey } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type Server } from 'node:https'
import type { AddressInfo } from 'node:net'
import type { TLSSocket } from 'node:tls'
import { bruFiles, bruRequest } from './bruno-collections.ts'
import { certificates, certificateWith } from './certificates.ts'

/** What `bru run` sends: each path with the name in its certificate. */
export const SENT_CERTIFICATES = ['/a client', '/b other-key', '/c none', '/script other-key']

/** Serves while `send` runs. It gets the files of the collection, with the authority in `ca.pem`. */
export async function sentCertificates(send: (files: Record<string, string>) => Promise<unknown>): Promise<string[]> {
  const { good, client, ca } = certificates()
  const other = certificateWith(generateKeyPairSync('ec', { namedCurve: 'prime256v1' }))
  const seen: string[] = []
  const start = async (): Promise<Server> => {
    const server = createServer({ ...good, requestCert: true, rejectUnauthorized: false }, (request, response) => {
      seen.push(`${request.url} ${(request.socket as TLSSocket).getPeerCertificate().subject?.CN ?? 'none'}`)
      response.end()
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    return server
  }
  const servers = [await start(), await start(), await start()]
  const [a, b, c] = servers.map((server) => `127.0.0.1:${(server.address() as AddressInfo).port}`)
  const certs = [
    { domain: c, certFilePath: 'a.pem', keyFilePath: 'a.key', disabled: true },
    { domain: a, type: 'cert', certFilePath: 'a.pem', keyFilePath: 'a.key' },
    {
      domain: b.replace('127', '*'),
      certFilePath: '{{folder}}/b.pem',
      keyFilePath: 'tls/b.key',
      passphrase: '{{phrase}}',
    },
  ]
  const encrypted = { type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'open sesame' } as const
  const files = {
    a: bruRequest(`get https://${a}/a`),
    b: bruRequest(`get https://${b}/b`),
    c: bruRequest(`get https://${c}/c`, { tests: `await bru.sendRequest({ url: 'https://${b}/script' })` }),
    'ca.pem': ca,
    'a.pem': client.cert,
    'a.key': client.key,
    'tls/b.pem': other.cert,
    'tls/b.key': createPrivateKey(other.key).export(encrypted).toString(),
  }
  try {
    await send(
      bruFiles(files, { clientCertificates: { enabled: true, certs } }, ['folder: tls', 'phrase: open sesame'])(''),
    )
    return seen
  } finally {
    for (const server of servers) server.close().closeAllConnections()
  }
}
