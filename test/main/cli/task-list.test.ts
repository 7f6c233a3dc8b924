import { expect, onTestFinished, test } from 'vitest'
import { temporaryFolder } from '../../support/folder.ts'
import { runCommand } from '../../support/command.ts'

test('task list shows the rate of a task with several steps in iterations', async () => {
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  const steps = ['a', 'b'].map((name) => ({ name, request: { url: `http://127.0.0.1/${name}` } }))
  const input = JSON.stringify({ name: 'shop', load: { rate: 20, duration: '10s' }, steps })
  await runCommand(['task', 'create', '-'], { dataDir: folder.path, input })
  expect((await runCommand(['task', 'list'], { dataDir: folder.path })).stdout).toContain('20 iter/s 10s')
})
