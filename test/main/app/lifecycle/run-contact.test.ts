import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { RunContact } from '../../../../src/main/app/lifecycle/run-contact.ts'
import { explainRedis } from '../../../../src/main/backend/redis/link/failures.ts'
import { msg } from '../../../../src/shared/messages/en/store.ts'
import { english } from '../../../../src/shared/messages/message.ts'

let [error, isLost]: [string | null, boolean] = [null, false]
let contact: RunContact
const pass = (seconds: number) => vi.advanceTimersByTimeAsync(seconds * 1000)

beforeEach(() => {
  vi.useFakeTimers()
  ;[error, isLost] = [null, false]
  contact = new RunContact(async () => {
    if (error !== null) throw explainRedis(new Error(error), 'redis://x')
  })
  void contact.lost.then(() => (isLost = true))
})
afterEach(() => {
  contact.close()
  vi.useRealTimers()
})

test('a quiet run is waited for as long as Redis accepts writes, also through several outages', async () => {
  for (let outage = 0; outage < 3; outage++) {
    error = 'ECONNREFUSED'
    await pass(50)
    error = null
    await pass(100)
  }
  expect([isLost, contact.loss]).toEqual([false, null])
})

test('a run is given up within a minute, with the reason', async () => {
  error = 'MISCONF'
  await pass(55)
  expect([isLost, contact.loss!.cause]).toEqual([true, 'cluster-lost'])
  expect(english(contact.loss!.reason!)).toContain('disk')
})

test('after a replaced code, it waits only until the workers have stopped', async () => {
  error = 'Connection is closed'
  contact.readNotice(msg('redis.waiting', { reason: msg('joinCode.replaced', { label: 'x' }) }))
  await pass(10)
  expect(isLost).toBe(false)
  await pass(2)
  expect([isLost, contact.loss]).toEqual([true, { cause: 'secret-replaced' }])
})

test('a command that must wait keeps trying, and gives up only afterwards', async () => {
  let mustWait = true
  const probe = vi.fn(() => Promise.reject(explainRedis(new Error('ECONNREFUSED'), 'redis://x')))
  const [patient, lost] = [new RunContact(probe, () => mustWait), vi.fn()]
  void patient.lost.then(lost)
  await pass(300)
  expect([lost.mock.calls.length, probe.mock.calls.length]).toEqual([0, 299])
  mustWait = false
  await pass(1)
  expect(lost).toHaveBeenCalled()
})
