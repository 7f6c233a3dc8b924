// 2,000 users hold connections to real servers, which are killed in the middle. All counts must equal the server's.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Point, Summary } from '../../../src/shared/results/summary.ts'
import { startCli, type Started } from '../../support/cli.ts'
import { ClusterProcesses } from '../../support/cluster.ts'
import { until } from '../../support/until.ts'
import { installRedis, writeFiles, type Cases } from '../programs.ts'
import { startEtcd } from './etcd.ts'
import { MQTT, startMosquitto } from './mosquitto.ts'
import { startNchan } from './nchan.ts'
import type { StreamServer } from './program.ts'

const USERS = 2000
/** Before the restart, and again after it. */
const BROADCASTS = 3

interface Plan {
  /** The `request` or the `steps` of the task. */
  task: object
  /** Messages that the server sends on each connection before any broadcast. */
  greetings?: number
  flags?: string[]
  /** Runs when the users have all messages of one life of the server. */
  atEndOfLife?(): Promise<void>
}

/** Adds up what the server has counted in its lives. */
interface Counts {
  opened: number
  lost: number
  messages: number
}

const heldSum = (points: Point[], field: 'lost' | 'messages'): number =>
  points.reduce((sum, { held }) => sum + (held?.[field] ?? 0), 0)

/** The seconds of a run, as it prints them. */
class LiveFigures {
  readonly #points: Point[] = []
  readonly #run: Started

  constructor(run: Started) {
    this.#run = run
    createInterface(run.child.stdout!).on('line', (line) => {
      const printed = JSON.parse(line)
      if (!('schema' in printed)) this.#points.push(printed)
    })
  }

  /** Waits for a later second that shows these figures. */
  async reach(open: number, { lost, messages }: Counts): Promise<void> {
    const [points, earlier] = [this.#points, this.#points.length]
    await this.until('the live figures', async () => {
      const shown = { open: points.at(-1)?.held?.open ?? 0, lost: heldSum(points, 'lost') }
      assert.deepEqual({ ...shown, messages: heldSum(points, 'messages') }, { open, lost, messages })
      return points.length > earlier
    })
  }

  /** Fails at once if the run ends. */
  async until(what: string, look: () => Promise<boolean>): Promise<void> {
    const { child, ended } = this.#run
    await until(what, async () => child.exitCode !== null || look()).catch((error) => {
      throw new Error(`${error.message}: ${error.cause?.message ?? ''}`)
    })
    if (child.exitCode !== null) throw new Error(`The run ended before ${what}: ${(await ended).stderr}`)
  }
}

async function twoLives(server: StreamServer, live: LiveFigures, plan: Plan): Promise<Counts> {
  const counts = { opened: 0, lost: 0, messages: 0 }
  const life = async (): Promise<void> => {
    await live.until(`${USERS} subscribers`, async () => (await server.open()) === USERS)
    counts.opened += USERS
    counts.messages += USERS * (plan.greetings ?? 0)
    await live.reach(USERS, counts)
    for (let sent = 0; sent < BROADCASTS; sent++) {
      assert.equal(await server.publish(), USERS, `subscribers reached after ${counts.lost} losses`)
      counts.messages += USERS
    }
    await live.reach(await server.open(), counts)
    await plan.atEndOfLife?.()
  }
  await life()
  counts.lost = await server.open()
  await server.restart(() => live.reach(0, counts))
  await life()
  return counts
}

function compare(summary: Summary, counts: Counts): string {
  const { stream, points, errors, imbalance } = summary
  const { opened, lost, mostOpen } = stream!.held!
  assert.deepEqual({ opened, lost, messages: stream!.chunks }, counts)
  assert.deepEqual([heldSum(points, 'lost'), heldSum(points, 'messages')], [counts.lost, counts.messages])
  assert.equal(mostOpen, USERS)
  assert.equal(imbalance, null)
  const losses = errors.filter(({ message }) => message.includes('connection lost'))
  assert.equal(
    losses.reduce((sum, { count }) => sum + count, 0),
    counts.lost,
  )
  const reasons = errors.map(({ count, message }) => `${count} × ${message}`).join('; ')
  return `open ${mostOpen}, 0, ${mostOpen}; opened ${opened}, lost ${lost}, messages ${stream!.chunks} (${reasons})`
}

/** Stops the server at the end. */
async function holdAt(folder: string, server: StreamServer, plan: Plan): Promise<string> {
  writeFiles(folder, { 'task.json': JSON.stringify({ load: { users: USERS, duration: '30m' }, ...plan.task }) })
  const args = ['run', 'task.json', '--allow-saturated', '--ndjson', '-o', 'json=result.json', ...(plan.flags ?? [])]
  const run = startCli(args, { cwd: folder, dataDir: join(folder, '.data') })
  try {
    const counts = await twoLives(server, new LiveFigures(run), plan)
    run.child.kill('SIGINT')
    await run.ended
    await until('the last subscriber to leave', async () => (await server.open()) === 0)
    return compare(resultIn(folder), counts)
  } finally {
    run.child.kill('SIGKILL')
    await server.stop()
  }
}

const resultIn = (folder: string): Summary => JSON.parse(readFileSync(join(folder, 'result.json'), 'utf8'))

async function events(folder: string, flags: string[] = []): Promise<string> {
  const nchan = await startNchan()
  return holdAt(folder, nchan, { task: { request: { url: nchan.sseUrl, stream: 'sse', hold: 'end' } }, flags })
}

export const cases: Cases = {
  'events of Nchan': (folder) => events(folder),

  async 'chunks of Nchan'(folder) {
    const nchan = await startNchan()
    return holdAt(folder, nchan, { task: { request: { url: nchan.chunkedUrl, stream: 'chunks', hold: 'end' } } })
  },

  async 'WebSockets of Mosquitto'(folder) {
    const mosquitto = await startMosquitto()
    const { url } = mosquitto
    const steps = [
      { name: 'connect', request: { url, headers: MQTT.headers, sendHex: MQTT.connectHex } },
      { name: 'subscribe', request: { url, sendHex: MQTT.subscribeHex, hold: 'end' } },
    ]
    return holdAt(folder, mosquitto, { task: { steps }, greetings: 2 })
  },

  async 'gRPC streams of etcd, after a login'(folder) {
    const etcd = await startEtcd({ login: true })
    const steps = [
      { name: 'login', once: 'user', request: etcd.authenticate, extract: { token: '$.token' } },
      { name: 'watch', request: { ...etcd.watch, headers: { token: '{{step.token}}' }, hold: 'end' } },
    ]
    const atEndOfLife = async (): Promise<void> => {
      const { started, sent } = await etcd.calls('Watch')
      assert.deepEqual({ started, sent }, { started: USERS, sent: USERS * (1 + BROADCASTS) })
    }
    return holdAt(folder, etcd, { task: { steps }, greetings: 1, atEndOfLife })
  },

  async 'events of Nchan, on two workers'(folder) {
    installRedis()
    const cluster = await ClusterProcesses.start()
    try {
      await Promise.all(['a', 'b'].map((name) => cluster.worker(name, { args: ['--may-lead'] })))
      const flags = ['--redis', cluster.redis.url, '--namespace', cluster.namespace, '--workers', '2']
      const figures = await events(folder, [...flags, '--no-local-load'])
      const shares = resultIn(folder).nodes.filter(({ started }) => started > 0)
      assert.equal(shares.length, 2)
      return figures
    } finally {
      await cluster.stop()
    }
  },
}
