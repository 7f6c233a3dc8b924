import { describe, it, expect } from 'vitest'
import { setImmediate } from 'node:timers/promises'
import { ConnectBudget, Connector } from '../../../../../src/main/engine/transport/common/connector.ts'
import { closing } from '../../../../support/closing.ts'

describe('ConnectBudget', () => {
  it('allows a few connection attempts per turn', () => {
    const budget = new ConnectBudget(3)
    expect(begun(budget, 0)).toBe(3)
    budget.refill()
    expect(begun(budget, 0)).toBe(3)
  })

  it('does not pause after single failures', () => {
    const budget = new ConnectBudget(3)
    for (let i = 0; i < 10; i++) {
      budget.failed(0)
      budget.failed(0)
      budget.succeeded()
    }
    expect(begun(budget, 0)).toBe(3)
  })

  it('pauses for up to 100 ms while all attempts fail, and then allows one at a time', () => {
    const budget = new ConnectBudget(2)
    for (let i = 0; i < 50; i++) budget.failed(1000)
    budget.refill()
    expect(budget.allows(1099, 0)).toBe(false)
    expect(budget.allows(1100, 0)).toBe(true)
    expect(budget.allows(1100, 1)).toBe(false)
    budget.succeeded()
    expect(budget.allows(1100, 1)).toBe(true)
  })
})

it('a Connector keeps opening connections after timeouts, so that it notices the end of an outage at once', async () => {
  const attempts = []
  const owner = { connect: (_dial, address) => attempts.push(address), unreachable() {}, mayOpen() {} }
  const destination = { host: '127.0.0.1', port: 80, tls: null, proxy: null, alpn: [] }
  const connector = closing(new Connector(owner, destination, { timeoutMs: 1000, connectsPerTurn: 3 }))
  connector.open(3)
  for (const address of attempts.splice(0)) connector.failed(address, { kind: 'connect-timeout', message: '' }, null)
  await setImmediate()
  connector.open(3)
  expect(attempts).toHaveLength(3)
})

function begun(budget: ConnectBudget, now: number): number {
  let count = 0
  for (; count < 100 && budget.allows(now, count); count++) budget.use()
  return count
}
