import { expect, test } from 'vitest'
import { CapacitySearch } from '../../../src/shared/capacity/capacity-search.ts'
import { LevelLoads } from '../../../src/shared/capacity/level-loads.ts'
import { parseDuration } from '../../../src/shared/duration.ts'
import { translate } from '../../../src/shared/locales/translate.ts'
import { searchPlan } from '../../../src/shared/task/running/search-plan.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { changedLoad } from '../../../src/shared/task/workload/changed-load.ts'
import { taskLoad } from '../../../src/shared/task/workload/task-load.ts'
import { simulateSearch } from '../../capacity/simulated-load.ts'
import { seededSearch } from '../../capacity/simulated-targets.ts'

const request = { url: 'http://a/' }

async function search(task, by, server, ceiling = 1000) {
  const view = await simulateSearch(CapacitySearch, task, by, server, { ceiling })
  return { ...view, text: translate('en', view.sentence) }
}

function oneSlot(serviceMs) {
  let freeAt = 0
  return (now) => (freeAt = Math.max(now, freeAt) + serviceMs) - now
}

function perSecond(most) {
  const accepted: number[] = []
  return (now) => (accepted.at(-most) > now - 1000 ? null : accepted.push(now) && 10)
}

function bucket(rate, burst) {
  let [tokens, last] = [burst, 0]
  return (now) => {
    ;[tokens, last] = [Math.min(burst, tokens + ((now - last) * rate) / 1000), now]
    return tokens < 1 ? null : tokens-- && 10
  }
}

const visit = (...pauses) => pauses.map((thinkTime, i) => ({ name: `step ${i}`, request, thinkTime }))
const users = (pause) => ({ load: { users: 20, duration: '1m' }, steps: visit(pause), thresholds: ['p95<1s'] })

test.each([0, 7, 10, 25, 32, 35, 1155])('seeded search %i answers a little below the true limit', async (seed) => {
  const { bounds, limit } = await seededSearch(CapacitySearch, seed)
  expect(bounds.holds).toBeLessThanOrEqual(limit)
  expect(bounds.holds).toBeGreaterThan(0.8 * limit)
})

test.each([[[]], [['p95<1m', 'rate>=0%']]])(
  'with the thresholds %j, a rate that the target falls behind fails',
  async (thresholds) => {
    const { bounds, holds, text } = await search(
      { request, load: { rate: 23, duration: '1m' }, thresholds },
      'rate',
      oneSlot(25),
    )
    expect(bounds.holds).toBeGreaterThan(36)
    expect(bounds.holds).toBeLessThan(40)
    expect(text).toMatch(/At 4[\d.]+ iter\/s, the target falls behind: response times rise from .* to /)
    expect(translate('en', holds.findLast(({ rate }) => rate === bounds.failsAt).sentence)).toMatch(/^The target falls/)
    expect(holds.findLast(({ rate }) => rate === bounds.holds).p95).toBeLessThan(50)
  },
)

