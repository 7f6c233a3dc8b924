import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo, Socket } from 'node:net'
import { expect, onTestFinished } from 'vitest'

export type AccountSite = Awaited<ReturnType<typeof startAccountSite>>

/** The active users are counted over this many pages per user, so that the speed of the machine does not matter. */
const PAGES_PER_USER = 4

/** A site that allows one session per account, on the connection of its login. It ends with the test. */
export async function startAccountSite() {
  /** The index is the number of the session. */
  const logins: { account: string; socket: Socket }[] = []
  const pages: { name: string; session: number }[] = []
  const faults: string[] = []
  const server = createServer({ keepAliveTimeout: 0 }, ({ url, headers, socket }, response) => {
    const [, name = '', account = ''] = url!.split('/')
    if (name === 'login') return void response.end(JSON.stringify({ session: logins.push({ account, socket }) - 1 }))
    const session = Number(headers['x-session'])
    if (session !== logins.findLastIndex((login) => login.account === account)) faults.push(`two users have ${account}`)
    else if (socket !== logins[session]!.socket) faults.push(`${account} has another connection`)
    pages.push({ name, session })
    response.end()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`

  /** Waits until each page has exactly this many users, and returns their sessions. */
  async function untilActive(wanted: Record<string, number>): Promise<number[]> {
    const from = pages.length
    const count = PAGES_PER_USER * Object.values(wanted).reduce((sum, users) => sum + users)
    let active = new Map<number, string>()
    const usersByPage = (): object => {
      if (pages.length >= from + count)
        active = new Map(pages.slice(-count).map(({ session, name }) => [session, name]))
      return Object.fromEntries([...Map.groupBy(active.values(), String)].map(([name, all]) => [name, all.length]))
    }
    await expect.poll(usersByPage, { timeout: 60_000 }).toEqual(wanted)
    return [...active.keys()].sort((a, b) => a - b)
  }

  return {
    url,
    logins,
    faults,
    untilActive,
    accounts: (rows: number, more: object = {}) => ({
      accounts: {
        csv: 'accounts.csv',
        mode: 'user',
        content: ['name', ...Array.from({ length: rows }, (_, i) => `u${i + 1}`)].join('\n'),
        ...more,
      },
    }),
    // With `continue`, nodes of protocol 1.2 can execute these steps.
    steps: (name: string, thinkTime = '300ms-400ms') => [
      {
        name: 'login',
        once: 'user',
        onFailure: 'continue',
        request: { url: `${url}/login/{{accounts.name}}` },
        extract: { session: '$.session' },
      },
      {
        name,
        request: { url: `${url}/${name}/{{accounts.name}}`, headers: { 'x-session': '{{step.session}}' } },
        thinkTime,
      },
    ],
  }
}
