import { spawn } from 'node:child_process'
import { once } from 'node:events'
import type { Socket } from 'node:net'
import { endWithTests, FOR_ALL_FILES } from './end-with-tests.ts'

/** One per process, because each test file loads this module again. */
const shared = globalThis as { displayOfTests?: Promise<string> }

/**
 * The environment variables of a display for this process alone, so that parallel tests do not take the focus from each
 * other. It has no session bus, and so no access to the tray, keyring and file dialogs of the developer's desktop.
 */
export async function ownDisplay(): Promise<Record<string, string>> {
  if (process.platform !== 'linux') return {}
  const DISPLAY = await (shared.displayOfTests ??= startDisplay())
  return {
    DISPLAY,
    WAYLAND_DISPLAY: '',
    XDG_SESSION_TYPE: 'x11',
    DBUS_SESSION_BUS_ADDRESS: 'disabled:',
    NO_AT_BRIDGE: '1',
  }
}

async function startDisplay(): Promise<string> {
  const screen = ['-screen', '0', '1600x1000x24']
  const display = `:${await start('Xvfb', ['-displayfd', '1', '-nolisten', 'tcp', '-noreset', ...screen], /^\d+/)}`
  await start('openbox', ['--sm-disable', '--startup', 'echo ready'], /ready/, { DISPLAY: display })
  return display
}

/** Resolves with what the program prints when it is ready. The program does not keep this process alive. */
async function start(program: string, args: string[], ready: RegExp, env = {}): Promise<string> {
  const child = spawn(program, args, { env: { ...process.env, ...env }, stdio: ['ignore', 'pipe', 'ignore'] })
  endWithTests(child, 'SIGTERM')
  const printed = new Promise<string>((resolve) =>
    child.stdout.on('data', (chunk) => ready.test(String(chunk)) && resolve(String(chunk).trim())),
  )
  const first = await Promise.race([printed, once(child, 'exit')])
  if (typeof first !== 'string') throw new Error(`${program} ended with ${first[0]}.`)
  Reflect.set(child, FOR_ALL_FILES, true)
  child.unref()
  ;(child.stdout as Socket).unref()
  return first
}
