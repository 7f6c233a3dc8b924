import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, describe, expect, test as plain, vi } from 'vitest'
import { openSqliteTaskStore } from '../../../src/main/backend/sqlite/task-store.ts'
import type { Task, TaskSpec } from '../../../src/shared/task/task.ts'
import { specOf } from '../../contract/fixtures.ts'
import { WITHOUT_NAME_SERVER } from '../../support/cli.ts'
import '../../support/unknown-hosts.mjs'
import { openSingleNode, startTask } from './process.ts'
import { until } from './world.ts'

/** A target and a data file. */
class Machine {
  readonly path: string
  /** Number of requests that the target has received. */
  served = 0
  readonly #folder = mkdtempSync(join(tmpdir(), 'stampede-node-'))
  readonly #server: Server

  constructor() {
    this.path = join(this.#folder, 'stampede.db')
    this.#server = createServer((_, response) => {
      this.served++
      response.end('ok')
    })
  }

  async listen(): Promise<void> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening')
  }

  spec(load: TaskSpec['load']): TaskSpec {
    const { port } = this.#server.address() as AddressInfo
    return specOf({ load, request: { method: 'GET', url: `http://127.0.0.1:${port}/`, headers: {} } })
  }

  close(): void {
    this.#server.closeAllConnections()
    this.#server.close()
    rmSync(this.#folder, { recursive: true, force: true })
  }
}

/** Each test has its own machine, so that several can run at the same time. */
const test = plain.extend<{ machine: Machine }>({
  machine: async ({}, use) => {
    const machine = new Machine()
    await machine.listen()
    await use(machine)
    machine.close()
  },
})

// Also applies to the threads of the engine.
beforeAll(() => void vi.stubEnv('NODE_OPTIONS', WITHOUT_NAME_SERVER))
afterAll(() => void vi.unstubAllEnvs())

/** Runs a task in a process of its own, and kills that after two seconds of the run. */
async function killDuring(machine: Machine, spec: TaskSpec): Promise<void> {
  const child = spawn(
    process.execPath,
    [fileURLToPath(new URL('process.ts', import.meta.url)), machine.path, JSON.stringify(spec)],
    { stdio: ['ignore', 'pipe', 'inherit'] },
  )
  for await (const line of createInterface({ input: child.stdout })) if (line === '2 points') break
  child.kill('SIGKILL')
  await once(child, 'exit')
}

