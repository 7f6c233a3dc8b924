import { readFileSync } from 'node:fs'
import { createServer } from 'node:http2'
import { createServer as createTcpServer } from 'node:net'
import { describe, expect, it } from 'vitest'
import { readProto } from '../../../../src/main/proto/read-proto.ts'
import { certificates } from '../../../support/certificates.ts'
import { closing, portOf } from '../../../support/closing.ts'
import { runFlow } from '../../../support/flow-run.ts'
import { grpcServer, SHOP_PROTO } from '../../../support/grpc-server.ts'

/** Runs k6 scripts with gRPC clients through the whole engine, against a server of grpc-js. */

const FILES = { 'protos/shop.proto': readFileSync(SHOP_PROTO).toString('base64') }

const SCRIPT = `import grpc, { Client, Stream } from 'k6/net/grpc'
  import { check, sleep } from 'k6'
  const note = (text) => check(null, { [text]: () => true })
  const show = (name, value) => note(name + ' ' + JSON.stringify(value))
  const attempt = (work) => { try { show('returned', work()) } catch (error) { note(error.message) } }
  const client = new Client()
`
const LOAD = "client.load(['other', 'protos'], 'shop.proto')"
const CONNECT = 'client.connect(__ENV.ADDRESS, { plaintext: true })'

/** Runs `body` as the default function. Texts that it passes to `note()` become checks, and are returned as `notes`. */
async function run({ port }, body, { init = LOAD, requests = 1, files = FILES, thresholds = [] } = {}) {
  const { aggregate } = await runFlow({
    load: { connections: 1, requests },
    thresholds,
    script: {
      file: 'shop.js',
      modules: { 'shop.js': `${SCRIPT}${init}\nexport default function () {${body}}` },
      files,
      env: { ADDRESS: `127.0.0.1:${port}` },
    },
  })
  const metrics = Object.fromEntries(aggregate.metrics().map(({ name, count }) => [name, count]))
  return { aggregate, metrics, notes: aggregate.checks().map(({ expression }) => expression) }
}

