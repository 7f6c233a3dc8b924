import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { serve } from '../support/answering-server.ts'
import { startCli, summaryOf, WITHOUT_NAME_SERVER } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'

const folder = temporaryFolder()
afterAll(() => folder.remove())

/** A store of items, in which every fifth read fails. `/locked` always does. */
async function store() {
  const items = new Set<number>()
  const counts = { created: 0, reads: 0, deletes: 0 }
  const { url } = await serve(({ method, path }) => {
    if (path === '/locked') return [423, '{}']
    if (method === 'GET') return [++counts.reads % 5 === 0 ? 500 : 200, '{}']
    if (method === 'POST') return [201, JSON.stringify({ id: (items.add(++counts.created), counts.created) })]
    counts.deletes++
    return [items.delete(Number(path.split('/')[2])) ? 200 : 404, '{}']
  })
  const item = `${url}items/{{step.id}}`
  const steps = (read: object = {}, create: object = { extract: { id: '$.id' } }) => [
    { name: 'create', request: { method: 'POST', url: `${url}items` }, ...create },
    { name: 'read', request: { url: item }, ...read },
    { name: 'delete', request: { method: 'DELETE', url: item }, cleanup: true },
  ]
  return { url, items, counts, steps }
}

function stampede(command: 'run' | 'try' | 'capacity', task: object, ...flags: string[]) {
  writeFileSync(join(folder.path, 'task.yaml'), JSON.stringify({ load: { users: 5, iterations: 60 }, ...task }))
  return startCli([command, 'task.yaml', ...(command === 'run' ? ['--json'] : flags)], {
    dataDir: join(folder.path, 'data'),
    cwd: folder.path,
    env: { NODE_OPTIONS: WITHOUT_NAME_SERVER },
  })
}

test('no item stays when reads fail', async () => {
  const { items, counts, steps } = await store()
  const { ledger, requests } = summaryOf(await stampede('run', { steps: steps() }).ended)
  expect([items.size, counts.deletes, ledger.failed, requests.missedCleanups]).toEqual([0, 60, 12, undefined])
})

test.each([
  ['DELETE', 2, undefined],
  ['POST', 1, 1],
])('a cleanup with %s is sent %i times if the server closes the connection after an error', async (method, ...want) => {
  const spoiled = new WeakSet<object>()
  let cleanups = 0
  await using server = createServer(({ url, socket }, response) => {
    if (url === '/clean') cleanups++
    if (spoiled.has(socket)) return void socket.end()
    if (url === '/fail') spoiled.add(socket)
    response.writeHead(url === '/fail' ? 503 : 200).end()
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`
  const steps = [
    { name: 'fail', request: { url: `${url}fail` } },
    { name: 'clean', request: { method, url: `${url}clean` }, cleanup: true },
  ]
  const { requests } = summaryOf(await stampede('run', { load: { users: 1, iterations: 1 }, steps }).ended)
  expect([cleanups, requests.missedCleanups]).toEqual(want)
})

test('the id that code has set is used once, and not in the next iteration', async () => {
  const { items, counts, steps } = await store()
  const before = 'if (pm.info.iteration % 2 === 1) throw new Error("no")'
  const after = 'pm.environment.set("id", pm.response.json().id)'
  await stampede('run', { load: { users: 1, iterations: 20 }, steps: steps({}, { before, after }) }).ended
  expect([items.size, counts.created, counts.deletes]).toEqual([0, 10, 10])
})

test('a stop cleans up in each scenario, and the result counts what has failed', async () => {
  const { url, items, counts, steps } = await store()
  const load = { users: 2, duration: '1h' }
  const unlock = { name: 'unlock', request: { method: 'DELETE', url: `${url}locked` }, cleanup: true }
  const scenario = { load, steps: steps({ thinkTime: '10m' }).toSpliced(2, 0, unlock) }
  const { child, ended } = stampede('run', { load: undefined, scenarios: { one: scenario, two: scenario } })
  await expect.poll(() => counts.reads, { timeout: 60_000 }).toBe(4)
  child.kill('SIGINT')
  const summary = summaryOf(await ended)
  expect([items.size, counts.deletes, summary.requests.missedCleanups]).toEqual([0, 4, 4])
  expect(JSON.stringify(summary)).toContain('records may be left')
})

test('a search that is stopped cleans up, and says what has failed', async () => {
  const { url, items, counts, steps } = await store()
  const unlock = { name: 'unlock', request: { method: 'DELETE', url: `${url}locked` }, cleanup: true }
  const task = { load: { users: 1, duration: '1m' }, steps: [...steps({ thinkTime: '1m' }), unlock] }
  const { child, ended } = stampede('capacity', task, '--by', 'users', '--ceiling', '2', '-l', 'p95<1s')
  await expect.poll(() => counts.reads, { timeout: 60_000 }).toBeGreaterThan(0)
  child.kill('SIGINT')
  expect((await ended).stdout).toContain(`Cleanup steps failed or could not run (${counts.created})`)
  expect(items.size).toBe(0)
})

test('try takes every branch, and does not call a task passed without naming what it has left out', async () => {
  const { url, items, steps } = await store()
  const others = ['browse', 'audit'].map((name) => ({ name, request: { url: url + name } }))
  const branch = ['create', 'read', { if: 'step.id == 0', do: ['audit'] }, 'delete']
  const flow = [{ choose: [{ weight: 1000, do: ['browse'] }, { do: branch }] }]
  const { stdout, code } = await stampede('try', { steps: [...steps(), ...others], flow }).ended
  expect(
    stdout
      .split('\n')
      .filter((line) => /^\S/.test(line))
      .map((line) => line.split('  ')[0]),
  ).toEqual([
    'Iteration',
    '✓ browse',
    'Iteration 2 (another branch)',
    '✓ create',
    '✓ read',
    '✓ delete',
    'Not reached, and so not tried: audit.',
    '✓ PASSED, except for the steps that were not reached',
  ])
  expect([code, items.size]).toEqual([0, 0])
})
