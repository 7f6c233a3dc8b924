import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { parse } from 'yaml'
import { runCli, startCli, summaryOf } from '../../support/cli.ts'
import { test } from '../../support/cluster-test.ts'
import type { NodeProcess } from '../../support/node-process.ts'
import { accessRules } from '../../../src/main/backend/redis/link/access-rules.ts'

const FLAGS = ['--no-local-load', '--allow-saturated', '--json']
const codesOf = (workers: NodeProcess[]) => Promise.all(workers.map(async ({ ended }) => (await ended).code))

test('workers end after the last scenario, with the run stored and all lines logged', async ({
  cluster,
  nginx,
  terminal,
}) => {
  const workers = await Promise.all([
    cluster.worker('master', { args: ['--may-lead', '--exit-after-run'] }),
    cluster.worker('other', { env: { STAMPEDE_EXIT_AFTER_RUN: 'true' } }),
    cluster.worker('spare', { args: ['--exit-after-run'] }),
  ])
  await cluster.untilMaster('master')
  await terminal.outputOf('drain', 'spare')
  const [cwd, request] = [cluster.newDataDir(), { url: nginx.url }]
  const steps = [
    { name: 'before', once: 'setup', request },
    { name: 'after', once: 'teardown', request },
    { name: 'login', once: 'user', request },
    { name: 'list', request, thinkTime: '100ms' },
  ]
  const task = {
    schema: 'stampede.task/1',
    name: 'shop',
    scenarios: {
      first: { load: { rate: 20, duration: '1s' }, request },
      second: { load: { users: 4, duration: '1s', after: ['first'] }, steps },
    },
  }
  writeFileSync(join(cwd, 'shop.json'), JSON.stringify(task))
  const args = ['run', 'shop.json', '--workers', '2', '--request-log', 'log.csv', ...FLAGS]
  const { requests, run, status } = summaryOf(await runCli(args, { ...terminal.options, cwd }))

  expect(await codesOf(workers)).toEqual([0, 0, 0])
  // Setup and teardown are not part of the result.
  expect([status, await nginx.requests()]).toEqual(['finished', requests.sent + 2])
  expect(readFileSync(join(cwd, 'log.csv'), 'utf8').match(/,(first|second),/g)).toHaveLength(requests.sent + 2)
  expect(await cluster.nodes()).toEqual([])
  expect(await terminal.outputOf('history', '--json')).toContain(run.id)
})

test('the matrix of the manual: two pipelines keep their workers apart, and all jobs end', async ({
  cluster,
  nginx,
}) => {
  await cluster.operator.call('ACL', 'SETUSER', 'ci', 'on', '>password', ...accessRules('ci-*'))
  const { jobs } = parse(readFileSync(new URL('../../../examples/ci/github-matrix.yml', import.meta.url), 'utf8'))
  const cwd = cluster.newDataDir()
  const task = {
    schema: 'stampede.task/1',
    name: 'orders',
    load: { rate: 20, duration: '1s' },
    request: { url: nginx.url },
  }
  writeFileSync(join(cwd, 'load.yaml'), JSON.stringify(task))
  const start = (job: string, pipeline: number, ...flags: string[]) => {
    const line = (jobs[job].steps.at(-1).run as string)
      .replace('${{ matrix.n }}', String(pipeline))
      .replace('https://staging.example.com', new URL(nginx.url).origin)
      .replace('--workers 4', '--workers 1')
    const env = {
      STAMPEDE_REDIS_URL: cluster.redis.url.replace('//', '//ci:password@'),
      STAMPEDE_SECRET: 'a secret of all pipelines, long enough',
      STAMPEDE_NAMESPACE: `ci-${pipeline}-1`,
    }
    return startCli([...line.split(' ').slice(1), ...flags], { dataDir: cluster.newDataDir(), cwd, env })
  }
  // In the first pipeline the worker is early, in the second the test.
  const early = [start('worker', 1), start('test', 2, '--allow-saturated', '--json')] as const
  await Promise.all([early[0].waitForOutput(/joined/), early[1].waitForOutput(/Waiting for 1 worker/)])
  const late = [start('test', 1, '--allow-saturated', '--json'), start('worker', 2)] as const
  const ended = await Promise.all([late[0], early[1], early[0], late[1]].map((job) => job.ended))

  expect(ended.map(({ code }) => code)).toEqual([0, 0, 0, 0])
  const senders = ended.slice(0, 2).map((one) => summaryOf(one).nodes.map(({ name, started }) => [name, started]))
  expect(senders).toEqual([[['worker-1', 20]], [['worker-2', 20]]])
  expect(await nginx.requests()).toBe(40)
})

test('a worker ends if the run cannot start, if none comes, and if it cannot join', async ({
  cluster,
  nginx,
  terminal,
}) => {
  const worker = await cluster.worker('one', { args: ['--exit-after-run'] })
  expect(await terminal.run('run', nginx.url, '--workers', '2', '--workers-timeout', '3s')).toMatchObject({ code: 3 })
  expect(await worker.ended).toMatchObject({ code: 0, stdout: expect.stringContaining('leaving: the run is over') })

  const idle = await cluster.worker('late', { args: ['--exit-after-run', '--exit-when-idle', '5s'] })
  expect(await idle.ended).toMatchObject({ code: 0, stdout: expect.stringContaining('leaving: no run for 5s') })

  await cluster.redis.stop()
  expect(await terminal.run('worker', '--exit-when-idle', '1s')).toMatchObject({
    code: 3,
    stderr: expect.stringContaining('could not join its cluster in 1s'),
  })
  expect(await terminal.run('run', 'a.js', '--execution-segment', '0:1/2')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('"Workers in a matrix" in: stampede docs ci'),
  })
})
