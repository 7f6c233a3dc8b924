import { BlockList, isIPv6 } from 'node:net'
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { isAllowed, isPrivateTarget, isPrivateAddress } from '../../../../src/shared/task/request/allowed-hosts.ts'

const PRIVATE = new BlockList()
for (const [network, prefix] of [
  ['0.0.0.0', 8],
  ['10.0.0.0', 8],
  ['100.64.0.0', 10],
  ['127.0.0.0', 8],
  ['169.254.0.0', 16],
  ['172.16.0.0', 12],
  ['192.168.0.0', 16],
] as const)
  PRIVATE.addSubnet(network, prefix, 'ipv4')
for (const [network, prefix] of [
  ['::', 127],
  ['fc00::', 7],
  ['fe80::', 10],
] as const)
  PRIVATE.addSubnet(network, prefix, 'ipv6')

describe('isPrivateAddress', () => {
  it('returns true for all private, loopback and link-local addresses', () => {
    const ipv4 = fc.oneof(
      fc.ipV4(),
      fc
        .tuple(
          fc.constantFrom(
            '10',
            '100.64',
            '100.127',
            '100.128',
            '127',
            '169.254',
            '172.15',
            '172.16',
            '172.31',
            '172.32',
            '192.168',
            '192.169',
          ),
          fc.ipV4(),
        )
        .map(([start, rest]) => [...start.split('.'), ...rest.split('.')].slice(0, 4).join('.')),
    )
    const ipv6 = fc.oneof(
      fc.ipV6(),
      ipv4.map((address) => `::ffff:${address}`),
      fc.constantFrom(
        '::',
        '::1',
        '::2',
        'fc00::1',
        'fdff::',
        'fe00::',
        'fe80::1',
        'febf::1',
        'fec0::1',
        '2001:db8::1',
      ),
    )
    fc.assert(
      fc.property(fc.oneof(ipv4, ipv6), (address) => {
        expect(isPrivateAddress(address)).toBe(PRIVATE.check(address, isIPv6(address) ? 'ipv6' : 'ipv4'))
      }),
      { numRuns: 500 },
    )
    expect(isPrivateAddress('fe80::1%eth0')).toBe(true)
  })

  it('returns false for the metadata services of cloud providers', () => {
    for (const address of ['169.254.169.254', '::ffff:169.254.169.254', '100.100.100.200', 'fd00:ec2::254'])
      expect(isPrivateAddress(address)).toBe(false)
    expect(isPrivateAddress('169.254.169.253')).toBe(true)
  })
})

describe('allowed hosts', () => {
  const resolve = async (host: string): Promise<string[]> =>
    ({ 'inner.example': ['10.0.0.1', '::1'], 'mixed.example': ['10.0.0.1', '203.0.113.1'] })[host] ?? []

  it.each([
    ['localhost', true],
    ['a.localhost', true],
    ['inner.example', true],
    ['mixed.example', false],
    ['unknown.example', false],
    ['192.168.1.1', true],
    ['203.0.113.1', false],
    ['::1', true],
  ])('%s needs no permission: %s', async (host, free) => {
    expect(await isPrivateTarget(host, resolve)).toBe(free)
  })

  it('can be given by name or as a domain with a wildcard', () => {
    expect([
      isAllowed('a.example', ['A.example']),
      isAllowed('b.a.example', ['a.example']),
      isAllowed('b.a.example', ['*.a.example']),
      isAllowed('a.example', ['*.a.example']),
      isAllowed('x', ['*']),
    ]).toEqual([true, false, true, false, true])
  })
})
