import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Summary } from '../../../../src/shared/results/summary.ts'
import { resultOf, startRun, untilRunIs } from '../../../support/cluster-runs.ts'
import { until, wait } from '../../../support/until.ts'
import type { FailoverWorld } from './world.ts'

const RATE = 20
const USERS = 10
/** The run goes on for this many seconds after all nodes are back, in which a master could still give one up. */
const SECONDS_AFTER = 3
/** The load continues through an outage of Redis up to this length (guarantee 7 in docs/reference/cluster.md), ms. */
const BRIDGED_MS = 8000

export interface Failover {
  /** From the kill until a Sentinel named the new primary, ms. */
  outageMs: number
  /** Requests that the target received, and that the result counts. */
  received: number
  counted: number
  violations: string[]
  /** How the load has suffered from a short outage. A machine that stalls causes the same. */
  interruptions: string[]
  /** The events of the run, to explain violations. */
  events: string[]
}

/**
 * Starts a run, kills the primary this long after all nodes send load, and stops the run after the recovery. Each part
 * waits for the one before, because a busy machine can delay the start by more than the length of a failover.
 */
export async function failoverRound(world: FailoverWorld, killAfterMs: number): Promise<Failover> {
  const { desk, nodes } = world
  const shop = await startShop()
  try {
    const { taskId, runId } = await startRun(desk, taskFor(shop.url))
    await until('the load of all nodes', async () => {
      const points = (await desk.call('run.points', { id: runId })).points.slice(-2)
      return (
        points.length === 2 && points.every((point) => point.nodes.filter((n) => n.started > 0).length === nodes.length)
      )
    })
    await wait(killAfterMs)
    const killed = shop.now()
    const outageMs = await world.killPrimary()
    const isWhole = async (): Promise<boolean> => (await absent(world)).length === 0
    await until('all nodes', isWhole, { withinMs: 30_000 }).catch(() => undefined)
    await untilRunIs((Math.ceil(shop.now().visitor / RATE) + SECONDS_AFTER) * 1000, desk, runId)
    const stopped = shop.now()
    await desk.call('task.stop', { id: taskId })
    const [summary] = await Promise.all([resultOf(desk, runId), world.restoreReplica()])
    await until('all nodes', isWhole, { withinMs: 30_000 }).catch(() => undefined)
    const violations = [
      ...(await absent(world)).map((name) => `${name} is not connected`),
      ...wrongCounts(summary, shop),
    ]
    const interruptions = outageMs <= BRIDGED_MS ? interruptionsOf(summary, shop, killed, stopped) : []
    const events = summary.events
      .filter(({ kind }) => kind !== 'generator-problem')
      .map(({ atMs, kind, detail }) => `${atMs} ms ${kind} ${JSON.stringify({ ...detail, messages: undefined })}`)
    return { outageMs, received: shop.paths.length, counted: summary.requests.sent, violations, interruptions, events }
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
  const duration = '5m'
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

/** A moment, as the target has seen it: the number of its requests, and the highest number of a visitor. */
interface Moment {
  requests: number
  visitor: number
}

interface Shop {
  url: string
  /** Of all requests, in their order. Only a user that moves to another node repeats one: its login. */
  paths: string[]
  now(): Moment
  stop(): void
}

async function startShop(): Promise<Shop> {
  const paths: string[] = []
  let visitor = 0
  // If the target closed an idle connection just as a request is sent, that request would be sent and counted again.
  const server = createServer({ keepAliveTimeout: 0 }, ({ url = '', headers }, response) => {
    const [, kind, name] = url.split('/')
    paths.push(url)
    if (kind === 'visitors') visitor = Math.max(visitor, Number(name))
    if (kind === 'members' && headers.authorization !== `of-${name}`) response.statusCode = 401
    response.end(JSON.stringify({ token: `of-${name}` }))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    paths,
    now: () => ({ requests: paths.length, visitor }),
    stop: () => server.close().closeAllConnections(),
  }
}

function differences(rows: [what: string, found: unknown, wanted: unknown][]): string[] {
  return rows.flatMap(([what, found, wanted]) =>
    found === wanted ? [] : `${what}: ${String(found)} instead of ${String(wanted)}`,
  )
}

/** What holds after an outage of any length: nothing is sent twice, and the result counts what the target has got. */
function wrongCounts({ imbalance, points, requests, scenarios }: Summary, { paths }: Shop): string[] {
  const pages = paths.filter((path) => !path.startsWith('/login/'))
  const visitors = paths.filter((path) => path.startsWith('/visitors/'))
  return differences([
    ['imbalance', imbalance, null],
    ['seconds out of place', points.slice(0, -1).filter(({ atMs }, i) => atMs !== (i + 1) * 1000).length, 0],
    ['pages requested twice', pages.length - new Set(pages).size, 0],
    ['requests in the result', requests.sent, paths.length],
    ['visitors in the result', scenarios?.[1]?.ledger.started, visitors.length],
    ['failed requests', requests.failed, 0],
  ])
}

/** What holds after a short outage: the load has gone on as planned, on the same nodes. */
function interruptionsOf({ points, ledger, events }: Summary, { paths }: Shop, from: Moment, to: Moment): string[] {
  const missing = (after: number, last: number): number =>
    Array.from({ length: last - after }, (_, i) => after + i + 1).filter((n) => !paths.includes(`/visitors/${n}`))
      .length
  return differences([
    ['missing visitors', missing(from.visitor, to.visitor), 0],
    ['logins after the kill', paths.slice(from.requests).filter((path) => path.startsWith('/login/')).length, 0],
    ['iterations in the seconds', points.reduce((sum, { started }) => sum + started, 0), ledger.started],
    // An event at 0 is about a node that was late for the start.
    ['lost nodes', events.filter(({ kind, atMs }) => kind === 'node-lost' && atMs > 0).length, 0],
    ['iterations lost after the kill', Math.max(0, ledger.lost - missing(0, from.visitor)), 0],
  ])
}
