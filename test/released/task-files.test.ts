import { join } from 'node:path'
import { afterAll, describe, expect, test } from 'vitest'
import { openSqliteTaskStore } from '../../src/main/backend/sqlite/task-store.ts'
import type { TaskSpec } from '../../src/shared/task/task.ts'
import { temporaryFolder } from '../support/folder.ts'
import { runCommand } from '../support/command.ts'
import { RELEASES } from './samples.ts'

describe.each(RELEASES)('release $release', ({ copySample, sample }) => {
  const folder = temporaryFolder()
  afterAll(() => folder.remove())

  /** Returns the latest task with this name. */
  async function stored(file: string, name: string): Promise<TaskSpec | undefined> {
    const store = openSqliteTaskStore(file)
    const tasks = await store.tasks()
    await store.close()
    return tasks.find(({ spec }) => spec.name === name)?.spec
  }

  test.each([
    ['flow.yaml', 'orders flow'],
    ['stages.json', '阶梯 stages'],
  ])('%s still results in the same task', async (file, name) => {
    const released = join(folder.path, 'released.db')
    copySample('stampede.db', released)
    const before = await stored(released, name)
    expect(before).toBeDefined()
    // A run stores the values of its setup steps in the task. They do not come from the file.
    for (const step of Object.values(before?.scenarios ?? {}).flatMap(({ steps = [] }) => steps)) delete step.values
    expect(await runCommand(['task', 'create', sample(file)], { dataDir: folder.path })).toMatchObject({ code: 0 })
    expect(await stored(join(folder.path, 'stampede.db'), name)).toEqual(before)
  })
})