test('a level reports what the target has answered, and names all that it has missed', async () => {
  const task = { request, load: { rate: 26.8, duration: '1m' }, thresholds: ['p95<500ms'] }
  const [{ achievedRate, throughput, thresholds, sentence }] = (await search(task, 'rate', oneSlot(50))).holds
  expect([achievedRate, throughput, Math.round(thresholds.at(-1).value)]).toEqual([20, 20, 75])
  expect(translate('en', sentence)).toMatch(/p95 < 500ms is missed \(.*\)\. rate >= 95% is missed \(7[45]/)
})

test('without a threshold on times, users are added until they queue', async () => {
  const { bounds, text } = await search({ ...users('1s-3s'), thresholds: [] }, 'users', oneSlot(20))
  expect(bounds.holds).toBeGreaterThan(80)
  expect(bounds.holds).toBeLessThanOrEqual(101)
  expect(text).toContain('falls behind')
})

test('keeps the steps of the answer and of the lowest level that failed', async () => {
  const { bounds, holds } = await search(users('1s'), 'users', oneSlot(50))
  const kept = holds.filter(({ steps }) => steps?.[0].name === 'step 0').map(({ rate }) => rate)
  expect(kept.toSorted((a, b) => a - b)).toEqual([bounds.holds, bounds.failsAt])
})

test.each([
  ['goodput>95%', [], false],
  ['goodput>95%', ['stream.tokens >= 10'], false],
  ['goodput>95%', ['duration < 1s'], true],
  ['goodput>95%', ['stream.firstText < 1s'], true],
  ['goodput>95%', ['stream.tokensPerSecond > 20'], true],
  ['stream.tokensPerSecond.p5>20', [], true],
])('whether %s with the checks %j says how long users may wait: %s', (threshold, checks, says) => {
  const steps = [{ name: 'ask', request: { ...request, stream: 'sse' }, checks }, ...visit('1s')]
  const task = requireTaskSpec({ ...users('1s'), steps, thresholds: [`ask: ${threshold}`] })
  const loads = new LevelLoads(searchPlan(task, 'users'))
  expect(['ask', 'step 0'].map((step) => loads.limitsTime(0, step))).toEqual([says, false])
})

test('a threshold on the time of one scenario or step says nothing about the others', () => {
  const scenario = (...thresholds) => ({ load: { users: 1, duration: '1m' }, steps: visit('1s', '1s'), thresholds })
  const scenarios = { a: scenario('p95<1s'), b: scenario('step 1: p95<1s'), c: scenario(), d: scenario() }
  const loads = new LevelLoads(searchPlan(requireTaskSpec({ scenarios, thresholds: ['d: p95<1s'] }), 'users'))
  const limited = [0, 1, 2, 3].map((index) => ['step 0', 'step 1'].map((step) => loads.limitsTime(index, step)))
  expect(limited).toEqual([
    [true, true],
    [false, true],
    [false, false],
    [true, true],
  ])
})

test('refuses to start above its ceiling', () => {
  const loads = new LevelLoads(searchPlan(requireTaskSpec(users('1s')), 'users'))
  expect(() => loads.range(50, 20)).toThrow('cannot start at 50, because it ends at 20')
})

test('measures a rate only when the steps of its long visits overlap', async () => {
  const task = { load: { rate: 15, duration: '70s' }, steps: visit('25s', '25s', '0s') }
  const { bounds } = await search(task, 'rate', perSecond(20), 15)
  expect(bounds.holds).toBeGreaterThan(0.8 * (20 / 3))
  expect(bounds.holds).toBeLessThan(20 / 3)
})

test('spreads users over a visit of 50 s, and answers in their terms', async () => {
  // Five requests per second, each 51 s after the user's last one.
  const { bounds, holds, text, views, tookMs } = await search(users('50s'), 'users', oneSlot(200))
  expect(bounds.holds).toBeGreaterThan(0.85 * 255)
  expect(bounds.holds).toBeLessThan(255)
  expect(holds[0].rate).toBe(20)
  expect(holds.filter(({ isBrief }) => !isBrief).length).toBeLessThanOrEqual(4)
  expect(text).toMatch(
    /^The thresholds hold up to 2\d\d users \(1[678],000 visits per hour\), 1[123] times the planned load. At 2\d\d users, p95 < 1s is missed/,
  )
  expect(new Set(views.map(({ progress }) => progress.estimate)).size).toBe(1)
  expect(Math.abs(parseDuration(views[0].progress.estimate.params.time) / tookMs - 1)).toBeLessThan(0.3)
})

test('spreads users with fixed pauses evenly again after an overload', async () => {
  const task = { load: { users: 50, duration: '1m' }, steps: visit('20s', '30s'), thresholds: ['p95<500ms'] }
  expect((await search(task, 'users', oneSlot(100))).bounds.holds).toBeGreaterThan(0.85 * 255)
})

test('lets new users finish the pauses of their login before it measures', async () => {
  const task = users('1s')
  task.steps.unshift({ name: 'login', once: 'user', request, thinkTime: '30s' })
  const { views } = await search(task, 'users', () => 10, 20)
  expect(views.filter(({ progress }) => progress.phase === 'settling').length).toBeGreaterThanOrEqual(32)
})

test('does not answer with a level that passes only briefly', async () => {
  const { bounds, holds } = await search({ request, load: { rate: 130, duration: '1m' } }, 'rate', bucket(100, 300))
  expect(holds[0]).toMatchObject({ rate: 130, outcome: 'held', isBrief: true })
  expect(bounds.holds).toBeLessThan(115)
  expect(holds.findLast(({ rate }) => rate === bounds.holds)).not.toHaveProperty('isBrief')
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

test('finds the limit of a target whose burst lets brief levels pass at three times that limit', async () => {
  const { bounds, holds, notes } = await search(
    { request, load: { rate: 10, duration: '1m' } },
    'rate',
    bucket(20, 600),
  )
  expect(holds[3]).toMatchObject({ rate: 58.3, outcome: 'held', isBrief: true })
  expect(notes).toBeUndefined()
  expect(bounds.holds).toBeGreaterThan(19)
  expect(bounds.holds).toBeLessThan(25)
})

test('repeats a brief level in full if the overload has left less throughput', async () => {
  const { holds } = await search({ request, load: { rate: 10, duration: '1m' } }, 'rate', bucket(20, 600))
  expect(holds.slice(4, 6)).toMatchObject([
    { rate: 105, outcome: 'failed' },
    { rate: 58.3, outcome: 'failed' },
  ])
})

test('waits until the target has recovered from an overload', async () => {
  expect((await search(users('1s'), 'users', withBreaker(45_000))).bounds.holds).toBeGreaterThan(80)
})

test('says so if the target does not recover', async () => {
  expect(await search(users('1s'), 'users', withBreaker(Infinity))).toMatchObject({
    bounds: { holds: 65, failsAt: 117, limitedBy: 'target' },
    notes: [{ key: 'capacity.note.notRecovered' }, { key: 'capacity.note.brief' }],
  })
})

test('finds no limit on a server without one, also at 600 visits per hour', async () => {
  const task = { load: { rate: '600/h', duration: '1h' }, steps: visit('7s', '0s') }
  const { bounds, holds } = await search(task, 'rate', () => 10, 1)
  expect(bounds).toEqual({ holds: 1, failsAt: null, limitedBy: 'ceiling' })
  expect(holds.map(({ outcome }) => outcome)).toEqual(['held', 'held', 'held', 'held', 'held'])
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
