import { expect, test } from 'vitest'
import { upgradeSettings } from '../../../../src/shared/contract/upgrade-settings.ts'
import { isAllowed } from '../../../../src/shared/task/request/allowed-hosts.ts'
import { typedHosts } from '../../../../src/shared/task/request/typed-hosts.ts'

test.each([
  ['https://Api.Example.com/x?y=1,2', ['api.example.com']],
  [' api.example.com:8080 ', ['api.example.com']],
  ['[2001:db8::1]:80, 2001:db8::2; 203.0.113.7', ['2001:db8::1', '2001:db8::2', '203.0.113.7']],
  ['*', ['*']],
  ['https://*.Shop.example/', ['*.shop.example']],
  ['a.example,*.b.example,', ['a.example', '*.b.example']],
  ['https://a.example/,https://b.example/x, c.example', ['a.example', 'b.example', 'c.example']],
  ['bücher.example', ['xn--bcher-kva.example']],
])('%j names the hosts %j', (text, hosts) => {
  expect(typedHosts(text)).toEqual(hosts)
})

test.each(['', ' ', 'two words', 'http://', 'api*.example', 'a.example, *.', '*.*.example'])(
  '%j is refused',
  (text) => {
    expect(typedHosts(text)).toBeNull()
  },
)

test('hosts that 0.5.0 has stored wrongly are mended, and the others stay', () => {
  const { allowedHosts } = upgradeSettings({
    allowedHosts: ['%2A.shop.example', 'a.example,b.example', 'a.example', '2001:db8::1', 'x%2Ay.example'],
  })
  expect(allowedHosts).toEqual(['*.shop.example', 'a.example', 'b.example', '2001:db8::1', 'x%2Ay.example'])
  expect(isAllowed('www.shop.example', allowedHosts)).toBe(true)
  expect(upgradeSettings({ allowedHosts: ['%2A'] }).allowedHosts).toEqual(['*'])
})
