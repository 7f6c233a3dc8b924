import { describe, expect, test } from 'vitest'
import { endedIn, taskCommands } from '../../src/main/api/task-commands.ts'
import { plannedUsers } from '../../src/shared/results/views/planned-users.ts'
import { viewOfEnded } from '../../src/shared/results/views/run-view.ts'
import { requireTaskSpec } from '../../src/shared/task/schema/task-schema.ts'
import { withFleet } from './simulate.ts'
import { PER_USER } from './simulated-loads.ts'
import { measuredMs } from '../../src/shared/results/run-length.ts'

/** Nodes whose id begins with "old" report protocol 1.4. */
const DEFECTS = { notifications: 1 }

/** Takes 20 s, which no node knows in advance. */
const CREATE = { load: { users: 6, iterations: 6 * PER_USER * 20 } }
const RATE = { rate: 30, duration: '10s' }
const FOLLOWERS = [
  ['a rate', RATE, 300],
  ['random arrivals', { ...RATE, arrivals: 'poisson' }, 300],
  ['users', { users: 6, duration: '10s' }, 6 * PER_USER * 10],
  ['a number of iterations', { users: 6, iterations: 240 }, 240],
] as const

/** Calls `script` 5 s after the start of `create`, which `read` follows. With a seed, notifications get lost. */
function during(nodes, load, script, seed = 1, more = {}) {
  return withFleet(seed, seed === 1 ? DEFECTS : {}, async (fleet) => {
    const { tasks, cluster } = fleet.redis
    for (const id of nodes) fleet.node(id, id.startsWith('old') ? 'worker' : 'auto')
    await fleet.pass(3000)
    const scenarios = { create: CREATE, read: { load: { ...load, after: 'create' } }, ...more }
    const spec = requireTaskSpec({ request: { url: 'http://127.0.0.1/' }, scenarios })
    const { id } = await tasks.create(spec)
    await tasks.change(id, { type: 'start', runId: 'run' })
    await fleet.pass(5000)
    const live = { view: () => ({ elapsedMs: fleet.time.now - times(1)[0]! }) }
    const api = taskCommands({ tasks, cluster, newId: () => String(fleet.random()), live }, {}, {})
    const times = (scenario) =>
      [...fleet.traffic.of(`run.${scenario}`).values()].map(({ at }) => at).sort((a, b) => a - b)
    await script({
      fleet,
      spec,
      times,
      set: (change) => api['rate' in change ? 'task.setRate' : 'task.setLoad']({ id, ...change }),
      stop: () => tasks.change(id, { type: 'stop' }),
      async summary() {
        await fleet.until(async () => (await tasks.summary('run')) !== null, 120_000)
        expect(fleet.traffic.twice).toEqual([])
        return tasks.summary('run')
      },
    })
  })
}

const starts = ({ events }) => events.filter(({ kind }) => kind === 'scenario-started')

describe.each(FOLLOWERS)('a scenario with %s that waits for another', (_, load, total) => {
  test.each([[['a']], [['a', 'b', 'c']]])('begins within half a second of its end on %j', (nodes) =>
    during(nodes, load, async ({ fleet, times, summary }) => {
      const ended = await summary()
      expect(times(2)[0]).toBeGreaterThan(times(1).at(-1))
      expect(starts(ended)[0].atMs - ended.scenarios[0].run.durationMs).toBeLessThan(500)
      expect(new Set([...fleet.traffic.of('run.2').values()].map(({ nodeId }) => nodeId)).size).toBe(nodes.length)
      const read = ended.scenarios[1]
      expect(read).toMatchObject({ status: 'finished', imbalance: null, ledger: { completed: total, lost: 0 } })
      expect(read.rate.achieved / (total / 10)).toBeGreaterThan(0.85)
      expect(read.rate.achieved / (total / 10)).toBeLessThan(1.05)
      expect(ended.points.reduce((sum, { steps }) => sum + steps[1].completed, 0)).toBe(total)
      expect(ended.ending.warnings).toEqual([])
    }),
  )

  test('gives the share of a node that dies meanwhile to the others', () =>
    during(['a', 'b', 'c'], load, async ({ fleet, summary }) => {
      fleet.kill(fleet.alive.find((node) => node !== fleet.master))
      expect((await summary()).scenarios[1].ledger).toMatchObject({ completed: total, lost: 0 })
    }))
})

