import { describe, it, expect } from 'vitest'
import { CookieJar } from '../../src/shared/cookies.ts'

const NOW = Date.UTC(2026, 0, 1)
const site = (url: string) => {
  const { protocol, hostname, pathname, search } = new URL(url)
  return { secure: protocol === 'https:', host: hostname, path: pathname + search }
}

function sent(set: [from: string, field: string][], to: string, nowMs = NOW): string {
  const jar = new CookieJar()
  for (const [from, field] of set) jar.set(field, site(from), NOW)
  return jar.headerFor(site(to), nowMs)
}

describe('CookieJar', () => {
  it.each<[string, [string, string][], string, string]>([
    ['sends a cookie back to its host', [['http://a.test/', 'a=1']], 'http://a.test/x?y', 'a=1'],
    ['does not send a cookie to another host', [['http://a.test/', 'a=1']], 'http://b.test/', ''],
    ['does not send a cookie to a subdomain', [['http://a.test/', 'a=1']], 'http://x.a.test/', ''],
    [
      'sends a cookie with a Domain attribute to all hosts of that domain',
      [['http://x.a.test/', 'a=1; Domain=.a.test']],
      'http://y.a.test/',
      'a=1',
    ],
    ['refuses a Domain attribute of another domain', [['http://a.test/', 'a=1; domain=b.test']], 'http://b.test/', ''],
    [
      'refuses a top-level domain as the Domain attribute',
      [['http://a.test/', 'a=1; domain=test']],
      'http://b.test/',
      '',
    ],
    [
      'refuses part of an IP address as the Domain attribute',
      [['http://10.0.0.1/', 'a=1; domain=0.0.1']],
      'http://2.0.0.1/',
      '',
    ],
    [
      'sends a cookie to paths below its own path',
      [['http://a.test/', 'a=1; path=/shop']],
      'http://a.test/shop/cart',
      'a=1',
    ],
    [
      'does not send a cookie to a path that only starts with the same letters',
      [['http://a.test/', 'a=1; path=/shop']],
      'http://a.test/shopping',
      '',
    ],
    [
      'uses the folder of the request as the default path',
      [['http://a.test/shop/login?x=/y/', 'a=1']],
      'http://a.test/other',
      '',
    ],
    [
      'sends cookies with longer paths first',
      [
        ['http://a.test/', 'a=1; path=/'],
        ['http://a.test/', 'b=2; path=/x'],
      ],
      'http://a.test/x',
      'b=2; a=1',
    ],
    [
      'replaces an earlier cookie of the same name',
      [
        ['http://a.test/', 'a=1'],
        ['http://a.test/', 'a=2'],
      ],
      'http://a.test/',
      'a=2',
    ],
    ['does not send a Secure cookie without TLS', [['https://a.test/', 'a=1; Secure']], 'http://a.test/', ''],
    ['refuses a Secure cookie that was set without TLS', [['http://a.test/', 'a=1; secure']], 'https://a.test/', ''],
    [
      'accepts a Secure cookie without TLS from this machine',
      [['http://127.0.0.1/', 'a=1; secure']],
      'http://127.0.0.1/',
      'a=1',
    ],
    [
      'removes a cookie with Max-Age=0',
      [
        ['http://a.test/', 'a=1'],
        ['http://a.test/', 'a=1; Max-Age=0'],
      ],
      'http://a.test/',
      '',
    ],
    [
      'removes a cookie with an Expires date in the past',
      [
        ['http://a.test/', 'a=1'],
        ['http://a.test/', 'a=; Expires=Thu, 01-Jan-1970 00:00:10 GMT'],
      ],
      'http://a.test/',
      '',
    ],
    [
      'prefers Max-Age to Expires',
      [['http://a.test/', 'a=1; Expires=Thu, 01 Jan 1970 00:00:10 GMT; Max-Age=60']],
      'http://a.test/',
      'a=1',
    ],
    [
      'reads an Expires date without a time zone as UTC',
      [
        ['http://a.test/', 'a=1; Expires=Thu Jan  1 00:00:01 2026'],
        ['http://a.test/', 'b=1; Expires=Wed Dec 31 23:59:59 2025'],
      ],
      'http://a.test/',
      'a=1',
    ],
    [
      'ignores an invalid Expires date after a valid one',
      [['http://a.test/', 'a=1; Expires=Thu, 01 Jan 1970 00:00:10 GMT; Expires=0']],
      'http://a.test/',
      '',
    ],
    ['ignores Expires=0', [['http://a.test/', 'a=1; Expires=0']], 'http://a.test/', 'a=1'],
    ['ignores an invalid Expires date', [['http://a.test/', 'a=1; expires=tomorrow']], 'http://a.test/', 'a=1'],
    ['keeps quotes and equals signs in a value', [['http://a.test/', 'a="x=y"; path=/']], 'http://a.test/', 'a="x=y"'],
    [
      'ignores malformed and oversized cookies',
      [
        ['http://a.test/', 'nothing'],
        ['http://a.test/', '=1'],
        ['http://a.test/', 'a=b\u0000c'],
        ['http://a.test/', `a=${'x'.repeat(5000)}`],
      ],
      'http://a.test/',
      '',
    ],
  ])('%s', (_, set, to, header) => {
    expect(sent(set, to)).toBe(header)
  })

  it('removes expired cookies, and keeps at most 100', () => {
    expect(sent([['http://a.test/', 'a=1; Max-Age=60']], 'http://a.test/', NOW + 59_000)).toBe('a=1')
    expect(sent([['http://a.test/', 'a=1; Max-Age=60']], 'http://a.test/', NOW + 60_000)).toBe('')
    const many = Array.from({ length: 150 }, (_, i): [string, string] => ['http://a.test/', `c${i}=1`])
    const names = sent(many, 'http://a.test/').split('; ')
    expect([names.length, names[0], names.at(-1)]).toEqual([100, 'c50=1', 'c149=1'])
  })
})
