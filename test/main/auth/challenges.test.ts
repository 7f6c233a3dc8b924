import { expect, test } from 'vitest'
import { offeredSchemes, parseChallenges } from '../../../src/main/auth/challenges.ts'

const read = (...fields: string[]) =>
  parseChallenges(fields).map(({ scheme, token, parameters }) => [scheme, token, Object.fromEntries(parameters)])

test('finds several challenges in one field and in several', () => {
  expect(
    read('Negotiate, NTLM TlRM+/==', 'Basic realm="a, Digest \\"b\\"", Digest Realm = x , qop="auth,auth-int"'),
  ).toEqual([
    ['Negotiate', '', {}],
    ['NTLM', 'TlRM+/==', {}],
    ['Basic', '', { realm: 'a, Digest "b"' }],
    ['Digest', '', { realm: 'x', qop: 'auth,auth-int' }],
  ])
})

test('reads what it can of broken fields', () => {
  expect(read('', ',,', 'realm="x"', 'Digest realm="a" nonce="b", stale = true, opaque="c')).toEqual([
    ['Digest', '', { realm: 'a', nonce: 'b', stale: 'true', opaque: '"c' }],
  ])
})

test('names what a server offers, without its nonces', () => {
  const challenges = parseChallenges(['Basic realm=a, Basic realm=b, Digest nonce=n, algorithm=SHA-1, Negotiate abc='])
  expect(offeredSchemes(challenges)).toBe('Basic, Digest (SHA-1), Negotiate')
})
