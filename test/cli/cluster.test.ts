import { describe, expect, vi } from 'vitest'
import type { Run } from '../../src/shared/results/run.ts'
import type { Task } from '../../src/shared/task/task.ts'
import type { Summary } from '../../src/shared/results/summary.ts'
import { runCli, startCli, summaryOf } from '../support/cli.ts'
import { test, type Terminal } from '../support/cluster-test.ts'
import type { Nginx } from '../support/nginx.ts'
import { TIMEOUT, until, wait } from '../support/until.ts'
import { expectAddsUp } from './ledger.ts'

async function create({ options }: Terminal, { url }: Nginx, rate: string, duration: string): Promise<Task> {
  const input = JSON.stringify({
    schema: 'stampede.task/1',
    name: 'ordered',
    load: { rate, duration },
    request: { url },
  })
  return JSON.parse((await runCli(['task', 'create', '-', '--json'], { ...options, input })).stdout) as Task
}

async function task(terminal: Terminal, id: string): Promise<Task> {
  return JSON.parse(await terminal.outputOf('task', 'show', id, '--json')) as Task
}

describe.concurrent('commands on a cluster', () => {
  test('start, rate and stop control a run from another terminal', async ({ cluster, nginx, terminal }) => {
    const serve = await cluster.serve('desk')
    const worker = await cluster.worker('w1')
    await cluster.joined(serve, 'desk', 'w1')
    const before = await nginx.requests()
    const { id } = await create(terminal, nginx, '100/s', '5m')
    expect(await terminal.outputOf('task', 'start', 'ordered')).toContain('Starting ordered on the cluster, run ')
    await worker.waitForOutput(/run ordered started/)
    await until('the run is running', async () => (await task(terminal, id)).status === 'running')
    expect(await terminal.outputOf('rate', 'ordered', '300')).toBe('Changing ordered to 300 req/s.\n')
    await until('the change of rate is done', async () => (await task(terminal, id)).status === 'running')
    expect(await terminal.outputOf('stop')).toBe('Stopping ordered.\n')
    await worker.waitForOutput(/run ordered ended/)
    await until('the task has ended', async () => (await task(terminal, id)).status === 'finished')
    const [run] = JSON.parse(await terminal.outputOf('history', '--json')) as Run[]
    const summary = JSON.parse(await terminal.outputOf('history', run?.id ?? '', '--json')) as Summary
    expectAddsUp(summary)
    expect(summary.nodes.map(({ name }) => name).sort()).toEqual(['desk', 'w1'])
    expect(summary.events.map(({ kind }) => kind)).toEqual(expect.arrayContaining(['rate-changed', 'stop-requested']))
    expect((await nginx.requests()) - before).toBe(summary.requests.sent)
    expect(await terminal.outputOf('task', 'delete', 'ordered')).toBe(
      'Deleted ordered. Its runs remain in the history.\n',
    )
  })

  test('run takes part in the load, waits for the requested workers, and accounts for every planned request', async ({
    cluster,
    nginx,
    terminal,
  }) => {
    await Promise.all([cluster.worker('w1'), cluster.worker('w2')])
    const before = await nginx.requests()
    const ended = await terminal.run('run', nginx.url, '-r', '600', '-d', '4s', '--workers', '2', '--json')
    const summary = summaryOf(ended)
    expectAddsUp(summary)
    expect(summary.ledger.planned).toBe(2400)
    expect(summary.nodes.map(({ name }) => name)).toEqual(expect.arrayContaining(['w1', 'w2']))
    expect(summary.nodes).toHaveLength(3)
    expect(summary.nodes.every(({ started }) => started > 0)).toBe(true)
    expect((await nginx.requests()) - before).toBe(summary.requests.sent)
    expect([0, 98]).toContain(ended.code)

    // The result is also stored locally, without the cluster.
    const kept = await runCli(['history', summary.run.id, '--json'], { dataDir: terminal.options.dataDir })
    expect(summaryOf(kept)).toMatchObject({ run: { id: summary.run.id }, ledger: summary.ledger, nodes: summary.nodes })
  })

  test('run stops on every node at Ctrl-C and still prints the summary', async ({ cluster, nginx, terminal }) => {
    const worker = await cluster.worker('w1')
    const before = await nginx.requests()
    const run = startCli(
      ['run', nginx.url, '-r', '200', '-d', '5m', '--workers', '1', '--name', 'cut', '--json'],
      terminal.options,
    )
    await worker.waitForOutput(/run cut started/)
    await until('requests', async () => (await nginx.requests()) > before)
    run.child.kill('SIGINT')
    const ended = await run.ended
    expect(ended.code).toBe(130)
    const summary = summaryOf(ended)
    expectAddsUp(summary)
    expect((await nginx.requests()) - before).toBe(summary.requests.sent)
    await worker.waitForOutput(/run cut ended/)
  })

  test('stop --all stops workers while there is no master', async ({ cluster, nginx, terminal }) => {
    const serve = await cluster.serve('desk')
    const worker = await cluster.worker('w1')
    await cluster.joined(serve, 'desk', 'w1')
    const { id } = await create(terminal, nginx, '200/s', '5m')
    await terminal.outputOf('task', 'start', id)
    await worker.waitForOutput(/run ordered started/)
    await serve.kill()
    await until('there is no master', async () => (await cluster.master()) === null)
    expect(await terminal.outputOf('stop', '--all')).toBe('Stopping ordered.\n')
    await worker.waitForOutput(/run ordered ended/)
    const stopped = await nginx.requests()
    await wait(1500)
    expect(await nginx.requests()).toBe(stopped)
    expect((await task(terminal, id)).status).toBe('pending-stop')
    expect((await terminal.run('stop')).stderr).toBe('Nothing is running.\n')
  })

  test('run prints the command that stops its workers after it was killed as master', async ({
    cluster,
    nginx,
    terminal,
  }) => {
    const worker = await cluster.worker('w1')
    const run = startCli(
      ['run', nginx.url, '-r', '20', '-d', '5m', '--workers', '1', '--name', 'cut'],
      terminal.options,
    )
    await worker.waitForOutput(/run cut started/)
    await run.waitForOutput(/stampede stop \w+\W/)
    run.child.kill('SIGKILL')
    expect((await run.ended).stderr).toMatch(/warning: No other node can take over as master.*stampede stop/s)
    const [, runId = ''] = /stampede stop (\w+)/.exec((await run.ended).stderr) ?? []
    expect(await terminal.outputOf('stop', runId)).toBe('Stopping cut.\n')
    await worker.waitForOutput(/run cut ended/)
  })

  test('task start without a master says so, and the next master starts the run', async ({
    cluster,
    nginx,
    terminal,
  }) => {
    await create(terminal, nginx, '100/s', '1s')
    expect(await terminal.outputOf('task', 'start', 'ordered')).toContain(
      'The cluster has no master at the moment; the run fails unless one appears within 50 s.',
    )
    const serve = await cluster.serve('desk')
    await until('the run is over', async () =>
      (await serve.call('task.list', {})).every((row) => row.task.status === 'finished'),
    )
  })

  test('nodes lists role and state of each node, names the master, and marks silent nodes', async ({
    cluster,
    terminal,
  }) => {
    const serve = await cluster.serve('desk')
    await cluster.sentinel('s1')
    const gone = await cluster.worker('w1')
    await cluster.joined(serve, 'desk', 'w1')
    await until('there is a master', async () => cluster.master())
    await gone.kill()
    // A node that stalls is silent too, for that time.
    await vi.waitFor(async () => {
      const facts = JSON.parse(await terminal.outputOf('nodes', '--json')) as {
        master: { name: string }
        nodes: { info: { name: string; role: string }; isMaster: boolean; state: string }[]
      }
      expect(facts.master.name).toBe('desk')
      expect(
        facts.nodes.map(({ info, isMaster, state }) => [info.name, info.role, isMaster, state === 'silent']),
      ).toEqual([
        ['desk', 'auto', true, false],
        ['w1', 'worker', false, true],
        ['s1', 'sentinel', false, false],
      ])
    }, TIMEOUT)
    const table = await until('a table in which only w1 is silent', async () => {
      const text = await terminal.outputOf('nodes')
      return !/ (desk|s1) .*✕ silent /.test(text) && text
    })
    expect(table).toMatch(
      /^1 load node at redis:\/\/127\.0\.0\.1:\d+\. desk is master \(epoch \d+\)\. 1 sentinel; start 2 more\.\n/,
    )
    expect(table).toMatch(
      / Name +Role +State +CPU +Memory +Loop lag +RTT +Load +Prio +Version\n desk +master\+worker +[●▲] (ok|overloaded) /,
    )
    expect(table).toMatch(/ w1 +worker +✕ silent /)
    expect(table).not.toContain('\u001b')
  })

  test('doctor checks each step of the connection to Redis', async ({ terminal }) => {
    const { stdout } = await terminal.run('doctor')
    expect(stdout).toMatch(/^ – redis dns .*\n.*\n – redis tls /m)
    for (const step of ['tcp', 'auth', 'server', 'policy', 'secret', 'commands', 'scripts', 'pubsub'])
      expect(stdout).toMatch(new RegExp(`^ [✓▲] redis ${step} `, 'm'))
  })
})