test.each([0, 16_000, 16_800, 17_000, 17_200, 20_000])(
  'begins once, and only after the other, if the master loses its place %i ms later',
  (ms) =>
    during(
      ['a', 'b', 'c'],
      RATE,
      async ({ fleet, times, summary }) => {
        await fleet.pass(ms)
        fleet.kill(fleet.master)
        const ended = await summary()
        const { completed, lost } = ended.scenarios[1].ledger
        expect(times(2)[0]).toBeGreaterThan(times(1).at(-1))
        expect([starts(ended).length, completed + lost]).toEqual([1, 300])
        expect(completed).toBeGreaterThanOrEqual(150)
      },
      ms + 2,
    ),
)

test('the plan of the ended run shows each scenario when it ran, and startAfter counts from the end of the other', () =>
  during(
    ['a'],
    { users: 2, duration: '10s', startAfter: '3s' },
    async ({ fleet, spec, summary }) => {
      const ended = await summary()
      const [read, last] = starts(ended)
      expect(read.detail).toEqual({ scenario: 'read', delayMs: 3000 })
      expect(last.atMs - read.atMs - 13_000).toBeGreaterThan(0)
      expect(last.atMs - read.atMs - 13_000).toBeLessThan(200)
      expect(measuredMs(ended.scenarios[1]) / 1000).toBeCloseTo(10, 0)
      const view = viewOfEnded(await fleet.redis.tasks.run('run'), ended)
      expect(view.scenarios.map(({ plannedMs }) => plannedMs)).toEqual([null, read.atMs + 13_000, last.atMs + 10_000])
      const users = plannedUsers(spec, undefined, view.scenarios, view)
      expect(users.map(([, count]) => count).join()).toBe('6,6,0,0,2,2,2,0')
    },
    1,
    { last: { load: { ...RATE, after: ['create', 'read'] } } },
  ))

test('a stop does not start the scenario that waits', () =>
  during(['a', 'b'], RATE, async ({ fleet, times, stop, summary }) => {
    await stop()
    const ended = await summary()
    expect([times(2), starts(ended)]).toEqual([[], []])
    expect(ended.scenarios[1]).toMatchObject({ ledger: { planned: 0, lost: 0 }, run: { plan: [[0, 0]] } })
    expect(ended).toMatchObject({ status: 'finished', ledger: { lost: 0 } })
    expect(ended.run.durationMs).toBeLessThan(10_000)
    expect(viewOfEnded(await fleet.redis.tasks.run('run'), ended).plannedMs).toBeNull()
  }))

test.each([
  ['a rate while it waits', RATE, 0, { rate: 60, scenario: 'read' }, 600, 600],
  ['a factor while it waits', RATE, 0, { scale: 2, scenario: 'read' }, 600, 600],
  ['users while it waits', { users: 2, duration: '10s' }, 0, { users: 4, scenario: 'read' }, 160, 160],
  ['a factor after its start', RATE, 21_000, { scale: 2, scenario: 'read' }, 420, 510],
  ['a total rate after its start', RATE, 21_000, { rate: 60 }, 420, 510],
])('follows a change of %s', (_, load, ms, change, least, most) =>
  during(['a', 'b'], load, async ({ fleet, set, times, summary }) => {
    await fleet.pass(ms)
    await set(change)
    const { ledger, imbalance } = (await summary()).scenarios[1]
    expect([ledger.lost, imbalance, times(2)[0] > times(1).at(-1)]).toEqual([0, null, true])
    expect(ledger.completed).toBeGreaterThanOrEqual(least)
    expect(ledger.completed).toBeLessThanOrEqual(most)
  }),
)

test('a command that does not follow the run learns which scenarios have ended', () =>
  during(
    ['a', 'b'],
    RATE,
    async ({ fleet, summary, set }) => {
      const { tasks, cluster } = fleet.redis
      const task = (await tasks.tasks())[0]!
      expect(await endedIn(tasks, task, cluster)).toEqual(['seed'])
      await fleet.pass(22_000)
      expect((await endedIn(tasks, task, cluster)).sort()).toEqual(['create', 'seed'])
      expect(await endedIn(tasks, task, null)).toEqual(['create'])
      await set({ scale: 2 })
      expect((await summary()).events.map(({ kind }) => kind)).toContain('rate-changed')
    },
    1,
    { seed: { load: { users: 1, iterations: 2 } } },
  ))
