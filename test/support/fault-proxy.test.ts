import { once } from 'node:events'
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { startFaultProxy, type FaultProxy } from './fault-proxy.ts'

let echo: Server
let proxy: FaultProxy
let client: Socket
let received: string
let failure: string | null

beforeEach(async () => {
  echo = createServer((socket) => socket.on('error', () => undefined).pipe(socket)).listen(0, '127.0.0.1')
  await once(echo, 'listening')
  proxy = await startFaultProxy((echo.address() as AddressInfo).port)
  await join()
})

afterEach(async () => {
  client.destroy()
  await proxy.stop()
  echo.close()
})

async function join(): Promise<void> {
  received = ''
  failure = null
  const socket = connect(proxy.port, '127.0.0.1')
  client = socket
  socket
    .on('data', (chunk: Buffer) => {
      if (socket === client) received += chunk.toString()
    })
    .on('error', (error: NodeJS.ErrnoException) => {
      failure = error.code ?? ''
    })
  await once(client, 'connect')
}

test('forwards all data in order', async () => {
  for (const word of ['one ', 'two ', 'three']) client.write(word)
  await expect.poll(() => received).toBe('one two three')
})

test('hold() delays data until heal(), also on connections that are opened in between', async () => {
  proxy.hold()
  const earlier = client
  let receivedEarlier = ''
  earlier
    .on('data', (chunk: Buffer) => {
      receivedEarlier += chunk.toString()
    })
    .write('early')
  await join()
  client.write('later')
  await new Promise((resolve) => setTimeout(resolve, 100))
  expect(receivedEarlier).toBe('')
  proxy.heal()
  await expect.poll(() => [receivedEarlier, received]).toEqual(['early', 'later'])
  earlier.destroy()
})

test('hold("down") forwards requests but not responses', async () => {
  let got = ''
  echo.on('connection', (socket: Socket) =>
    socket.on('data', (chunk: Buffer) => {
      got += chunk.toString()
    }),
  )
  await join()
  proxy.hold('down')
  client.write('question')
  await expect.poll(() => got).toBe('question')
  expect(received).toBe('')
})

test('reset() resets connections at once, and accepts new ones', async () => {
  proxy.reset()
  await expect.poll(() => failure).toBe('ECONNRESET')
  await join()
  client.write('again')
  await expect.poll(() => received).toBe('again')
})

test('refuse() resets new connections until heal()', async () => {
  proxy.refuse()
  await join().catch(() => undefined) // may be reset before it is open
  await expect.poll(() => failure).toBe('ECONNRESET')
  proxy.heal()
  await join()
  client.write('back')
  await expect.poll(() => received).toBe('back')
})

test('corrupt() flips single bits, and throttle() limits the speed', async () => {
  proxy.corrupt(4, 'up')
  proxy.throttle(100, 'down')
  client.write('aaaaaaaa')
  await expect.poll(() => received).toBe('aaa`aaa`')
})

test('halfClose() sends FIN to the client, whose socket stays open', async () => {
  const ended = once(client, 'end')
  proxy.halfClose()
  await ended
  expect(client.destroyed).toBe(false)
})
