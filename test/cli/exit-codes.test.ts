import { afterAll, describe, expect, onTestFinished, test } from 'vitest'
import { runCli, summaryOf } from '../support/cli.ts'
import { PATIENT } from '../support/entries.ts'
import { temporaryFolder } from '../support/folder.ts'
import { startNginx } from '../support/nginx.ts'
import { startTarget } from '../support/scripted-target.ts'
import { expectAddsUp } from './ledger.ts'

/** These runs take much CPU or time. The other exit codes are in `test/main-job`. */

const folder = temporaryFolder()
afterAll(() => folder.remove())
const options = { dataDir: folder.path }

describe('exit code of run', () => {
  test('98 when the generator cannot keep the rate, with the node named', async () => {
    const nginx = await startNginx()
    onTestFinished(() => nginx.stop())
    const ended = await runCli(['run', nginx.url, '-r', '150000', '-d', '4s', '--threads', '1', '--json'], {
      ...options,
      env: { STAMPEDE_ALLOW_SATURATED: 'false' },
    })
    const summary = summaryOf(ended)
    expect(summary.verdict).toBe('not-trustworthy')
    expect(summary.health.ok).toBe(false)
    expect(summary.health.problems[0]?.node).toBeTruthy()
    expect(ended.code).toBe(98)
  })

  // That a slow target never counts as delay of the generator is tested in `test/shared/results/verdict`.
  test('0 when the target is too slow for the rate, with a warning that names the target', async () => {
    const target = await startTarget('slow')
    onTestFinished(() => target.stop())
    const flags = ['-r', '500', '-d', '3s', '--timeout', PATIENT, '--json']
    const ended = await runCli(['run', target.url, ...flags], options)
    const summary = summaryOf(ended)
    expectAddsUp(summary)
    expect(await target.requests()).toBe(summary.requests.sent)
    expect(summary.ending.warnings).toMatchObject([
      { kind: 'rate-not-reached', text: expect.stringContaining('target') },
    ])
    expect(ended.code).toBe(0)
  })
})
