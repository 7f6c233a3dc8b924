import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import type { TaskStore } from '../../src/main/backend/task-store.ts'
import { msg } from '../../src/shared/messages/en/results.ts'
import { texts } from '../../src/shared/messages/message.ts'
import { viewOfNotStarted } from '../../src/shared/results/views/run-view.ts'
import type { RunFilter } from '../../src/shared/results/views/run-filter.ts'
import { openRunOf, pointOf, specOf, summaryOf } from './fixtures.ts'

export interface StoreUnderTest {
  store: TaskStore
  /** Advances the clock of the store, ms. */
  pass(ms: number): void
  close(): Promise<void>
}

/** Tests that every implementation of `TaskStore` must pass. */
export function describeTaskStore(name: string, open: () => Promise<StoreUnderTest>): void {
  describe(`${name} as TaskStore`, () => {
    let subject: StoreUnderTest
    let store: TaskStore
    beforeEach(async () => {
      subject = await open()
      store = subject.store
    })
    afterEach(() => subject.close())

    const conflict = expect.objectContaining({ code: 'conflict' })
    const notFound = expect.objectContaining({ code: 'not-found' })

    describe('tasks', () => {
      test('runs can be filtered by verdict, text, tag and time, and read in pages', async () => {
        const found = async (filter: RunFilter): Promise<string[]> => (await store.runs(filter)).map(({ id }) => id)
        for (let i = 0; i < 6; i++) {
          await store.openRun(
            openRunOf(`r${i}`, 'task-f', { startedAt: 1000 + i, tags: i % 2 === 0 ? { git: 'abc' } : {} }),
          )
          await store.closeRun(
            `r${i}`,
            summaryOf(`r${i}`, 'task-f', {
              verdict: i < 3 ? 'passed' : 'failed',
              run: { ...summaryOf(`r${i}`, 'task-f').run, startedAt: new Date(1000 + i).toISOString() },
            }),
          )
        }
        await store.annotateRun('r4', { note: 'pool of 200' })
        await store.annotateRun('r2', { baseline: true })
        await store.annotateRun('r3', { note: '"baseline":true' })
        expect(await found({ taskId: 'task-f', baseline: true })).toEqual(['r2'])
        expect(await found({ taskId: 'task-f', baseline: false })).toEqual(['r5', 'r4', 'r3', 'r1', 'r0'])
        expect(await found({ taskId: 'task-f', verdict: 'passed' })).toEqual(['r2', 'r1', 'r0'])
        expect(await found({ taskId: 'task-f', text: 'POOL of' })).toEqual(['r4'])
        expect(await found({ taskId: 'task-f', taskName: 'checkout', limit: 2 })).toEqual(['r5', 'r4'])
        expect(await found({ taskName: 'check' })).toEqual([])
        expect(await found({ taskId: 'task-f', tag: 'git=abc' })).toEqual(['r4', 'r2', 'r0'])
        expect(await found({ taskId: 'task-f', tag: 'git' })).toEqual(['r4', 'r2', 'r0'])
        expect(await found({ taskId: 'task-f', from: 1004 })).toEqual(['r5', 'r4'])
        expect(await found({ taskId: 'task-f', verdict: 'failed', limit: 2 })).toEqual(['r5', 'r4'])
        expect(await found({ taskId: 'task-f', verdict: 'failed', before: 1004 })).toEqual(['r3'])
      })

      test('notes, tags and marks of a run are kept, also when it ends', async () => {
        await store.openRun(openRunOf('noted', 'task-n'))
        expect(await store.annotateRun('noted', { note: 'before', pinned: true })).toMatchObject({
          note: 'before',
          pinned: true,
        })
        await store.closeRun('noted', summaryOf('noted', 'task-n'))
        await store.annotateRun('noted', { tags: { git: '1' }, baseline: true })
        expect(await store.run('noted')).toMatchObject({
          note: 'before',
          pinned: true,
          baseline: true,
          tags: { git: '1' },
          status: 'finished',
        })
        await expect(store.annotateRun('nobody', { note: 'x' })).rejects.toMatchObject({ code: 'not-found' })
      })

      test('are created as drafts with an unchanged spec', async () => {
        const spec = specOf({ name: '结账 "quoted"', tags: { __proto__: 'x', team: 'a' } })
        const task = await store.create(spec)
        expect(task).toMatchObject({ status: 'draft', revision: 1, runId: null, wantedRate: null, reason: null })
        expect(await store.task(task.id)).toEqual({ ...task, spec: JSON.parse(JSON.stringify(spec)) })
      })

      test('are read without the id of a capacity search, unless they send its load', async () => {
        const capacity = '01KEJ0M8Z5T6W7X8Y9A0B1C2D3'
        const read = async (tags) => (await store.task((await store.create(specOf({ tags }))).id))?.spec.tags
        expect(await read({ capacity, team: 'a' })).toEqual({ team: 'a' })
        for (const tags of [{ capacity: 'high' }, { capacity, capacity_search: 'levels' }])
          expect(await read(tags)).toEqual(tags)
        await store.openRun(openRunOf('level', 'search', { spec: specOf({ tags: { capacity } }) }))
        expect((await store.run('level'))?.spec.tags).toEqual({ capacity })
      })

      test('are listed with the last changed one first', async () => {
        const first = await store.create(specOf({ name: 'first' }))
        subject.pass(10)
        await store.create(specOf({ name: 'second' }))
        subject.pass(10)
        await store.update(first.id, specOf({ name: 'first again' }))
        expect((await store.tasks()).map((task) => task.spec.name)).toEqual(['first again', 'second'])
      })

      test('have a higher revision after every change', async () => {
        const { id } = await store.create(specOf())
        expect((await store.update(id, specOf())).revision).toBe(2)
        expect((await store.change(id, { type: 'start', runId: 'run' })).revision).toBe(3)
      })

      test('get a new version when they are saved, and keep it during a run and after a deletion', async () => {
        const first = await store.create(specOf())
        const { id, version } = await store.update(first.id, specOf({ name: 'second' }))
        expect(version).not.toBe(first.version)
        const executed = specOf({ name: 'in an environment' })
        expect(await store.change(id, { type: 'start', runId: 'run', spec: executed })).toMatchObject({ version })
        await store.change(id, { type: 'finished' })
        await store.delete(id)
        expect(await store.restore(id)).toMatchObject({ version })
        expect(await store.tasks()).toMatchObject([{ version }])
      })

      test('take only one of two edits of the same version', async () => {
        const { id, version: over } = await store.create(specOf())
        const edits = await Promise.allSettled(['a', 'b'].map((name) => store.update(id, specOf({ name }), { over })))
        const [saved, refused] = edits.toSorted((one, other) => one.status.localeCompare(other.status))
        expect(refused).toEqual({ status: 'rejected', reason: conflict })
        expect(saved).toEqual({ status: 'fulfilled', value: await store.task(id) })
      })

      test('change their status with each event and keep its data', async () => {
        const { id } = await store.create(specOf())
        expect(await store.change(id, { type: 'start', runId: 'run' })).toMatchObject({
          status: 'pending-run',
          runId: 'run',
        })
        expect(await store.change(id, { type: 'started' })).toMatchObject({ status: 'running' })
        expect(await store.change(id, { type: 'change-rate', rate: 12.5 })).toMatchObject({
          status: 'pending-rate-change',
          wantedRate: 12.5,
        })
        expect(await store.change(id, { type: 'rate-changed' })).toMatchObject({ status: 'running' })
        expect(await store.change(id, { type: 'stop' })).toMatchObject({ status: 'pending-stop' })
        expect(await store.change(id, { type: 'aborted', reason: 'the node died' })).toMatchObject({
          status: 'aborted',
          reason: 'the node died',
        })
        expect(await store.task(id)).toMatchObject({ status: 'aborted', reason: 'the node died' })
      })

      test('keep the message of a failed start, so that screens can translate it', async () => {
        const { id } = await store.create(specOf())
        for (const [i, reason] of [msg('verdict.starting'), 'only a text'].entries()) {
          await store.change(id, { type: 'start', runId: `run${i}` })
          await store.change(id, { type: 'failed', ...texts({ reason }) })
          const { sentence } = viewOfNotStarted((await store.task(id))!, `run${i}`)
          expect(sentence).toEqual(msg('verdict.not-started', { reason }))
        }
      })

      test('keep the rates of their scenarios until the end of the run', async () => {
        const spec = specOf({
          scenarios: { browse: { load: { rate: 30, duration: '10s' } }, buy: { load: { rate: 10, duration: '10s' } } },
        })
        const { id } = await store.create(spec)
        await store.change(id, { type: 'start', runId: 'run' })
        await store.change(id, { type: 'started' })
        await store.change(id, { type: 'change-rate', rate: 80 })
        const changed = await store.change(id, { type: 'change-rate', rate: 65, rates: { buy: 5 } })
        expect(changed.wantedRates).toEqual({ browse: { rate: 60, revision: 4 }, buy: { rate: 5, revision: 5 } })
        expect((await store.task(id))?.wantedRates).toEqual(changed.wantedRates)
        expect((await store.pending()).find((task) => task.id === id)?.wantedRates).toEqual(changed.wantedRates)
        await store.change(id, { type: 'finished' })
        expect((await store.task(id))?.wantedRates).toEqual({})
      })

      test('refuse an event that their status does not allow, and stay unchanged', async () => {
        const task = await store.create(specOf())
        await expect(store.change(task.id, { type: 'stop' })).rejects.toEqual(conflict)
        expect(await store.task(task.id)).toEqual(task)
      })

      test('cannot be changed or deleted while they run', async () => {
        const { id } = await store.create(specOf())
        await store.change(id, { type: 'start', runId: 'run' })
        await expect(store.update(id, specOf())).rejects.toEqual(conflict)
        await expect(store.delete(id)).rejects.toEqual(conflict)
      })

      test('are pending until a command has been executed', async () => {
        const started = await store.create(specOf())
        await store.create(specOf())
        await store.change(started.id, { type: 'start', runId: 'run' })
        expect((await store.pending()).map((task) => task.id)).toEqual([started.id])
        await store.change(started.id, { type: 'started' })
        expect(await store.pending()).toEqual([])
        await store.change(started.id, { type: 'stop' })
        expect((await store.pending()).map((task) => task.status)).toEqual(['pending-stop'])
      })

      test('can be restored after their deletion, with their runs', async () => {
        const task = await store.create(specOf())
        await store.openRun(openRunOf('run', task.id))
        await store.delete(task.id)
        expect(await store.task(task.id)).toBeNull()
        expect(await store.tasks()).toEqual([])
        expect(await store.runs({ taskId: task.id })).toHaveLength(1)
        expect(await store.restore(task.id)).toEqual(task)
        expect(await store.tasks()).toHaveLength(1)
      })

      test('stay in the bin for 30 days, unless they are erased', async () => {
        const [old, erased, recent, alive] = await Promise.all([1, 2, 3, 4].map(() => store.create(specOf())))
        const inBin = async () => (await store.deleted()).map(({ task }) => task.id).sort()
        await store.delete(old.id)
        subject.pass(30 * 24 * 3_600_000)
        for (const { id } of [erased, recent]) await store.delete(id)
        for (const { id } of [erased, alive]) await store.erase(id)
        expect(await inBin()).toEqual([old.id, recent.id].sort())
        subject.pass(1)
        expect(await store.deleted()).toEqual([{ task: recent, deletedAt: expect.any(Number) }])
        for (const { id } of [old, erased]) await expect(store.restore(id)).rejects.toEqual(notFound)
        await store.restore(recent.id)
        expect([await inBin(), (await store.tasks()).length]).toEqual([[], 2])
      })

      test('are restored by putBack() if the store has lost them or a later change', async () => {
        const elsewhere = await store.create(specOf())
        const task = {
          ...elsewhere,
          id: 'remembered',
          status: 'running',
          revision: 3,
          runId: 'r1',
          wantedRate: 50,
        } as const
        await store.putBack(task)
        expect(await store.task('remembered')).toEqual(task)
        await store.putBack({ ...task, status: 'pending-stop', revision: 4 })
        expect(await store.task('remembered')).toMatchObject({ status: 'pending-stop', revision: 4 })
        expect((await store.pending()).map(({ id }) => id)).toEqual(['remembered'])
      })

      test('are not overwritten by putBack() with an older revision, or after their deletion', async () => {
        const task = await store.create(specOf())
        const changed = await store.update(task.id, specOf({ name: 'newer' }))
        await store.putBack(task)
        await store.putBack({ ...task, revision: changed.revision })
        expect(await store.task(task.id)).toEqual(changed)
        await store.delete(task.id)
        await store.putBack({ ...task, revision: 9 })
        expect(await store.task(task.id)).toBeNull()
      })

      test('cause a not-found error for an unknown id', async () => {
        await expect(store.update('none', specOf())).rejects.toEqual(notFound)
        await expect(store.delete('none')).rejects.toEqual(notFound)
        await expect(store.restore('none')).rejects.toEqual(notFound)
        await expect(store.change('none', { type: 'stop' })).rejects.toEqual(notFound)
        expect(await store.task('none')).toBeNull()
      })
    })

    describe('runs', () => {
      test('are listed with the latest first, filtered by task and time, up to a limit', async () => {
        for (const [id, taskId, startedAt] of [
          ['r1', 'a', 1000],
          ['r2', 'b', 2000],
          ['r3', 'a', 3000],
        ] as const)
          await store.openRun(openRunOf(id, taskId, { startedAt }))
        const ids = async (filter: Parameters<TaskStore['runs']>[0]) => (await store.runs(filter)).map((run) => run.id)
        expect(await ids({})).toEqual(['r3', 'r2', 'r1'])
        expect(await ids({ taskId: 'a' })).toEqual(['r3', 'r1'])
        expect(await ids({ before: 3000 })).toEqual(['r2', 'r1'])
        expect(await ids({ limit: 1 })).toEqual(['r3'])
      })

      test('can be opened again by the next master', async () => {
        await store.openRun(openRunOf('run', 'task'))
        await store.appendPoints('run', [pointOf(1000)], [])
        await store.openRun(openRunOf('run', 'task'))
        expect(await store.points('run')).toHaveLength(1)
      })

      test('keep their events, and one point per second in order', async () => {
        await store.openRun(openRunOf('run', 'task'))
        await store.appendPoints('run', [pointOf(1000), pointOf(2000)], [])
        await store.appendPoints(
          'run',
          [pointOf(2000), pointOf(3000)],
          [{ atMs: 2500, kind: 'rate-changed', detail: { rate: 7 } }],
        )
        expect(await store.points('run')).toEqual([pointOf(1000), pointOf(2000), pointOf(3000)])
        expect(await store.points('run', { afterMs: 0, limit: 2 })).toEqual([pointOf(1000), pointOf(2000)])
        expect(await store.points('run', { afterMs: 2000, limit: 2 })).toEqual([pointOf(3000)])
        for (const page of [
          { afterMs: 0, limit: 2 },
          { afterMs: 2000, limit: 2 },
          { afterMs: 3000, limit: 2 },
        ])
          expect(JSON.parse(await store.writtenPoints('run', page))).toEqual(await store.points('run', page))
        expect(await store.events('run')).toEqual([{ atMs: 2500, kind: 'rate-changed', detail: { rate: 7 } }])
        expect(await store.run('run')).toMatchObject({ status: 'running', endedAt: null })
      })

      test('have a summary with their points at the end, and key figures for lists', async () => {
        await store.openRun(openRunOf('run', 'task'))
        await store.appendPoints('run', [pointOf(1000)], [])
        expect(await store.summary('run')).toBeNull()
        const summary = summaryOf('run', 'task')
        await store.closeRun('run', summary)
        expect(await store.summary('run')).toEqual({ ...summary, points: [pointOf(1000)] })
        const { points: _, ...withoutPoints } = summary
        expect(await store.summaryWithoutPoints('run')).toMatchObject(withoutPoints)
        expect(await store.run('run')).toMatchObject({
          status: 'finished',
          verdict: 'passed',
          startedAt: 1_700_000_000_000,
          endedAt: 1_700_000_010_000,
          headline: { targetRate: 100, achievedRate: 99.5, p99: 12.3, errorRate: 0.01, durationMs: 10_000 },
        })
      })

      test('can be deleted with all their data, but not while they are active', async () => {
        await store.openRun(openRunOf('run', 'task'))
        await store.appendPoints('run', [pointOf(1000)], [{ atMs: 1, kind: 'stop-requested', detail: {} }])
        await expect(store.deleteRun('run')).rejects.toEqual(conflict)
        await store.closeRun('run', summaryOf('run', 'task'))
        await store.deleteRun('run')
        expect([
          await store.run('run'),
          await store.summary('run'),
          await store.points('run'),
          await store.events('run'),
        ]).toEqual([null, null, [], []])
        await expect(store.deleteRun('run')).rejects.toEqual(notFound)
      })

      test('cannot be closed before they were opened', async () => {
        await expect(store.closeRun('none', summaryOf('none', 'task'))).rejects.toEqual(notFound)
      })

      test('are not closed as orphans while their process is alive', async () => {
        const { id } = await store.create(specOf())
        await store.change(id, { type: 'start', runId: 'run' })
        await store.openRun(openRunOf('run', id))
        expect(await store.closeOrphans()).toEqual([])
        expect(await store.task(id)).toMatchObject({ status: 'pending-run' })
      })
    })

    test('stores settings by key', async () => {
      expect(await store.setting('theme')).toBeNull()
      await store.setSetting('theme', 'dark')
      await store.setSetting('theme', 'light')
      expect(await store.setting('theme')).toBe('light')
    })
  })
}
