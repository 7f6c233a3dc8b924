import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import { CommandTasks } from '../../../../src/main/app/command-tasks.ts'
import { opened } from '../../../../src/main/backend/sqlite/connection.ts'
import { SqliteDatabase } from '../../../../src/main/backend/sqlite/database.ts'
import { fullDisk } from '../../../../src/main/backend/sqlite/errors.ts'
import { LATEST_VERSION } from '../../../../src/main/backend/sqlite/migrations.ts'
import { openSqliteTaskStore } from '../../../../src/main/backend/sqlite/task-store.ts'
import { workingCopyOf } from '../../../../src/main/backend/sqlite/working-copy.ts'
import { english } from '../../../../src/shared/messages/message.ts'
import { openRunOf, pointOf, specOf, summaryOf } from '../../../contract/fixtures.ts'
import { temporaryFolder } from '../../../support/folder.ts'

/** `RUNS=300 DAMAGES=200` is the full trial. It prints what has survived. */
const [RUNS, DAMAGES] = [Number(process.env['RUNS'] ?? 20), Number(process.env['DAMAGES'] ?? 12)]
const PAGE = 4096
const LIMITS = '{"maxRate":50}'
const BODY = 'a large body '.repeat(20_000)
const POINTS = Array.from({ length: 10 }, (_, i) => pointOf(1000 * (i + 1)))
const ids = Array.from({ length: RUNS }, (_, i) => `run-${String(i).padStart(3, '0')}`)

const TO_VERSION_3 = `${['tasks', 'runs', 'points', 'settings'].map((name) => `DROP VIEW checked_${name};`).join('')} DROP TABLE checksums; PRAGMA user_version = 3`

const folder = temporaryFolder()
const original = join(folder.path, 'original')
let path: string
let whole: Awaited<ReturnType<typeof contentOf>>
let count = 0

function open(options = {}) {
  const store = openSqliteTaskStore(path, options)
  onTestFinished(() => store.close())
  return store
}

/** Opens the store anew for each read, like a command. */
async function command<T>(use: (store: ReturnType<typeof open>) => Promise<T>) {
  const store = openSqliteTaskStore(path)
  try {
    await store.closeOrphans()
    return { value: await use(store), notices: store.notices().map(english) }
  } finally {
    await store.close()
  }
}

async function contentOf(store: ReturnType<typeof open>) {
  const tasks = await Promise.all((await store.tasks()).map(({ id }) => store.task(id)))
  const runs = new Map()
  for (const run of await store.runs({ limit: RUNS })) {
    const summary = await store.summary(run.id).catch((error) => {
      if (error.message !== `Run ${run.id} is damaged and cannot be read.`) throw error
      return null
    })
    if (summary !== null) runs.set(run.id, { run, summary })
  }
  return { specs: tasks.map((task) => task!.spec), limits: await store.setting('settings'), runs }
}

function change(sql: string): void {
  using database = new DatabaseSync(path)
  database.exec(sql)
}

function damage(edit: (bytes: Buffer) => Buffer): void {
  writeFileSync(path, edit(readFileSync(path)))
}

function zeroPage(table: string, offset = 0): void {
  const database = new DatabaseSync(path)
  const sql = "SELECT pageno FROM dbstat WHERE name = ? AND pagetype = 'leaf' LIMIT 1 OFFSET ?"
  const pageno = Number(database.prepare(sql).get(table, offset)!['pageno'])
  database.close()
  damage((bytes) => bytes.fill(0, (pageno - 1) * PAGE, pageno * PAGE))
}

function freshCopy(): void {
  rmSync(join(folder.path, String(count)), { recursive: true, force: true })
  path = join(folder.path, String(++count), 'stampede.db')
  cpSync(original, dirname(path), { recursive: true })
}

