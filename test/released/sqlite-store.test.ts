import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { openSqliteTaskStore } from '../../src/main/backend/sqlite/task-store.ts'
import type { LocalTaskStore } from '../../src/main/backend/task-store.ts'
import type { Run } from '../../src/shared/results/run.ts'
import type { Summary } from '../../src/shared/results/summary.ts'
import { isLive } from '../../src/shared/task/running/transition.ts'
import { temporaryFolder } from '../support/folder.ts'
import { runCommand } from '../support/command.ts'
import { keptOf, parseWritten, RELEASES } from './samples.ts'

describe.each(RELEASES)('release $release', ({ release, summaries, copySample, sampleJson }) => {
  const folder = temporaryFolder()
  let store: LocalTaskStore
  beforeAll(() => {
    for (const name of ['stampede.db', 'released.db']) copySample('stampede.db', join(folder.path, name))
    store = openSqliteTaskStore(join(folder.path, 'stampede.db'))
  })
  afterAll(async () => {
    await store.close()
    folder.remove()
  })

  /** Reads the rows that the released version has written, without code of the product. */
  function rows(table: string): Record<string, string>[] {
    const database = new DatabaseSync(join(folder.path, 'released.db'))
    try {
      return database.prepare(`SELECT * FROM ${table}`).all() as Record<string, string>[]
    } finally {
      database.close()
    }
  }

  test('all tasks can be read without loss', async () => {
    const written = rows('tasks').map(({ id, spec, status }) => [id, { status, spec: parseWritten(spec!) }])
    const found = (await store.tasks()).map(({ id, spec, status }) => [id, { status, spec }])
    expect(Object.fromEntries(found)).toEqual(Object.fromEntries(written))
    expect(found).toHaveLength(
      { '00ce4e2': 6, c9ef0b4: 8, f02daeb: 6, '51327f2': 6, '7dbc405': 6, '3575751': 6 }[release],
    )
  })

  test('each task gets a version, by which an outdated edit is refused', async () => {
    copySample('stampede.db', join(folder.path, 'edited.db'))
    const edited = openSqliteTaskStore(join(folder.path, 'edited.db'))
    const tasks = await edited.tasks()
    expect(new Set(tasks.map(({ version }) => version)).size).toBe(tasks.length)
    const { id, spec, version: over } = await edited.task(tasks.find(({ status }) => !isLive(status)).id)
    await edited.update(id, spec, { over })
    await expect(edited.update(id, spec, { over })).rejects.toMatchObject({ code: 'conflict' })
    await edited.close()
  })

  test('all runs can be read with their summary, seconds and events', async () => {
    const runs = await store.runs({})
    expect(runs).toMatchObject(
      rows('runs')
        .map(({ run }) => parseWritten<Run>(run!))
        .sort((one, other) => other.startedAt - one.startedAt),
    )
    for (const name of summaries) {
      const printed = sampleJson<Summary>(name)
      expect(await store.summary(printed.run.id), name).toMatchObject(keptOf(printed))
      expect(await store.events(printed.run.id)).toEqual(printed.events)
    }
  })

  test('the outline of a run has what the list of tasks shows', async () => {
    const shown = ({ id, status, verdict, ending, headline, spec }: Run) => [
      id,
      status,
      verdict,
      ending,
      headline?.time,
      spec.tags,
    ]
    expect((await store.runs({}, 'outline')).map(shown)).toEqual((await store.runs({})).map(shown))
  })

  test.runIf(release === 'c9ef0b4')('a task has its large data file, which is stored separately', async () => {
    const { id } = (await store.tasks()).find(({ spec }) => spec.name === 'many rows')!
    expect((await store.task(id))?.spec.data?.['rows']?.content).toBe(JSON.parse(rows('large_texts')[0]!['text']!))
  })

  test('the file gets the tables and columns of a new one', async () => {
    await openSqliteTaskStore(join(folder.path, 'new.db')).close()
    const columns = (name: string): object[] => {
      using database = new DatabaseSync(join(folder.path, name))
      const sql = 'SELECT t.name AS of, c.name, c.type FROM sqlite_schema t, pragma_table_info(t.name) c ORDER BY 1, 2'
      return database.prepare(sql).all()
    }
    expect(columns('stampede.db')).toEqual(columns('new.db'))
    expect(columns('released.db')).not.toEqual(columns('new.db'))
  })

  test('every run has a report', async () => {
    for (const { id, taskName } of await store.runs({})) {
      const { code, stdout } = await runCommand(['report', id, '--format', 'html'], { dataDir: folder.path })
      expect([code, stdout.includes(taskName)], taskName).toEqual([0, true])
    }
  })

  test('the command line shows the same history and summary', async () => {
    const history = await runCommand(['history', '--json'], { dataDir: folder.path })
    expect(JSON.parse(history.stdout)).toMatchObject(sampleJson<object[]>('history.json'))
    const printed = sampleJson<Summary>('flow.summary.json')
    const shown = await runCommand(['history', printed.run.id, '--json'], { dataDir: folder.path })
    expect(JSON.parse(shown.stdout)).toMatchObject(keptOf(printed))
  })
})
