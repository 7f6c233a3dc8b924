import { expect, test } from 'vitest'
import { addressAt, addressCount, parseAddressRanges } from '../../../../src/shared/task/request/address-ranges.ts'

test.each([
  ['10.0.0.1, 10.0.0.9', 2n, '10.0.0.1', '10.0.0.9'],
  ['10.0.0.254-10.0.1.1', 4n, '10.0.0.254', '10.0.1.1'],
  ['192.168.0.77/24', 254n, '192.168.0.1', '192.168.0.254'],
  ['10.0.0.2/31,10.0.0.7/32', 3n, '10.0.0.2', '10.0.0.7'],
  ['fd00::5/64', 2n ** 64n, 'fd00:0000:0000:0000:0000:0000:0000:0000', 'fd00:0000:0000:0000:ffff:ffff:ffff:ffff'],
])('%s has %d addresses', (text, count, first, last) => {
  const ranges = parseAddressRanges(text)!
  expect(addressCount(ranges)).toBe(count)
  expect([0n, count - 1n, count].map((index) => addressAt(ranges, index))).toEqual([first, last, first])
})

test.each([
  '',
  'eth0',
  '10.0.0.256',
  '10.0.0.01',
  '10.1',
  '10.0.0.1,',
  '10.0.0.2-10.0.0.1',
  '10.0.0.1-',
  '10.0.0.1-::1',
  '10.0.0.0/33',
  '1::2::3',
])('"%s" is no list of addresses', (text) => expect(parseAddressRanges(text)).toBeNull())
