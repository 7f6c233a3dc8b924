import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect } from 'vitest'
import { summaryOf } from '../../support/cli.ts'
import { resultOf, startRun, stopRun, untilEvent, untilRateIs, untilSentBy } from '../../support/cluster-runs.ts'
import { test } from '../../support/cluster-test.ts'
import { startCountingTarget } from '../../support/counting-target.ts'
import { expectBalanced } from '../../support/run-expectations.ts'

test('a script runs on the workers that allow it, if they are as many as --workers', async ({ cluster, terminal }) => {
  const target = await startCountingTarget()
  const folder = mkdtempSync(join(tmpdir(), 'stampede-scripts-'))
  const script = join(folder, 'load.js')
  // Workers get the address only if they find a computed module, and the file that it opens for the script.
  mkdirSync(join(folder, 'lib'))
  writeFileSync(join(folder, 'lib', 'read.js'), 'exports.read = (path) => open(path)')
  writeFileSync(join(folder, 'url.txt'), target.url)
  writeFileSync(
    script,
    `import http from 'k6/http'
    export const options = { vus: 4, iterations: 400 }
    const url = require('./lib/' + 'read.js').read('./url.txt')
    export default () => http.get(url)`,
  )
  try {
    await cluster.worker('open', { env: { STAMPEDE_ALLOW_SCRIPTS: 'true' } })
    await cluster.worker('careful')
    const refused = await terminal.run('run', script, '--workers', '2')
    expect([refused.code, await target.count()], refused.stderr).toEqual([3, 0])
    expect(refused.stdout).toContain('1 of 2 required workers')
    const ended = await terminal.run('run', script, '--workers', '1', '--no-local-load', '--json')
    const { status, ledger, nodes, events } = summaryOf(ended)
    expect(status, ended.stderr).toBe('finished')
    expect(ledger).toMatchObject({ planned: 400, completed: 400, failed: 0, lost: 0 })
    expect(await target.count()).toBe(400)
    expect(Object.fromEntries(nodes.map(({ name, started }) => [name, started]))).toEqual({ open: 400, careful: 0 })
    expect(events).toContainEqual(
      expect.objectContaining({
        kind: 'node-lost',
        detail: expect.objectContaining({
          node: 'careful',
          reason: expect.stringContaining('only if it is started with --allow-scripts'),
        }),
      }),
    )
  } finally {
    rmSync(folder, { recursive: true })
    await target.stop()
  }
})

test('the console has the log of all workers and scenarios, and keeps it out of exported results', async ({
  cluster,
}) => {
  const env = { STAMPEDE_ALLOW_SCRIPTS: 'true', STAMPEDE_SECRET: 'protects the key' }
  const serve = await cluster.serve('console', { env, args: ['--strategy', 'even'] })
  await cluster.worker('one', { env })
  await cluster.joined(serve, 'console', 'one')
  const source = `const load = { executor: 'per-vu-iterations', vus: 2, iterations: 1 }
    export const options = { scenarios: { a: load, b: load } }
    export default () => console.log('logged', 'key', __ENV.API_KEY)`
  const script = { file: 'log.js', modules: { 'log.js': source }, env: { API_KEY: 'open-sesame' } }
  const { runId: id } = await startRun(serve, (await serve.call('import.script', { script })).spec)
  const summary = await resultOf(serve, id)
  const { scriptLog, nodes } = await serve.call('run.get', { id })
  const names = new Map(nodes.map((node) => [node.id, node.name]))
  expect(
    scriptLog?.lines.map(({ nodeId, scenario, text }) => `${names.get(nodeId!)} ${scenario}: ${text}`).sort(),
  ).toEqual(['console a', 'console b', 'one a', 'one b'].map((origin) => `${origin}: logged key •••`))
  const reports = (['html', 'json'] as const).map((format) => serve.call('run.report', { id, format }))
  const exported = await Promise.all([serve.call('run.export', { id }), ...reports])
  expect(JSON.stringify([summary, exported])).not.toMatch(/logged key|cm-content/)
})

test('users keep their variables for a later scenario, because both stay on one machine', async ({ cluster }) => {
  const env = { STAMPEDE_ALLOW_SCRIPTS: 'true' }
  const serve = await cluster.serve('console', { env, args: ['--strategy', 'even'] })
  await cluster.worker('one', { env })
  await cluster.joined(serve, 'console', 'one')
  const source = `import { check } from 'k6'
    const load = { executor: 'per-vu-iterations', maxDuration: '10s', gracefulStop: '0s' }
    export const options = { scenarios: { a: { ...load, vus: 4, exec: 'login' }, b: { ...load, vus: 6, startTime: '10s' } } }
    let token = false
    export const login = () => (token = true)
    export default () => check(token, { kept: token })`
  const script = { file: 'a.js', modules: { 'a.js': source } }
  const { runId } = await startRun(serve, (await serve.call('import.script', { script })).spec)
  const { scenarios } = await resultOf(serve, runId)
  expect(scenarios![1]!.checks).toMatchObject([{ passed: 4 }])
})

test('a script whose users log in keeps its rate when a worker is killed, and each iteration is counted', async ({
  cluster,
}) => {
  const target = await startCountingTarget()
  const env = { STAMPEDE_ALLOW_SCRIPTS: 'true' }
  try {
    const serve = await cluster.serve('console', { env, args: ['--strategy', 'even'] })
    const [, , victim] = await Promise.all(['one', 'two', 'three'].map((name) => cluster.worker(name, { env })))
    await cluster.joined(serve, 'console', 'one', 'two', 'three')
    const { taskId, runId } = await startRun(serve, {
      name: 'logins',
      load: { rate: 100, duration: '10m' },
      script: {
        file: 'load.js',
        modules: {
          'load.js': `import http from 'k6/http'
          let isLoggedIn = false
          export default () => {
            if (!isLoggedIn) isLoggedIn = http.get('${target.url}/?login').status === 200
            http.get('${target.url}/?work')
          }`,
        },
      },
    })
    await untilSentBy(['console', 'one', 'two', 'three'], serve, runId)
    await victim!.kill()
    await untilEvent(serve, runId, 'shares-moved', 'three')
    await untilRateIs(100, serve, runId)
    const summary = await stopRun(serve, { taskId, runId })

    expectBalanced(summary)
    const { started, lost, failed } = summary.ledger
    expect(failed).toBe(0)
    const [work, logins] = [await target.count('work'), await target.count('login')]
    expect(work).toBeGreaterThanOrEqual(started)
    expect(work).toBeLessThanOrEqual(started + lost)
    expect(logins).toBeGreaterThanOrEqual(4)
    expect(logins).toBeLessThan(work)
  } finally {
    await target.stop()
  }
})
