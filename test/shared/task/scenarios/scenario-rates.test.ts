import { describe, expect, it } from 'vitest'
import { rateChangeOf } from '../../../../src/shared/task/scenarios/scenario-rates.ts'
import { defaultTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { transition } from '../../../../src/shared/task/running/transition.ts'
import type { LoadSpec, Task, TaskSpec } from '../../../../src/shared/task/task.ts'

function specOf(loads: Record<string, LoadSpec>): TaskSpec {
  const scenarios = Object.fromEntries(Object.entries(loads).map(([name, load]) => [name, { load }]))
  return { ...defaultTaskSpec('http://a/'), name: 'shop', scenarios }
}

function runningTask(loads: Record<string, LoadSpec>): Task {
  return {
    id: 't',
    spec: specOf(loads),
    status: 'running',
    revision: 3,
    runId: 'r1',
    wantedRate: null,
    reason: null,
    createdAt: 0,
    updatedAt: 0,
  }
}

const shop = {
  browse: { rate: 300, duration: '1m' },
  buy: { rate: 100, duration: '30s' },
  admin: { connections: 5, duration: '1m' },
}

describe('a change of rate of a task with scenarios', () => {
  it('gives no part of the total to a scenario that has not begun, even if its rate was changed', () => {
    const task = runningTask({ ...shop, buy: { ...shop.buy, startAfter: '20s' } })
    const changed = { ...task, wantedRates: { buy: { rate: 900, revision: 2 } } }
    expect(rateChangeOf(changed, { rate: 400, elapsedMs: 5000 })).toMatchObject({ rates: { browse: 400 } })
  })

  it('changes a scenario that has not begun by the same factor', () => {
    const task = runningTask({ ...shop, buy: { ...shop.buy, startAfter: '20s' } })
    expect(transition(task, rateChangeOf(task, { rate: 600, elapsedMs: 5000 }), 9)).toMatchObject({
      wantedRate: 600,
      wantedRates: { browse: { rate: 600, revision: 4 } },
      wantedLoads: { buy: { change: { scale: 2 }, revision: 4 } },
    })
  })

  it('divides the total in the present proportion, without virtual users', () => {
    const task = runningTask(shop)
    const event = rateChangeOf(task, { rate: 800, elapsedMs: 5000 })
    expect(event).toEqual({ type: 'change-rate', rate: 800, rates: { browse: 600, buy: 200 } })
    const changed = transition(task, event, 9)
    expect(changed).toMatchObject({
      status: 'pending-rate-change',
      wantedRate: 800,
      wantedRates: { browse: { rate: 600, revision: 4 }, buy: { rate: 200, revision: 4 } },
    })
  })

  it('leaves out scenarios that have ended', () => {
    const event = rateChangeOf(runningTask(shop), { rate: 100, elapsedMs: 40_000 })
    expect(event.rates).toEqual({ browse: 100 })
  })

  it('changes a single scenario, and the others stay as they are', () => {
    const task = runningTask(shop)
    const event = rateChangeOf(task, { rate: 50, scenario: 'buy', elapsedMs: 5000 })
    expect(event).toEqual({ type: 'change-rate', rate: 350, rates: { buy: 50 } })
    const changed = transition(task, event, 9)
    expect(changed.wantedRates).toEqual({ buy: { rate: 50, revision: 4 } })
    expect(rateChangeOf(changed, { rate: 700, elapsedMs: 6000 }).rates).toEqual({ browse: 600, buy: 100 })
  })

  it('returns to the planned proportion after all rates were set to 0', () => {
    const task = runningTask(shop)
    const silent = transition(task, rateChangeOf(task, { rate: 0, elapsedMs: 5000 }), 9)
    expect(rateChangeOf(silent, { rate: 400, elapsedMs: 6000 }).rates).toEqual({ browse: 300, buy: 100 })
  })

  it('is complete only when the latest rate of every scenario is reported', () => {
    const task = runningTask(shop)
    const once = transition(task, rateChangeOf(task, { rate: 50, scenario: 'buy', elapsedMs: 5000 }), 8)
    const twice = transition(once, { type: 'change-rate', rate: 350, rates: { buy: 60, browse: 290 } }, 9)
    expect(transition(twice, { type: 'rate-changed', rate: 350, rates: { buy: 50 } }, 10)).toBe(twice)
    const report = { type: 'rate-changed', rate: 350, rates: { buy: 60, browse: 290 } } as const
    expect(transition(twice, report, 10).status).toBe('running')
  })

  it('is refused with a hint for an unknown scenario and for virtual users', () => {
    const task = runningTask(shop)
    const change = (scenario: string) => () => rateChangeOf(task, { rate: 50, scenario, elapsedMs: 0 })
    expect(change('sell')).toThrow(
      expect.objectContaining({
        code: 'bad-input',
        message: '"shop" has no scenario "sell".',
        hint: 'Known: browse, buy, admin.',
      }),
    )
    expect(change('admin')).toThrow(
      expect.objectContaining({
        code: 'conflict',
        message: 'The scenario "admin" has virtual users, so it has no rate to change.',
      }),
    )
    expect(() => rateChangeOf(runningTask({ admin: shop.admin }), { rate: 50, elapsedMs: 0 })).toThrow(
      'All scenarios of "shop" have virtual users, so there is no rate to change.',
    )
  })
})
