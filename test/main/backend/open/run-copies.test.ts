import { english } from '../../../../src/shared/messages/message.ts'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { followLiveRuns } from '../../../../src/main/backend/live-runs.ts'
import { MemoryClusterState } from '../../../../src/main/backend/memory/cluster-state.ts'
import { RunCopies as RunKeeper } from '../../../../src/main/backend/open/run-copies.ts'
import { openSqliteTaskStore } from '../../../../src/main/backend/sqlite/task-store.ts'
import type { LocalTaskStore, TaskStore } from '../../../../src/main/backend/task-store.ts'
import { decorated } from '../../../../src/shared/decorated.ts'
import { AppError } from '../../../../src/shared/errors.ts'
import type { Lease } from '../../../../src/shared/cluster/cluster.ts'
import { openRunOf, pointOf, summaryOf, viewOf } from '../../../contract/fixtures.ts'
import { until } from '../../../support/until.ts'

let cluster: MemoryClusterState
let live: ReturnType<typeof followLiveRuns>
let lease: Lease
let tasks: TaskStore
let local: LocalTaskStore
let notices: string[]
let commits: number

beforeEach(async () => {
  cluster = new MemoryClusterState()
  live = followLiveRuns(cluster)
  tasks = openSqliteTaskStore(':memory:')
  local = openSqliteTaskStore(':memory:')
  notices = []
  commits = 0
  const answer = await cluster.acquire('a', 0, 'token')
  if (answer.acquired) lease = answer.lease
})
afterEach(async () => {
  live.close()
  await tasks.close()
  await local.close()
})

const keeper = (changes: Partial<ConstructorParameters<typeof RunKeeper>[0]> = {}): RunKeeper =>
  new RunKeeper({ live, tasks, local, onNotice: (text) => notices.push(english(text)), ...changes })
const ended = openRunOf('run', 'task', { status: 'finished', endedAt: 1_700_000_010_000 })
const event = { atMs: 500, kind: 'node-lost', detail: { node: 'w1' } } as const

async function commit(run = ended): Promise<void> {
  const isOver = run.endedAt !== null
  await cluster.commitAggregate(lease, {
    runId: run.id,
    expectRevision: commits,
    revision: ++commits,
    cursor: '',
    state: '',
    points: isOver ? [] : [pointOf(1000)],
    events: [],
    view: viewOf(run),
    summary: isOver ? { ...summaryOf(run.id, 'task'), events: [event] } : null,
  })
}

/** Stores the run in the task store of the cluster, as the master does. */
async function store(): Promise<void> {
  await tasks.openRun(openRunOf('run', 'task'))
  await tasks.appendPoints('run', [pointOf(1000), pointOf(2000)], [event])
  await tasks.closeRun('run', { ...summaryOf('run', 'task'), events: [event] })
}

test('a run of the cluster is copied to the local store when it ends', async () => {
  const subject = keeper()
  await commit(openRunOf('run', 'task', { status: 'running' }))
  await until('the run is visible', async () => live.view('run') !== null)
  await store()
  await commit()
  const run = await until('the run is copied', async () => local.run('run'))
  expect(run).toMatchObject({ status: 'finished', taskName: 'checkout', headline: { targetRate: 100 } })
  expect(await local.summary('run')).toEqual(await tasks.summary('run'))
  expect((await local.points('run')).map(({ atMs }) => atMs)).toEqual([1000, 2000])
  expect(await local.events('run')).toEqual([event])
  await subject.close()
})

test('a run is copied at exit if only the store of the cluster shows its end so far', async () => {
  const subject = keeper()
  await commit(openRunOf('run', 'task', { status: 'running' }))
  await until('the run is visible', async () => live.view('run') !== null)
  await store()
  await subject.close()
  expect(await local.run('run')).toMatchObject({ status: 'finished' })
})

test('the copy follows when the teardown changes the ending of a run', async () => {
  const changed = []
  const subject = keeper({ onChanged: (summary) => changed.push(summary.ending) })
  await store()
  await commit()
  await until('the run is copied', async () => local.run('run'))
  const ending = { outcome: 'failed', cause: 'teardown-error', warnings: [] }
  await tasks.closeRun('run', { ...(await tasks.summary('run')), verdict: 'failed', ending })
  await subject.close()
  expect(await local.run('run')).toMatchObject({ verdict: 'failed', ending })
  expect(await local.summary('run')).toEqual(await tasks.summary('run'))
  expect(changed).toEqual([ending])
})

test('a run that is already in the local store stays unchanged', async () => {
  await store()
  const other = { ...summaryOf('run', 'task'), reason: 'as it was kept first' }
  expect(await local.keepRun(ended, other)).toBe(true)
  expect(await local.keepRun(ended, { ...other, reason: 'again' })).toBe(false)
  const subject = keeper()
  await commit()
  await until('the run is visible', async () => live.view('run') !== null)
  await subject.close()
  expect((await local.summary('run'))?.reason).toBe('as it was kept first')
})

test('a run is copied when the process exits, even if its end was not seen', async () => {
  const subject = keeper()
  await commit(openRunOf('run', 'task', { status: 'running' }))
  await until('the run is visible', async () => live.view('run') !== null)
  await store()
  await cluster.forget('run')
  await until('the run is forgotten', async () => live.view('run') === null)
  await subject.close()
  expect(await local.run('run')).not.toBeNull()
})

test('a full local disk is reported once', async () => {
  const full = {
    ...local,
    keepRun: async () => Promise.reject(new Error('the disk is full')),
  } as unknown as LocalTaskStore
  const subject = keeper({ local: full })
  await store()
  await commit()
  await until('a notice arrives', async () => notices.length > 0)
  await subject.close()
  expect(notices).toEqual(['Runs of the cluster are not stored on this machine: the disk is full'])
})

/** The cluster's store, whose first reads of a summary fail. */
function failing(reads: number): TaskStore {
  const late = new AppError('store-unavailable', 'Redis did not answer in time')
  return decorated(tasks, { summary: async (id) => (reads-- > 0 ? Promise.reject(late) : tasks.summary(id)) })
}

test('at exit, a run is read again until the cluster answers', async () => {
  const subject = keeper({ tasks: failing(4) })
  await store()
  await commit()
  await until('the run is visible', async () => live.view('run') !== null)
  await subject.close()
  expect(await local.summary('run')).toEqual(await tasks.summary('run'))
  expect(notices).toEqual([])
})

test('a run that cannot be read until the exit is reported', async () => {
  const subject = keeper({ tasks: failing(Infinity) })
  await store()
  await commit()
  await until('the run is visible', async () => live.view('run') !== null)
  await subject.close()
  expect(notices).toEqual(['Runs of the cluster are not stored on this machine: Redis did not answer in time'])
})
