import { isIP } from 'node:net'
import { hostname } from 'node:os'
import { describe, it, expect } from 'vitest'
import { Resolver, systemLookup } from '../../../../../src/main/engine/transport/common/resolver.ts'
import type { Address } from '../../../../../src/main/engine/transport/common/resolver.ts'

type Answer = (error: NodeJS.ErrnoException | null, addresses: string[]) => void

/** A resolver with a scripted lookup and a clock that the test sets. */
class Bench {
  now = 0
  readonly asked: Answer[] = []
  readonly reported: (string | undefined)[] = []
  readonly resolver = new Resolver('shop.example', (error) => this.reported.push(error?.code), {
    lookup: (_host, done) => this.asked.push(done),
    now: () => this.now,
  })

  answer(...addresses: string[]): void {
    this.asked.pop()!(null, addresses)
  }

  take(count: number): (string | undefined)[] {
    return Array.from({ length: count }, () => this.resolver.next()?.address)
  }
}

describe('Resolver', () => {
  it('starts one lookup for many callers, and notifies them when it is done', () => {
    const bench = new Bench()
    expect(bench.take(3)).toEqual([undefined, undefined, undefined])
    expect(bench.resolver.waiting).toBe(true)
    expect(bench.asked).toHaveLength(1)
    bench.now = 12
    bench.answer('10.0.0.1')
    expect(bench.reported).toEqual([undefined])
    expect(bench.take(2)).toEqual(['10.0.0.1', '10.0.0.1'])
    expect([bench.resolver.consumeLookupMs(), bench.resolver.consumeLookupMs()]).toEqual([12, NaN])
  })

  it('returns no address older than the limit, repeats the lookup once and reports its duration', () => {
    const asked: Answer[] = []
    let now = 0
    const resolver = new Resolver('shop.example', () => undefined, {
      lookup: (_host, done) => asked.push(done),
      now: () => now,
      freshMs: 1000,
    })
    resolver.next()
    asked.pop()!(null, ['10.0.0.1'])
    now = 999
    expect([resolver.next()?.address, asked.length]).toEqual(['10.0.0.1', 0])
    now = 1000
    expect([resolver.next(), resolver.next(), asked.length]).toEqual([null, null, 1])
    now = 1007
    asked.pop()!(null, ['10.0.0.2'])
    expect(resolver.next()?.address).toBe('10.0.0.2')
    expect(resolver.consumeLookupMs()).toBe(7)
  })

  it('rotates through all addresses', () => {
    const bench = new Bench()
    bench.take(1)
    bench.answer('a', 'b', 'c')
    expect(bench.take(7).sort()).toEqual(['a', 'a', 'a', 'b', 'b', 'c', 'c'].sort())
  })

  it('avoids a failing address while another one works', () => {
    const bench = new Bench()
    bench.take(1)
    bench.answer('a', 'b')
    expect(bench.resolver.failed(find(bench, 'a'), 'refused')).toBe(true)
    expect(bench.take(3)).toEqual(['b', 'b', 'b'])
    expect(bench.resolver.failed(find(bench, 'b'), 'refused')).toBe(false)
    expect(new Set(bench.take(4))).toEqual(new Set(['a', 'b']))
    bench.resolver.worked(find(bench, 'b'))
    expect(bench.take(3)).toEqual(['b', 'b', 'b'])
  })

  it('reports that a server refuses connections, not that this machine has no IPv6', () => {
    const resolver = new Resolver('localhost', () => undefined)
    const errors = { '127.0.0.1': 'refused', '::1': 'ports-exhausted' }
    const reported = Array.from({ length: 6 }, () => {
      const one = resolver.next()
      return resolver.failed(one, errors[one.address]) ? [] : errors[one.address]
    })
    expect(reported.flat()).toEqual(['refused', 'refused'])
  })

  it('repeats the lookup after 30 s, uses the old addresses meanwhile and remembers the failed ones', () => {
    const bench = new Bench()
    bench.take(1)
    bench.answer('a', 'b')
    bench.now = 29_999
    bench.take(1)
    expect(bench.asked).toHaveLength(0)
    bench.resolver.failed(find(bench, 'a'), 'refused')
    bench.now = 30_000
    expect(bench.take(2)).toEqual(['b', 'b'])
    expect(bench.asked).toHaveLength(1)
    bench.answer('a', 'b')
    expect(bench.take(2)).toEqual(['b', 'b'])
    expect(bench.resolver.consumeLookupMs()).toBeNaN()
  })

  it('repeats a failed lookup after one second, not earlier', () => {
    const bench = new Bench()
    bench.take(1)
    bench.asked.pop()!(Object.assign(new Error('no'), { code: 'ENOTFOUND' }), [])
    expect(bench.reported).toEqual(['ENOTFOUND'])
    bench.now = 999
    expect(bench.take(1)).toEqual([undefined])
    expect(bench.asked).toHaveLength(0)
    bench.now = 1000
    bench.take(1)
    expect(bench.asked).toHaveLength(1)
  })

  it('reports a result without addresses as a failure', () => {
    const bench = new Bench()
    bench.take(1)
    bench.answer()
    expect(bench.reported).toEqual(['ENODATA'])
  })

  it.each(['127.0.0.1', '::1'])('does not look up the address %s', (address) => {
    const resolver = new Resolver(address, () => undefined, { lookup: () => expect.unreachable() })
    expect(resolver.next()?.address).toBe(address)
  })

  it('uses both addresses of this machine for localhost, without a lookup', () => {
    const resolver = new Resolver('localhost', () => undefined, { lookup: () => expect.unreachable() })
    expect([resolver.next()!.address, resolver.next()!.address]).toEqual(['127.0.0.1', '::1'])
  })

  it('looks up other names with the operating system', async () => {
    const found = await new Promise<string[]>((resolve) =>
      systemLookup(hostname(), (_error, addresses) => resolve(addresses)),
    )
    expect(found.every((address) => isIP(address) !== 0)).toBe(true)
  })
})

function find({ resolver }: Bench, address: string): Address {
  for (;;) {
    const one = resolver.next()!
    if (one.address === address) return one
  }
}
