import { describe, expect, it } from 'vitest'
import { TokenRenewer } from '../../../../src/main/engine/request/access-token.ts'
import { FakeTimers } from '../../../support/fake-timers.ts'

/** Creates a token keeper with a scripted authorization server, and records when a token is requested. */
function keeperOf(lifetimeMs: number | null) {
  const timers = new FakeTimers()
  const asked: number[] = []
  const server = { lifetimeMs, failure: null as Error | null }
  const fetch = async (): Promise<{ text: string; lifetimeMs: number | null }> => {
    asked.push(timers.now())
    if (server.failure !== null) throw server.failure
    return { text: `token ${asked.length}`, lifetimeMs: server.lifetimeMs }
  }
  const reported: string[] = []
  const keeper = new TokenRenewer({ fetch, timers })
  keeper.watch(
    (text) => reported.push(text),
    (error) => reported.push(error.message),
  )
  const until = async (at: number): Promise<void> => {
    // Completes each request before the clock continues.
    for (let next = timers.pending[0]; next !== undefined && next <= at; next = timers.pending[0]) {
      timers.advanceTo(next)
      await new Promise(setImmediate)
    }
    timers.advanceTo(at)
  }
  return { keeper, asked, reported, server, until, timers }
}

describe('renewing an access token', () => {
  it('starts one minute before the token expires, each time', async () => {
    const { keeper, asked, reported, until } = keeperOf(3_600_000)
    await keeper.begin()
    expect(keeper.text).toBe('token 1')
    await until(3_539_999)
    expect(reported).toEqual([])
    await until(8_000_000)
    expect(asked).toEqual([0, 3_540_000, 7_080_000])
    expect(reported).toEqual(['token 2', 'token 3'])
    expect(keeper.text).toBe('token 3')
  })

  it('starts after three quarters of a short lifetime', async () => {
    const { keeper, asked, until } = keeperOf(4_000)
    await keeper.begin()
    await until(6_500)
    expect(asked).toEqual([0, 3_000, 6_000])
  })

  it('is repeated until the token expires, and only then reported as failed', async () => {
    const { keeper, asked, reported, server, until } = keeperOf(10_000)
    await keeper.begin()
    server.failure = new Error('no')
    await until(9_000)
    expect([asked, reported]).toEqual([[0, 7_500, 8_500], []])
    server.failure = null
    await until(9_600)
    expect(reported).toEqual(['token 4'])
    server.failure = new Error('no')
    await until(60_000)
    expect(reported).toEqual(['token 4', 'no'])
    expect(asked.at(-1)).toBe(19_500)
  })

  it('continues if the server returns the old token with no time left', async () => {
    const { timers, until } = keeperOf(null)
    const tokens = [
      { text: 'old', lifetimeMs: 4000 },
      { text: 'old', lifetimeMs: null },
      { text: 'new', lifetimeMs: 4000 },
    ]
    const renewer = new TokenRenewer({ fetch: async () => tokens.shift()!, timers })
    await renewer.begin()
    await until(4000)
    expect(renewer.text).toBe('new')
  })

  it('does not happen without an expiry time or after stop()', async () => {
    const endless = keeperOf(null)
    await endless.keeper.begin()
    expect(endless.timers.pending).toEqual([])
    const { keeper, timers } = keeperOf(1_000)
    await keeper.begin()
    keeper.stop()
    expect(timers.pending).toEqual([])
  })

  it('waits no longer than a timer can, for a token with a very long lifetime', async () => {
    const { keeper, timers } = keeperOf(1e12)
    await keeper.begin()
    expect(timers.pending).toEqual([2 ** 31 - 1])
  })
})
