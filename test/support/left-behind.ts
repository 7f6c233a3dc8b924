import { createHook } from 'node:async_hooks'
import { ChildProcess } from 'node:child_process'
import { Socket as Datagrams } from 'node:dgram'
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { Server, Socket } from 'node:net'
import { setTimeout as wait } from 'node:timers/promises'
import { beforeAll } from 'vitest'
import { FOR_ALL_FILES, openHandles } from './end-with-tests.ts'

/**
 * Fails each test file that leaves a timer, a socket or a child process behind, and ends these. Files share their
 * process, so otherwise a later one would pay for it. Timers and sockets that keep no process alive do not count.
 */

interface Leftover {
  name: string
  end(): void
}

interface Timer extends NodeJS.Timeout {
  _destroyed: boolean
  _idleTimeout: number
  _onTimeout: unknown
}

/** Closing takes a moment. Looks are counted, not seconds, so that a stall does not use them up. */
const LOOKS = 250
const LOOK_EVERY_MS = 20

const earlier = new Set(openHandles())
const timers = new Set<Timer>()
let pruneAt = 1000
const hook = createHook({
  init(_, type, __, resource) {
    if (type !== 'Timeout') return
    if (timers.add(resource as Timer).size < pruneAt) return
    for (const timer of timers) if (timer._destroyed) timers.delete(timer)
    pruneAt = 2 * timers.size + 1000
  },
  // Otherwise all promises become slower.
  trackPromises: false,
} as never).enable()

/** Also those that do not keep this process alive. */
const children = new Set<ChildProcess>()
const noteChild = (message: unknown): void => void children.add((message as { process: ChildProcess }).process)
subscribe('child_process', noteChild)

function isRunning({ pid, exitCode, signalCode }: ChildProcess): boolean {
  return pid !== undefined && exitCode === null && signalCode === null
}

function ofTimer(timer: Timer): Leftover[] {
  if (timer._destroyed || !timer.hasRef()) return []
  const callback = String(timer._onTimeout).replace(/\s+/g, ' ').slice(0, 120)
  return [{ name: `a timer of ${timer._idleTimeout} ms: ${callback}`, end: () => clearTimeout(timer) }]
}

function ofHandle(handle: object): Leftover[] {
  if (earlier.has(handle) || FOR_ALL_FILES in handle) return []
  if (handle instanceof ChildProcess)
    return [{ name: `the process ${handle.spawnargs.join(' ').slice(-160)}`, end: () => handle.kill('SIGKILL') }]
  if (handle instanceof Server || handle instanceof Datagrams)
    return [{ name: `a server at ${JSON.stringify(handle.address())}`, end: () => handle.close() }]
  // Without a port it is a pipe, which ends with its process.
  if (!(handle instanceof Socket) || handle.localPort === undefined) return []
  return [{ name: `a socket from port ${handle.localPort} to ${handle.remotePort}`, end: () => handle.destroy() }]
}

// What the first `beforeAll` returns is called after all hooks of the file.
beforeAll(() => async () => {
  hook.disable()
  unsubscribe('child_process', noteChild)
  const handles = (): object[] => [...new Set([...openHandles(), ...[...children].filter(isRunning)])]
  const find = (): Leftover[] => [...[...timers].flatMap(ofTimer), ...handles().flatMap(ofHandle)]
  for (let look = 0; look < LOOKS && find().length > 0; look++) await wait(LOOK_EVERY_MS)
  const left = find()
  for (const { end } of left) end()
  if (left.length > 0) throw new Error(`This file has left behind ${left.map(({ name }) => name).join('\n  and ')}`)
})
