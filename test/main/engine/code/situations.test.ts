import { randomBytes } from 'node:crypto'
import { cpSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { prepareRun } from '../../../../src/main/task-files/prepare-run.ts'
import { readTarget } from '../../../../src/main/task-files/sources/task-source.ts'
import { runCode } from '../../../support/code-run.ts'
import { entries } from '../../../support/entries.ts'
import { temporaryFolder } from '../../../support/folder.ts'
import { runUsers, step } from '../../../support/simulated-users.ts'
import { rsaKeys, startSituations } from '../../../support/situation-server.ts'

/** The files in `situations/` solve what a task without code cannot. `robot.yaml` is run by the command line's tests. */

const folder = temporaryFolder()
afterAll(() => folder.remove())
cpSync(new URL('situations', import.meta.url), folder.path, { recursive: true })
writeFileSync(join(folder.path, 'blob.bin'), randomBytes(200_000))

test.each([
  ['totp', { accepted: 6 }, 0],
  ['jwt', { accepted: 6 }, 0],
  ['claim', { login: 3, accepted: 6 }, 0],
  ['rsa', { accepted: 3 }, 0],
  ['aes', { paid: 8, declined: 2 }, 2],
  ['checksum', { intact: 4, corrupted: 2 }, 2],
  ['sign', { accepted: 6 }, 0],
  ['edit-json', { accepted: 2 }, 0],
  ['retry-after', { order: 6, limited: 2 }, 0],
])('%s: the server sees %j, and %i iterations fail', async (name, expected, failed) => {
  const { url, seen } = await startSituations()
  const key = rsaKeys().privateKey.export({ type: 'pkcs8', format: 'pem' })
  const flags = { target: url, env: [`CLIENT_KEY=${String(key)}`] }
  const written = await readTarget(join(folder.path, `${name}.yaml`), flags)
  const { spec, warnings } = await prepareRun(written, { process: entries.process, flags })
  const run = await runCode(spec, { users: spec.load.connections, iterations: spec.load.iterationsPerUser })
  expect({ warnings, thrown: run.thrown, seen }).toEqual({ warnings: [], thrown: [], seen: expected })
  expect(run.tests.filter(([, problem]) => problem !== null)).toHaveLength(failed)
  expect(run.iterations.filter((outcome) => outcome !== true)).toHaveLength(failed)
})

test('without code, a pause waits as many seconds as Retry-After says', async () => {
  const extract = { status: 'status', wait: 'header retry-after or "0"' }
  const answers = [3, 1].map((seconds) => ({ status: 429, fields: [`Retry-After: ${seconds}`] }))
  const task = {
    load: { users: 1, iterations: 2 },
    steps: [step('order', { checks: ['status in 200,429'], extract })],
    flow: [{ until: 'step.status == 200', limit: 5, do: ['order', { pause: '{{step.wait}}s' }] }],
  }
  const { seen, aggregate } = await runUsers(task, () => answers.shift() ?? {})
  expect([seen.map(({ at }) => at), aggregate.ledger().failed]).toEqual([[0, 3010, 4020, 4030], 0])
})
