import { beforeEach, describe, expect, test } from 'vitest'
import { Contact } from '../../../../src/main/node/worker/contact.ts'

const LEASE_MS = 10_000

describe('the lease for sending load', () => {
  const at = { now: 1_700_000_000_000, monotonic: 5000, wall: 1_700_000_000_000, uptime: 90_000 }
  let clocks: typeof at
  let contact: Contact
  beforeEach(() => {
    clocks = { ...at }
    contact = new Contact(
      {
        now: () => clocks.now,
        monotonic: () => clocks.monotonic,
        wall: () => clocks.wall,
        uptime: () => clocks.uptime,
      },
      { runLeaseMs: LEASE_MS },
    )
  })

  function pass(ms: number, except: (keyof typeof at)[] = []): void {
    for (const clock of ['now', 'monotonic', 'wall', 'uptime'] as const)
      if (!except.includes(clock)) clocks[clock] += ms
  }

  test('starts when a heartbeat is sent, not when it is answered', () => {
    pass(3000)
    contact.checkClocks()
    const sent = contact.mark()
    pass(1000)
    contact.renew(sent)
    expect(contact.untilMs).toBe(at.now + 13_000)
    pass(8999)
    expect(contact.checkClocks()).toEqual({ isOver: false, slept: false })
    pass(1)
    expect(contact.checkClocks().isOver).toBe(true)
  })

  test.each(['monotonic', 'wall', 'uptime'] as const)('ends even if only the %s clock has reached its end', (clock) => {
    clocks[clock] += LEASE_MS
    expect(contact.checkClocks().isOver).toBe(true)
  })

  test('has ended after a sleep in which the monotonic clock stood still and the wall clock was set back', () => {
    pass(60_000, ['now', 'monotonic'])
    clocks.wall -= 60_000
    expect(contact.checkClocks()).toEqual({ isOver: true, slept: true })
  })

  test('reports a sleep once, and does not mistake a clock change for a sleep', () => {
    clocks.wall += 3_600_000
    expect(contact.checkClocks().slept).toBe(false)
    clocks.uptime += 4000
    expect([contact.checkClocks().slept, contact.checkClocks().slept]).toEqual([true, false])
  })

  test('ends at once when it is revoked, until the next reply', () => {
    contact.revoke()
    expect([contact.isOver, contact.untilMs]).toEqual([true, 0])
    contact.renew(contact.mark())
    expect(contact.isOver).toBe(false)
  })

  test('is not renewed by a reply that took longer than 1.5 s', () => {
    const sent = contact.mark()
    pass(1500)
    expect(contact.isFresh(sent)).toBe(true)
    pass(1)
    expect(contact.isFresh(sent)).toBe(false)
  })

  test('never ends on a single machine', () => {
    contact = new Contact(
      {
        now: () => clocks.now,
        monotonic: () => clocks.monotonic,
        wall: () => clocks.wall,
        uptime: () => clocks.uptime,
      },
      { runLeaseMs: Infinity },
    )
    pass(1e9)
    contact.revoke()
    expect([contact.isLimited, contact.checkClocks().isOver]).toEqual([false, false])
  })
})