describe.concurrent('cluster node', () => {
  test('leaves the cluster at the first SIGTERM with exit code 0', async ({ cluster }) => {
    const worker = await cluster.worker('w1')
    const sentinel = await cluster.sentinel('s1')
    const serve = await cluster.serve('desk')
    for (const node of [worker, sentinel, serve]) node.signal('SIGTERM')
    for (const node of [worker, sentinel, serve]) expect(await node.ended).toMatchObject({ code: 0 })
    expect(await cluster.nodes()).toEqual([])
    expect(await cluster.master()).toBeNull()
  })

  test('keeps its id after a restart, and a second node on the same data folder gets another id', async ({
    cluster,
  }) => {
    const dataDir = cluster.newDataDir()
    const first = await cluster.worker('w1', { dataDir })
    const second = await cluster.worker('w2', { dataDir })
    const ids = async (): Promise<Record<string, string>> =>
      Object.fromEntries((await cluster.nodes()).map(({ name, id }) => [name, id]))
    const before = await until('both are listed', async () => {
      const now = await ids()
      return Object.keys(now).length === 2 && now
    })
    expect(before['w1']).not.toBe(before['w2'])
    await Promise.all([first.kill(), second.kill()])
    await cluster.worker('w1', { dataDir })
    await cluster.worker('w2', { dataDir })
    expect(
      await until('both are listed', async () => {
        const now = await ids()
        return Object.keys(now).length === 2 && now
      }),
    ).toEqual(before)
  })

  test('prints the master and its own state as plain lines', async ({ cluster }) => {
    const worker = await cluster.worker('w1')
    await worker.waitForOutput(/^w1 joined redis:\/\/127\.0\.0\.1:\d+ as worker, no master yet$/m)
    await cluster.serve('desk')
    await worker.waitForOutput(/^\d\d:\d\d:\d\d master desk \(epoch \d+\)$/m)
    await worker.waitForOutput(/^\d\d:\d\d:\d\d idle$/m)
    expect(worker.printed()).not.toContain('\u001b')
  })
})
