import { writeFileSync } from 'node:fs'
import { createServer } from 'node:https'
import { connect } from 'node:net'
import { join } from 'node:path'
import tls from 'node:tls'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { loopbackCertificate } from '../../src/main/system/certificate.ts'
import { runCli } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { closing, portOf } from '../support/closing.ts'
import { startRedis } from '../support/redis.ts'

const certificate = loopbackCertificate()
const folder = temporaryFolder()
afterAll(() => folder.remove())
const options = { dataDir: folder.path, env: { SSL_CERT_FILE: join(folder.path, 'company.pem') } }
writeFileSync(options.env.SSL_CERT_FILE, certificate.cert)

test('an authority of the system is trusted for an OTLP collector', async () => {
  const bodies: string[] = []
  const server = createServer(certificate, async (request, response) => {
    bodies.push(Buffer.concat(await request.toArray()).toString())
    response.end('{}')
  })
  const url = `https://127.0.0.1:${await portOf(closing(server))}`
  const { stderr } = await runCli(['run', url, '-r', '10', '-n', '1', '-o', `otlp=${url}`], options)
  expect(bodies.at(-1), stderr).toContain('stampede.response_time')
})

test('an authority of the system is trusted for Redis', async () => {
  const redis = await startRedis()
  onTestFinished(() => redis.stop())
  const front = tls.createServer(certificate, (client) => {
    const server = connect(redis.port, '127.0.0.1').on('error', () => {})
    // With a reply that nobody reads, it would never see the end of its connection.
    client
      .on('close', () => server.destroy())
      .on('error', () => {})
      .pipe(server)
      .pipe(client)
  })
  const address = `rediss://127.0.0.1:${await portOf(closing(front))}`
  expect((await runCli(['doctor', '--redis', address], options)).stdout).toContain('✓ redis tls')
})
