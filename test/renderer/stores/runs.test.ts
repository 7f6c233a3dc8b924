import { createPinia, setActivePinia } from 'pinia'
import { beforeEach, expect, test, vi } from 'vitest'
import { createApp } from 'vue'
import { BRIDGE } from '../../../src/renderer/src/stores/bridge.ts'
import { PointSeries, SERIES_CAPACITY } from '../../../src/renderer/src/stores/point-series.ts'
import { useRuns } from '../../../src/renderer/src/stores/runs.ts'
import { createScriptedBridge, emptyScript, type ScriptedBridge } from '../scripted-bridge.ts'
import { points, runView } from '../synthetic-run.ts'
import { TIMEOUT } from '../../support/until.ts'

let bridge: ScriptedBridge
const seconds = points(20)

beforeEach(() => {
  const script = emptyScript(0)
  script.views.set('r1', { view: runView(0), points: seconds.slice(0, 10) })
  bridge = createScriptedBridge(script)
  const app = createApp({})
  app.provide(BRIDGE, bridge)
  app.use(createPinia())
  setActivePinia(app.config.globalProperties.$pinia)
})

const instants = (live: { series: PointSeries }) => live.series.points.value.map(({ atMs }) => atMs / 1000)

async function opened() {
  const runs = useRuns()
  runs.listen()
  const live = runs.watchRun('r1')
  await vi.waitUntil(() => live.view !== null, TIMEOUT)
  return { runs, live }
}

test('loads the view and all points of a run when it is opened', async () => {
  const { live } = await opened()
  expect(instants(live)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10])
  expect(live.view?.run.id).toBe('r1')
})

test('shows the first part of a long run while the rest is being loaded, page by page', async () => {
  const all = points(5000)
  bridge.script.views.set('r1', { view: runView(0), points: all })
  const { invoke } = bridge
  const asked: (number | undefined)[] = []
  let goOn = (): void => undefined
  vi.spyOn(bridge, 'invoke').mockImplementation(async (command, input) => {
    if (command === 'run.points' && asked.push((input as { afterMs?: number }).afterMs) === 2)
      await new Promise<void>((resolve) => (goOn = resolve))
    return invoke(command, input)
  })
  const { runs, live } = await opened()
  await vi.waitUntil(() => asked.length === 2, TIMEOUT)
  expect([instants(live).length, live.series.isLoading.value]).toEqual([300, true])
  const again = runs.refresh(live)
  goOn()
  await again
  expect([instants(live).length, live.series.isLoading.value]).toEqual([5000, false])
  expect(asked).toEqual([0, 300_000, 1_200_000, 2_100_000, 3_000_000, 3_900_000, 4_800_000])
})

test('keeps the state of an event that arrives before an older reply', async () => {
  const runs = useRuns()
  runs.listen()
  const view = runView(0)
  bridge.script.views.set('r1', { view: { ...view, run: { ...view.run, status: 'starting' } }, points: seconds })
  const live = runs.watchRun('r1')
  bridge.send('run:changed', view)
  await vi.waitUntil(() => instants(live).length > 0, TIMEOUT)
  expect(live.view?.run.status).toBe('running')
})

test('adds each new second once', async () => {
  const { live } = await opened()
  for (const point of [seconds[10], seconds[10], seconds[9]])
    if (point !== undefined) bridge.send('run:point', { runId: 'r1', point, events: [] })
  expect(instants(live).slice(-2)).toEqual([10, 11])
})

test('requests the missing seconds after a gap in the events', async () => {
  const { live } = await opened()
  bridge.script.views.set('r1', { view: runView(0), points: seconds })
  const late = seconds[19]
  if (late !== undefined) bridge.send('run:point', { runId: 'r1', point: late, events: [] })
  await vi.waitUntil(() => instants(live).at(-1) === 20, TIMEOUT)
  expect(instants(live)).toEqual(Array.from({ length: 20 }, (_, i) => i + 1))
})

test('shows why a run cannot be loaded, and can try again', async () => {
  const runs = useRuns()
  const live = runs.watchRun('r9')
  await vi.waitUntil(() => live.error !== null, TIMEOUT)
  expect(live.error?.code).toBe('not-found')
  bridge.script.views.set('r9', { view: { ...runView(0), run: { ...runView(0).run, id: 'r9' } }, points: [] })
  await runs.refresh(live)
  expect(live.error).toBeNull()
})

test('limits the points of a long run in memory', () => {
  const series = new PointSeries()
  const [first] = seconds
  if (first === undefined) throw new Error('no second')
  series.add(Array.from({ length: SERIES_CAPACITY + 5 }, (_, i) => ({ ...first, atMs: (i + 1) * 1000 })))
  expect(series.points.value).toHaveLength(SERIES_CAPACITY)
  expect(series.points.value[0]?.atMs).toBe(6000)
})

test('compares a run with the baseline, else with the run before it, else with the newest', async () => {
  const { run } = runView(0)
  const [first, second, third] = [1000, 2000, 3000].map((startedAt) => ({
    ...run,
    id: `r${startedAt}`,
    startedAt,
    endedAt: startedAt + 500,
  })) as [typeof run, typeof run, typeof run]
  const going = { ...run, id: 'going', startedAt: 4000, endedAt: null }
  const runs = useRuns()
  bridge.script.runs = [going, third, second, first]
  const of = async (one: typeof run) => (await runs.counterpart(one))?.id
  expect([await of(third), await of(second), await of(first)]).toEqual(['r2000', 'r1000', 'r3000'])
  bridge.script.runs = [third, second, { ...first, baseline: true }]
  expect([await of(third), await of(first)]).toEqual(['r1000', 'r3000'])
  const namesake = { ...first, id: 'of another task', taskId: 't9' }
  bridge.script.runs = [
    going,
    third,
    namesake,
    { ...namesake, id: 'of another name', taskName: `${run.taskName} 2`, startedAt: 2000 },
  ]
  expect(await of(third)).toBe('of another task')
  bridge.script.runs = [going, third]
  expect(await of(third)).toBeUndefined()
})

test('a new baseline removes the mark from an open run of the same task', async () => {
  const { runs, live } = await opened()
  const first = live.view!.run
  const second = { ...first, id: 'r2' }
  bridge.script.runs = [first, second]
  await runs.setBaseline(first, true)
  expect(live.view?.run.baseline).toBe(true)
  await runs.setBaseline(second, true)
  expect(live.view?.run.baseline).toBe(false)
})

test('the mark follows a baseline that another window has set', async () => {
  const { live } = await opened()
  const first = live.view!.run
  bridge.send('run:noted', { ...first, baseline: true })
  expect(live.view?.run.baseline).toBe(true)
  bridge.send('run:noted', { ...first, id: 'r2', baseline: true })
  expect(live.view?.run.baseline).toBe(false)
})
