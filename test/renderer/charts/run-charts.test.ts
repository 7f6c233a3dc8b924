import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { ref, shallowRef, triggerRef, watch } from 'vue'
import { createRunCharts } from '../../../src/renderer/src/charts/run-charts.ts'
import { bandsOf } from '../../../src/shared/charts/bands.ts'
import { pointAt, pointsWithin } from '../../../src/shared/charts/plot-box.ts'
import { points, runView, withSteps } from '../synthetic-run.ts'

test('joins neighbouring seconds with problems into one hatched range', () => {
  expect(bandsOf(points(192, true))).toEqual([{ fromMs: 151_000, toMs: 192_000 }])
  expect(bandsOf(points(192))).toEqual([])
})

test('finds the second that is nearest to the crosshair', async () => {
  const seconds = points(60)
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: 70_000 }), (ms) => {
      const nearest = Math.min(...seconds.map(({ atMs }) => Math.abs(atMs - ms)))
      expect(Math.abs((pointAt(seconds, ms)?.atMs ?? Infinity) - ms)).toBe(nearest)
    }),
  )
  expect(pointAt([], 5)).toBeNull()
})

test('shows all seconds that lie at least partly in a time range', async () => {
  const seconds = points(60).filter((_, i) => i % 7 !== 3)
  const instant = fc.double({ min: -5000, max: 70_000, noNaN: true })
  await fc.assert(
    fc.property(instant, instant, (fromMs, toMs) => {
      expect(pointsWithin(seconds, fromMs, toMs)).toEqual(
        fromMs < toMs ? seconds.filter(({ atMs }) => atMs > fromMs && atMs - 1000 < toMs) : expect.any(Array),
      )
    }),
  )
  expect(pointsWithin(seconds, 10_000, 12_000).map(({ atMs }) => atMs)).toEqual([12_000])
  expect(pointsWithin([], 0, 1000)).toEqual([])
})

test('shows the whole plan during a run, and what was recorded afterwards', () => {
  const view = ref(runView(0))
  const charts = createRunCharts(shallowRef(points(192)), view)
  expect([charts.fromMs.value, charts.toMs.value]).toEqual([0, 300_000])
  charts.span.value = 'recent'
  expect([charts.fromMs.value, charts.toMs.value]).toEqual([72_000, 192_000])
  charts.span.value = 'whole'
  view.value = { ...view.value, run: { ...view.value.run, endedAt: 1 } }
  expect(charts.toMs.value).toBe(192_000)
})

test('prefers a zoom to the selected span', () => {
  const charts = createRunCharts(shallowRef(points(192)), ref(runView(0)))
  charts.zoom.value = { fromMs: 5000, toMs: 9000 }
  expect([charts.fromMs.value, charts.toMs.value]).toEqual([5000, 9000])
})

test('limits the charts to a selected step, but not the totals of a zoom', () => {
  const seconds = withSteps(points(20))
  const all = shallowRef(seconds.slice(0, 10))
  const charts = createRunCharts(all, ref(runView(0)))
  const whole = charts.inView.value
  const drawn: number[] = []
  watch(charts.points, (shown) => drawn.push(shown.length), { flush: 'sync' })
  charts.step.value = 0
  expect(charts.inView.value.map(({ p99 }) => p99)).toEqual(seconds.slice(0, 10).map(({ steps }) => steps?.[0]?.p99))
  all.value.push(seconds[10]!)
  triggerRef(all)
  expect(drawn.at(-1)).toBe(11)
  charts.cursorMs.value = 4000
  expect(charts.cursorPoint.value).toMatchObject({ atMs: 4000, p50: seconds[3]?.steps?.[0]?.p50, target: 0 })
  charts.zoom.value = { fromMs: 0, toMs: 5000 }
  expect(charts.stretch.value?.completed).toBe(seconds.slice(0, 5).reduce((sum, { completed }) => sum + completed, 0))
  charts.zoom.value = charts.step.value = null
  expect(charts.inView.value.slice(0, 10)).toEqual(whole)
  all.value.push(seconds[11]!)
  triggerRef(all)
  expect(drawn.at(-1)).toBe(12)
})

test('redraws the charts of a long run once per pixel, and at once after a zoom and at the end', () => {
  const view = ref({ ...runView(0), plannedMs: 3_600_000 })
  const seconds = shallowRef<ReturnType<typeof points>>([])
  const charts = createRunCharts(seconds, view)
  let drawn = 0
  watch(
    charts.points,
    () => {
      drawn++
    },
    { flush: 'sync' },
  )
  const all = points(121)
  for (const second of all.slice(0, 120)) {
    seconds.value.push(second)
    triggerRef(seconds)
  }
  // One pixel covers 5.45 s of the hour, so at most five seconds are skipped.
  expect(drawn).toBe(24)
  charts.span.value = 'recent'
  expect(drawn).toBe(25)
  charts.span.value = 'whole'
  seconds.value.push(all[120]!)
  triggerRef(seconds)
  view.value = { ...view.value, elapsedMs: 121_020, run: { ...view.value.run, endedAt: 1 } }
  expect(charts.toMs.value).toBe(121_000)
})

test('shows the length of an ended run while its points are still being loaded', () => {
  const ended = runView(0)
  const view = ref({ ...ended, elapsedMs: 7_200_500, run: { ...ended.run, endedAt: 1 } })
  expect(createRunCharts(shallowRef(points(60)), view).toMs.value).toBe(7_200_000)
})