describe('client.invoke()', () => {
  it('returns the response with its headers, trailers and status, and counts the call', async () => {
    const server = await grpcServer()
    const { aggregate, metrics, notes } = await run(
      server,
      `if (__ITER === 0) ${CONNECT}
      const response = client.invoke('shop.v1.Cart/Add', { sku: 'A1', count: __ITER, size: 'LARGE' }, {
        metadata: { 'X-User': 'ada' }, tags: { name: 'add' },
      })
      const { item, id } = response.message
      show('item', [id, item.sku, item.count, item.size, item.tags, item.at])
      if (__ITER === 0) show('rest', [response.status, response.error, response.headers['x-head'], response.trailers])`,
      { requests: 2, thresholds: ['"grpc_req_duration{method:Add,name:add,status:0}": max<900s'] },
    )
    expect(notes).toEqual([
      'item ["1","A1",0,"LARGE",[],null]',
      'rest [0,null,["yes"],{"x-id":["1"]}]',
      'item ["2","A1",1,"LARGE",[],null]',
    ])
    expect(server.metadata.map((metadata) => metadata.get('x-user'))).toEqual([['ada'], ['ada']])
    expect(aggregate.ledger()).toMatchObject({ completed: 2, failed: 0 })
    expect(aggregate.sent()).toMatchObject({ requests: 2 })
    expect(aggregate.steps().map(({ name }) => name)).toEqual(['add'])
    expect(metrics).toEqual({
      grpc_req_duration: 2,
      'grpc_req_duration{method:Add,name:add,status:0}': 2,
      http_reqs: 0,
      iteration_duration: 2,
    })
  })

  it('returns the status of a failed call, which makes the iteration fail', async () => {
    const server = await grpcServer()
    const { aggregate, notes } = await run(
      server,
      `${CONNECT}
      const { status, error, message } = client.invoke('/shop.v1.Cart/Fail', { count: 5, sku: 'gone' })
      show('failed', [status === grpc.StatusNotFound, error, message.id])
      const late = client.invoke('shop.v1.Cart/Wait', { count: 60000 }, { timeout: 50 })
      show('late', late.status === grpc.StatusDeadlineExceeded)
      const quiet = client.invoke('shop.v1.Cart/Add', {}, { discardResponseMessage: true })
      show('quiet', [quiet.status, quiet.message])
      const several = client.invoke('shop.v1.Cart/Watch', { count: 2 })
      show('several', several.status)`,
    )
    expect(notes).toEqual([
      'failed [true,{"code":5,"message":"gone","details":[]},"0"]',
      'late true',
      'quiet [0,null]',
      'several 13',
    ])
    expect(aggregate.ledger()).toMatchObject({ completed: 1, failed: 1 })
    expect(aggregate.sent()).toMatchObject({ requests: 4 })
    expect(aggregate.errors().map(({ message }) => message)).toContain('/shop.v1.Cart/Fail: 5 NOT_FOUND: gone')
  })

  it('refuses wrong messages, methods and parameters, and calls without a connection', async () => {
    const server = await grpcServer()
    const { notes } = await run(
      server,
      `attempt(() => client.invoke('shop.v1.Cart/Add', {}))
      ${CONNECT}
      attempt(() => client.invoke('shop.v1.Cart/Add', { size: 'HUGE' }))
      attempt(() => client.invoke('shop.v1.Cart/Sell', {}))
      attempt(() => client.invoke('shop.v1.Cart/Add'))
      attempt(() => client.invoke('shop.v1.Cart/Add', {}, { metadta: {} }))
      attempt(() => client.invoke('shop.v1.Cart/Add', {}, { metadata: { 'x-bin': 'text' } }))
      attempt(() => client.load([], 'shop.proto'))
      client.close()
      attempt(() => client.invoke('shop.v1.Cart/Add', {}))`,
    )
    expect(notes).toEqual([
      'The gRPC client is not connected. Call client.connect() first.',
      'The message for /shop.v1.Cart/Add is wrong: size: "HUGE" is not a valid shop.v1.Size.',
      'The gRPC client does not know the method "shop.v1.Cart/Sell". Load its .proto file, or connect with { reflect: true }.',
      '/shop.v1.Cart/Add needs a message, such as {}.',
      'client.invoke() has no parameter "metadta".',
      'The parameter "metadata: x-bin" of client.invoke() must be an ArrayBuffer.',
      'Services can only be loaded outside of functions.',
    ])
    expect(server.calls).toEqual({})
  })

  it('goes on during asyncInvoke(), and waits for its response at the end of the iteration', async () => {
    const server = await grpcServer()
    const { notes } = await run(
      server,
      `${CONNECT}
      client.asyncInvoke('shop.v1.Cart/Wait', { count: 30 }).then(({ status }) => show('response', status))
      note('goes on')`,
    )
    expect(notes).toEqual(['goes on', 'response 0'])
  })

  it('connects again after the server has closed the connection', async () => {
    const sessions = new Set()
    const server = createServer()
    server.on('session', (session) => sessions.add(session))
    server.on('stream', (stream) => {
      stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true })
      stream.on('wantTrailers', () => {
        stream.sendTrailers({ 'grpc-status': '0' })
        stream.session.close()
      })
      stream.end(Buffer.alloc(5))
    })
    const port = await portOf(closing(server))
    const { notes, aggregate } = await run(
      { port },
      `if (__ITER === 0) ${CONNECT}
      show('status', client.invoke('shop.v1.Cart/Add', {}).status)
      sleep(0.05)`,
      { requests: 3 },
    )
    expect(notes).toEqual(['status 0'])
    expect(aggregate.ledger()).toMatchObject({ completed: 3, failed: 0 })
    expect(sessions.size).toBe(3)
  })
})

describe('client.connect()', () => {
  it('asks the server for its services with reflect', async () => {
    const server = await grpcServer({ reflection: true })
    const { metrics, notes } = await run(
      server,
      `client.connect(__ENV.ADDRESS, { plaintext: true, reflect: true })
      show('sku', client.invoke('shop.v1.Cart/Add', { sku: 'A1' }).message.item.sku)`,
      { init: '' },
    )
    expect(notes).toEqual(['sku "A1"'])
    // As in k6, the reflection calls are not counted.
    expect(metrics).toMatchObject({ grpc_req_duration: 1 })
  })

  it('uses TLS unless the script wants a plain connection', async () => {
    const server = await grpcServer({ certificate: certificates().good })
    const { notes } = await run(
      server,
      `client.connect(__ENV.ADDRESS, { tls: { cacerts: [__ENV.CA] }, timeout: '20s' })
      show('status', client.invoke('shop.v1.Cart/Add', {}).status)
      attempt(() => client.connect(__ENV.ADDRESS, { timeout: '20s' }))`,
      { init: `${LOAD}\n__ENV.CA = ${JSON.stringify(certificates().ca)}` },
    )
    expect(notes).toEqual([
      'status 0',
      expect.stringMatching(/^There is no connection to 127\.0\.0\.1:\d+: .*certificate/),
    ])
  })

  it('ends the iteration with the reason if the server closes the connection', async () => {
    const port = await portOf(closing(createTcpServer((socket) => socket.destroy())))
    const { aggregate } = await run({ port }, CONNECT)
    expect(aggregate.errors().map(({ message }) => message)).toEqual([
      expect.stringMatching(/^shop\.js:8: There is no connection to 127\.0\.0\.1:\d+: /),
    ])
  })

  it('checks the health of the server and of a service', async () => {
    const server = await grpcServer()
    const { notes } = await run(
      server,
      `${CONNECT}
      show('server', client.healthCheck().status === grpc.HealthCheckServing)
      show('service', client.healthCheck('shop'))
      attempt(() => client.healthCheck('none'))`,
    )
    expect(notes).toEqual([
      'server true',
      'service {"status":1}',
      'The health check failed: 5 NOT_FOUND: unknown service',
    ])
  })
})

