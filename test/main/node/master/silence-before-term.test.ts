import { expect, test } from 'vitest'
import { SilenceBeforeTerm } from '../../../../src/main/node/master/cluster-nodes.ts'
import { TIMINGS } from '../../../../src/shared/cluster/timings.ts'
import { UnbrokenContact } from '../../../../src/main/node/worker/contact.ts'
import { nodeOf } from '../../../contract/fixtures.ts'

const silenceOf = (watchedMs: number, info: Parameters<typeof nodeOf>[1] = {}, clockErrorMs = 0) => {
  const worker = { clusterNow: () => 20_000, watchedMs, info: nodeOf('m', { clockErrorMs }) }
  return new SilenceBeforeTerm([{ nodeId: 'a', boot: 'a-boot', beat: 7, at: 12_000 }], worker).of(
    nodeOf('a', { beat: 7, ...info }),
  )
}

test('SilenceBeforeTerm is the time since the last known heartbeat, minus the possible clock error', () => {
  expect(silenceOf(60_000)).toBe(8000)
  expect(silenceOf(60_000, {}, 40)).toBe(7960)
})

test('SilenceBeforeTerm is not longer than this node has watched', () => {
  expect(silenceOf(3000)).toBe(3000)
})

test('SilenceBeforeTerm is 0 after a new heartbeat or a restart', () => {
  expect(silenceOf(60_000, { beat: 8 })).toBe(0)
  expect(silenceOf(60_000, { boot: 'another' })).toBe(0)
})

/** Records one heartbeat per second, each answered after 5 ms. `different` changes the values of single seconds. */
function streak(
  seconds: number,
  different: Record<number, Partial<Parameters<UnbrokenContact['record']>[0]>> = {},
): UnbrokenContact {
  const contact = new UnbrokenContact(TIMINGS)
  for (let second = 1; second <= seconds; second++)
    contact.record({
      askedAt: second * 1000,
      at: second * 1000 + 5,
      beat: second,
      previousBeat: second - 1,
      isSteady: true,
      ...different[second],
    })
  return contact
}

test('UnbrokenContact begins with the first answered heartbeat', () => {
  expect(new UnbrokenContact(TIMINGS).durationMs(1000)).toBe(0)
  expect(streak(10).durationMs(10_505)).toBe(9500)
})

test('UnbrokenContact begins again after a lost heartbeat, a late reply or a jump of the cluster clock', () => {
  expect(streak(10, { 6: { previousBeat: 4 } }).durationMs(10_005)).toBe(4000)
  expect(streak(10, { 6: { previousBeat: 0 } }).durationMs(10_005)).toBe(4000)
  expect(streak(10, { 6: { isSteady: false } }).durationMs(10_005)).toBe(3000)
})

test('UnbrokenContact begins again after an outage, and is 0 during one', () => {
  const contact = streak(10)
  expect(contact.durationMs(12_400)).toBe(11_395)
  expect(contact.durationMs(12_600)).toBe(0)
  contact.record({ askedAt: 23_000, at: 23_005, beat: 23, previousBeat: 10, isSteady: true })
  contact.record({ askedAt: 24_000, at: 24_005, beat: 24, previousBeat: 23, isSteady: true })
  expect(contact.durationMs(24_005)).toBe(1000)
})

test('UnbrokenContact is 0 after the machine has slept', () => {
  const contact = streak(10)
  contact.break()
  expect(contact.durationMs(10_005)).toBe(0)
})
