import { createHmac } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { serve as serveRequests } from '../../support/answering-server.ts'
import { summaryOf } from '../../support/cli.ts'
import { test } from '../../support/cluster-test.ts'
import { rightsProbe } from '../../support/rights-probe.ts'
import { startSite } from '../../support/site.ts'
import { until } from '../../support/until.ts'

const env = { STAMPEDE_ALLOW_SCRIPTS: 'true' }

test('code runs on the workers that allow it, with few rights and the values of the setup', async ({
  cluster,
  terminal,
}) => {
  const { folder, url, task, expectRefused } = await rightsProbe()
  const chat = await serveRequests()
  const steps = [
    { name: 'create', once: 'setup', request: { url }, after: "pm.collectionVariables.set('shop', { id: 7 })" },
    { name: 'probe', once: 'user', request: { url }, before: "await probe('worker')", onFailure: 'continue' },
    {
      name: 'work',
      request: { url },
      after: "pm.test('shop', () => pm.expect(pm.collectionVariables.get('shop').id).to.equal(7))",
    },
    {
      name: 'tell',
      once: 'teardown',
      request: { url: chat.url, method: 'POST', body: '{{step.text}}' },
      before: "pm.variables.set('text', `${pm.summary.verdict} ${pm.summary.ledger.completed}`)",
    },
  ]
  const file = join(folder, 'task.json')
  writeFileSync(file, JSON.stringify({ ...task, load: { users: 2, iterations: 20 }, steps }))
  await cluster.worker('open', { env })
  await cluster.worker('careful')
  const ended = await terminal.run('run', file, '--workers', '1', '--no-local-load', '--allow-saturated', '--json')
  const { nodes, events, checks, verdict } = summaryOf(ended)
  expect(Object.fromEntries(nodes.map(({ name, started }) => [name, started]))).toEqual({ open: 20, careful: 0 })
  expect(JSON.stringify(events)).toContain('the code of steps only if it is started with --allow-scripts')
  expect(checks).toContainEqual(expect.objectContaining({ expression: 'work: shop', passed: 20, failed: 0 }))
  expect(chat.seen.map(({ body }) => body)).toEqual([`${verdict} 20`])
  expectRefused(['worker'])
})

test('a collection without scripts runs on any worker, also with the random values of Postman', async ({
  cluster,
  terminal,
}) => {
  const { url, seen } = await serveRequests()
  const { folder } = await rightsProbe()
  const file = join(folder, 'cities.json')
  writeFileSync(file, JSON.stringify({ item: [{ name: 'city', request: `${url}?city={{$randomCity}}` }] }))
  await cluster.worker('careful')
  const flags = ['--users', '1', '-n', '2', '--workers', '1', '--no-local-load', '--allow-saturated']
  expect(await terminal.run('run', file, ...flags)).toMatchObject({ code: 0 })
  expect(seen.map(({ path }) => /^\/\?city=\w/.test(path))).toEqual([true, true])
})

const USERS = 20
const SECRET = 'open-sesame-42'
const SCOPES = ['environment', 'collectionVariables', 'globals']

/** Each user draws a name and counts its requests. It gets a ticket, also as a cookie, and keeps that in every scope. */
function signingCollection(url: string): object {
  const script = (listen: string, text: string) => ({ listen, script: { exec: text.split('\n') } })
  const sign = `if (!pm.environment.has('user')) pm.environment.set('user', pm.variables.replaceIn('{{$guid}}'))
    pm.environment.set('count', (pm.environment.get('count') ?? 0) + 1)
    const body = pm.variables.replaceIn(pm.request.body.raw)
    const signature = CryptoJS.HmacSHA256(pm.request.url.getPath() + body, pm.collectionVariables.get('secret'))
    pm.request.headers.upsert({ key: 'X-Signature', value: signature.toString() })`
  const keep = `${SCOPES.map((scope) => `pm.${scope}.set('${scope}Ticket', pm.response.json().ticket)`).join('\n')}
    setTimeout(() => {}, 500)`
  const request = (path: string, more: object) => ({
    method: 'POST',
    url: url + path,
    body: { mode: 'raw', raw: JSON.stringify({ user: '{{user}}', count: '{{count}}', ...more }) },
  })
  return {
    info: { name: 'signed', schema: 'https://schema.getpostman.com/json/collection/v2.1.0/collection.json' },
    variable: [{ key: 'secret', value: SECRET }],
    event: [script('prerequest', sign), script('test', "pm.test('accepted', () => pm.response.to.have.status(200))")],
    item: [
      { name: 'ticket', request: request('/ticket', {}), event: [script('test', keep)] },
      { name: 'order', request: request('/order', { tickets: SCOPES.map((scope) => `{{${scope}Ticket}}`) }) },
    ],
  }
}

test('a collection that signs its requests outlives the master, and its users keep their own variables', async ({
  cluster,
  terminal,
}) => {
  const counts = new Map<string, number>()
  const refused: string[] = []
  let requests = 0
  const url = await startSite(({ path, text, headers, cookies }) => {
    const { user, count, tickets = [] } = JSON.parse(text) as { user: string; count: string; tickets?: string[] }
    const isSigned =
      headers['x-signature'] ===
      createHmac('sha256', SECRET)
        .update(path + text)
        .digest('hex')
    const isOwn = Number(count) === (counts.get(user) ?? 0) + 1 && tickets.every((one) => one === cookies['ticket'])
    counts.set(user, Number(count))
    if (!isSigned || !isOwn) refused.push(text)
    const ticket = `t${++requests}`
    return { status: isSigned && isOwn ? 200 : 403, json: { ticket }, headers: { 'set-cookie': `ticket=${ticket}` } }
  })
  const file = join(cluster.newDataDir(), 'signed.postman.json')
  writeFileSync(file, JSON.stringify(signingCollection(url)))
  const secured = { STAMPEDE_SECRET: 'protects the key of the collection' }
  Object.assign(terminal.options.env, secured)
  // It executes no code, so all users live on the other two.
  const master = await cluster.worker('master', { priority: 9, env: secured, args: ['--may-lead'] })
  await cluster.untilMaster('master')
  await Promise.all(
    ['one', 'two'].map((name) => cluster.worker(name, { env: { ...env, ...secured }, args: ['--may-lead'] })),
  )

  const load = ['--users', `${USERS}`, '--duration', '10m', '--allow-saturated']
  const running = terminal.run('run', file, ...load, '--workers', '2', '--no-local-load', '--json')
  await Promise.race([running, until('some iterations', async () => counts.size === USERS && requests > 6 * USERS)])
  await master.kill()
  await cluster.masterOtherThan('master')
  const before = requests
  await until('further iterations', async () => requests > before + 6 * USERS)
  await terminal.stopAll()
  const summary = summaryOf(await running)

  expect(refused).toEqual([])
  expect(counts.size).toBe(USERS)
  expect(summary).toMatchObject({ status: 'finished', ledger: { failed: 0, lost: 0 }, requests: { sent: requests } })
  expect(summary.nodes.flatMap(({ name, started }) => (started > 0 ? [name] : [])).sort()).toEqual(['one', 'two'])
  expect(summary.events).toContainEqual(expect.objectContaining({ kind: 'master-changed' }))
})
