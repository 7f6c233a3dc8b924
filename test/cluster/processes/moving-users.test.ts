import { once } from 'node:events'
import { createServer } from 'node:http'
import { expect, test } from 'vitest'
import { resultOf, startRun, untilEvent, untilSentBy } from '../../support/cluster-runs.ts'
import { expectBalanced } from '../../support/run-expectations.ts'
import { until } from '../../support/until.ts'
import { withCluster } from '../../support/with-cluster.ts'

const USERS = 12
const ITERATIONS = 2405
const ALL = Array.from({ length: ITERATIONS }, (_, i) => i + 1)

/**
 * Runs a test with a cluster and a target that notes the number in each path. The target is slow until `hurry` is called,
 * so the run lasts as long as the test needs.
 */
function withTarget(run) {
  return withCluster(async ({ cluster }) => {
    const numbers = []
    let serviceMs = 500
    const server = createServer({ keepAliveTimeout: 0 }, (request, response) => {
      numbers.push(Number(request.url.slice(1)))
      setTimeout(() => response.end(), serviceMs)
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    try {
      await run({ cluster, numbers, url: `http://127.0.0.1:${server.address().port}`, hurry: () => (serviceMs = 0) })
    } finally {
      server.closeAllConnections()
      server.close()
    }
  })
}

function withUniqueRows(url) {
  return {
    name: 'rows',
    load: { connections: USERS, duration: '10m' },
    data: { rows: { csv: 'rows.csv', mode: 'unique', content: `n\n${ALL.join('\n')}\n` } },
    request: { url: `${url}/{{rows.n}}` },
  }
}

/** Waits until the nodes that took users over have certainly begun to execute them. */
async function untilMoved(serve, runId, node, numbers) {
  await untilEvent(serve, runId, 'shares-moved', node)
  const wanted = numbers.length + 4 * USERS
  await until('further requests', async () => numbers.length >= wanted, { withinMs: 60_000, everyMs: 200 })
}

test.concurrent('virtual users use every unique row once while a node joins and the master leaves', () =>
  withTarget(async ({ cluster, numbers, url, hurry }) => {
    const args = ['--rebalance', 'on-join', '--strategy', 'even']
    const first = await cluster.serve('first', { args })
    await cluster.worker('worker', { args: ['--threads', '2'] })
    await cluster.joined(first, 'first', 'worker')
    const { runId } = await startRun(first, withUniqueRows(url))
    const second = await cluster.serve('second', { args })
    await untilEvent(first, runId, 'node-joined', 'second')
    first.signal('SIGTERM')
    await untilMoved(second, runId, 'first', numbers)
    hurry()
    const summary = await resultOf(second, runId)

    expectBalanced(summary)
    expect(numbers.toSorted((a, b) => a - b)).toEqual(ALL)
    expect(summary.ledger).toMatchObject({ planned: ITERATIONS, completed: ITERATIONS })
  }))

/** Runs a task on two nodes, and kills one of them when both send load. */
async function withKilledWorker({ cluster, numbers, hurry }, spec) {
  const serve = await cluster.serve('console', { args: ['--strategy', 'even'] })
  const worker = await cluster.worker('worker')
  await cluster.joined(serve, 'console', 'worker')
  const { runId } = await startRun(serve, spec)
  await untilSentBy(['console', 'worker'], serve, runId)
  await worker.kill()
  await untilMoved(serve, runId, 'worker', numbers)
  hurry()
  const summary = await resultOf(serve, runId)
  expectBalanced(summary)
  expect(new Set(numbers).size).toBe(numbers.length)
  expect(summary.ledger).toMatchObject({ planned: ITERATIONS, dropped: 0 })
  return summary
}

test.concurrent('another node executes the iterations that a killed node had left, and uses no number twice', () =>
  withTarget(async (parts) => {
    const load = { connections: USERS, requests: ITERATIONS }
    await withKilledWorker(parts, { name: 'numbers', load, request: { url: `${parts.url}/{{seq}}` } })
    expect(parts.numbers.length).toBeGreaterThanOrEqual(ITERATIONS)
  }))

test.concurrent('the unique rows of a killed node are skipped and count as lost, and the other users go on', () =>
  withTarget(async (parts) => {
    const { nodes, reason } = await withKilledWorker(parts, withUniqueRows(parts.url))
    expect(nodes.find(({ name }) => name === 'console').started).toBeGreaterThanOrEqual(1200)
    expect(reason).toMatch(/^Not trustworthy: .* is missing, because worker stopped responding/)
  }))
