import { fork } from 'node:child_process'
import { once } from 'node:events'

export interface CountingTarget {
  /** Without a trailing slash. */
  url: string
  /** Returns the number of received requests, or of those with this query string. */
  count(query?: string): Promise<number>
  stop(): Promise<void>
}

/** Starts `counting-target-process.ts`. */
export async function startCountingTarget(): Promise<CountingTarget> {
  const child = fork(new URL('./counting-target-process.ts', import.meta.url), { execArgv: [] })
  const [{ port }] = (await once(child, 'message')) as [{ port: number }]
  /** The process replies to queries in the order they were sent. */
  const waiting: ((count: number) => void)[] = []
  child.on('message', (count: number) => waiting.shift()?.(count))
  return {
    url: `http://127.0.0.1:${port}`,
    count: (query = '') =>
      new Promise((resolve) => {
        waiting.push(resolve)
        child.send(query)
      }),
    async stop() {
      child.disconnect()
      await once(child, 'exit')
    },
  }
}
