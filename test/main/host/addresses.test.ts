import type { NetworkInterfaceInfo } from 'node:os'
import { expect, test } from 'vitest'
import { parsePublicAddress, reachableAddresses } from '../../../src/main/host/addresses.ts'

const having = (...addresses: string[]) =>
  addresses.map(
    (address) =>
      ({
        address,
        family: address.includes(':') ? 'IPv6' : 'IPv4',
        internal: address === '127.0.0.1',
      }) as NetworkInterfaceInfo,
  )

test('the address of the default route comes first, and those that only this machine reaches are left out', () => {
  const routes = [
    'Iface Destination Gateway Flags RefCnt Use Metric Mask',
    'eth0 00000000 0100000A 0003 0 0 200 00000000',
    'eth1 00000000 0101A8C0 0003 0 0 100 00000000',
    'tun0 00000000 00000000 0001 0 0 0 00000080',
  ].join('\n')
  const interfaces = {
    lo: having('127.0.0.1'),
    docker0: having('172.17.0.1'),
    eth0: having('10.0.0.5', '169.254.1.1'),
    eth1: having('fe80::1', '2001:db8::5', '192.168.1.5'),
  }
  expect(reachableAddresses(interfaces, routes.replaceAll(' ', '\t'))).toEqual([
    '192.168.1.5',
    '10.0.0.5',
    '2001:db8::5',
  ])
})

test.each([
  ['10.0.0.5', '10.0.0.5', null],
  ['Load.example.test:443', 'load.example.test', 443],
  ['2001:db8::5', '2001:db8::5', null],
  ['[2001:db8::5]:7000', '2001:db8::5', 7000],
])('--address %s', (text, host, port) => expect(parsePublicAddress(text)).toEqual({ host, port }))

test.each([
  '',
  '0.0.0.0',
  '::',
  '10.0.0.256',
  'rediss://host',
  'host:0',
  'host:70000',
  'a b',
  '[host]',
  'fe80::1%eth0',
])('--address "%s" is refused', (text) => expect(() => parsePublicAddress(text)).toThrow('not an address'))
