import { expect, test } from 'vitest'
import { CapacitySearch } from '../../../src/shared/capacity/capacity-search.ts'
import { searchLength } from '../../../src/shared/capacity/search-length.ts'
import { RunGauges } from '../../../src/shared/results/counting/run-gauges.ts'
import { Checks } from '../../../src/main/engine/measure/checks.ts'
import { Recorder } from '../../../src/main/engine/measure/recorder.ts'
import { RunPeriod } from '../../../src/main/node/run/run-period.ts'
import { translate } from '../../../src/shared/locales/translate.ts'
import { newRun } from '../../../src/shared/results/views/run-view.ts'
import { searchPlan } from '../../../src/shared/task/running/search-plan.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { amountAt, changedLoad } from '../../../src/shared/task/workload/changed-load.ts'
import { SEARCH_TAG, taskLoad } from '../../../src/shared/task/workload/task-load.ts'
import { meanMs } from '../../../src/shared/task/workload/visit-length.ts'
import { sample } from '../samples.ts'
import { checksOf } from '../../../src/shared/task/expressions/check.ts'
import { LevelLoads } from '../../../src/shared/capacity/level-loads.ts'

const TICK_MS = 10
const request = { url: 'http://a/' }

/**
 * Executes the steps of a task in simulated time. The last request of a visit stands for it in the results.
 * @param server returns the response time for a request at an instant, or null for an error.
 */
function simulatedLoad(spec, server) {
  const measured = requireTaskSpec({ request, load: { rate: 1, duration: '1s' }, thresholds: spec.thresholds })
  const meta = { version: '', lane: '', nodes: [], events: [], run: newRun({ id: 'task', spec: measured }, 'level', 0) }
  const recorder = new Recorder({ checks: new Checks(checksOf(measured)), method: 'GET', url: '', warmupMs: 0 })
  const timers: (() => void)[][] = []
  let { load } = taskLoad(spec)
  let [now, busy, due] = [0, 0, 0]
  const after = (ms, work) => (timers[now / TICK_MS + Math.max(1, Math.round(ms / TICK_MS))] ??= []).push(work)
  function step(i) {
    const [at, ms, pauseMs] = [now, server(now), meanMs(spec.steps[i].thinkTime)]
    if (ms !== null && i + 1 < spec.steps.length) return after(ms + pauseMs, () => step(i + 1))
    after(ms, () => recorder.done(at, at, now, now, ms === null ? 503 : 200, 0, null, null, 0))
    return after(ms + pauseMs, () => busy--)
  }
  function tick() {
    for (const work of timers[now / TICK_MS] ?? []) work()
    due = load.model === 'closed' ? amountAt(load, now) - busy : due + (amountAt(load, now) * TICK_MS) / 1000
    for (; due >= 1; due--, busy++) {
      recorder.planned(now, now)
      recorder.sent(now, now, 0)
      step(0)
    }
  }
  recorder.begin(0)
  async function measure(changes, isOver) {
    load = changedLoad(spec, load, now, { ...changes[''], forMs: 1e8 })
    const period = new RunPeriod(measured, load, now, new RunGauges(measured))
    do {
      const second = now / 1000
      for (; now < (second + 1) * 1000; now += TICK_MS) tick()
      period.add('node', sample(second, {}, recorder.drain()))
      period.closeSecond(second, 1)
      period.judge(meta, Infinity)
    } while (!isOver(period.view))
    return period.view
  }
  return {
    runId: 'search',
    measure,
    now: () => now,
    start: async () => {},
    keep: async ({ summary }) => summary,
    end: async () => null,
  }
}

async function search(task, by, server, ceiling = 1000) {
  const plan = searchPlan(requireTaskSpec(task), by)
  const about = { by, planned: plan.level, unit: 'iter/s', holdMs: 20_000 }
  const views = []
  const load = simulatedLoad(
    { ...plan.spec, load: { ...plan.spec.load, duration: '1s' }, tags: { [SEARCH_TAG]: '' } },
    server,
  )
  const view = await new CapacitySearch({
    plan,
    ceiling,
    about,
    load,
    save: async () => {},
    onChange: (one) => views.push(one),
  }).run()
  return { ...view, views, tookMs: load.now(), text: translate('en', view.sentence) }
}

function oneSlot(serviceMs) {
  let freeAt = 0
  return (now) => (freeAt = Math.max(now, freeAt) + serviceMs) - now
}

