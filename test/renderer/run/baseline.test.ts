import { effectScope, nextTick, shallowRef } from 'vue'
import { expect, test } from 'vitest'
import { followBaseline, hasSameLoad, tileChange } from '../../../src/renderer/src/run/baseline.ts'
import { compareRuns } from '../../../src/shared/compare/compare.ts'
import { comparisonText, type ComparisonTextKey } from '../../../src/shared/locales/comparison.ts'
import type { RunView } from '../../../src/shared/results/run.ts'
import { specOf } from '../../contract/fixtures.ts'
import { syntheticSummary } from '../../main/report/report-run.ts'
import { createScriptedBridge, emptyScript } from '../scripted-bridge.ts'
import { NO_TOTALS, runView } from '../synthetic-run.ts'

const settled = async (): Promise<void> => {
  for (let i = 0; i < 10; i++) await nextTick()
}

test('loads the baseline once during a run, and compares when the run has ended', async () => {
  const now = runView(0)
  const base = { ...now, run: { ...now.run, id: 'base', baseline: true, endedAt: 1 } }
  const bridge = createScriptedBridge({
    ...emptyScript(0),
    runs: [base.run],
    views: new Map([
      ['base', { view: base, points: [], summary: null }],
      [now.run.id, { view: now, points: [], summary: null }],
    ]),
  })
  const view = shallowRef<RunView>(now)
  const scope = effectScope()
  const baseline = scope.run(() => followBaseline(bridge, () => view.value))!
  await settled()
  expect(baseline.value?.view.run.id).toBe('base')
  const asked = bridge.calls.length
  expect(asked).toBeGreaterThan(0)
  for (let second = 1; second <= 5; second++) {
    view.value = { ...now, run: { ...now.run }, elapsedMs: second * 1000 }
    await settled()
  }
  expect(bridge.calls).toHaveLength(asked)
  view.value = { ...now, run: { ...now.run, endedAt: 5000 } }
  await settled()
  expect(bridge.calls.slice(asked).map(({ command }) => command)).toContain('run.compare')
  scope.stop()
})

const words = (key: ComparisonTextKey, params: Record<string, string | number> = {}): string =>
  comparisonText[key].en.replace(/\{(\w+)\}/g, (_, name: string) => String(params[name]))
const base = { ...NO_TOTALS, completed: 1000, achievedRate: 1000, errorRate: 0.004, p50: 5.8, p95: 36.9, p99: 85.5 }

test('shows changes during a run without a verdict, unless they are within noise', () => {
  const now = { ...base, p99: 112, p50: 5.9, errorRate: 0.0142 }
  expect(tileChange('p99', now, base, null, words)).toEqual({ figure: '+31%', words: '+31%', verdict: 'not-judged' })
  expect(tileChange('p50', now, base, null, words)).toMatchObject({ figure: '+2%', verdict: 'within-noise' })
  expect(tileChange('rate', now, base, null, words)).toMatchObject({ figure: '0%', verdict: 'within-noise' })
  expect(tileChange('errors', now, base, null, words)).toMatchObject({ figure: '+1 points', verdict: 'not-judged' })
})

test('compares nothing before the first response', () => {
  expect(tileChange('p99', NO_TOTALS, base, null, words)).toBeNull()
  expect(tileChange('rate', NO_TOTALS, base, null, words)).toBeNull()
})

test('judges a finished run by all seconds of both runs', () => {
  const run = syntheticSummary(120)
  const judged = compareRuns(
    [run, { ...run, responseTime: { ...run.responseTime, p50: run.responseTime.p50! * 4 } }].map((summary) => ({
      summary,
      spec: specOf(),
    })),
  )
  expect(tileChange('p50', base, base, judged, words)).toMatchObject({ figure: '+300%', verdict: 'worse' })
  expect(tileChange('p50', base, base, judged, words)?.words).toContain('beyond noise')
  expect(tileChange('p95', base, base, judged, words)).toMatchObject({ figure: '0%', verdict: 'within-noise' })
})

test('the tiles compare no runs of another load, and none of a capacity search', () => {
  const load = { connections: 20, duration: '1m' }
  const view = (fields: object, events: object[] = []) =>
    ({ run: { spec: specOf({ load, ...fields }) }, events }) as RunView
  expect(hasSameLoad(view({}), view({ load: { ...load, duration: '5m' } }))).toBe(true)
  for (const other of [
    view({ load: { stages: [{ users: 70, duration: '1m' }] } }),
    view({ load: { stages: [{ users: 20, duration: '1m' }] } }),
    view({ load: { rate: 20, duration: '1m' } }),
    view({ tags: { capacity: 'search' } }),
    view({}, [{ kind: 'users-changed', detail: { from: 20, to: 10 } }]),
  ])
    expect(hasSameLoad(view({}), other)).toBe(false)
})
