import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { serve } from '../support/answering-server.ts'
import { runCli, summaryOf } from '../support/cli.ts'
import { PATIENT } from '../support/entries.ts'
import { temporaryFolder } from '../support/folder.ts'

async function run(task: object, ...flags: string[]) {
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  writeFileSync(join(folder.path, 'task.json'), JSON.stringify(task))
  const options = { cwd: folder.path, dataDir: join(folder.path, 'data') }
  return runCli(['run', 'task.json', '--timeout', PATIENT, '--json', ...flags], options)
}

const rateLimits = { api: { rate: '1/h' } }

test('scenarios with and without code share one limit, and those who still wait at the end cause no warning', async () => {
  const { url } = await serve(() => '{}')
  const scenario = (step: object) => ({
    load: { users: 2, duration: '5s' },
    steps: [{ request: { url }, rateLimit: 'api', ...step }],
  })
  const scenarios = { plain: scenario({}), coded: scenario({ after: "pm.variables.set('a', 1)" }) }
  const { requests, ledger, ending } = summaryOf(await run({ rateLimits, scenarios, thresholds: ['errors<1%'] }))
  expect([requests.sent, ledger.completed]).toEqual([1, 1])
  expect(requests.unsentAtEnd).toBe(ledger.cancelled)
  expect(JSON.stringify(ending)).not.toContain('cancelled')
})

test('--rate in place of users disables the limits, and says so', async () => {
  const { url } = await serve(() => '{}')
  const task = { rateLimits, load: { users: 5, duration: '1m' }, steps: [{ request: { url }, rateLimit: 'api' }] }
  const ended = await run(task, '--rate', '50', '--iterations', '5')
  expect(summaryOf(ended).requests.sent).toBe(5)
  expect(ended.stderr).toContain('its rate limits are disabled: api')
})
