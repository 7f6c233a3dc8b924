import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { numberInTask } from '../../../../src/shared/task/scenarios/user-numbers.ts'
import { intervals } from '../../../../src/shared/cluster/split.ts'
import { loadChangeOf } from '../../../../src/shared/task/schema/load-change.ts'
import { ActiveUsers } from '../../../../src/shared/cluster/active-users.ts'
import { UserIds } from '../../../../src/main/engine/schedule/virtual-users.ts'
import {
  amountAt,
  changedLoad,
  changeEvent,
  loadAfterEvents,
} from '../../../../src/shared/task/workload/changed-load.ts'
import { workloadsIn } from '../../../../src/shared/task/scenarios/scenarios.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { taskLoad } from '../../../../src/shared/task/workload/task-load.ts'

const request = { url: 'http://a/' }
const upTo = (n) => Array.from({ length: n }, (_, i) => i + 1)
const sum = (values) => values.reduce((all, value) => all + value, 0)

test.each([
  [{ users: 30, duration: '40s' }, { users: 90 }, [30, 90, 90]],
  [{ stages: ['20s:20users', '20s:0users'] }, { users: 7 }, [5, 7, 7]],
  [{ stages: ['20s:20users', '20s:0users'] }, { scale: 3 }, [5, 45, 30]],
  [{ users: 20, ramp: '20s', duration: '40s' }, { scale: 2 }, [5, 30, 40]],
  [{ stages: ['20s:20', '20s:0'] }, { scale: 0.5 }, [5, 7.5, 5]],
])('%j, changed after 10 s by %j, is the same for the master and from the events', (load, change, expected) => {
  const spec = requireTaskSpec({ request, load })
  const planned = taskLoad(spec).load
  const changed = changedLoad(spec, planned, 10_000, change)
  expect([5000, 15_000, 30_000].map((ms) => amountAt(changed, ms))).toEqual(expected)
  expect(loadAfterEvents(spec, [changeEvent(planned, changed)], 40_000)).toEqual(changed)
})

test('each added user belongs to exactly one node, and no planned user moves', async () => {
  const size = fc.integer({ min: 1, max: 60 })
  await fc.assert(
    fc.property(size, size, fc.array(size, { minLength: 1, maxLength: 5 }), (users, more, weights) => {
      const spec = requireTaskSpec({ request, load: { users, duration: '1m' } })
      const planned = taskLoad(spec).load
      const changed = changedLoad(spec, planned, 1000, { users: users + more })
      const idsOn = (share, load) => {
        const ids = new UserIds(planned, share)
        return upTo(new ActiveUsers(load, share).at(2000)).map(() => ids.next())
      }
      const shares = intervals(weights).map((interval) => [interval])
      expect(shares.flatMap((share) => idsOn(share, changed)).sort((a, b) => a - b)).toEqual(upTo(users + more))
      for (const share of shares) expect(idsOn(share, changed)).toEqual(expect.arrayContaining(idsOn(share, planned)))
    }),
  )
})

test('with a common factor, the scenarios use each account once and skip none', async () => {
  const scenarios = fc.array(fc.integer({ min: 1, max: 20 }), { minLength: 1, maxLength: 4 })
  await fc.assert(
    fc.property(scenarios, fc.integer({ min: 8, max: 50 }), (counts, eighths) => {
      const rows = counts.flatMap((count, index) =>
        upTo(Math.round((count * eighths) / 8)).map((id) =>
          numberInTask(id, sum(counts.slice(0, index)), { counts, index, planned: sum(counts) }),
        ),
      )
      expect(rows.sort((a, b) => a - b)).toEqual(upTo(rows.length))
    }),
  )
})

describe('a requested change', () => {
  const spec = requireTaskSpec({
    request: { url: 'http://a/{{accounts.id}}' },
    data: { accounts: { csv: 'a.csv', mode: 'user', content: `id\n${upTo(100).join('\n')}` } },
    scenarios: {
      browse: { load: { users: 14, duration: '1m' } },
      write: { load: { users: 6, duration: '1m' } },
      ping: { request, load: { rate: 5, duration: '1m' } },
    },
  })
  const now = { elapsedMs: 5000, ended: [] }

  test('keeps the mix, also after a small number of users', () => {
    const wantedLoads = { browse: { change: { users: 2 } }, write: { change: { users: 1 } } }
    expect(loadChangeOf({ spec, wantedLoads }, { users: 100 }, now).loads).toEqual({
      browse: { users: 70 },
      write: { users: 30 },
    })
    expect(Object.keys(loadChangeOf({ spec }, { scale: 2 }, now).loads)).toEqual(['browse', 'write', 'ping'])
  })

  test.each([
    [{ users: 101 }, 'need 101 rows of "accounts", but it has 100'],
    [{ scale: 6 }, 'need 120 rows'],
    [{ users: 5, scenario: 'ping' }, 'has a target rate'],
    [{ users: 5, scale: 2 }, 'either'],
  ])('%j is refused', (wanted, reason) => {
    expect(() => loadChangeOf({ spec }, wanted, now)).toThrow(reason)
  })
})

describe('a scenario that has not begun', () => {
  const later = { duration: '4s', startAfter: '8s' }
  const spec = requireTaskSpec({
    request,
    scenarios: {
      now: { load: { users: 4, duration: '8s' } },
      users: { load: { users: 2, ...later } },
      rate: { load: { rate: 5, ...later } },
    },
  })

  test('has the amounts that it will reach in the event of a change', () => {
    const details = workloadsIn(spec).map(({ spec: own }) => {
      const { load } = taskLoad(own)
      return changeEvent(load, changedLoad(own, load, 4000, { scale: 2 })).detail
    })
    expect(details.map(({ from, to }) => `${from} ${to}`)).toEqual(['4 8', '2 4', '5 10'])
  })

  test('follows a new total of users in proportion', () => {
    const { loads } = loadChangeOf({ spec }, { users: 12 }, { elapsedMs: 4000, ended: [] })
    expect(loads).toEqual({ now: { users: 12 }, users: { scale: 3 } })
  })
})
