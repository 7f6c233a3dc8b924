import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { inRepository } from '../bench-context.ts'
import { end, startOn } from '../started.ts'

export type FeedCounts = Record<'opened' | 'open' | 'sent', number>

export interface Feed {
  webSocketUrl: string
  eventsUrl: string
  pid: number
  counts(): Promise<FeedCounts>
  stop(): Promise<void>
}

export async function startFeed(core: number): Promise<Feed> {
  const server = startOn(core, [process.execPath, inRepository('bench', 'targets', 'feed.ts')], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  const [port] = (await once(createInterface(server.stdout!), 'line')) as [string]
  const host = `127.0.0.1:${port}`
  return {
    webSocketUrl: `ws://${host}/`,
    eventsUrl: `http://${host}/events`,
    pid: server.pid ?? 0,
    async counts() {
      const response = await fetch(`http://${host}/counts`, { headers: { connection: 'close' } })
      return (await response.json()) as FeedCounts
    },
    stop: () => end(server),
  }
}
