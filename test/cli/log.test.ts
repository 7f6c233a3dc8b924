import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { runCli, startCli, summaryOf } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { startCountingTarget } from '../support/counting-target.ts'
import { holdRefusingPort } from '../support/refusing-port.ts'

const folder = temporaryFolder()
const options = { dataDir: join(folder.path, 'data') }
afterAll(() => folder.remove())

/** Throws if a line is not JSON. */
function entriesIn(log: string): { time: string; level: string; message: string }[] {
  return log
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as ReturnType<typeof entriesIn>[number])
}

test('run --log json writes each message as one JSON object, and the result as before', async () => {
  const target = await startCountingTarget()
  const flags = ['-r', '10', '-d', '6s', '--log', 'json', '--json', '--baseline', 'none.json']
  const ended = await runCli(['run', `${target.url}/`, ...flags], options)
  await target.stop()
  expect(summaryOf(ended).ledger.completed).toBe(60)
  const entries = entriesIn(ended.stderr)
  expect(entries[1]).toEqual({
    time: expect.stringMatching(/^\d{4}-\d\d-\d\dT.*Z$/),
    level: 'info',
    message: expect.stringContaining('There is no baseline yet'),
  })
  expect(entries.some(({ message }) => /^00:05 run .* p50 /.test(message))).toBe(true)
})

test('serve logs JSON on standard output too, and errors have their level', async () => {
  const { child, ended, waitForOutput } = startCli(['serve', '--port', '0'], {
    ...options,
    env: { STAMPEDE_LOG: 'json' },
  })
  await waitForOutput(/Console/)
  child.kill('SIGTERM')
  const { code, stdout } = await ended
  expect([code, entriesIn(stdout)]).toEqual([0, [expect.objectContaining({ level: 'info' })]])
  const failed = await runCli(['run', 'missing.yaml', '--log', 'json'], options)
  expect([failed.code, entriesIn(failed.stderr)]).toMatchObject([
    2,
    [{ level: 'error', message: expect.stringContaining('missing.yaml') }],
  ])
  expect((await runCli(['run', 'missing.yaml', '--log', 'xml'], options)).code).toBe(2)
})

test('a worker that waits for Redis logs a warning', async () => {
  const silent = await holdRefusingPort()
  const { child, ended, waitForOutput } = startCli(
    ['worker', '--redis', `redis://127.0.0.1:${silent.port}`, '--log', 'json'],
    { ...options, env: { STAMPEDE_SECRET: 'a secret of this test, which is long enough' } },
  )
  await waitForOutput(/Waiting for Redis/)
  child.kill('SIGTERM')
  const { code, stderr } = await ended
  await silent.release()
  expect([code, entriesIn(stderr)[0]?.level]).toEqual([0, 'warn'])
})

test('the control characters that JSON allows are escaped too, since a terminal acts on them', async () => {
  const { stderr } = await runCli(['run', 'a\u009b2J\x7f.yaml', '--log', 'json'], options)
  expect(stderr.trimEnd()).not.toMatch(/\p{Cc}/u)
  expect(entriesIn(stderr)[0].message).toContain('a\u009b2J\x7f.yaml')
})
