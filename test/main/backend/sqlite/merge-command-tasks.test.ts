import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { expect, onTestFinished, test } from 'vitest'
import { openSqliteTaskStore } from '../../../../src/main/backend/sqlite/task-store.ts'
import type { LocalTaskStore } from '../../../../src/main/backend/task-store.ts'
import { isLeftByCommand } from '../../../../src/shared/task/running/command-task.ts'
import { RELEASES, samplesOf, type Samples } from '../../../released/samples.ts'
import { temporaryFolder } from '../../../support/folder.ts'

interface Copy {
  /** SQL for the new row of the task, and that of its run. */
  task?: string
  run?: string
}

/**
 * Opens the store of a release, in which the task `failing` or `…/bad` has been run again for each of `copies`, an
 * hour apart and by a process of its own.
 */
function storeWith({ copySample }: Samples, copies: Record<string, Copy>, projects = {}) {
  const folder = temporaryFolder()
  const path = join(folder.path, 'stampede.db')
  copySample('stampede.db', path)
  writeFileSync(join(folder.path, 'projects.json'), JSON.stringify(projects))
  const database = new DatabaseSync(path)
  const { id: original } = database
    .prepare("SELECT id FROM tasks WHERE spec ->> '$.name' IN ('failing', '127.0.0.1:28080/bad')")
    .get() as { id: string }
  for (const [i, [id, { task = 'id = id', run = 'id = id' }]] of Object.entries(copies).entries()) {
    const back = (i + 1) * 3_600_000
    const ids = (column: string) => `replace(replace(${column}, task_id, '${id}'), id, 'run-${id}')`
    database.exec(`
      INSERT INTO tasks (id, spec, status, revision, run_id, created_at, updated_at)
        SELECT '${id}', json_set(spec, '$.tags.git', '${id}'), status, revision, 'run-${id}', created_at - ${back}, updated_at - ${back}
        FROM tasks WHERE id = '${original}';
      INSERT INTO runs (id, task_id, started_at, ended_at, owner, run, summary)
        SELECT 'run-${id}', '${id}', started_at - ${back}, ended_at - ${back},
          json_set(owner, '$.at', (owner ->> '$.at') - ${back}), ${ids('run')}, ${ids('summary')}
        FROM runs WHERE task_id = '${original}';
      UPDATE tasks SET ${task} WHERE id = '${id}';
      UPDATE runs SET ${run} WHERE id = 'run-${id}';`)
  }
  const count = (table: string) => database.prepare(`SELECT count(*) AS n FROM ${table}`).get()!['n'] as number
  const before = { tasks: count('tasks'), runs: count('runs') }
  database.close()
  const store = openSqliteTaskStore(path)
  onTestFinished(() => store.close().then(() => folder.remove()))
  return { store, original, before }
}

async function taskIdsOf(store: LocalTaskStore, runId: string): Promise<unknown[]> {
  return [(await store.run(runId))?.taskId, (await store.summary(runId))?.run.taskId]
}

test.each(RELEASES)('the tasks that commands of $release have left become one, with all runs', async (samples) => {
  const { store, original, before } = storeWith(samples, { a: {}, b: {} })
  expect([(await store.tasks()).length, (await store.runs({})).length]).toEqual([before.tasks - 2, before.runs])
  expect(await store.runs({ taskId: original })).toHaveLength(3)
  expect(await taskIdsOf(store, 'run-b')).toEqual([original, original])
  expect(isLeftByCommand((await store.task(original))!, Date.now())).toBe(true)
  expect(store.notices()).toEqual([])
})

test('a task that a user may have made, edited or used stays, with its run', async () => {
  const startedAt = (shift: number) => `owner = json_set(owner, '$.at', (owner ->> '$.at') + ${shift})`
  const copies: Record<string, Copy> = {
    'made-in-the-app': { run: startedAt(-10_000) },
    'started-by-task-start': { run: startedAt(1000) },
    'first-of-a-process': {},
    'second-of-a-process': { run: "owner = (SELECT owner FROM runs WHERE id = 'run-first-of-a-process')" },
    edited: { task: 'revision = revision + 1' },
    'changed-later': { task: 'updated_at = updated_at + 60000' },
    'with-a-baseline': { run: "run = json_set(run, '$.baseline', json('true'))" },
    'of-an-unknown-process': { run: 'owner = NULL' },
    'file-of-a-project': {},
    'moved-to-a-project': {},
  }
  const projects = { paths: { 'moved-to-a-project': '/shop/a.yaml' } }
  const { store, before } = storeWith(samplesOf('3575751'), copies, projects)
  expect(await store.tasks()).toHaveLength(before.tasks)
  for (const id of Object.keys(copies)) {
    expect(await taskIdsOf(store, `run-${id}`)).toEqual([id, id])
    expect(isLeftByCommand((await store.task(id))!, Date.now()), id).toBe(false)
  }
})

test('a run that names no process counts if its task equals that of a command, and a damaged one is no obstacle', async () => {
  const twin = { task: "spec = (SELECT spec FROM tasks WHERE id = 'damaged')", run: 'owner = NULL' }
  const { store, original, before } = storeWith(samplesOf('3575751'), { damaged: { run: "run = '{'" }, twin })
  expect(await store.tasks()).toHaveLength(before.tasks - 2)
  expect(await taskIdsOf(store, 'run-twin')).toEqual([original, original])
})
