import { afterAll, describe, expect, onTestFinished, test } from 'vitest'
import { runCli, summaryOf } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { startNginx } from '../support/nginx.ts'
import { startTarget } from '../support/scripted-target.ts'

/** One of these needs the whole CPU, the other an idle generator. The other exit codes are in `test/main-job`. */

const folder = temporaryFolder()
afterAll(() => folder.remove())
const options = { dataDir: folder.path }

describe('exit code of run', () => {
  test('98 when the generator cannot keep the rate, with the node named', async () => {
    const nginx = await startNginx()
    onTestFinished(() => nginx.stop())
    const ended = await runCli(['run', nginx.url, '-r', '150000', '-d', '4s', '--threads', '1', '--json'], options)
    const summary = summaryOf(ended)
    expect(summary.verdict).toBe('not-trustworthy')
    expect(summary.health.ok).toBe(false)
    expect(summary.health.problems[0]?.node).toBeTruthy()
    expect(ended.code).toBe(98)
  })

  // Second attempt: the generator is not idle if the machine stalls it.
  test(
    'not 98 when the target is slow and the generator is idle: a warning names the target',
    { retry: 1 },
    async () => {
      const target = await startTarget('slow')
      try {
        const ended = await runCli(['run', target.url, '-r', '500', '-d', '5s', '--json'], options)
        const summary = summaryOf(ended)
        expect(summary.health.problems.filter(({ others }) => others !== true)).toEqual([])
        // Only other programs that use the CPU while this test runs can make the result not trustworthy.
        if (summary.verdict === 'not-trustworthy') expect(summary.health.problems).not.toEqual([])
        else
          expect(summary.ending.warnings).toContainEqual(
            expect.objectContaining({ text: expect.stringMatching(/target/i) }),
          )
      } finally {
        await target.stop()
      }
    },
  )
})