beforeAll(async () => {
  path = join(original, 'stampede.db')
  let now = 1_700_000_000_000
  const store = openSqliteTaskStore(path, { now: () => now++ })
  await store.setSetting('settings', LIMITS)
  const { request } = specOf()
  await store.create(specOf({ name: 'large', request: { ...request, method: 'POST', body: BODY } }))
  for (let i = 0; i < 5; i++) await store.create(specOf({ name: `task ${i}` }))
  for (const [i, id] of ids.entries()) {
    const summary = summaryOf(id, 'task', { points: POINTS })
    await store.keepRun(openRunOf(id, 'task'), {
      ...summary,
      run: { ...summary.run, startedAt: new Date(now + i).toISOString() },
    })
  }
  whole = await contentOf(store)
  await store.close()
}, 120_000)
beforeEach(freshCopy)
afterAll(() => folder.remove())

describe('a damaged page', () => {
  test('of seconds costs only those, and the message names their runs and the old file', async () => {
    zeroPage('points', 5)
    const damaged = readFileSync(path)
    const { value, notices } = await command(contentOf)
    const short = ids.filter((id) => value.runs.get(id).summary.points.length < POINTS.length)
    expect([value.specs, value.limits, value.runs.size]).toEqual([whole.specs, LIMITS, RUNS])
    expect(short.length).toBeOneOf([1, 2])
    const [, kept] = /kept as (.*)\.$/.exec(notices[0]!)!
    expect(notices).toEqual([
      expect.stringMatching(/is repaired\. Lost: seconds in the charts of runs \(at most [1-3]: /),
    ])
    expect(notices[0]).toContain(short.join(', '))
    expect(readFileSync(kept!).equals(damaged)).toBe(true)
  })

  test('of runs costs only the runs on it', async () => {
    zeroPage('runs', 3)
    const { value, notices } = await command(contentOf)
    const lost = ids.filter((id) => !value.runs.has(id))
    expect(lost.length).toBeOneOf([1, 2, 3])
    expect(notices[0]).toContain(`Lost: runs (${lost.length}: ${lost.join(', ')}).`)
  })

  test.each(['tasks', 'settings', 'large_texts', 'checksums', 'runs_by_start'])(
    'of %s costs nothing',
    async (table) => {
      zeroPage(table)
      const { value, notices } = await command(contentOf)
      expect([value, notices]).toEqual([whole, [expect.stringContaining('Nothing is lost')]])
    },
  )

  test('of settings is named if there is no copy', async () => {
    zeroPage('settings')
    rmSync(`${path}-copy`)
    const { value, notices } = await command(contentOf)
    expect([value.limits, notices]).toEqual([null, [expect.stringContaining('check the limits of this machine')]])
  })

  test('is not repaired while another connection has the file, which keeps what that one writes', async () => {
    zeroPage('points', 5)
    const other = openSqliteTaskStore(path)
    await expect(command(contentOf)).rejects.toMatchObject({
      message: expect.stringContaining('it is damaged'),
      hint: expect.stringContaining('Close all Stampede processes'),
    })
    await other.annotateRun(ids[0]!, { note: 'later' })
    await other.close()
    expect((await command((store) => store.run(ids[0]!))).value!.note).toBe('later')
    expect((await command(contentOf)).value.runs.size).toBe(RUNS)
  })

  test('waits for the next start in a process that has begun a run', async () => {
    zeroPage('points', 5)
    const store = open()
    await store.openRun(openRunOf('zz-live', 'task'))
    await expect(contentOf(store)).rejects.toThrow()
    expect(store.notices().map(english)).toEqual([expect.stringContaining('repaired at the next start')])
    await store.closeRun('zz-live', summaryOf('zz-live', 'task'))
    expect((await store.run('zz-live'))!.status).toBe('finished')
  })
})

test.each([
  ['is no database', () => Buffer.from('this was a database once '.repeat(200))],
  ['is empty', () => Buffer.alloc(0)],
])('a file that %s leaves the tasks and settings', async (_, edit) => {
  damage(edit)
  const { value, notices } = await command(contentOf)
  expect(value).toEqual({ ...whole, runs: new Map() })
  expect(notices).toEqual([expect.stringContaining('Lost: an unknown number of')])
})

describe('a damaged first page', () => {
  test('costs nothing if only its header is hit', async () => {
    damage((bytes) => bytes.fill(0xff, 3, 24))
    expect(await command(contentOf)).toEqual({ value: whole, notices: [expect.stringContaining('Nothing is lost')] })
  })

  test('leaves all runs, also without its list of tables', async () => {
    damage((bytes) => bytes.fill(0, 0, PAGE))
    expect((await command(contentOf)).value).toEqual(whole)
  })

  test('is not replaced while another process has the file open', async () => {
    const program = `new (require('node:sqlite').DatabaseSync)(process.argv[1]).exec('SELECT * FROM tasks; BEGIN; SELECT * FROM runs'); console.log(); process.stdin.resume()`
    const other = spawn(process.execPath, ['--eval', program, path])
    onTestFinished(() => void other.kill('SIGKILL'))
    await once(other.stdout, 'data')
    damage((bytes) => bytes.fill(0xff, 3, 4))
    expect(await command(contentOf)).toEqual({ value: whole, notices: [expect.stringContaining('at the next start')] })
    expect(readdirSync(dirname(path)).join()).not.toContain('corrupt')
  })
})

test('a marked file of a newer release is left as it is', () => {
  change('PRAGMA user_version = 99')
  writeFileSync(`${path}.damaged`, '')
  expect(() => open()).toThrow('newer version')
  expect(readdirSync(dirname(path)).join()).not.toContain('corrupt')
})

describe('a wrong character', () => {
  test('in a record of synchronization costs that record, and one repair', async () => {
    change(`INSERT INTO settings VALUES ('sync/runs/a', '{"deleted"?true}'), ('sync/runs/b', '{"deleted":true}')`)
    const { value, notices } = await command(async (store) => store.sync.runs.all())
    expect([[...value.keys()], notices.length]).toEqual([['b'], 1])
  })

  test.each([
    ['before', [`UPDATE runs SET run = replace(run, '"spec"', '"spfc"') WHERE id = 'run-007'`, '']],
    ['after', ['', `UPDATE runs SET summary = replace(summary, '100', '900') WHERE id = 'run-007'`]],
  ])('in a run of an earlier release, %s the upgrade, skips that run', async (_, [before, after]) => {
    change(`${TO_VERSION_3}; ${before}`)
    await command(async () => undefined)
    change(after!)
    expect([...(await command(contentOf)).value.runs.keys()].sort()).toEqual(ids.filter((id) => id !== 'run-007'))
  })

  test.each([
    ['run', "' ' || substr(run, 2)"],
    ['run', `replace(run, '"status"', '"statue"')`],
    ['summary', "replace(summary, '100', '900')"],
  ])('in a %s (%s) skips that run, which can be deleted', async (column, text) => {
    change(`UPDATE runs SET ${column} = ${text} WHERE id = 'run-007'`)
    const { value, notices } = await command(contentOf)
    expect([value.runs.size, value.runs.has('run-007')]).toEqual([RUNS - 1, false])
    expect(notices).toEqual([
      'Run run-007 is damaged and was skipped. Delete it with: stampede history run-007 --delete',
    ])
    await command((store) => store.deleteRun('run-007'))
    expect(await command(contentOf)).toEqual({ value, notices: [] })
  })

  test('in a run does not shorten a page of the list', async () => {
    change(`UPDATE runs SET run = '' WHERE id = '${ids.at(-2)}'`)
    expect((await open().runs({ limit: 2 })).map(({ id }) => id)).toEqual([ids.at(-1), ids.at(-3)])
  })

  test('in a run that a dead process has left open does not keep it from being deleted', async () => {
    change("UPDATE runs SET run = '{', ended_at = NULL WHERE id = 'run-007'")
    await command((store) => store.deleteRun('run-007'))
    expect((await command((store) => store.runsEndingWith('007'))).value).toEqual([])
  })

  test('in a second leaves it out', async () => {
    change("UPDATE points SET point = replace(point, '100', '900') WHERE run_id = 'run-007' AND at_ms = 2000")
    const store = open()
    const rest = POINTS.toSpliced(1, 1)
    expect((await store.summary('run-007'))!.points).toEqual(rest)
    expect(JSON.parse(await store.writtenPoints('run-007', { afterMs: -1, limit: 3 }))).toEqual(rest.slice(0, 3))
    expect(store.notices().map(english)).toEqual([expect.stringContaining('Some seconds or events of run run-007')])
  })

  test.each([
    "settings SET value = replace(value, '50', '90')",
    "tasks SET spec = replace(spec, 'task 3', 'tusk 3')",
    "large_texts SET text = replace(text, 'large', 'barge')",
  ])('(%s) is mended from the copy', async (update) => {
    change(`UPDATE ${update}`)
    expect(await command(contentOf)).toEqual({ value: whole, notices: [expect.stringContaining('Nothing is lost')] })
  })
})

test('whatever is damaged, all reads work, show nothing wrong, and name what is missing', async () => {
  let seed = 111
  const below = (limit: number): number => (seed = (seed * 48_271) % 2_147_483_647) % limit
  const kinds = {
    page: (bytes: Buffer) => {
      const start = below(bytes.length / PAGE) * PAGE
      return bytes.fill(0, start, start + PAGE)
    },
    byte: (bytes: Buffer) => {
      bytes[below(bytes.length)]! ^= 1 + below(255)
      return bytes
    },
    end: (bytes: Buffer) => bytes.subarray(0, bytes.length - 1 - below(bytes.length >> 3)),
  }
  const survivors = { page: [], byte: [], end: [] }
  for (let i = 0; i < DAMAGES; i++) {
    const [kind, edit] = Object.entries(kinds)[i % 3]!
    freshCopy()
    damage(edit)
    const first = await command(contentOf)
    const { specs, limits, runs } = (await command(contentOf)).value
    const name = `damage ${i} (${kind}): ${first.notices.join(' ')}`
    expect([specs, limits], name).toEqual([whole.specs, LIMITS])
    for (const [id, { run, summary }] of runs) {
      const written = whole.runs.get(id)
      const points = POINTS.filter(({ atMs }) => summary.points.some((point) => point.atMs === atMs))
      expect(JSON.stringify([run, summary]), name).toBe(JSON.stringify([written.run, { ...written.summary, points }]))
    }
    if (runs.size < RUNS) expect(first.notices.join(), name).toMatch(/Lost: .*runs|was skipped/)
    survivors[kind].push(runs.size)
  }
  if (process.env['DAMAGES'] !== undefined)
    for (const [kind, sizes] of Object.entries(survivors)) console.log(kind, sizes.sort((a, b) => a - b).join(' '))
}, 3_600_000)

describe('the spare copy', () => {
  const copyHas = (text: string): boolean => readFileSync(`${path}-copy`).includes(text)

  test('keeps nothing that the user has replaced or erased, and nothing of a run', async () => {
    const store = open()
    const { id } = await store.create(specOf({ name: 'first secret' }))
    expect(copyHas('first secret')).toBe(true)
    await store.update(id, specOf({ name: 'second secret' }))
    await store.change(id, { type: 'start', runId: 'run', spec: specOf({ name: 'token of the setup' }) })
    await store.putBack((await store.task(id))!)
    expect(['first secret', 'second secret', 'token of the setup'].map(copyHas)).toEqual([false, true, false])
    await store.change(id, { type: 'aborted', reason: '' })
    await store.delete(id)
    await store.erase(id)
    const files = ['', '-wal', '-copy'].map((part) => readFileSync(path + part))
    expect(files.map((bytes) => bytes.includes('second secret'))).toEqual([false, false, false])
  })

  test('has the task of a command only once a user has edited it', async () => {
    const store = open()
    const { id } = await new CommandTasks(store).reserve(specOf({ name: 'from a file' }), '', async () => {})
    expect(copyHas('from a file')).toBe(false)
    await store.update(id, specOf({ name: 'from a file' }))
    expect(copyHas('from a file')).toBe(true)
  })

  test('is made again if it is damaged itself', async () => {
    writeFileSync(`${path}-copy`, 'no database '.repeat(500))
    await command((store) => store.setSetting('other', 'value'))
    await command(async () => undefined)
    expect([LIMITS, 'task 3', 'other'].map(copyHas)).toEqual([true, true, true])
  })

  test('does not count if it was never filled, and is filled by the next edit', async () => {
    rmSync(`${path}-copy`)
    opened(`${path}-copy`, 'DELETE').close()
    zeroPage('settings')
    expect((await command(contentOf)).notices).toEqual([expect.stringContaining('check the limits')])
    await command((store) => store.setSetting('other', 'value'))
    expect(copyHas('task 3')).toBe(true)
  })

  test('brings back the tasks and settings of a store that is missing', async () => {
    rmSync(path)
    const notices = [expect.stringContaining('was missing. Its tasks and settings are restored')]
    expect(await command(contentOf)).toEqual({ value: { ...whole, runs: new Map() }, notices })
  })

  test('catches up at the next edit if it comes from a backup', async () => {
    await command((store) => store.create(specOf({ name: 'after the backup' })))
    cpSync(join(original, 'stampede.db-copy'), `${path}-copy`)
    await command((store) => store.setSetting('other', 'value'))
    expect(copyHas('after the backup')).toBe(true)
  })
})

test('the copy in memory of a large store has the baseline first', async () => {
  await command((store) => store.annotateRun('run-003', { baseline: true }))
  using file = opened(path)
  using memory = workingCopyOf(file, 0)
  const all = (sql: string) =>
    memory
      .prepare(sql)
      .all()
      .map((row) => Object.values(row)[0])
  expect([all('SELECT id FROM runs'), all('SELECT count(*) FROM points'), all('SELECT value FROM settings')]).toEqual([
    ['run-003'],
    [POINTS.length],
    [LIMITS],
  ])
})

test('the history says so if the disk has not taken the end of a run', async () => {
  const store = openSqliteTaskStore(path)
  await store.openRun(openRunOf('full', 'task'))
  vi.spyOn(SqliteDatabase.prototype, 'transaction').mockImplementationOnce(() => {
    throw fullDisk(path)
  })
  await expect(store.appendPoints('full', POINTS, [])).rejects.toThrow('the disk is full')
  await store.close()
  expect((await command((next) => next.run('full'))).value!.ending!.cause).toBe('not-stored')
  expect(readdirSync(dirname(path)).join()).not.toContain('unstored')
})

test.skipIf(process.platform === 'win32').each([LATEST_VERSION, 3])(
  'a read-only folder of version %i can be read, and allows runs in memory',
  (version) => {
    if (version === 3) change(TO_VERSION_3)
    const before = readdirSync(dirname(path))
    chmodSync(folder.path, 0o755)
    chmodSync(path, 0o444)
    chmodSync(dirname(path), 0o555)
    onTestFinished(() => chmodSync(dirname(path), 0o755))
    // Root may write anywhere, so the process becomes another user once it has loaded its code.
    const program = `
    import { openSqliteTaskStore as open } from ${JSON.stringify(import.meta.resolve('../../../../src/main/backend/sqlite/task-store.ts'))}
    if (process.getuid() === 0) process.setuid(65534)
    const [reader, runner] = [open(process.argv[1]), open(process.argv[1], { mustWrite: true })]
    await runner.setSetting('other', 'value')
    console.log(JSON.stringify([
      (await reader.runs({ limit: 1000 })).length, await reader.setSetting('other', '').catch(({ hint }) => hint),
      (await runner.runs({ limit: 1000 })).length, await runner.setting('settings'), String(runner.notices()),
    ]))`
    const printed = execFileSync(process.execPath, ['--input-type=module', '--eval', program, path], {
      encoding: 'utf8',
    })
    expect(JSON.parse(printed)).toEqual([
      RUNS,
      'Make the data folder writable, or use another one.',
      RUNS,
      LIMITS,
      expect.stringContaining('Nothing from this session will be stored'),
    ])
    expect(readdirSync(dirname(path))).toEqual(before)
  },
)
