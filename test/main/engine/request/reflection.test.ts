import http2 from 'node:http2'
import { describe, expect, it } from 'vitest'
import { withDescriptor } from '../../../../src/main/engine/request/reflection.ts'
import { BYTES, VARINT, WireWriter } from '../../../../src/main/proto/wire.ts'
import { AppError } from '../../../../src/shared/errors.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { iterationSpec } from '../../../../src/shared/task/steps/steps.ts'
import { closing, portOf } from '../../../support/closing.ts'

/** Covers servers with incomplete or broken reflection: the task is refused with a clear reason. */

type Said = { status?: string; message?: Buffer; http?: number } | null
type Answer = (path: string, question: Buffer, headers: http2.IncomingHttpHeaders) => Said

async function asked(answer: Answer, taskFor = (url: string): object => ({ request: { url } })): Promise<unknown> {
  const server = http2.createServer()
  const sessions = new Set<http2.ServerHttp2Session>()
  server.on('session', (session) => sessions.add(session))
  server.on('stream', (stream, headers) => {
    const chunks: Buffer[] = []
    stream
      .on('error', () => {})
      .on('data', (chunk: Buffer) => chunks.push(chunk))
      .on('end', () => {
        const said = answer(String(headers[':path']), Buffer.concat(chunks).subarray(5), headers)
        if (said === null) return stream.close(http2.constants.NGHTTP2_INTERNAL_ERROR)
        stream.respond({ ':status': said.http ?? 200, 'content-type': 'application/grpc' }, { waitForTrailers: true })
        stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': said.status ?? '0' }))
        stream.end(
          said.message === undefined
            ? undefined
            : Buffer.concat([Buffer.from([0]), lengthOf(said.message), said.message]),
        )
      })
  })
  const port = await portOf(server)
  closing({ close: () => (sessions.forEach((session) => session.destroy()), server.close()) })
  const task = { load: { users: 1, duration: '1s' }, ...taskFor(`grpc://127.0.0.1:${port}/shop.Cart/Add`) }
  return withDescriptor(iterationSpec(requireTaskSpec(task))).catch((error: unknown) => error)
}

function lengthOf(message: Buffer): Buffer {
  const length = Buffer.alloc(4)
  length.writeUInt32BE(message.length)
  return length
}

function wrapped(number: number, ...contents: Buffer[]): Buffer {
  const writer = new WireWriter()
  for (const content of contents) {
    writer.tag(number, BYTES)
    writer.raw(content)
  }
  return writer.finish()
}

const files = (...descriptors: Buffer[]): Buffer => wrapped(4, wrapped(1, ...descriptors))
const file = (name: string, ...dependencies: string[]): Buffer =>
  Buffer.concat([wrapped(1, Buffer.from(name)), wrapped(3, ...dependencies.map((one) => Buffer.from(one)))])

describe('gRPC reflection', () => {
  it('requests each file once, even when files import each other', async () => {
    const questions: string[] = []
    const result = await asked((_path, question) => {
      questions.push(question.toString('latin1').replace(/^[^\w]*\W/, ''))
      if (question[0] === 0x22) return { message: files(file('a.proto', 'b.proto', 'a.proto')) }
      return { message: files(file('b.proto', 'a.proto', 'b.proto')) }
    })
    expect(result).toMatchObject({ request: { descriptor: expect.any(String) } })
    expect(questions).toHaveLength(2)
  })

  it('uses version v1alpha when the server does not support v1', async () => {
    const paths: string[] = []
    const result = await asked(
      (path) => (paths.push(path), path.includes('v1alpha') ? { message: files(file('a.proto')) } : { status: '12' }),
    )
    expect(result).toMatchObject({ request: { descriptor: expect.any(String) } })
    expect(paths).toEqual([
      '/grpc.reflection.v1.ServerReflection/ServerReflectionInfo',
      '/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo',
    ])
  })

  describe('for steps', () => {
    const afterLogin = (login: object) => (url: string) => ({
      auth: { type: 'bearer', token: '{{step.token}}' },
      steps: [
        { request: { url: 'http://a.test/' }, extract: { token: '$.token' }, ...login },
        { request: { url } },
        { request: { url: url.replace('Add', 'Remove') } },
      ],
    })

    it('asks once for each service, with the token of the setup', async () => {
      const tokens: unknown[] = []
      const result = await asked(
        (_, __, { authorization }) => (tokens.push(authorization), { message: files(file('a.proto')) }),
        afterLogin({ once: 'setup', values: { token: 'abc' } }),
      )
      const described = { request: { descriptor: expect.any(String) } }
      expect(result).toMatchObject({ steps: [described, described] })
      expect(tokens).toEqual(['Bearer abc'])
    })

    it('asks for the .proto file if the server wants the token of a user', async () => {
      expect(await asked(() => ({ status: '16' }), afterLogin({ once: 'user' }))).toMatchObject({
        message: expect.stringContaining('only after a login (16 UNAUTHENTICATED)'),
        hint: expect.stringContaining('request.proto'),
      })
    })
  })

  let count = 0
  const error = new WireWriter()
  error.tag(1, VARINT)
  error.varint(5)
  error.tag(2, BYTES)
  error.text('no such symbol')
  const unknown = wrapped(7, error.finish())
  it.each<[string, Answer, string]>([
    ['without reflection', () => ({ status: '12' }), 'does not support reflection'],
    ['without gRPC', () => ({ http: 404, status: '12' }), 'does not support reflection'],
    ['that does not know the service', () => ({ message: unknown }), 'has no service shop.Cart: no such symbol'],
    ['that requires authentication', () => ({ status: '16' }), '16 UNAUTHENTICATED'],
    ['that sends invalid bytes', () => ({ message: Buffer.from('ffffffffff', 'hex') }), 'cannot be used'],
    ['that closes the stream', () => null, 'Could not get a description'],
    [
      'with an endless chain of imports',
      () => ({ message: files(file(`${++count}.proto`, `${count + 1}.proto`)) }),
      'more than 500 files',
    ],
  ])('refuses a server %s, with the reason', async (_, answer, reason) => {
    const refused = await asked(answer)
    expect(refused).toBeInstanceOf(AppError)
    expect((refused as AppError).message).toContain(reason)
  })
})
