import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { DatabaseSync } from 'node:sqlite'
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest'
import { storePathOf } from '../../../../src/main/app/files/stored-data.ts'
import { openSqliteTaskStore } from '../../../../src/main/backend/sqlite/task-store.ts'
import { openRunOf, specOf } from '../../../contract/fixtures.ts'
import { runCli } from '../../../support/cli.ts'
import { temporaryFolder } from '../../../support/folder.ts'

/** Several processes use one data folder. */

const SOURCE = new URL('../../../../src/main/backend/sqlite/task-store.ts', import.meta.url).href
/** Linux never assigns this id, because it is above pid_max. */
const UNKNOWN_PID = 2 ** 22 + 1

let folder: ReturnType<typeof temporaryFolder>
let path: string
beforeEach(() => {
  folder = temporaryFolder()
  path = storePathOf(folder.path)
})
afterEach(() => folder.remove())

// Without the lock, a process with an older SQLite, such as a tool of the system, deletes the write-ahead log, and data is lost.
test.runIf(process.platform === 'linux')('a process keeps its lock when it opens the store a second time', async () => {
  const app = openSqliteTaskStore(path)
  await openSqliteTaskStore(path).close()
  expect(readFileSync('/proc/locks', 'utf8')).toContain(`:${statSync(path).ino} `)
  await app.close()
})

test('the run of another container stays open until its process is killed', async () => {
  const container = spawn(process.execPath, [
    '--input-type=module',
    '-e',
    `Object.defineProperty(process, 'pid', { value: ${UNKNOWN_PID} })
     globalThis.store = (await import('${SOURCE}')).openSqliteTaskStore(process.argv[1])
     await store.openRun(${JSON.stringify(openRunOf('run', 'task'))})
     console.log('running')
     process.stdin.resume()`,
    path,
  ])
  onTestFinished(() => void container.kill())
  await once(container.stdout, 'data')
  const store = openSqliteTaskStore(path, { now: () => Date.now() + 3_600_000 })
  expect(await store.closeOrphans()).toEqual([])
  expect(readdirSync(`${path}-locks`)).toHaveLength(1)
  container.kill('SIGKILL')
  await once(container, 'exit')
  expect(await store.closeOrphans()).toEqual(['run'])
  await store.openRun(openRunOf('own', 'task'))
  await store.close()
  expect(readdirSync(`${path}-locks`)).toEqual([])
})

test('a store learns that another process shows its runs, but not that one has only opened the folder', async () => {
  const command = openSqliteTaskStore(path)
  await command.openRun(openRunOf('run', 'task'))
  const app = openSqliteTaskStore(path, { now: () => Date.now() + 1000 })
  await app.closeOrphans()
  expect(command.isFollowed()).toBe(false)
  await expect.poll(() => app.runsOfOthers().then(() => command.isFollowed())).toBe(true)
  expect(await app.closeOrphans()).toEqual([])
  await Promise.all([command.close(), app.close()])
})

test('short commands do not show the run of a killed process as running', async () => {
  const killed = openSqliteTaskStore(path, { owner: { pid: UNKNOWN_PID, ticks: 1, at: Date.now() } })
  await killed.openRun(openRunOf('run', 'task'))
  const { stdout } = await runCli(['history', '--json'], { dataDir: folder.path })
  expect(JSON.parse(stdout)).toMatchObject([{ id: 'run', status: 'aborted' }])
  await killed.close()
})

test('short commands say that they have repaired a damaged store', async () => {
  writeFileSync(path, 'this was a database once '.repeat(200))
  expect((await runCli(['history'], { dataDir: folder.path })).stderr).toContain('The damaged file is kept as')
})

test('a store that another program has locked is reported with a hint to close that program', async () => {
  const store = openSqliteTaskStore(path)
  const other = new DatabaseSync(path)
  other.exec('BEGIN IMMEDIATE')
  await expect(store.create(specOf())).rejects.toMatchObject({ hint: expect.stringContaining('Close the program') })
  other.close()
  await store.close()
})
