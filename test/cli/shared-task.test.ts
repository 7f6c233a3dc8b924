import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { serve } from '../support/answering-server.ts'
import { startCli, summaryOf } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'

test('a signal during the teardown of one command does not stop the next run of the same file', async () => {
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  const [inTeardown, inLoad, signalled] = [1, 2, 3].map(() => Promise.withResolvers<void>())
  let hasFirstEnded = false
  const { url } = await serve(async ({ path }) => {
    if (path === '/down') inTeardown.resolve()
    else if (hasFirstEnded) inLoad.resolve()
    hasFirstEnded ||= path === '/down'
    if (hasFirstEnded) await signalled.promise
    return '{}'
  })
  const steps = [{ request: { url: `${url}load` } }, { once: 'teardown', request: { url: `${url}down` } }]
  const task = { load: { users: 1, iterations: 3 }, transport: { timeout: '3m' }, steps }
  writeFileSync(join(folder.path, 'task.json'), JSON.stringify(task))
  const start = () => startCli(['run', 'task.json', '--json'], { dataDir: join(folder.path, 'data'), cwd: folder.path })

  const first = start()
  await inTeardown.promise
  const second = start()
  await inLoad.promise
  first.child.kill('SIGTERM')
  // A wrong stop would reach the second run in this time.
  await sleep(1500)
  signalled.resolve()
  const [one, other] = [summaryOf(await first.ended), summaryOf(await second.ended)]
  expect([other.run.taskId, other.ledger.completed]).toEqual([one.run.taskId, 3])
})
