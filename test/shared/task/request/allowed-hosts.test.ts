import { BlockList, isIPv6 } from 'node:net'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  isAllowed,
  isIpAddress,
  isOutsideOf,
  isWithin,
  kindOfAddress,
  kindOfHost,
} from '../../../../src/shared/task/request/allowed-hosts.ts'

const PRIVATE = new BlockList()
for (const [network, prefix] of [
  ['0.0.0.0', 8],
  ['10.0.0.0', 8],
  ['100.64.0.0', 10],
  ['127.0.0.0', 8],
  ['172.16.0.0', 12],
  ['192.168.0.0', 16],
] as const)
  PRIVATE.addSubnet(network, prefix, 'ipv4')
for (const [network, prefix] of [
  ['::', 127],
  ['fc00::', 7],
] as const)
  PRIVATE.addSubnet(network, prefix, 'ipv6')

describe('kindOfAddress', () => {
  it('finds all private and loopback addresses', async () => {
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
    await fc.assert(
      fc.property(fc.oneof(ipv4, ipv6), (address) => {
        expect(kindOfAddress(address) === 'private').toBe(PRIVATE.check(address, isIPv6(address) ? 'ipv6' : 'ipv4'))
      }),
      { numRuns: 500 },
    )
  })

  it.each([
    '169.254.0.0',
    '169.254.169.254',
    '169.254.170.2',
    '169.254.170.23',
    '169.254.255.255',
    '0251.0376.0252.02',
    '::ffff:169.254.170.2',
    '::FFFF:a9fe:aa02',
    '0:0:0:0:0:ffff:a9fe:aa02',
    '64:ff9b::169.254.170.2',
    'fe80::1',
    'FE80:0::1%eth0',
    'fe80::1%br-0.1',
    'febf::1',
    'fd00:ec2::254',
    'fd00:0ec2::23',
    'fd20:ce::254',
    '100.100.100.200',
    '168.63.129.16',
  ])('%s is link-local or a metadata service', (address) => expect(kindOfAddress(address)).toBe('link-local'))

  it('reads a leading zero as the system does', () => {
    expect(['010.0.0.1', '012.0.0.1', '10.0.0.256'].map(kindOfAddress)).toEqual(['public', 'private', 'public'])
  })
})

describe('the forms of an address', () => {
  it.each(['1.2.3', '1', '0x7f.0.0.1', '08.0.0.1', '::ffff:010.0.0.1', '::ffff:0x7f.0.0.1', 'a:b]@example.com/[', ''])(
    '%j is no address',
    (text) =>
      expect([isIpAddress(text), isWithin(text, '0.0.0.0/0'), isWithin(text, '::/0')]).toEqual([false, false, false]),
  )

  it.each([
    ['::10.0.0.1', '::ffff:0:0/96', false],
    ['::10.0.0.1', '::a00:0/120', true],
    ['::ffff:10.0.0.1', '10.0.0.0/8', false],
    ['10.0.0.1', '::/0', false],
    ['10.0.0.1', '10/8', false],
    ['10.0.0.1', '10.0.0.1/33', false],
    ['10.0.0.1', '012.9.9.9/8', true],
    ['fd12:0::7', 'FD12::7', true],
  ])('%s within %s: %s', (address, network, is) => expect(isWithin(address, network)).toBe(is))
})

describe('a limit to some private hosts', () => {
  const ADDRESSES: Record<string, string[]> = {
    'a.staging.test': ['10.9.0.1'],
    'inside.test': ['10.1.2.3', '::ffff:10.1.0.1'],
    'production.test': ['10.2.0.1'],
    'both.test': ['10.1.2.3', '10.2.0.1'],
    'half-public.test': ['203.0.113.1', '10.2.0.1'],
    'public.test': ['203.0.113.1'],
  }
  const resolve = async (host: string): Promise<string[]> => ADDRESSES[host] ?? Promise.reject(new Error('unknown'))
  const LIMIT = ['*.staging.test', '10.1.0.0/16', '192.168.0.7', 'fd12::7']

  it.each(['a.staging.test', 'inside.test', '10.1.255.1', '192.168.0.7', 'fd12:0::7', 'public.test', 'unknown.test'])(
    'does not exclude %s',
    async (host) => expect(await isOutsideOf(LIMIT, host, resolve)).toBe(false),
  )

  it.each([
    'production.test',
    'both.test',
    'half-public.test',
    '192.168.0.70',
    '::ffff:a02:1',
    'localhost',
    '0.0.0.0',
    'fe80::1',
  ])('excludes %s', async (host) =>
    expect([await isOutsideOf(LIMIT, host, resolve), await isOutsideOf([], host, resolve)]).toEqual([true, false]),
  )

  it('excludes a name that only a proxy can look up', async () => {
    expect(await isOutsideOf(LIMIT, 'unknown.test', resolve, true)).toBe(true)
    expect(await isOutsideOf(LIMIT, 'unknown.staging.test', resolve, true)).toBe(false)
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
    expect((await kindOfHost(host, resolve)) === 'private').toBe(free)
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
