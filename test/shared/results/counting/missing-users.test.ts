import { describe, expect, it } from 'vitest'
import { MissingUsers } from '../../../../src/shared/results/counting/missing-users.ts'

const LOAD = { model: 'closed', connections: 10, requests: null, durationMs: null, warmupMs: 0 }

/** Each entry of `seconds` has the active users that the nodes report. The state is saved and restored every second. */
function after(seconds, load = LOAD) {
  let missing = new MissingUsers(load)
  for (const [second, nodes] of seconds.entries()) {
    for (const activeUsers of nodes) missing.add({ second, activeUsers })
    missing = new MissingUsers(load, JSON.parse(JSON.stringify(missing.save())))
    missing.close(second)
  }
  return missing
}

describe('MissingUsers', () => {
  it('counts the users of nodes that report none, or nothing at all', () => {
    expect(after([[5, 5], [5, 0], [5], [], [10]]).fraction).toBeCloseTo(0.4)
  })

  it('follows the planned number of users, and ignores the warm-up', () => {
    const users = { startRate: 0, pieces: [{ durationMs: 5000, target: 10 }] }
    expect(after([[], [4], [6], [8], [10]], { ...LOAD, users, warmupMs: 1000 }).fraction).toBe(0)
  })

  it('counts samples that arrive late', () => {
    const missing = after([[5], [5]])
    missing.add({ second: 0, activeUsers: 5 })
    expect(missing.fraction).toBe(0.25)
  })

  it('does not count finished users as missing, even if their last sample arrives late', () => {
    expect(after([[5, 5], [5, undefined], [5], [5]]).fraction).toBe(0)
    const missing = after([[5, 5], [5], [5]])
    missing.add({ second: 1 })
    expect(missing.fraction).toBe(0)
  })
})
