import { expect, test } from 'vitest'
import { Checks } from '../../../src/main/engine/measure/checks.ts'
import { Recorder, recordTimes } from '../../../src/main/engine/measure/recorder.ts'
import { notesOnPlan } from '../../../src/shared/capacity/answer.ts'
import { CapacitySearch } from '../../../src/shared/capacity/capacity-search.ts'
import { LevelLoads } from '../../../src/shared/capacity/level-loads.ts'
import { searchText } from '../../../src/shared/locales/capacity.ts'
import { translate } from '../../../src/shared/locales/translate.ts'
import { wordsIn } from '../../../src/shared/locales/words.ts'
import { levelFigures } from '../../../src/shared/results/views/capacity-levels.ts'
import { connectsEachUser } from '../../../src/shared/task/running/held-users.ts'
import { searchPlan } from '../../../src/shared/task/running/search-plan.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { SEARCH_TAG } from '../../../src/shared/task/workload/task-load.ts'
import { simulatedLoad } from '../../capacity/simulated-load.ts'

const request = { url: 'http://a/', stream: 'sse', hold: 'end' }
const load = { users: 100, duration: '1m' }
const LIMIT = 700

/** What a server does with the connections beyond `LIMIT`. */
type Beyond = 'accepts' | 'refuses' | 'drops' | 'ignores' | 'slows'

/** Users who connect and stay, a second at a time. Those who fail try again in the next second. */
function stayingUsers(beyond: Beyond, dropsEachSecond: number) {
  const recorder = new Recorder({
    checks: new Checks([]),
    steps: [0],
    method: 'GET',
    url: '',
    warmupMs: 0,
    streams: true,
  })
  const tally = recorder.tallyFor(0)
  let [open, waiting] = [0, 0]
  const fail = (status: number): void => {
    tally.completed++
    tally.failed++
    tally.steps[0].failed++
    tally.errors.count('check', status, 'failed')
  }
  const connect = (): void => {
    const isBeyond = open >= LIMIT
    tally.planned++
    tally.started++
    if (isBeyond && beyond === 'ignores') return void waiting++
    const status = isBeyond && beyond === 'refuses' ? 503 : 200
    tally.statuses[status]++
    for (const counts of [tally, tally.steps[0]]) {
      counts.requests++
      recordTimes(counts, 1, 1, 11, status)
    }
    if (status === 503) return fail(status)
    open++
    tally.pieces!.recordHeld('opened', 1)
  }
  const users = {
    now: 0,
    activeUsers: 0,
    run(ms: number, levelAt: (now: number) => number): void {
      const level = Math.round(levelAt((users.now += ms) - 1))
      users.activeUsers = level
      waiting = Math.min(waiting, Math.max(0, level - open))
      open = Math.min(open, level)
      for (let due = level - open - waiting; due > 0; due--) connect()
      const lost = Math.min(open, dropsEachSecond + (beyond === 'drops' ? Math.max(0, open - LIMIT) : 0))
      for (let i = 0; i < lost; i++) fail(0)
      open -= lost
      tally.pieces!.recordHeld('lost', lost)
      tally.pieces!.recordHeld('open', open)
      for (let i = 0; i < open; i += 10)
        tally.pieces!.recordPiece(false, beyond === 'slows' && open > LIMIT ? 3000 : 1000)
    },
  }
  return { users, recorder }
}

function simulated(beyond: Beyond, thresholds: string[] = [], dropsEachSecond = 0) {
  const plan = searchPlan(requireTaskSpec({ load, request, thresholds }))
  const spec = { ...plan.spec, load: { ...plan.spec.load, duration: '15s' }, tags: { [SEARCH_TAG]: '' } }
  const { users, recorder } = stayingUsers(beyond, dropsEachSecond)
  return { plan, users, sent: simulatedLoad(spec, users, recorder) }
}

