import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test, vi } from 'vitest'
import { runCli, startCli } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { TIMEOUT } from '../support/until.ts'
import { isRunning } from '../support/processes.ts'

const folder = temporaryFolder()
afterAll(() => folder.remove())

/** Each part logs its process, and whether that may read the folder of the script. */
function scriptFile(iteration: string): string {
  const path = join(folder.path, 'stages.js')
  writeFileSync(
    path,
    `import { sleep } from 'k6'
    const { pid, permission } = Function('return process')()
    const tell = (part) => console.log('part', part, pid, permission.has('fs.read', ${JSON.stringify(path)}))
    tell('init')
    export function setup() { tell('setup') }
    export default function () { tell('iteration'); ${iteration} }
    export function teardown() { tell('teardown') }
    export function handleSummary() { tell('summary'); return {} }`,
  )
  return path
}

const partsIn = (log: string) =>
  [...log.matchAll(/part (\w+) (\d+) (true|false)/g)].map(([, name, pid, reads]) => ({
    name: name!,
    pid: Number(pid),
    reads: reads === 'true',
  }))

test('only the process that reads a script may read its folder, and it executes no function', async () => {
  const { stderr } = await runCli(['run', scriptFile('')], { dataDir: folder.path })
  const [first, ...later] = partsIn(stderr)
  expect(first).toMatchObject({ name: 'init', reads: true })
  expect(later.filter(({ pid, reads }) => reads || pid === first!.pid)).toEqual([])
  const called = later.filter(({ name }) => name !== 'init')
  expect(called.map(({ name }) => name)).toEqual(['setup', 'iteration', 'teardown', 'summary'])
  expect(called[3]!.pid).toBe(called[2]!.pid)
})

test('the process that waits for teardown() ends when the command is killed', async () => {
  const run = startCli(['run', scriptFile('sleep(300)')], { dataDir: folder.path })
  await run.waitForOutput(/part iteration \d+ \w+/)
  run.child.kill('SIGKILL')
  const pids = new Set(partsIn((await run.ended).stderr).map(({ pid }) => pid))
  expect(pids.size).toBe(3)
  await vi.waitUntil(() => ![...pids].some(isRunning), TIMEOUT)
})
