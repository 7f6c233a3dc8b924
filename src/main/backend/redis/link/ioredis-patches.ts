import type { Socket } from 'node:net'
import { Redis, type Command } from 'ioredis'

/** When each connection has last received data, monotonic ms. */
const receivedAt = new WeakMap<Socket, { ms: number }>()

/**
 * Makes `commandTimeout` a limit for the silence of the server. ioredis counts from the send, so it also fails a command
 * whose reply is still arriving over a slow link, or is waiting unread because this process was busy. This changes the
 * class, because ioredis creates the clients for a Redis Cluster by itself.
 */
export function timeOutOnSilence(): void {
  const { sendCommand } = Redis.prototype as { sendCommand: (this: Redis, ...args: unknown[]) => unknown }
  Redis.prototype.sendCommand = function (this: Redis, command: Command, ...rest: unknown[]) {
    command.setTimeout = (limitMs) => watch(command, limitMs + sendingMs(command), this.stream)
    return sendCommand.call(this, command, ...rest)
  }
}

/** The slowest link that a large command must be able to cross, bytes per ms. Smaller ones get no extra time. */
const SLOWEST_LINK = 20
const LARGE_BYTES = 128_000

/** A server is also silent while it receives a command. How far that has got is hidden by the system's buffers. */
function sendingMs({ args }: Command): number {
  const bytes = args.reduce<number>((sum, arg) => sum + ((arg as { length?: number } | null)?.length ?? 0), 0)
  return bytes > LARGE_BYTES ? bytes / SLOWEST_LINK : 0
}

function watch(command: Command, limitMs: number, socket: Socket | undefined): void {
  const received = receptionOf(socket)
  const check = (): void => {
    if (command.isSettled) return
    const leftMs = received.ms + limitMs - performance.now()
    if (leftMs > 0) wait(leftMs)
    else command.reject(new Error('Command timed out'))
  }
  let timer: NodeJS.Timeout
  // Timers run before sockets are read, and immediates afterwards.
  const wait = (ms: number): void => void (timer = setTimeout(() => setImmediate(check), ms))
  const stop = (): void => clearTimeout(timer)
  wait(limitMs)
  command.promise.then(stop, stop)
}

function receptionOf(socket: Socket | undefined): { ms: number } {
  const known = socket && receivedAt.get(socket)
  if (known !== undefined) return known
  const received = { ms: -Infinity }
  // A listener would start the flow of data before ioredis reads it.
  if (socket === undefined || socket.listenerCount('data') === 0) return received
  socket.on('data', () => void (received.ms = performance.now()))
  receivedAt.set(socket, received)
  return received
}

type Done = (error: Error | null, info?: object) => void

/**
 * ioredis asks with INFO whether a server has loaded its data, and gives up on servers without that command. This lets
 * them count as ready. It changes the class, because ioredis creates the clients for a Redis Cluster by itself.
 */
export function tolerateMissingInfo(): void {
  const inner = Redis.prototype as unknown as { _readyCheck: (this: Redis, done: Done) => void }
  const check = inner._readyCheck
  inner._readyCheck = function (done) {
    check.call(this, (error, info) =>
      /(unknown|unsupported) command/i.test(error?.message ?? '') ? done(null, {}) : done(error, info),
    )
  }
}

/**
 * A Redis without a password refuses AUTH, and ioredis then prints a warning for each connection. The connection works,
 * so this counts as a login.
 */
export function tolerateNeedlessPassword(): void {
  const inner = Redis.prototype as unknown as { auth: (this: Redis, ...login: unknown[]) => Promise<unknown> }
  const { auth } = inner
  inner.auth = function (...login) {
    return auth.apply(this, login).catch((error: Error) => {
      if (!error.message.includes('without any password configured')) throw error
    })
  }
}
