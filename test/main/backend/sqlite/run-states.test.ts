import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { openSqliteTaskStore } from '../../../../src/main/backend/sqlite/task-store.ts'
import type { LocalTaskStore } from '../../../../src/main/backend/task-store.ts'
import { openRunOf, pointOf, summaryOf } from '../../../contract/fixtures.ts'
import { GrowingRun } from '../../../contract/growing-run.ts'
import { temporaryFolder } from '../../../support/folder.ts'

let folder: ReturnType<typeof temporaryFolder>
let store: LocalTaskStore
/** Another program with the same file. */
let file: DatabaseSync
let run: GrowingRun

beforeEach(async () => {
  folder = temporaryFolder()
  store = openSqliteTaskStore(join(folder.path, 'stampede.db'))
  file = new DatabaseSync(join(folder.path, 'stampede.db'))
  run = new GrowingRun()
  await store.openRun(openRunOf('run', 'task'))
  file.exec('UPDATE runs SET owner = NULL')
})
afterEach(async () => {
  file.close()
  await store.close()
  folder.remove()
})

const ask = (sql: string): unknown => Object.values(file.prepare(sql).get()!)[0]
const stateOfRun = async (): Promise<string | null | undefined> => (await store.runsOfOthers())[0]?.state

test('the latest state can be read after each second, although it is seldom written as a whole', async () => {
  const checkpoints = new Set<unknown>()
  for (let second = 1; second <= 120; second++) {
    await store.appendPoints('run', [pointOf(second * 1000)], [], run.next().state)
    expect(await stateOfRun()).toBe(run.text)
    checkpoints.add(ask('SELECT state FROM runs'))
  }
  expect(checkpoints.size).toBeGreaterThan(1)
  expect(checkpoints.size).toBeLessThan(8)
  expect(ask('SELECT total(length(change)) FROM state_changes')).toBeLessThan(run.text.length)
})

test('the state is right again after a write has failed', async () => {
  for (let i = 0; i < 3; i++) await store.appendPoints('run', [], [], run.next().state)
  file.exec("CREATE TRIGGER full BEFORE INSERT ON state_changes BEGIN SELECT raise(ABORT, 'full'); END")
  await expect(store.appendPoints('run', [], [], run.next().state)).rejects.toThrow('full')
  file.exec('DROP TRIGGER full')
  for (let i = 0; i < 2; i++) await store.appendPoints('run', [], [], run.next().state)
  expect(await stateOfRun()).toBe(run.text)
})

test('the changes are deleted when their run is closed, and no more are added', async () => {
  for (let i = 0; i < 3; i++) await store.appendPoints('run', [], [], run.next().state)
  expect(ask('SELECT count(*) FROM state_changes')).toBe(2)
  await store.closeRun('run', summaryOf('run', 'task'))
  await store.appendPoints('run', [], [], run.next().state)
  expect([ask('SELECT count(*) FROM state_changes'), ask('SELECT state FROM runs')]).toEqual([0, null])
})