describe('grpc.Stream', () => {
  it('receives the messages of the server, and ends the iteration after the last one', async () => {
    const server = await grpcServer()
    const { aggregate, metrics, notes } = await run(
      server,
      `${CONNECT}
      const stream = new Stream(client, 'shop.v1.Cart/Watch', { tags: { name: 'watch' } })
      stream.on('data', ({ id }) => note('message ' + id))
      stream.on('error', () => note('error'))
      stream.on('end', () => { client.close(); note('end') })
      stream.write({ count: 3 })
      sleep(0.05)
      note('after the pause')`,
    )
    expect(notes).toEqual(['after the pause', 'message 1', 'message 2', 'message 3', 'end'])
    expect(metrics).toMatchObject({
      grpc_streams: 1,
      grpc_streams_msgs_sent: 1,
      grpc_streams_msgs_received: 3,
      grpc_req_duration: 1,
    })
    expect(aggregate.ledger()).toMatchObject({ completed: 1, failed: 0 })
    expect(aggregate.sent()).toMatchObject({ requests: 1 })
  })

  it('sends messages until the script ends the stream', async () => {
    const server = await grpcServer()
    const { notes } = await run(
      server,
      `${CONNECT}
      const upload = new Stream(client, 'shop.v1.Cart/Upload')
      upload.on('data', ({ id }) => note('uploaded ' + id))
      for (const sku of ['a', 'b', 'c']) upload.write({ sku })
      upload.end()
      upload.write({ sku: 'too late' })
      const chat = new Stream(client, 'shop.v1.Cart/Chat')
      chat.on('data', ({ id }) => {
        note('chat ' + id)
        if (id < 3) chat.write({ count: Number(id) + 1 })
        else chat.end()
      })
      chat.on('end', () => note('end of chat'))
      chat.write({ count: 1 })`,
    )
    expect(notes.sort()).toEqual(['chat 1', 'chat 2', 'chat 3', 'end of chat', 'uploaded 3'])
  })

  it('reports why a stream has failed', async () => {
    const server = await grpcServer()
    const { notes } = await run(
      server,
      `${CONNECT}
      const open = (name, method, message, params) => {
        const stream = new Stream(client, method, params)
        // The message depends on whether the client or the server notices the deadline first.
        stream.on('error', (error) => show(name, error.code === 4 ? 4 : error))
        stream.on('end', () => note('end of ' + name))
        stream.write(message)
      }
      open('wrong', 'shop.v1.Cart/Chat', { colour: 'red' })
      sleep(0.05)
      open('late', 'shop.v1.Cart/Chat', {}, { timeout: 20 })
      sleep(0.05)
      open('failed', 'shop.v1.Cart/Fail', { count: 7, sku: 'not you' })`,
    )
    expect(notes).toEqual([
      'wrong {"code":2,"details":[],"message":"The message for /shop.v1.Cart/Chat is wrong: There is no field \\"colour\\" in shop.v1.Item."}',
      'end of wrong',
      'late 4',
      'end of late',
      'failed {"code":7,"details":[],"message":"not you"}',
      'end of failed',
    ])
  })

  it('ends with the iteration if a listener throws an error', async () => {
    const server = await grpcServer()
    const { aggregate } = await run(
      server,
      `${CONNECT}
      const chat = new Stream(client, 'shop.v1.Cart/Chat')
      chat.on('data', () => { throw new Error('enough') })
      chat.write({})`,
    )
    expect(aggregate.errors().map(({ message }) => message)).toEqual(['shop.js:10: enough'])
    await expect.poll(() => server.cancelled).toBe(1)
  })
})

describe('client.loadProtoset()', () => {
  it('reads a file of protoc, and returns its methods', async () => {
    const { descriptor } = await readProto(SHOP_PROTO)
    const server = await grpcServer()
    const { notes } = await run(
      server,
      `show('methods', [methods.length, methods[4]])
      ${CONNECT}
      show('status', client.invoke('shop.v1.Cart/Add', {}).status)`,
      { init: "const methods = client.loadProtoset('shop.pb')", files: { 'shop.pb': descriptor } },
    )
    const upload = {
      package: 'shop.v1',
      service: 'Cart',
      full_method: '/shop.v1.Cart/Upload',
      name: 'Upload',
      is_client_stream: true,
      is_server_stream: false,
    }
    expect(notes).toEqual([`methods ${JSON.stringify([6, upload])}`, 'status 0'])
  })
})