/** Uses real engine threads, sockets and a file. The rates are low, because other tests use the machine as well. */
describe.concurrent('a single machine', () => {
  test('executes a task with two rate changes and a stop, and accounts for every request', async ({ machine }) => {
    const node = await openSingleNode(machine.path)
    const states: Task['status'][] = []
    const taskId = await startTask(node, machine.spec({ rate: 100, duration: '1m' }), 'run')
    const state = async (): Promise<Task['status']> => {
      const { status } = (await node.tasks.task(taskId))!
      if (states.at(-1) !== status) states.push(status)
      return status
    }
    const command = async (event: Parameters<typeof node.tasks.change>[1]): Promise<void> => {
      await node.tasks.change(taskId, event)
      states.push((await node.tasks.task(taskId))!.status)
      await node.cluster.request({ id: 'look', op: 'look' })
    }
    const secondsClosed = (n: number) =>
      until(async () => ((await node.live.points('run', 0))?.points.length ?? 0) >= n)
    await until(async () => (await state()) === 'running')
    await secondsClosed(1)
    await command({ type: 'change-rate', rate: 300 })
    await until(async () => (await state()) === 'running')
    await secondsClosed(2)
    await command({ type: 'change-rate', rate: 50 })
    await until(async () => (await state()) === 'running')
    await secondsClosed(3)
    await command({ type: 'stop' })
    await until(async () => (await state()) === 'finished')
    expect(states.filter((status) => status !== 'pending-run')).toEqual([
      'running',
      'pending-rate-change',
      'running',
      'pending-rate-change',
      'running',
      'pending-stop',
      'finished',
    ])

    const summary = (await node.tasks.summary('run'))!
    const { planned, started, dropped, lost, completed, cancelled } = summary.ledger
    expect(summary.imbalance).toBeNull()
    expect(planned).toBe(started + dropped + lost)
    expect(started).toBe(completed + cancelled)
    expect(summary.requests.sent).toBe(machine.served)
    expect(summary.points.map(({ atMs }) => atMs)).toEqual(summary.points.map((_, index) => (index + 1) * 1000))
    expect(summary.points.reduce((sum, point) => sum + point.started, 0)).toBe(started)
    // A busy machine adds other events.
    const orders = summary.events.filter(({ kind }) => kind === 'rate-changed' || kind === 'stop-requested')
    expect(orders.map(({ kind, detail }) => [kind, detail['to']])).toEqual([
      ['rate-changed', 300],
      ['rate-changed', 50],
      ['stop-requested', undefined],
    ])
    await node.close()
  })

  test('ends a run after all arrivals of its profile, and keeps the result after a restart', async ({ machine }) => {
    const node = await openSingleNode(machine.path)
    const taskId = await startTask(
      node,
      machine.spec({
        stages: [
          { duration: '1s', target: 100 },
          { duration: '1s', target: 0 }, // the last arrival is due 100 ms before the end
        ],
      }),
      'run',
    )
    await until(async () => (await node.tasks.task(taskId))?.status === 'finished')
    await node.close()
    expect(machine.served).toBe(100)
    const store = openSqliteTaskStore(machine.path)
    const summary = (await store.summary('run'))!
    expect(summary).toMatchObject({
      status: 'finished',
      imbalance: null,
      ledger: { planned: 100, completed: 100, failed: 0 },
    })
    // On a busy machine, the last response can arrive in a third second, which adds a point.
    expect(summary.points.slice(0, 2).map(({ atMs }) => atMs)).toEqual([1000, 2000])
    expect(summary.points.reduce((sum, { completed }) => sum + completed, 0)).toBe(100)
    expect(await store.closeOrphans()).toEqual([])
    await store.close()
  })

  test('ends a run to an unknown host name instead of hanging', async ({ machine }) => {
    const node = await openSingleNode(machine.path)
    const taskId = await startTask(
      node,
      {
        ...machine.spec({ rate: 20, duration: '1s' }),
        request: { method: 'GET', url: 'http://nowhere.invalid/', headers: {} },
      },
      'run',
    )
    await until(async () => ['finished', 'failed'].includes((await node.tasks.task(taskId))?.status ?? ''))
    const summary = (await node.tasks.summary('run'))!
    expect(summary.imbalance).toBeNull()
    expect(summary.statusCodes).toEqual({})
    await node.close()
  })

  test('keeps the recorded results when its process is killed, and shows the run as aborted', async ({ machine }) => {
    await killDuring(machine, machine.spec({ rate: 50, duration: '1m' }))
    const store = openSqliteTaskStore(machine.path)
    expect(await store.closeOrphans()).toEqual(['run'])
    const summary = (await store.summary('run'))!
    expect(summary).toMatchObject({ status: 'aborted', run: { lane: 'http1' } })
    expect(summary.points.length).toBeGreaterThanOrEqual(1)
    expect(summary.ledger.planned).toBe(summary.points.length * 50)
    expect(summary.responseTime.p99).toBeGreaterThan(0)
    expect((await store.tasks()).map(({ status }) => status)).toEqual(['aborted'])
    await store.close()
  })
  test('keeps the results of all scenarios when its process is killed', async ({ machine }) => {
    const spec = machine.spec({ rate: 50, duration: '1m' })
    const scenarios = { browse: { load: spec.load }, buy: { load: { rate: 10, duration: '1s' } } }
    await killDuring(machine, { ...spec, scenarios })
    const store = openSqliteTaskStore(machine.path)
    expect(await store.closeOrphans()).toEqual(['run'])
    const summary = (await store.summary('run'))!
    expect(summary.ledger.planned).toBe(summary.points.length * 50 + 10)
    expect(summary).toMatchObject({
      status: 'aborted',
      scenarios: [
        { name: 'browse', status: 'aborted', ledger: { planned: summary.points.length * 50 } },
        { name: 'buy', status: 'finished', ledger: { planned: 10, completed: 10 } },
      ],
    })
    expect((await store.tasks()).map(({ status }) => status)).toEqual(['aborted'])
    await store.close()
  })
})
