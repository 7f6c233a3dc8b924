import { connect, createServer, type AddressInfo, type Socket } from 'node:net'

export interface NarrowLink {
  /** URL with `redis://`. */
  url: string
  /** Bytes that have entered the link, to the server and from it. */
  carried: { up: number; down: number }
  /** The longest time that any data has waited in the queue, ms. */
  longestWaitMs: number
  close(): void
}

/**
 * A link whose connections share one endless queue in each direction, as behind a cheap router. Whatever one of them
 * sends too fast delays all others.
 * @param delayMs in each direction.
 */
export async function startNarrowLink(port: number, bytesPerSecond: number, delayMs: number): Promise<NarrowLink> {
  const sockets = new Set<Socket>()
  const freeAt = { up: 0, down: 0 }
  const carry = (from: Socket, to: Socket, way: 'up' | 'down'): void => {
    const waiting: { at: number; chunk: Buffer | null }[] = []
    const deliver = (): void => {
      while (waiting.length > 0 && waiting[0]!.at <= performance.now()) {
        const { chunk } = waiting.shift()!
        if (chunk === null) to.end()
        else to.write(chunk)
      }
      if (waiting.length > 0) setTimeout(deliver, Math.max(0, waiting[0]!.at - performance.now()))
    }
    const take = (chunk: Buffer | null): void => {
      const now = performance.now()
      link.longestWaitMs = Math.max(link.longestWaitMs, freeAt[way] - now)
      link.carried[way] += chunk?.length ?? 0
      freeAt[way] = Math.max(now, freeAt[way]) + ((chunk?.length ?? 0) * 1000) / bytesPerSecond
      if (waiting.push({ at: freeAt[way] + delayMs, chunk }) === 1) deliver()
    }
    sockets.add(from)
    from.on('data', take).on('error', () => undefined)
    from.on('close', () => {
      sockets.delete(from)
      take(null)
    })
  }
  const server = createServer({ noDelay: true }, (near) => {
    const far = connect({ port, host: '127.0.0.1', noDelay: true })
    carry(near, far, 'up')
    carry(far, near, 'down')
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const link: NarrowLink = {
    url: `redis://127.0.0.1:${(server.address() as AddressInfo).port}`,
    carried: { up: 0, down: 0 },
    longestWaitMs: 0,
    close() {
      server.close()
      for (const socket of sockets) socket.destroy()
    },
  }
  return link
}
