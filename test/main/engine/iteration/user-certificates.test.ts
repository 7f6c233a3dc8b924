import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import http2 from 'node:http2'
import https from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { TLSSocket } from 'node:tls'
import { describe, expect, it, onTestFinished } from 'vitest'
import { WebSocketServer } from 'ws'
import { withRowFiles } from '../../../../src/main/data/read-row-files.ts'
import { tryOnce } from '../../../../src/main/engine/try/try-once.ts'
import { parseTaskSpec, requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { withAuthColumns } from '../../../../src/shared/task/secrets/auth-columns.ts'
import { maskSpec } from '../../../../src/shared/task/secrets/mask-spec.ts'
import { certificates, clientNamed } from '../../../support/certificates.ts'
import { closing, portOf } from '../../../support/closing.ts'
import { runCode, type CodeRun } from '../../../support/code-run.ts'
import { PATIENT } from '../../../support/entries.ts'
import { runFlow } from '../../../support/flow-run.ts'
import { grpcServer } from '../../../support/grpc-server.ts'

const { good, ca, selfSigned } = certificates()
const NAMES = ['ada', 'bob', 'eve']
const ROWS = NAMES.map((name) => ({ name, ...clientNamed(name) }))
const STRICT = { ...good, ca, requestCert: true }
const load = { users: 3, iterationsPerUser: 2 }
const userCertificate = { cert: '{{u.cert}}', key: '{{u.key}}' }
const isOwn = ['body == "{{u.name}}"']

const dataOf = (rows: object[], more = {}) => ({
  u: { jsonl: 'u.jsonl', content: rows.map((row) => `${JSON.stringify(row)}\n`).join(''), ...more },
})
const taskOf = (task: object, transport = {}, rows: object[] = ROWS) => ({
  data: dataOf(rows),
  transport: { cacert: ca, timeout: PATIENT, userCertificate, ...transport },
  ...task,
})
const nameOn = (socket: unknown) => String((socket as TLSSocket).getPeerCertificate().subject.CN)
const failedUsers = ({ steps }: CodeRun) => [...new Set(steps.flatMap(({ user, failure }) => (failure ? user : [])))]

/** Responds with the name in the certificate of the client. */
async function namingServer(options = {}) {
  const server = http2.createSecureServer({ ...STRICT, allowHTTP1: true, ...options }, (request, response) =>
    response.end(nameOn(request.socket)),
  )
  const seen = { url: `https://127.0.0.1:${await portOf(closing(server))}/`, connections: 0, resumed: 0 }
  server.on('secureConnection', (socket: TLSSocket) => {
    seen.connections++
    if (socket.isSessionReused()) seen.resumed++
  })
  return seen
}

describe('each user has the certificate in its row', () => {
  it.each(['http1', 'http2'])('over %s, also in the requests of code', async (protocol) => {
    const server = await namingServer()
    const after = `const { text } = await pm.sendRequest('${server.url}').then((one) => ({ text: one.text() }))
      pm.test('own', () => pm.expect(text).to.equal(pm.response.text()))`
    const steps = [{ request: { url: server.url }, checks: isOwn, after }]
    const run = await runCode(taskOf({ steps }, { protocol }), { users: 3 })
    expect([run.iterations, server.connections]).toEqual([[true, true, true], 3])
  })

  it('over a WebSocket', async () => {
    const server = https.createServer(STRICT)
    new WebSocketServer({ server }).on('connection', (socket, request) => socket.send(nameOn(request.socket)))
    const steps = [
      { request: { url: `wss://127.0.0.1:${await portOf(closing(server))}/`, expect: 'any' }, checks: isOwn },
    ]
    const rows = ROWS.with(1, { ...ROWS[1]!, key: ROWS[0]!.key })
    expect(failedUsers(await runCode(taskOf({ steps }, {}, rows), { users: 3 }))).toEqual([2])
  })

  it('in Try once of a gRPC call, whose reflection takes the first row', async () => {
    const { url } = await grpcServer({ certificate: good, clientCa: ca, reflection: true })
    const tried = await tryOnce(requireTaskSpec(taskOf({ load, request: { url: `${url}Add` } })))
    expect(tried).toMatchObject({ ok: true })
    expect(JSON.stringify(tried)).not.toContain('PRIVATE KEY')
  })

  it('in a single request on two threads, and resumes only its own sessions', async () => {
    const server = await namingServer({ maxVersion: 'TLSv1.2' })
    const task = taskOf(
      { load, request: { url: server.url }, checks: isOwn },
      { keepAlive: false, tlsResumption: true },
    )
    const { aggregate, lane } = await runFlow(task, { threads: 2 })
    expect([lane.lane, aggregate.ledger(), server.resumed]).toMatchObject(['http2', { failed: 0, completed: 6 }, 3])
  })

  it('and gets new connections with another row', async () => {
    const server = await namingServer()
    const task = taskOf({ request: { url: server.url }, checks: isOwn, data: dataOf(ROWS, { mode: 'sequential' }) })
    expect((await runCode(task, { iterations: 3 })).iterations).toEqual([true, true, true])
  })

  it.each(['TLSv1.2', 'TLSv1.3'])('and fails alone if that is unusable or refused with %s', async (maxVersion) => {
    const { url } = await namingServer({ maxVersion })
    const rows = [...ROWS, { ...ROWS[0]!, key: ROWS[1]!.key }, { name: 'stranger', ...selfSigned }]
    const run = await runCode(taskOf({ request: { url }, checks: isOwn }, {}, rows), { users: 5 })
    expect(failedUsers(run).sort()).toEqual([4, 5])
    expect(run.steps.find(({ user }) => user === 4)!.failure).toMatch(/row of the user cannot be used: .*key/)
  })
})

describe('the keys of users', () => {
  const request = { url: 'https://127.0.0.1:1/' }

  it('stay in their files, which must exist', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'keys-'))
    onTestFinished(() => rm(folder, { recursive: true }))
    const { url } = await namingServer()
    const task = taskOf(
      { load, request: { url }, checks: isOwn },
      { userCertificate: { cert: '{{u.name}}.pem' } },
      NAMES.map((name) => ({ name })),
    )
    await expect(withRowFiles(requireTaskSpec(task), { folder })).rejects.toThrow('Row 1 has "ada.pem" as its cert')
    for (const { name, cert, key } of ROWS) await writeFile(join(folder, `${name}.pem`), cert + key)
    const spec = await withRowFiles(requireTaskSpec(task), { folder })
    expect(Object.values(spec.data!['u']!.files!).map((file) => typeof file)).toEqual(NAMES.map(() => 'object'))
    expect(failedUsers(await runCode(spec, { users: 3 }))).toEqual([])
  })

  it('are masked in a row, and not shown if they are damaged', async () => {
    const rows = [{ a: ROWS[0]!.cert, b: ROWS[0]!.key }]
    const task = (own: object[]) =>
      requireTaskSpec(taskOf({ load, request }, { userCertificate: { cert: '{{u.a}}', key: '{{u.b}}' } }, own))
    expect(JSON.stringify(maskSpec(withAuthColumns(task(rows))))).not.toContain('PRIVATE KEY')
    await expect(withRowFiles(task([{ ...rows[0], b: 'MIGHAgEAMBMG' }]))).rejects.toThrow('Row 1 has … as its key')
  })

  it('are refused over TCP, which would not send them', () => {
    const parsed = parseTaskSpec(taskOf({ load, request: { url: 'tls://127.0.0.1:1' } }))
    expect(parsed).toMatchObject({ problems: [{ path: 'transport.userCertificate' }] })
  })

  it.each<[object, string]>([
    [{ userCertificate: { cert: ROWS[0]!.cert } }, 'transport.userCertificate.cert'],
    [{ userCertificate: { key: '{{u.key}}' } }, 'transport.userCertificate.cert'],
    [{ userCertificate: { cert: '{{u.other}}' } }, 'transport.userCertificate.cert'],
    [{ userCertificate: { ...userCertificate, passphrase: 'hunter2' } }, 'transport.userCertificate.passphrase'],
    [{ connectionScope: 'shared' }, 'transport.connectionScope'],
    [good, 'transport.cert'],
  ])('are refused with a wrong setting (%#)', (transport, path) => {
    expect(parseTaskSpec(taskOf({ load, request }, transport))).toMatchObject({ problems: [{ path }] })
  })
})
