import { describe, expect, test } from 'vitest'
import { VARIANTS, optionsOf, type VariantName } from './simpler-designs.ts'
import { play, type PlayOptions } from './schedule.ts'
import { playSchedules } from './schedules.ts'

/** `npm run test:chaos` runs 100,000 schedules. Add `--scenarios 2` for a task with scenarios. */
const SCHEDULES = 60
const SCENARIO_SCHEDULES = 20
const LOAD_SCHEDULES = 8
const REDIS_FAILS: PlayOptions = { faults: ['redis-loss', 'redis-restart'] }

describe('simulated cluster', () => {
  test(`keeps its guarantees in ${SCHEDULES} schedules of faults`, async () => {
    const outcomes = await playSchedules({ from: 1, count: SCHEDULES })
    expect(outcomes.filter(({ broken }) => broken.length > 0).map(({ seed, broken }) => ({ seed, broken }))).toEqual([])
    expect(outcomes).toHaveLength(SCHEDULES)
    const missed = outcomes.filter((outcome) => outcome.missed.length > 0).map(({ seed, missed }) => ({ seed, missed }))
    expect(missed).toEqual([])
    // Verifies that the schedules contain enough faults, elections and load.
    const sum = (of: (outcome: (typeof outcomes)[number]) => number): number =>
      outcomes.reduce((all, outcome) => all + of(outcome), 0)
    expect(sum(({ masterships }) => masterships)).toBeGreaterThan(1.3 * SCHEDULES)
    expect(sum(({ injected }) => injected.length)).toBeGreaterThan(2.5 * SCHEDULES)
    expect(sum(({ sent }) => sent)).toBeGreaterThan(300 * SCHEDULES)
  }, 300_000)

  test(`keeps its guarantees for a task with several scenarios, in ${SCENARIO_SCHEDULES} schedules`, async () => {
    const outcomes = await playSchedules({ from: 1, count: SCENARIO_SCHEDULES, scenarios: 2 })
    const failed = outcomes.filter(({ broken, missed }) => broken.length + missed.length > 0)
    expect(failed.map(({ seed, broken, missed }) => ({ seed, broken, missed }))).toEqual([])
    expect(outcomes).toHaveLength(SCENARIO_SCHEDULES)
  }, 300_000)

  test.each([
    // A node draws its random arrivals again after a change of rate and a sleep.
    ['poisson', 5567],
    // A node wakes up after it was declared lost, and sends its last sample.
    ['users', 4294],
    ['iterations', 1],
    ['changing-users', 1],
    ['factor', 1],
  ] as const)(`keeps its guarantees with the load %s, in ${LOAD_SCHEDULES} schedules`, async (load, from) => {
    for (let seed = from; seed < from + LOAD_SCHEDULES; seed++) {
      const { broken, missed, sent } = await play(seed, { load })
      expect([...broken, ...missed], `seed ${seed}`).toEqual([])
      expect(sent).toBeGreaterThan(0)
    }
  })

  test.each<[string, number, PlayOptions]>([
    ['shows a stop that the nodes have received, but the master has not', 950_019_660, {}],
    ['gives no epoch twice when Redis loses its data after its clock was set back', 970_050_893, {}],
    ['gets a new master at once if the clock of Redis is set back during the election', 990_037_885, {}],
    ['sends every arrival if one node receives a lower rate only after an outage of Redis', 990_073_725, {}],
    ['moves the share of a drained master that dies after Redis has lost its data', 980_030_713, {}],
    ['gives load to a node that slept while it was joining', 950_013_466, {}],
    ['repeats no arrival if the master dies without knowing that it has written a lower rate', 163_023_454, {}],
    ['does not start a run again if the master changes after all its nodes were lost', 525_639_374, {}],
    [
      'gives load to the last node of a rolling restart that is faster than the replacements',
      525_638_615,
      { restarts: true },
    ],
    ['spreads the load evenly if the first replacements were meant to get more', 525_637_555, { restarts: true }],
    ['waits for new nodes if all are restarted at once', 612_910_750, { restarts: true }],
    ['gives load to the last node after its second crash', 163_023_546, {}],
    ['repeats no iteration number if the master is lost right after a worker', 960_007_448, { load: 'iterations' }],
    ['repeats no random arrival if a drained node has missed a lower rate', 991_000_617, { load: 'poisson' }],
    ['moves virtual users to a node that had none at the start', 991_000_047, { load: 'iterations' }],
    ['keeps tasks and runs if Redis stops again while the master restores its data', 571, REDIS_FAILS],
    ['keeps tasks and runs if Redis loses its data just before another node tries to become master', 284, REDIS_FAILS],
    [
      'still shows a node as lost if it comes back while the result of a scenario is stored',
      993_001_696,
      { load: 'users', scenarios: 2 },
    ],
    [
      'does not trust a result if virtual users were missing on a node that was drained while it slept',
      7062,
      { load: 'users', faults: ['redis-pause', 'sleep', 'drain'] },
    ],
  ])('%s', async (_, seed, options) => {
    const { broken, missed } = await play(seed, options)
    expect([...broken, ...missed]).toEqual([])
  })

  test('has the same outcome with the same seed', async () => {
    expect(await play(7)).toEqual(await play(7))
  })

  test.each(Object.keys(VARIANTS) as VariantName[])('fails the checks with a simpler design: %s', async (variant) => {
    const { broken, missed } = await play(VARIANTS[variant].seed, optionsOf(variant))
    expect([...broken, ...missed], VARIANTS[variant].does).not.toEqual([])
  })
})
