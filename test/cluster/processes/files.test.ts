import { randomBytes } from 'node:crypto'
import { appendFileSync, existsSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { runCli, summaryOf } from '../../support/cli.ts'
import { test } from '../../support/cluster-test.ts'
import { startNarrowLink } from '../../support/narrow-link.ts'
import { startReceivingShop, writeLargeProject } from '../../support/travelling-files.ts'
import { until } from '../../support/until.ts'

const FLAGS = ['--no-local-load', '--allow-saturated', '--json']
const filesIn = (dataDir: string): string[] =>
  existsSync(join(dataDir, 'files')) ? readdirSync(join(dataDir, 'files')) : []

test('large files reach the workers once, although one is killed meanwhile', async ({ cluster, terminal }) => {
  const [shop, link] = [await startReceivingShop(), await startNarrowLink(cluster.redis.port, 4e6, 10)]
  onTestFinished(() => [shop, link].forEach((one) => one.close()))
  const cwd = cluster.newDataDir()
  const project = writeLargeProject(cwd, shop.url, { rows: 20e6, upload: 10e6, opened: 7e6 })
  const run = (...args: string[]) => runCli([...args, '--redis', link.url], { ...terminal.options, cwd })
  const options = { args: ['--may-lead', '--allow-scripts', '--strategy', 'even'] }
  const second = { ...options, dataDir: cluster.newDataDir() }
  const [, victim] = await Promise.all([cluster.worker('one', options), cluster.worker('two', second)])

  const running = run('run', 'task.json', '--workers', '2', ...FLAGS)
  await Promise.race([running, until('a part of a file', async () => filesIn(second.dataDir).length > 0)])
  await victim.kill()
  await cluster.worker('two', second)
  const first = await running
  expect(summaryOf(first)).toMatchObject({ status: 'finished', ledger: { completed: 44, failed: 0, lost: 0 } })
  expect(summaryOf(first).nodes.filter(({ started }) => started > 0)).toHaveLength(2)
  expect(first.stderr).toMatch(/Sending files to the workers: [\d.]+ .?B of \d\d\.0 MB/)
  expect(shop.seen.rows.splice(0).sort()).toEqual(project.rows)
  expect(shop.seen.uploads.splice(0)).toEqual(Array(4).fill(project.upload))

  const script = summaryOf(await run('run', 'script.js', '--workers', '2', ...FLAGS))
  expect(script.nodes.filter(({ started }) => started > 0)).toHaveLength(2)
  expect(shop.seen.uploads.splice(0)).toEqual(Array(4).fill(project.opened))

  // A new worker gets the files from the others. The starter sends each file until one of them takes over, which can take a
  // second. On a slow link, that is a small part of the 30 MB, also on a busy machine.
  await cluster.worker('three', options)
  const slow = await startNarrowLink(cluster.redis.port, 400_000, 10)
  onTestFinished(() => slow.close())
  const third = ['run', 'task.json', '--workers', '3', ...FLAGS, '--redis', slow.url]
  expect(summaryOf(await runCli(third, { ...terminal.options, cwd })).ledger.completed).toBe(44)
  expect(shop.seen.rows.splice(0).sort()).toEqual(project.rows)
  expect(slow.carried.up).toBeLessThan(5e6)
  await expect.poll(() => cluster.operator.keys('*:files:*')).toEqual([])
}, 180_000)

test('task start stays until the workers have the files, and a changed file is never replaced by its old copy', async ({
  cluster,
  terminal,
}) => {
  const shop = await startReceivingShop()
  onTestFinished(() => shop.close())
  const cwd = cluster.newDataDir()
  const project = writeLargeProject(cwd, shop.url, { rows: 5e6, upload: 5e6, opened: 0 })
  const run = (...args: string[]) => runCli(args, { ...terminal.options, cwd })
  await cluster.worker('one', { args: ['--may-lead', '--allow-scripts'] })
  expect(await run('task', 'create', 'task.json')).toMatchObject({ code: 0 })
  expect(await run('task', 'start', 'large')).toMatchObject({ code: 0 })
  await until('all requests', async () => shop.seen.rows.length + shop.seen.uploads.length === 44)
  expect(shop.seen.rows.sort()).toEqual(project.rows)

  await until('the end', async () => (await terminal.outputOf('task', 'list')).includes('finished'))
  appendFileSync(join(cwd, 'video.bin'), 'more')
  expect(await run('task', 'start', 'large')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('video.bin has changed'),
  })
})

test('a task with 3.5 MB of rows crosses a slow link in pieces, with progress', async ({
  cluster,
  terminal,
  nginx,
}) => {
  const link = await startNarrowLink(cluster.redis.port, 600_000, 50)
  onTestFinished(() => link.close())
  const cwd = cluster.newDataDir()
  const rows = Array.from({ length: 35_000 }, (_, i) => `${i},${randomBytes(46).toString('hex')}\n`)
  writeFileSync(join(cwd, 'rows.csv'), `id,text\n${rows.join('')}`)
  await cluster.worker('far', { through: link.url })
  const args = ['run', `${nginx.url}?{{rows.id}}`, '--csv', 'rows=rows.csv', '-n', '20', '--redis', link.url, ...FLAGS]
  const ended = await runCli(args, { ...terminal.options, cwd })
  expect(summaryOf(ended).ledger).toMatchObject({ completed: 20, lost: 0 })
  // Encrypted, it is a third larger.
  expect(ended.stderr).toMatch(/Sending the task to Redis: [\d.]+ .B of 4\.\d+ MB/)
  // The task as a whole would fill the queue for 6 s. `link-pace.test.ts` checks how short the queue stays.
  expect(link.longestWaitMs).toBeLessThan(5000)
})
