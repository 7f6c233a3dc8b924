import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { afterAll, describe, expect, test } from 'vitest'
import { runCli, startCli, summaryOf } from '../support/cli.ts'
import { portOf } from '../support/closing.ts'
import { temporaryFolder } from '../support/folder.ts'
import { holdRefusingPort } from '../support/refusing-port.ts'
import { startTarget } from '../support/scripted-target.ts'

const folder = temporaryFolder()
let folders = 0
/** Each command has its own data folder, because the tests run at the same time. */
const options = {
  get dataDir(): string {
    return join(folder.path, String(++folders))
  },
}
const server = createServer((request, response) => response.writeHead(request.url === '/busy' ? 503 : 200).end('{}'))
const url = `http://127.0.0.1:${await portOf(server)}/`

/** The server runs in this process, which a busy machine can hold up for longer than the default timeout. */
const PATIENT = ['--timeout', '5m']

afterAll(() => {
  server.close()
  folder.remove()
})

describe.concurrent('exit code of run', () => {
  test('0 when all thresholds pass', async () => {
    const ended = await runCli(
      ['run', url, '-r', '100', '-d', '2s', ...PATIENT, '--threshold', 'errors<1%', '--json'],
      options,
    )
    expect(summaryOf(ended)).toMatchObject({ verdict: 'passed', errors: [] })
    expect(ended.code).toBe(0)
  })

  test('99 when a threshold fails, also one in k6 syntax', async () => {
    const ended = await runCli(
      ['run', `${url}busy`, '-r', '100', '-d', '2s', '--threshold', 'http_req_failed:rate<0.01', '--json'],
      options,
    )
    const summary = summaryOf(ended)
    expect(summary.verdict).toBe('failed')
    expect(summary.errors[0]).toMatchObject({ kind: 'check', status: 503, count: 200 })
    expect(ended.code).toBe(99)
  })

  test('99 when the error rate exceeds --stop-at-errors, which stops the run early', async () => {
    const ended = await runCli(
      ['run', `${url}busy`, '-r', '100', '-d', '5m', '--stop-at-errors', '50%', '--json'],
      options,
    )
    const summary = summaryOf(ended)
    expect(summary).toMatchObject({ verdict: 'failed', imbalance: null, thresholds: [] })
    // Requests without a response yet count as not failed, so it is less than 100% on a busy machine.
    expect(summary.reason).toMatch(
      /^Stopped at 00:\d\d: (100|[5-9]\d)% of the requests in the last five seconds failed, more than the limit of 50%\.$/,
    )
    expect(summary.events.map(({ kind }) => kind)).toEqual(expect.arrayContaining(['error-limit', 'stop-requested']))
    expect(ended.code).toBe(99)
  })

  test('99 when a threshold fails with --abort-on-fail, which stops the run early', async () => {
    const ended = await runCli(
      ['run', `${url}busy`, '-r', '100', '-d', '5m', '--threshold', 'errors<1%', '--abort-on-fail', '--json'],
      options,
    )
    const summary = summaryOf(ended)
    expect(summary).toMatchObject({ verdict: 'failed', imbalance: null, thresholds: [{ ok: false }] })
    expect(summary.run.durationMs).toBeLessThan(5 * 60_000)
    expect(ended.code).toBe(99)
  })

  test('4 when every request fails to connect', async () => {
    const silent = await holdRefusingPort()
    const ended = await runCli(['run', silent.url, '-r', '50', '-d', '1s', '--json'], options)
    await silent.release()
    const summary = summaryOf(ended)
    expect(summary.errors[0]?.kind).toBe('refused')
    expect(summary.ledger.failed).toBe(50)
    expect(ended.code).toBe(4)
  })

  test('4 comes with "no response" in the summary, the history and the reports', async () => {
    const silent = await holdRefusingPort()
    const own = { dataDir: options.dataDir }
    const [markdown, page] = [join(folder.path, 'silent.md'), join(folder.path, 'silent.html')]
    const ended = await runCli(
      ['run', silent.url, '-r', '20', '-d', '1s', '-o', `md=${markdown}`, '-o', `html=${page}`],
      own,
    )
    await silent.release()
    expect(ended.stdout).toContain('✕ NO RESPONSE')
    expect((await runCli(['history'], own)).stdout).toMatch(/^✕ /m)
    expect(readFileSync(markdown, 'utf8')).toMatch(/^### ❌ .*: No response$/m)
    const verdict = /<section class="verdict bad".*?<\/section>/.exec(readFileSync(page, 'utf8'))?.[0]
    expect(verdict).toContain('No response</h2>')
    expect(verdict).not.toContain('Half of the responses')
  })

  test('3 when the process cannot start', async () => {
    const ended = await runCli(['serve', '--port', String(new URL(url).port)], options)
    expect(ended.stderr).toMatch(/port/i)
    expect(ended.code).toBe(3)
  })

  test('0 when --node-max-in-flight drops iterations, and a warning names that limit', async () => {
    const target = await startTarget('slow')
    try {
      const limited = ['--node-max-in-flight', '2', '--json']
      const ended = await runCli(['run', target.url, '-r', '500', '-d', '2s', ...limited], options)
      expect(summaryOf(ended).ending.warnings[0].text).toMatch(
        /a node allows only 2 iterations in progress.*--node-max-in-flight/,
      )
      expect(ended.code).toBe(0)
    } finally {
      await target.stop()
    }
  })

  test('130 after Ctrl-C, with the summary printed', async () => {
    const run = startCli(['run', url, '-r', '100', '-d', '5m', '--ndjson'], options)
    await run.waitForOutput(/"atMs":2000/)
    run.child.kill('SIGINT')
    const ended = await run.ended
    const summary = JSON.parse(ended.stdout.trim().split('\n').at(-1) ?? '') as ReturnType<typeof summaryOf>
    expect(summary.schema).toBe('stampede.summary/1')
    expect(summary.imbalance).toBeNull()
    expect(ended.code).toBe(130)
  })

  test.each([
    [143, 'SIGTERM'],
    [129, 'SIGHUP'],
  ] as const)('%i after %s', async (code, signal) => {
    const run = startCli(['run', url, '-r', '100', '-d', '5m', '--ndjson'], options)
    await run.waitForOutput(/"atMs":1000/)
    run.child.kill(signal)
    expect((await run.ended).code).toBe(code)
  })
})

test('exit code 2 for a task file with errors, which are all printed at once with their paths', async () => {
  const task =
    'schema: stampede.task/1\nname: x\nload: {rate: 0, duraton: 5s}\nrequest: {url: "http://127.0.0.1:70000/"}\n'
  const ended = await runCli(['run', '-'], { dataDir: options.dataDir, input: task })
  expect(ended.stderr).toMatch(/load\.rate/)
  expect(ended.stderr).toMatch(/Did you mean "?duration"?/)
  expect(ended.stderr).toMatch(/request\.url/)
  expect(ended.code).toBe(2)
})

test('run prints no ANSI codes when piped, and one plain progress line every 5 s to stderr', async () => {
  const ended = await runCli(['run', url, '-r', '50', '-d', '5s'], options)
  expect(ended.stdout + ended.stderr).not.toMatch(/\x1b\[/)
  expect(ended.stderr).toMatch(/^00:05 run [\d.]+\/50 req\/s/m)
  expect(ended.stdout).toContain('FINISHED')
})
