import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { capacityCommands } from '../../../src/main/api/capacity.ts'
import type { HoldCommands } from '../../../src/main/api/capacity.ts'
import type { ApiParts } from '../../../src/main/api/parts.ts'
import { openSqliteTaskStore } from '../../../src/main/backend/sqlite/task-store.ts'
import { capacityThresholds, type CapacityView } from '../../../src/shared/results/capacity.ts'
import type { Run, RunView } from '../../../src/shared/results/run.ts'
import { AppError } from '../../../src/shared/errors.ts'
import type { Summary } from '../../../src/shared/results/summary.ts'
import { defaultTaskSpec, requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import type { TaskSpec } from '../../../src/shared/task/task.ts'
import { measuredPoints } from '../../support/measured-points.ts'
import { prepared } from '../../support/prepared.ts'

/** Returns the result of a hold, or null if the hold keeps running until it is stopped. */
type OutcomeOf = (
  spec: TaskSpec,
  hold: number,
) => (Pick<Summary, 'verdict' | 'status'> & { key?: string; stopped?: boolean }) | null

const POINTS = measuredPoints(5, 0)

let tasks: ReturnType<typeof openSqliteTaskStore>
let started: { spec: TaskSpec; stops: number }[]
let views: CapacityView[]

beforeEach(() => {
  tasks = openSqliteTaskStore(':memory:')
  started = []
  views = []
})
afterEach(() => tasks.close())

/**
 * The capacity commands on a store in memory. `outcomeOf` decides how each run ends. `untilThen` says whether the
 * threshold fails or passes in a run that continues until it is stopped.
 */
function capacityApi(
  outcomeOf: OutcomeOf,
  untilThen: 'failed' | 'passed' = 'failed',
): ReturnType<typeof capacityCommands> {
  const outcome = (id: string): ReturnType<OutcomeOf> =>
    started[Number(id)]!.stops > 0
      ? { verdict: untilThen, status: 'finished', stopped: true }
      : outcomeOf(started[Number(id)]!.spec, Number(id))
  const commands: HoldCommands = {
    start: async (_id, { spec }) => ({ runId: String(started.push({ spec, stops: 0 }) - 1) }),
    'task.stop': async () => {
      started.at(-1)!.stops++
      return { queued: false }
    },
    'run.get': async ({ id }) =>
      ({
        elapsedMs: 9000,
        plannedMs: 23_000,
        thresholds: [
          {
            expression: 'errors<1%',
            value: 50,
            failingSinceMs: outcome(id) === null && untilThen === 'failed' ? 4000 : null,
          },
        ],
        run: { status: 'running', spec: started[Number(id)]!.spec, endedAt: outcome(id) === null ? null : 1 } as Run,
      }) as unknown as RunView,
    'run.summary': async ({ id }) => {
      const { verdict, status, key = 'verdict.done', stopped = false } = outcome(id)!
      return {
        verdict,
        status,
        reason: 'as it was',
        sentence: { key, params: {} },
        events: stopped ? [{ atMs: 1, kind: 'stop-requested', detail: {} }] : [],
        run: { durationMs: 5000 },
        thresholds: [] as Summary['thresholds'],
        points: POINTS.map((point) => ({ ...point, failed: verdict === 'failed' ? point.completed / 2 : 0 })),
        rate: { achieved: 1 },
        responseTime: { p50: 1, p99: 2 },
        ledger: { completed: 10, failed: verdict === 'failed' ? 5 : 0 },
      } as Summary
    },
  }
  let ids = 0
  return capacityCommands(
    {
      tasks,
      settings: tasks,
      prepare: ({ fields }) => prepared(fields),
      newId: () => `s${ids++}`,
      publishCapacity: (view: CapacityView) => views.push(view),
      continueInBackground: () => undefined,
    } as unknown as ApiParts,
    commands,
    1,
  )
}

async function endedSearch(): Promise<CapacityView> {
  await expect.poll(() => views.at(-1)?.status ?? 'running', { interval: 5 }).not.toBe('running')
  return views.at(-1)!
}

const task = async (change: Partial<TaskSpec> = {}): Promise<string> =>
  (await tasks.create({ ...defaultTaskSpec('http://127.0.0.1:1/'), name: 'orders', ...change })).id
const upTo =
  (capacity: number): OutcomeOf =>
  ({ load }) => ({ verdict: load.rate! <= capacity ? 'passed' : 'failed', status: 'finished' })

describe('capacity search', () => {
  test('ends with one diagnosis of all its runs', async () => {
    await capacityApi(upTo(120))['capacity.start']({ id: await task(), fromRate: 60 })
    const { diagnosis, bounds, holds } = await endedSearch()
    expect(diagnosis?.curve?.knee?.load).toBe(bounds.failsAt)
    expect(diagnosis?.runId).toBe(holds.findLast(({ rate }) => rate === 135)?.runId)
  })

  test('continues below a rate at which the target stops responding', async () => {
    const api = capacityApi((spec, hold) =>
      spec.load.rate! > 120
        ? { verdict: 'failed', status: 'finished', key: 'verdict.no-response' }
        : upTo(120)(spec, hold),
    )
    await api['capacity.start']({ id: await task({ load: { rate: 60, duration: '1m' } }), holdMs: 5000 })
    expect(await endedSearch()).toMatchObject({ status: 'finished', bounds: { holds: 119 } })
  })

  test("keeps thresholds on a script's metrics, but no lower limits of the throughput", () => {
    const kept = ['logins_ok: rate>0.95', 'stock: value>0', 'retries: count<5', 'errors<1%', 'rate>=95%']
    expect(capacityThresholds(['requests>=50/s', 'orders: count>100', ...kept])).toEqual(kept)
  })

  test('holds each rate in its own run, with the thresholds of the task plus rate and error thresholds', async () => {
    const api = capacityApi(upTo(120))
    const thresholds = ['p99<200ms', 'requests>1000']
    const id = await task({ thresholds, load: { rate: 60, duration: '1m', connections: 8 } })
    await api['capacity.start']({ id, holdMs: 5000 })
    const view = await endedSearch()
    expect(view).toMatchObject({
      status: 'finished',
      rate: null,
      bounds: { holds: 119, failsAt: 124, limitedBy: 'target' },
      sentence: { key: 'capacity.found' },
    })
    expect(view.holds.map(({ rate, outcome }) => `${rate} ${outcome}`)).toEqual([
      '60 held',
      '90 held',
      '135 failed',
      '135 failed',
      '113 held',
      '124 failed',
      '124 failed',
      '119 held',
    ])
    expect(started[0]!.spec).toMatchObject({
      name: 'orders · capacity',
      load: { rate: 60, duration: '5s', warmup: '2.5s', connections: 8 },
      thresholds: ['p99<200ms', 'errors<1%', 'rate>=95%'],
      tags: { capacity: view.id },
    })
  })

  test('leaves the task unchanged and deletes the tasks of its holds', async () => {
    const api = capacityApi(upTo(100))
    const id = await task()
    const before = await tasks.task(id)
    await api['capacity.start']({ id })
    await endedSearch()
    await expect.poll(() => tasks.tasks()).toEqual([before])
    expect(await api['capacity.list']({})).toMatchObject([{ taskId: id, status: 'finished' }])
  })

  test('refuses a task with several scenarios', async () => {
    const api = capacityApi(() => ({ verdict: 'passed', status: 'finished' }))
    const load = { rate: 10, duration: '10s' }
    const spec = requireTaskSpec({ request: { url: 'http://a/' }, scenarios: { browse: { load }, buy: { load } } })
    const { id } = await tasks.create(spec)
    await expect(api['capacity.start']({ id })).rejects.toMatchObject({
      code: 'bad-input',
      hint: 'Create a task with only one of the scenarios, and search with that.',
    })
    expect(started).toEqual([])
  })

  test('stops a hold that has clearly failed, and continues the search', async () => {
    const api = capacityApi(({ load }) => (load.rate! <= 120 ? { verdict: 'passed', status: 'finished' } : null))
    await api['capacity.start']({ id: await task({ load: { rate: 100, duration: '1m' } }), ceiling: 150 })
    expect((await endedSearch()).bounds).toMatchObject({ limitedBy: 'target' })
    expect(started.filter(({ stops }) => stops > 0).every(({ stops }) => stops === 1)).toBe(true)
  })

  test('ends when one of its runs is stopped, and keeps the bounds found so far', async () => {
    const api = capacityApi((_, hold) =>
      hold === 0 ? { verdict: 'passed', status: 'finished' } : { verdict: 'passed', status: 'finished', stopped: true },
    )
    const id = await task()
    await api['capacity.start']({ id })
    await expect(api['capacity.start']({ id })).rejects.toMatchObject({ code: 'conflict' })
    expect(await endedSearch()).toMatchObject({
      status: 'stopped',
      bounds: { holds: 100, failsAt: null },
      holds: [{ outcome: 'held' }, { outcome: null }],
      sentence: { key: 'capacity.stopped' },
    })
    await expect(api['capacity.stop']({ id: 's0' })).rejects.toMatchObject({ code: 'not-found' })
  })

  test('does not count a rate as passed if the search was stopped meanwhile', async () => {
    const api = capacityApi((_, hold) => (hold === 0 ? { verdict: 'passed', status: 'finished' } : null), 'passed')
    await api['capacity.start']({ id: await task({ load: { rate: 100, duration: '1m' } }) })
    await expect.poll(() => started.length, { interval: 1 }).toBe(2)
    await api['capacity.stop']({ id: 's0' })
    expect(await endedSearch()).toMatchObject({
      status: 'stopped',
      bounds: { holds: 100, failsAt: null },
      holds: [{ outcome: 'held' }, { outcome: null }],
    })
  })

  test('starts only once for two requests at the same time, and can start again after a refusal', async () => {
    const api = capacityApi(upTo(120))
    const id = await task()
    const both = await Promise.allSettled([api['capacity.start']({ id }), api['capacity.start']({ id })])
    expect(both.map(({ status }) => status)).toEqual(['fulfilled', 'rejected'])
    expect(both[1]).toMatchObject({ reason: { code: 'conflict' } })
    await endedSearch()
    await expect.poll(async () => (await tasks.tasks()).length).toBe(1)
    await expect(api['capacity.start']({ id: 'nobody' })).rejects.toMatchObject({ code: 'not-found' })
    // Otherwise the end of the first search is taken for that of the second, which then runs into the next test.
    views = []
    await api['capacity.start']({ id })
    await endedSearch()
  })

  test('names the generator as the limit when the generator fails first', async () => {
    const api = capacityApi(({ load }) => ({
      verdict: load.rate! <= 200 ? 'passed' : 'not-trustworthy',
      status: 'finished',
    }))
    await api['capacity.start']({ id: await task() })
    expect(await endedSearch()).toMatchObject({
      bounds: { holds: 150, failsAt: null, limitedBy: 'generator' },
      sentence: { key: 'capacity.generator' },
    })
  })

  test.each([
    [
      'the target does not respond',
      () => ({ verdict: 'failed', status: 'finished', key: 'verdict.no-response' }) as const,
    ],
    ['the run fails', () => ({ verdict: 'no-thresholds', status: 'failed' }) as const],
    [
      'the store is unavailable',
      () => {
        throw new AppError('internal', 'as it was')
      },
    ],
  ])('ends with the reason when %s', async (_, outcomeOf) => {
    const api = capacityApi(outcomeOf)
    await api['capacity.start']({ id: await task() })
    expect(await endedSearch()).toMatchObject({
      status: 'failed',
      sentence: { key: 'capacity.failed', params: { reason: 'as it was' } },
    })
    expect(started).toHaveLength(1)
  })
})
