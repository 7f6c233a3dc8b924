import { EventEmitter, once } from 'node:events'
import { syncBuiltinESMExports } from 'node:module'
import timers from 'node:timers/promises'
import { afterEach, beforeEach, expect, vi } from 'vitest'
import type { FileBoard, Want } from '../../../../src/main/backend/redis/files/file-board.ts'
import { FileReceiver } from '../../../../src/main/backend/redis/files/file-receiver.ts'
import { FileSender } from '../../../../src/main/backend/redis/files/file-sender.ts'
import type { RedisSpace } from '../../../../src/main/backend/redis/link/space.ts'
import { wait } from '../../../support/until.ts'
import type { sinkOf, sourceOf } from './file-ends.ts'

/** Senders and receivers on a fake clock, each behind a link of its own, with a Redis in memory. */

export function useFakeClock(): void {
  const realTimeout = timers.setTimeout
  beforeEach(() => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] })
    timers.setTimeout = ((ms, value, { signal } = {}) =>
      Promise.race([wait(ms!), ...(signal && !signal.aborted ? [once(signal, 'abort')] : [])]).then(
        () => (signal?.throwIfAborted(), value),
      )) as typeof realTimeout
    syncBuiltinESMExports()
  })
  afterEach(() => {
    vi.useRealTimers()
    timers.setTimeout = realTimeout
    syncBuiltinESMExports()
  })
}

export type Source = ReturnType<typeof sourceOf>
export type Sink = ReturnType<typeof sinkOf>

const COMMAND_BYTES = 200

/** All connections of a machine share one endless queue in each direction. */
export class Link {
  longestWaitMs = 0
  /** How long the process is busy before it handles what arrives at this time. */
  busyMs: (at: number) => number = () => 0
  readonly #bytesPerMs: number
  readonly #delayMs: number
  readonly #freeAt = { up: 0, down: 0 }
  readonly #last = { up: Promise.resolve(), down: Promise.resolve() }

  constructor(bytesPerSecond = Infinity, delayMs = 1) {
    this.#bytesPerMs = bytesPerSecond / 1000
    this.#delayMs = delayMs
  }

  carry(way: 'up' | 'down', bytes: number): Promise<void> {
    const now = performance.now()
    this.longestWaitMs = Math.max(this.longestWaitMs, this.#freeAt[way] - now)
    this.#freeAt[way] = Math.max(now, this.#freeAt[way]) + bytes / this.#bytesPerMs
    const at = this.#freeAt[way] + this.#delayMs
    const arrived = wait(Math.ceil(at + (way === 'down' ? this.busyMs(at) : 0) - now))
    return (this.#last[way] = this.#last[way].then(() => arrived))
  }

  async ask<T>(command: () => T, sent: Iterable<Buffer> = []): Promise<T> {
    await this.carry('up', COMMAND_BYTES + bytesIn([...sent]))
    const reply = command()
    await this.carry('down', COMMAND_BYTES + bytesIn(reply))
    return reply
  }
}

function bytesIn(list: unknown): number {
  return Array.isArray(list) ? list.reduce((sum: number, one) => sum + (Buffer.isBuffer(one) ? one.length : 0), 0) : 0
}

/** Resolves with the time until all files have arrived, ms. The first sender is the starter. */
export async function simulateTransfer(
  way: string,
  receivers: { sinks: Sink[]; link?: Link }[],
  senders: { sources: Source[]; link?: Link }[],
): Promise<number> {
  const [pieces, wants] = [new Map<string, Buffer>(), new Map<string, Want>()]
  let holder: { id: string; isStarter: boolean; record: string } | null = null
  const channels = new Map<string, (message: Buffer) => void>()
  const endOf = (link = new Link()): [RedisSpace, FileBoard] => {
    const connect = () => {
      const client = new EventEmitter()
      const deliver = (message: Buffer): void =>
        void link.carry('down', message.length).then(() => client.emit('messageBuffer', '', message))
      return Object.assign(client, {
        subscribe: (id: string) => link.ask(() => channels.set(id, deliver)),
        ping: () => link.ask(() => 'PONG'),
        hkeys: () => link.ask(() => [...pieces.keys()]),
        hlen: () => link.ask(() => pieces.size),
        hdel: (_: string, ...names: string[]) => link.ask(() => names.map((name) => pieces.delete(name))),
        hmgetBuffer: (_: string, ...names: string[]) => link.ask(() => names.map((name) => pieces.get(name) ?? null)),
      })
    }
    const board = {
      want: (id, want) => link.ask(() => (wants.set(id, want), holder?.record ?? '')),
      forget: (id) => link.ask(() => void wants.delete(id)),
      hasWants: () => link.ask(() => wants.size > 0),
      wants: () => link.ask(() => new Map(wants)),
      putPieces: (_, more) => link.ask(() => more.forEach((piece, name) => pieces.set(name, piece)), more.values()),
      opened: (_, piece) => piece,
      channelOf: (id) => id,
      echo: (id) => link.ask(() => void (way === 'published' && channels.get(id)!(Buffer.alloc(0)))),
      publish: (_, ids, more) =>
        link.ask(() => {
          for (const [name, piece] of more) {
            const message = Buffer.concat([Buffer.from(`${name}\n`), piece])
            for (const id of ids) channels.get(id)!(message)
          }
        }, more.values()),
      claim: (id, isStarter, sent, publishes) =>
        link.ask(() => {
          const record = `${id} ${sent}${publishes ? ' publishes' : ''}`
          if (holder === null || holder.id === id || (holder.isStarter && !isStarter))
            holder = { id, isStarter, record }
          return holder.id === id
        }),
      release: (id) =>
        link.ask(() => {
          if (holder?.id !== id) return
          holder = null
          pieces.clear()
        }),
    } as FileBoard
    return [{ transfer: (use: (client: object) => unknown) => use(connect()) } as unknown as RedisSpace, board]
  }
  const since = performance.now()
  const offers = senders.map(({ link }, i) => new FileSender(...endOf(link), i === 0))
  offers.forEach((offer, i) => offer.add(senders[i]!.sources))
  let isOver = false
  const received = Promise.all(
    receivers.map(async ({ sinks, link }) => {
      await new FileReceiver(...endOf(link), sinks).receive(new AbortController().signal)
    }),
  ).then(() => performance.now() - since)
  const closed = received.finally(() => Promise.all(offers.map((offer) => offer.close())).then(() => (isOver = true)))
  while (!isOver) await vi.advanceTimersByTimeAsync(100)
  await closed
  expect(receivers.flatMap(({ sinks }) => sinks).filter(({ isRight }) => !isRight)).toEqual([])
  return received
}