async function search(...target: Parameters<typeof simulated>) {
  const { plan, users, sent } = simulated(...target)
  const view = await new CapacitySearch({
    plan,
    ceiling: 2000,
    about: { by: plan.by, unit: 'iter/s', holdMs: 20_000, thresholds: [] },
    load: sent,
    save: async () => {},
    onChange: () => {},
  }).run()
  return { ...view, text: translate('en', view.sentence), tookMs: users.now }
}

test.each<[Beyond, string[], RegExp]>([
  ['refuses', [], /only 700 got a connection/],
  ['ignores', [], /only 700 got a connection/],
  ['drops', [], /(errors|stream.lost) < 1.* is missed/],
  ['slows', ['stream.gap.p95<2s'], /stream.gap.p95 < 2s is missed/],
])('finds the limit of a server that %s further connections', async (beyond, thresholds, why) => {
  const { bounds, text, tookMs } = await search(beyond, thresholds)
  expect(bounds.holds).toBeLessThanOrEqual(LIMIT)
  expect(bounds.failsAt).toBeGreaterThan(LIMIT)
  expect(bounds.failsAt! / bounds.holds!).toBeLessThanOrEqual(1.05)
  expect(text).toContain(`up to ${bounds.holds} users with ${bounds.holds} open connections.`)
  expect(text).toMatch(why)
  expect(tookMs).toBeLessThan(300_000)
})

test('a threshold on gaps does not replace maxSilence', () => {
  const notesOf = (more: object): string[] => {
    const task = requireTaskSpec({ load, request: { ...request, ...more }, thresholds: ['stream.gap.p95<2s'] })
    return notesOnPlan(task, searchPlan(task)).map((note) => translate('en', note))
  }
  expect(notesOf({})).toEqual([expect.stringMatching(/add maxSilence\.$/)])
  expect(notesOf({ maxSilence: '5s' })).toEqual([])
})

test('finds no limit if there is none, although no visit ends', async () => {
  const view = await search('accepts', ['p95<1s'])
  expect(view.bounds).toEqual({ holds: 2000, failsAt: null, limitedBy: 'ceiling' })
  expect(view.notes).toBeUndefined()
  expect(new Set(view.holds.map(({ outcome }) => outcome))).toEqual(new Set(['held']))
  const [first] = levelFigures(view, wordsIn('en', searchText))
  expect([first.name, view.holds.map(first.valueAt)]).toEqual(['Open connections', view.holds.map(({ rate }) => rate)])
})

test('a period passes although all its users have connected before it, as after a change of master', async () => {
  const { sent } = simulated('accepts')
  const measure = () => sent.measure({ '': { users: 50 } }, ({ summary }) => summary.run.durationMs >= 3000)
  await measure()
  expect((await measure()).summary).toMatchObject({ verdict: 'passed', requests: { sent: 0 } })
})

test('losses that the task tolerates are a share of all users, not only of the new ones', async () => {
  const { bounds, holds } = await search('accepts', ['stream.lost<100', 'errors<25%'], 1)
  expect(bounds.limitedBy).toBe('ceiling')
  expect(holds.at(-1)!.errorRate).toBeCloseTo(23 / 2023, 2)
})

test('users who hold their connection for a time are spread over that time', () => {
  const plan = searchPlan(requireTaskSpec({ load, request: { ...request, hold: '20s-40s' } }))
  expect([plan.by, new LevelLoads(plan).rampMs]).toEqual(['users', 30_000])
})

test.each([
  [['feed'], true],
  [[{ choose: [{ do: ['feed'] }, { do: [] }] }], false],
  [[{ if: 'vars.a == "1"', do: ['feed'] }], false],
])('with the flow %j, each user must be connected: %s', (flow, expected) => {
  const task = {
    load,
    vars: { a: '1' },
    steps: [
      { name: 'page', request: { url: 'http://a/' } },
      { name: 'feed', request },
    ],
  }
  expect(connectsEachUser(requireTaskSpec({ ...task, flow: ['page', ...flow] }))).toBe(expected)
})
