import { fileURLToPath } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'
import { runCommand } from '../support/command.ts'
import { temporaryFolder } from '../support/folder.ts'
import { startSituations } from '../support/situation-server.ts'

const TASK = fileURLToPath(new URL('../main/engine/code/situations/robot.yaml', import.meta.url))

test('the teardown sends the verdict and the figures of a failed run to a chat', async () => {
  const data = temporaryFolder()
  onTestFinished(() => data.remove())
  const { url, seen } = await startSituations()
  const ended = await runCommand(['run', TASK, '--target', url], { dataDir: data.path })
  expect(seen, ended.stdout + ended.stderr).toEqual({ 'load test failed: 5 of 5 requests failed': 1 })
  expect(ended.code).toBe(99)
})
