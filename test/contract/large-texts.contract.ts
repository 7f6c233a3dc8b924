import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { hashesIn } from '../../src/shared/task/stored/large-texts.ts'
import type { TaskStore } from '../../src/main/backend/task-store.ts'
import type { TaskSpec } from '../../src/shared/task/task.ts'
import { openRunOf, pointOf, specOf, summaryOf } from './fixtures.ts'

export interface TextsUnderTest {
  store: TaskStore
  /** Returns the number of stored large texts. */
  count(): Promise<number>
  /** Returns the number of characters that tasks and runs use, without large texts. */
  written(): Promise<number>
  pass(ms: number): void
  close(): Promise<void>
}

const body = 'b'.repeat(300_000)
const content = `name\n${'ada\n'.repeat(50_000)}`
const LARGE: TaskSpec = specOf({
  request: { method: 'POST', url: 'http://127.0.0.1:9/', headers: {}, body },
  steps: [
    { name: 'one', request: { method: 'POST', url: 'http://127.0.0.1:9/', headers: {}, body } },
    {
      name: 'two',
      request: {
        method: 'PUT',
        url: 'http://127.0.0.1:9/',
        headers: {},
        multipart: [{ name: 'f', base64: 'QUJD'.repeat(50_000) }],
      },
    },
  ],
  data: { users: { csv: 'users.csv', mode: 'sequential', columns: ['name'], rows: 50_000, content } },
})

/** Tests that large texts of tasks are stored only once. */
export function describeLargeTexts(name: string, open: () => Promise<TextsUnderTest>): void {
  describe(`${name} with large texts`, () => {
    let subject: TextsUnderTest
    let store: TaskStore
    beforeEach(async () => {
      subject = await open()
      store = subject.store
    })
    afterEach(() => subject.close())

    test('a run executes the spec of its start, and its end brings the saved one back', async () => {
      const { id } = await store.create(LARGE)
      const spec = specOf({ request: { ...LARGE.request, body: `${body}!` } })
      await store.change(id, { type: 'start', runId: 'run', spec, environment: 'staging' })
      await store.change(id, { type: 'started' })
      expect(await store.task(id)).toMatchObject({ spec, savedSpec: LARGE, environment: 'staging' })
      await store.change(id, { type: 'finished' })
      await store.change(id, { type: 'start', runId: 'next' })
      const next = (await store.task(id))!
      expect([next.spec, next.savedSpec, next.environment]).toEqual([LARGE, undefined, undefined])
    })

    test('the preparation of a run stays with its task until the end', async () => {
      const { id, spec } = await store.create(specOf())
      const preparation = { servers: ['https://qa.test'], warnings: [{ text: 'Left out.' }] }
      await store.change(id, { type: 'start', runId: 'run', spec, preparation })
      expect(await store.pending()).toMatchObject([{ spec, preparation: { ...preparation, runId: 'run' } }])
      await store.change(id, { type: 'finished' })
      expect(await store.task(id)).not.toHaveProperty('preparation')
    })

    test('stores each text once for all tasks and runs, and returns complete tasks', async () => {
      const [task, other] = [await store.create(LARGE), await store.create({ ...LARGE, name: 'other' })]
      expect(task.spec).toEqual(LARGE)
      const pending = await store.change(task.id, { type: 'start', runId: 'run' })
      const [waiting] = await store.pending()
      expect(hashesIn(waiting!.spec)).toHaveLength(3)
      expect(await store.whole(waiting!.spec)).toEqual(LARGE)
      await store.openRun(openRunOf('run', task.id, { spec: pending.spec }))
      for (let second = 1; second <= 5; second++) await store.appendPoints('run', [pointOf(second * 1000)], [], '{}')
      await store.closeRun('run', summaryOf('run', task.id))
      expect([
        (await store.task(task.id))?.spec,
        (await store.task(other.id))?.spec.steps,
        (await store.run('run'))?.spec,
      ]).toEqual([LARGE, LARGE.steps, LARGE])
      expect((await store.annotateRun('run', { note: 'x' })).spec).toEqual(LARGE)
      expect(await subject.count()).toBe(3)
      expect(await subject.written()).toBeLessThan(30_000)
    })

    test('leaves large texts out of lists', async () => {
      const task = await store.create(LARGE)
      await store.openRun(openRunOf('run', task.id, { spec: LARGE }))
      expect(
        JSON.stringify([await store.tasks(), await store.runs({}), await store.runs({ text: 'checkout' })]).length,
      ).toBeLessThan(10_000)
    })

    test('deletes a large text when no task or run needs it any more', async () => {
      const task = await store.create(LARGE)
      await store.openRun(openRunOf('run', task.id, { spec: LARGE }))
      await store.closeRun('run', summaryOf('run', task.id))
      expect((await store.update(task.id, { ...LARGE, data: {} })).spec.data).toEqual({})
      expect(await subject.count()).toBe(3)
      await store.deleteRun('run')
      expect(await subject.count()).toBe(2)
      await store.delete(task.id)
      expect((await store.restore(task.id)).spec).toEqual({ ...LARGE, data: undefined })
      await store.delete(task.id)
      subject.pass(31 * 24 * 3_600_000)
      await store.delete((await store.create(specOf())).id)
      expect(await subject.count()).toBe(0)
    })
  })
}
