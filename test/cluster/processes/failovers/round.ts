import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Summary } from '../../../../src/shared/results/summary.ts'
import { resultOf, startRun } from '../../../support/cluster-runs.ts'
import { until, wait } from '../../../support/until.ts'
import type { FailoverWorld } from './world.ts'

const RATE = 20
const USERS = 10
const SECONDS = 10
/** The load continues through an outage of Redis up to this length (guarantee 7 in docs/reference/cluster.md), ms. */
const BRIDGED_MS = 8000

export interface Failover {
  /** From the kill until a Sentinel named the new primary, ms. */
  outageMs: number
  /** Requests that the target received, and that the result counts. */
  received: number
  counted: number
  violations: string[]
  /** The events of the run, to explain violations. */
  events: string[]
}

/** Executes one run, and kills the primary this long after its first result. */
export async function failoverRound(world: FailoverWorld, killAfterMs: number): Promise<Failover> {
  const shop = await startShop()
  try {
    const { runId } = await startRun(world.desk, taskFor(shop.url))
    await wait(killAfterMs)
    const outageMs = await world.killPrimary()
    const [summary] = await Promise.all([resultOf(world.desk, runId), world.restoreReplica()])
    const isWhole = async (): Promise<boolean> => (await absent(world)).length === 0
    await until('all nodes', isWhole, { withinMs: 15_000 }).catch(() => undefined)
    const violations = [
      ...(await absent(world)).map((name) => `${name} is not connected`),
      ...shop.faults,
      ...wrongCounts(summary, shop, outageMs <= BRIDGED_MS),
    ]
    const events = summary.events.map(
      ({ atMs, kind, detail }) => `${atMs} ms ${kind} ${JSON.stringify({ ...detail, messages: undefined })}`,
    )
    return { outageMs, received: shop.paths.size, counted: summary.requests.sent, violations, events }
  } finally {
    shop.stop()
  }
}

/** The nodes that lack a connection, or whose heartbeats do not arrive. */
async function absent(world: FailoverWorld): Promise<string[]> {
  const rows = await world.desk.call('node.list', {})
  const alive = rows.filter(({ state }) => state === 'ok' || state === 'hot').map(({ info }) => info.name)
  const silent = world.nodes.map(({ name }) => name).filter((name) => !alive.includes(name))
  return [...new Set([...silent, ...(await world.unconnected())])]
}

/** Members log in and pause between their pages. Visitors arrive at a rate, so their number is known. */
function taskFor(url: string): object {
  const duration = `${SECONDS}s`
  const content = ['name', ...Array.from({ length: USERS }, (_, i) => `u${i + 1}`)].join('\n')
  const steps = [
    { name: 'login', once: 'user', request: { url: `${url}/login/{{accounts.name}}` }, extract: { token: '$.token' } },
    {
      name: 'page',
      request: { url: `${url}/members/{{accounts.name}}/{{seq}}`, headers: { authorization: '{{step.token}}' } },
      thinkTime: '300ms-500ms',
    },
  ]
  return {
    name: 'failover',
    data: { accounts: { csv: 'accounts.csv', mode: 'user', content } },
    scenarios: {
      members: { load: { users: USERS, duration }, steps },
      visitors: { load: { rate: RATE, duration }, request: { url: `${url}/visitors/{{seq}}` } },
    },
  }
}

interface Shop {
  url: string
  /** Each request has a path of its own. */
  paths: Set<string>
  faults: string[]
  stop(): void
}

async function startShop(): Promise<Shop> {
  const [paths, faults] = [new Set<string>(), [] as string[]]
  const server = createServer(({ url = '', headers }, response) => {
    const [, kind, account] = url.split('/')
    if (paths.has(url)) faults.push(`${url} was requested twice`)
    if (kind === 'members' && headers.authorization !== `of-${account}`) faults.push(`${url} has a wrong token`)
    paths.add(url)
    response.end(JSON.stringify({ token: `of-${account}` }))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  return { url, paths, faults, stop: () => server.close().closeAllConnections() }
}

/** @param isBridged whether the outage was so short that the load has to continue. */
function wrongCounts(summary: Summary, { paths }: Shop, isBridged: boolean): string[] {
  const { status, reason, imbalance, points, requests, ledger, events } = summary
  const wrong: string[] = []
  const same = (what: string, found: unknown, wanted: unknown): void =>
    void (found === wanted || wrong.push(`${what}: ${String(found)} instead of ${String(wanted)}`))
  const received = (kind: string): number => [...paths].filter((path) => path.startsWith(`/${kind}/`)).length
  same(`status (${reason})`, status, 'finished')
  same('imbalance', imbalance, null)
  same('seconds', points.map(({ atMs }) => atMs / 1000).join(), points.map((_, i) => i + 1).join())
  same('requests in the result', requests.sent, paths.size)
  same('failed requests', requests.failed, 0)
  for (const scenario of summary.scenarios ?? [])
    same(`iterations of ${scenario.name} in the result`, scenario.ledger.started, received(scenario.name))
  same('planned visitors', summary.scenarios?.[1]?.ledger.planned, RATE * SECONDS)
  if (!isBridged) return wrong
  const inSeconds = points.reduce((sum, { started }) => sum + started, 0)
  same('iterations in the seconds', inSeconds, ledger.started)
  same('visitors at the target', received('visitors'), RATE * SECONDS)
  same('logins', received('login'), USERS)
  same('lost iterations', ledger.lost, 0)
  same('lost nodes', events.filter(({ kind }) => kind === 'node-lost').length, 0)
  return wrong
}
