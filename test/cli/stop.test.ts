import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { startCli } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { runCommand } from '../support/command.ts'
import { holdRefusingPort } from '../support/refusing-port.ts'

const folder = temporaryFolder()
const target = await holdRefusingPort()
const options = { dataDir: join(folder.path, 'data'), cwd: folder.path }
afterAll(async () => {
  await target.release()
  folder.remove()
})

const FLAGS = ['--name', 'smoke', '-r', '5']

async function started(...flags: string[]) {
  const run = startCli(['run', target.url, ...FLAGS, '-d', '5m', '--ndjson', ...flags], options)
  await run.waitForOutput(/"atMs":1000/)
  return run
}

test('stop NAME stops the run that is in progress, and refuses to choose among several', async () => {
  const [older, newer] = [await started('-o', 'junit=older.xml'), await started()]
  expect(await runCommand(['stop', 'smoke'], options)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('"smoke" matches 2 runs'),
  })
  newer.child.kill('SIGTERM')
  await newer.ended
  expect((await runCommand(['stop', 'smoke'], options)).code).toBe(0)
  await older.ended
  // Neither a run that was stopped nor one without any response may look like a success in a pipeline.
  expect(readFileSync(join(folder.path, 'older.xml'), 'utf8')).toMatch(
    /errors="1" skipped="1"[^]*<error type="no response"[^]*<skipped /,
  )
})
