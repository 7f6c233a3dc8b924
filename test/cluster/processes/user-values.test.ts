import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { summaryOf } from '../../support/cli.ts'
import { test } from '../../support/cluster-test.ts'
import { temporaryFolder } from '../../support/folder.ts'
import { startSite } from '../../support/site.ts'

test('users of two scenarios on two machines keep their own values, and their counts reach the result', async ({
  cluster,
  terminal,
}) => {
  const paths = new Map<string, string[]>()
  const url = await startSite(({ path, headers }) => {
    const own = paths.get(headers['x-device']!) ?? []
    paths.set(headers['x-device']!, [...own, path.slice(1)])
    return { status: own.length === 2 ? 401 : 200, json: { token: 'abc' } }
  })
  const step = (name: string, more: object) => ({ name, request: { url: `{{env.SHOP}}/${name}` }, ...more })
  const load = { users: 4, iterationsPerUser: 2 }
  const task = {
    draw: { device: { value: '{{uuid}}', once: 'user' } },
    headers: { 'x-device': '{{draw.device}}', 'x-cart': '{{step.cart}}' },
    relogin: { status: 401 },
    steps: [
      step('login', { once: 'user', extract: { token: '$.token' } }),
      step('refresh', { once: 'refresh', extract: { token: '$.token' } }),
      step('orders', { extract: { cart: '$.cart or keep' }, thinkTime: '100ms' }),
    ],
    scenarios: { one: { load }, two: { load } },
  }
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  const file = join(folder.path, 'task.json')
  writeFileSync(file, JSON.stringify(task))
  const environments = { schema: 'stampede.environments/1', environments: { qa: { variables: { SHOP: url } } } }
  writeFileSync(join(folder.path, 'stampede.environments.yaml'), JSON.stringify(environments))
  await cluster.worker('worker')
  const ended = await terminal.run('run', file, '--environment', 'qa', '--workers', '1', '--allow-saturated', '--json')
  const { nodes, requests, errors } = summaryOf(ended)
  expect(nodes.filter(({ started }) => started > 0)).toHaveLength(2)
  expect([...paths.values()].map((own) => own.join(' '))).toEqual(Array(8).fill('login orders orders refresh orders'))
  expect([requests.refreshes, errors]).toEqual([8, []])
})
