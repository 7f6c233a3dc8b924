import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { inRepository } from '../bench-context.ts'
import { end, startOn } from '../started.ts'
import type { Counted } from './counted.ts'

/** Where a WebSocket message has this text, its echo has a new id of the same length. */
export const REPLY_ID = '00000000-0000-0000-0000-000000000000'

export interface Echo {
  /** Without a slash at the end. */
  url: string
  pids: number[]
  stop(): Promise<void>
}

export async function startEcho(core: number, scheme: 'ws' | 'tcp'): Promise<Echo> {
  const server = startOn(core, [process.execPath, inRepository('bench', 'targets', `${scheme}-echo.ts`)], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  const [port] = (await once(createInterface(server.stdout!), 'line')) as [string]
  return { url: `${scheme}://127.0.0.1:${port}`, pids: [server.pid ?? 0], stop: () => end(server) }
}

export async function startWebSocketEcho(core: number): Promise<Echo & Counted> {
  const echo = await startEcho(core, 'ws')
  return { ...echo, requests: async () => Number(await (await fetch(echo.url.replace('ws:', 'http:'))).text()) }
}
