import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { summaryOf } from '../../support/cli.ts'
import { test } from '../../support/cluster-test.ts'
import { startSite } from '../../support/site.ts'

const CUSTOMERS = 24
const ORDERS_EACH = 3
const MOMENT_MS = 2000

test('on one of two workers, clerks with and without code ship each order once, and all customers wait for the same moment', async ({
  cluster,
  terminal,
}) => {
  const shipped = new Map<string, string[]>()
  const url = await startSite(({ path, query }) => {
    if (path === '/ship') shipped.get(query.get('id')!)!.push(query.get('by')!)
    if (path !== '/order') return { json: {} }
    const id = `order-${shipped.size}`
    shipped.set(id, [])
    return { json: { id } }
  })
  const login = { name: 'login', once: 'user', request: { url: `${url}/login` }, thinkTime: '10ms-100ms' }
  const ship = (by: string) => ({ name: 'ship', request: { url: `${url}/ship?by=${by}&id={{step.id}}` } })
  const clerks = { users: 8, duration: '20s' }
  const scenarios = {
    customers: {
      load: { users: CUSTOMERS, iterationsPerUser: ORDERS_EACH },
      steps: [login, { name: 'order', request: { url: `${url}/order` }, extract: { id: '$.id' }, thinkTime: '100ms' }],
      flow: [
        { pauseUntil: `${MOMENT_MS}ms` },
        'order',
        { put: 'orders', value: '{{step.id}}' },
        { pause: '200ms-600ms' },
      ],
    },
    clerks: { load: clerks, steps: [ship('flow')], flow: [{ take: 'orders', as: 'id', wait: '1m' }, 'ship'] },
    coders: {
      // Few users, because threads with code take long to start.
      load: { ...clerks, users: 2 },
      steps: [
        {
          ...ship('code'),
          before: `const id = await pm.queues.take('orders', '1m')
            if (id === undefined) pm.execution.skipRequest()
            pm.variables.set('id', id)`,
          after: "pm.queues.put('invoices', { id: pm.variables.get('id') })",
        },
      ],
    },
  }
  const file = join(cluster.newDataDir(), 'together.json')
  writeFileSync(file, JSON.stringify({ scenarios }))
  const options = { env: { STAMPEDE_ALLOW_SCRIPTS: 'true' }, args: ['--threads', '2'] }
  await Promise.all(['one', 'two'].map((name) => cluster.worker(name, options)))
  const flags = ['--workers', '2', '--no-local-load', '--allow-saturated', '--json']
  const summary = summaryOf(await terminal.run('run', file, ...flags))

  expect(summary.status, summary.reason).toBe('finished')
  const byWhom = [...shipped.values()].flat()
  const [invoices, orders] = summary.requests.queues!
  expect(shipped.size).toBe(CUSTOMERS * ORDERS_EACH)
  expect([...shipped.values()].filter(({ length }) => length > 1)).toEqual([])
  expect(new Set(byWhom)).toEqual(new Set(['flow', 'code']))
  expect(orders).toMatchObject({
    put: shipped.size,
    taken: byWhom.length,
    left: shipped.size - byWhom.length,
    givenUp: 0,
  })
  expect(invoices).toMatchObject({ put: byWhom.filter((by) => by === 'code').length, taken: 0 })
  expect(summary.nodes.filter(({ queues }) => queues?.[1]?.taken)).toHaveLength(1)
  expect(summary.ledger).toMatchObject({ failed: 0, cancelled: 0, lost: 0 })
  expect(summary.ending!.warnings.filter(({ kind }) => kind === 'queue')).toEqual([])
  expect(summary.ending!.remarks).toContainEqual(expect.objectContaining({ text: expect.stringContaining('invoices') }))

  const customers = summary.scenarios![0]!
  const { punctualUsers = 0, lateUsers = 0 } = customers.requests
  expect(punctualUsers + lateUsers).toBe(CUSTOMERS)
  // By the clock of the run, no clerk has had work before the moment.
  const early = summary.points.filter(({ atMs }) => atMs <= MOMENT_MS)
  expect(early.map(({ completed }) => completed)).toEqual([0, 0])
})
