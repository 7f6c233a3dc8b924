import { once } from 'node:events'
import { createServer } from 'node:net'
import { expect, onTestFinished, test, vi } from 'vitest'
import { createDial } from '../../../../../src/main/engine/transport/common/dial.ts'
import { SparePorts } from '../../../../../src/main/engine/transport/common/spare-ports.ts'

async function dialing() {
  const server = createServer((socket) => socket.on('error', () => {})).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address()
  const dial = createDial({ host: '127.0.0.1', port, tls: null, proxy: null, alpn: [] })
  const attempts = []
  onTestFinished(() => {
    vi.restoreAllMocks()
    for (const attempt of attempts) attempt.destroy()
    server.close()
  })
  const localPort = () =>
    new Promise((resolve, failed) =>
      attempts.push(dial('127.0.0.1', { opened: ({ socket }) => resolve(socket.localPort), failed })),
    )
  return { port, localPort }
}

test('the neighbour of a chosen port serves once, and only for the same server', () => {
  const ports = new SparePorts(1)
  for (const localPort of [40_000, 40_010]) ports.noteChosen('a', { localPort })
  expect(['b', 'a', 'a'].map((path) => ports.take(path))).toEqual([undefined, 40_011, undefined])
})

test.runIf(process.platform === 'linux')('many connections use even and odd ports', async () => {
  const { localPort } = await dialing()
  const ports = []
  for (let i = 0; i < 600; i++) ports.push(await localPort())
  const odd = ports.slice(500).filter((port) => port % 2 === 1)
  expect(Math.abs(odd.length - 50)).toBeLessThan(25)
})

test.runIf(process.platform === 'linux')('a port that a server or a connection has fails no request', async () => {
  const { port, localPort } = await dialing()
  const take = vi.spyOn(SparePorts.prototype, 'take')
  const from = (wanted) => take.mockReturnValueOnce(wanted) && localPort()
  const chosen = await from(undefined)
  for (const taken of [port, chosen, await from(chosen ^ 1)]) expect(await from(taken)).not.toBe(taken)
})