function perSecond(most) {
  const accepted: number[] = []
  return (now) => (accepted.at(-most) > now - 1000 ? null : accepted.push(now) && 10)
}

const visit = (...pauses) => pauses.map((thinkTime, i) => ({ name: `step ${i}`, request, thinkTime }))
const users = (pause) => ({ load: { users: 20, duration: '1m' }, steps: visit(pause), thresholds: ['p95<1s'] })

test('measures a rate only when the steps of its long visits overlap', async () => {
  const task = { load: { rate: 15, duration: '70s' }, steps: visit('25s', '25s', '0s') }
  const { bounds } = await search(task, 'rate', perSecond(20), 15)
  expect(bounds.holds).toBeGreaterThan(6)
  expect(bounds.holds).toBeLessThan(6.8)
})

test('spreads users over a visit of 50 s, and answers in their terms', async () => {
  // Five requests per second, each 51 s after the user's last one.
  const { bounds, holds, text, views, tookMs } = await search(users('50s'), 'users', oneSlot(200))
  expect(Math.abs(bounds.holds / 255 - 1)).toBeLessThan(0.05)
  expect(holds[0].rate).toBe(20)
  expect(holds.length).toBeLessThanOrEqual(8)
  expect(text).toMatch(
    /^The thresholds hold up to 2\d\d users \(1[78],000 visits per hour\), 1[23] times the planned load. At 2\d\d users, p95 < 1s is missed/,
  )
  expect(views[0].progress).toMatchObject({ phase: 'starting', levelLeftMs: 150_000, leftMs: 450_000, isMinimum: true })
  expect(new Set(views.map(({ progress }) => progress.estimate)).size).toBe(1)
  const [least, most] = searchLength(searchPlan(requireTaskSpec(users('50s')), 'users'), { holdMs: 20_000 }).ms
  expect([least < tookMs, tookMs < most]).toEqual([true, true])
})

test('lets new users finish the pauses of their login before it measures', async () => {
  const task = users('1s')
  task.steps.unshift({ name: 'login', once: 'user', request, thinkTime: '30s' })
  const { views } = await search(task, 'users', () => 10, 20)
  expect(views.filter(({ progress }) => progress.phase === 'settling').length).toBeGreaterThanOrEqual(32)
})

/** Bears 100 requests per second. After an overload, it refuses everything for a while. */
function withBreaker(openMs) {
  const limited = perSecond(100)
  let openUntil = 0
  return (now) => {
    if (limited(now) === null) openUntil = now + openMs
    return now < openUntil ? null : 10
  }
}

test('waits until the target has recovered from an overload', async () => {
  expect((await search(users('1s'), 'users', withBreaker(45_000))).bounds.holds).toBeGreaterThan(94)
})

test('says so if the target does not recover', async () => {
  expect(await search(users('1s'), 'users', withBreaker(Infinity))).toMatchObject({
    bounds: { holds: 80, failsAt: 160, limitedBy: 'target' },
    notes: [{ key: 'capacity.note.notRecovered' }],
  })
})

test('finds no limit on a server without one, also at 600 visits per hour', async () => {
  const task = { load: { rate: '600/h', duration: '1h' }, steps: visit('7s', '0s') }
  const { bounds, holds } = await search(task, 'rate', () => 10, 1)
  expect(bounds).toEqual({ holds: 1, failsAt: null, limitedBy: 'ceiling' })
  expect(holds.map(({ outcome }) => outcome)).toEqual(['held', 'held', 'held', 'held'])
})

test('by users enlarges the pool of a scenario with a rate, as far as the accounts go', () => {
  const task = requireTaskSpec({
    request: { url: 'http://a/{{accounts.id}}' },
    data: { accounts: { csv: 'a.csv', mode: 'user', content: `id${'\nx'.repeat(24)}` } },
    scenarios: {
      people: { load: { users: 2, duration: '1m' } },
      jobs: { load: { rate: 4, users: 10, duration: '1m' } },
    },
  })
  const loads = new LevelLoads(searchPlan(task))
  expect(loads.range(undefined, undefined)).toMatchObject({ highest: 4, highestBy: 'accounts' })
  const jobs = { ...task, load: task.scenarios.jobs.load }
  expect(changedLoad(jobs, taskLoad(jobs).load, 1000, loads.changesTo(4, false).jobs).maxInFlight).toBe(20)
})
